import Dispatch
import Glibc
import Synchronization

/// Reads what a child prints, and keeps the last of it: however much that is, it takes no more memory, and the child never waits.
final class OutputTail: Sendable {
    private let input: FileDescriptor
    /// For the child.
    let output: FileDescriptor
    private let sizeMax: Int
    private let queue = DispatchQueue(label: "quloud.output")
    private let tail = Mutex<[UInt8]>([])
    private let isOver = Atomic(false)
    /// Every process has closed its end of the pipe.
    private let isDrained = Atomic(false)

    init(sizeMax: Int) throws(Errno) {
        var ends: [Int32] = [0, 0]
        // Children get nothing that was not given to them: see quloud_spawn.
        guard pipe(&ends) == 0 else { throw Errno(errno, "pipe") }
        for end in ends { _ = fcntl(end, F_SETFD, FD_CLOEXEC) }
        (input, output) = (FileDescriptor(ends[0]), FileDescriptor(ends[1]))
        self.sizeMax = sizeMax
    }

    /// Call it once the child has its end.
    func start() {
        try? output.close()
        queue.async { [self] in read() }
    }

    /// Once the child has ended. What it left running may not keep anybody waiting.
    func finish() async -> [UInt8] {
        isOver.store(true, ordering: .releasing)
        let bytes: [UInt8] = await withCheckedContinuation { continuation in
            queue.async { [self] in continuation.resume(returning: tail.withLock { $0 }) }
        }
        if !isDrained.load(ordering: .acquiring) { await discardFurtherOutput() }
        return bytes
    }

    /// A process that the child left running would die of SIGPIPE once the pipe has no reader. It may outlive this
    /// process, so the pipe goes to a detached `cat`, which ends with the last writer.
    private func discardFurtherOutput() async {
        guard let null = try? FileDescriptor.open(Array("/dev/null".utf8), O_WRONLY) else { return }
        // The shell gives a background command /dev/null as its input, unless it is redirected.
        let shell = try? await ChildProcess.spawn(
            "/bin/sh", ["-c", "cd /; exec 3<&0; /bin/cat <&3 &"], input: input.number, output: null.number)
        withExtendedLifetime((input, null)) {}
        _ = await shell?.wait()
    }

    private func read() {
        defer { withExtendedLifetime(input) {} }
        var buffer = [UInt8](repeating: 0, count: 64 << 10)
        // As much as a pipe holds, after the end.
        var rest = 16
        while rest > 0 {
            if isOver.load(ordering: .acquiring) { rest -= 1 }
            var wanted = pollfd(fd: input.number, events: Int16(POLLIN), revents: 0)
            let ready = poll(&wanted, 1, 50)
            if ready == 0, rest < 16 { return }
            guard ready > 0 else { continue }
            let count = Glibc.read(input.number, &buffer, buffer.count)
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { return isDrained.store(true, ordering: .releasing) }
            tail.withLock { tail in
                tail += buffer[..<count]
                tail.removeFirst(max(0, tail.count - sizeMax))
            }
        }
    }
}
