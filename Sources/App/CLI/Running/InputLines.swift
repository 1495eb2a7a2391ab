import Dispatch
import Glibc
import QuloudCore
import QuloudEventLogs
import QuloudSystem
import Synchronization

/// Lines of standard input, as many at a time as are there: whoever writes slowly is heard at once, whoever writes fast, in heaps.
final class InputLines: Sendable {
    /// - Parameter sizeMax: a line that grows longer without ending comes in parts.
    init(sizeMax: Int) { self.sizeMax = sizeMax }

    private let sizeMax: Int
    private let reading = DispatchQueue(label: "quloud.lines")
    /// Of the last line, which has no end yet.
    private let rest = Mutex<[UInt8]>([])
    private let isCancelled = Atomic(false)

    /// Empty at the end.
    func next() async throws -> [InputLine] {
        let lines: [InputLine] = try await withTaskCancellationHandler {
            try await withCheckedThrowingContinuation { continuation in
                reading.async { continuation.resume(with: Result { try self.read() }) }
            }
        } onCancel: {
            isCancelled.store(true, ordering: .relaxed)
        }
        try Task.checkCancellation()
        return lines
    }

    private func read() throws -> [InputLine] {
        let buffer = UnsafeMutableRawBufferPointer.allocate(byteCount: 128 << 10, alignment: 1)
        defer { buffer.deallocate() }
        while !isCancelled.load(ordering: .relaxed) {
            var input = pollfd(fd: STDIN_FILENO, events: Int16(POLLIN), revents: 0)
            guard poll(&input, 1, 200) > 0 else { continue }
            let count = Glibc.read(STDIN_FILENO, buffer.baseAddress, buffer.count)
            if count < 0, errno == EINTR || errno == EAGAIN { continue }
            guard count >= 0 else {
                throw Failure(.failed, "cannot read standard input: \(Errno(errno, "read").message)")
            }
            let lines = rest.withLock { rest -> [InputLine] in
                if count == 0 {
                    defer { rest = [] }
                    return rest.isEmpty ? [] : [InputLine(bytes: rest)]
                }
                return InputLine.lines(in: Array(buffer[..<count]), after: &rest, sizeMax: sizeMax)
            }
            if count == 0 || !lines.isEmpty { return lines }
        }
        return []
    }
}
