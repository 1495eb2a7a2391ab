import Dispatch
import Synchronization

/// Between somebody who writes, and a thread of the server that waits for what to send: at most about a mebibyte is under way.
package final class ContentStream: Sendable {
    private enum End { case whole, broken }
    private struct State {
        var pending: [UInt8] = []
        var sent = 0
        var end: End?
        /// Nobody reads any more.
        var isClosed = false
        /// Waits for room.
        var writer: CheckedContinuation<Void, Never>?

        mutating func take(
            into buffer: UnsafeMutableRawBufferPointer
        ) -> (Part?, CheckedContinuation<Void, Never>?) {
            let count = min(buffer.count, pending.count - sent)
            guard count > 0 else {
                guard let end else { return (isClosed ? .broken : nil, nil) }
                return (end == .whole ? .end : .broken, nil)
            }
            buffer.copyBytes(from: pending[sent..<sent + count])
            sent += count
            guard sent == pending.count else { return (.bytes(count), nil) }
            (pending, sent) = ([], 0)
            defer { writer = nil }
            return (.bytes(count), writer)
        }
    }
    private let state = Mutex(State())
    private let changed = DispatchSemaphore(value: 0)
    private static let roomMax = 1 << 20

    package init() {}

    /// Returns when there is room for more. For one writer.
    package func write(_ bytes: [UInt8]) async throws {
        await withCheckedContinuation { continuation in
            let mayGoOn = state.withLock { state in
                if state.isClosed { return true }
                state.pending += bytes
                guard state.pending.count - state.sent > Self.roomMax else { return true }
                state.writer = continuation
                return false
            }
            changed.signal()
            if mayGoOn { continuation.resume() }
        }
        if state.withLock({ $0.isClosed }) { throw CancellationError() }
        try Task.checkCancellation()
    }

    func finish(isWhole: Bool) {
        state.withLock { $0.end = $0.end ?? (isWhole ? .whole : .broken) }
        changed.signal()
    }

    /// The reader is gone.
    func close() {
        let writer = state.withLock { state in
            state.isClosed = true
            defer { state.writer = nil }
            return state.writer
        }
        writer?.resume()
        changed.signal()
    }

    enum Part: Equatable { case bytes(Int), end, broken }

    /// Blocks until there is something.
    func read(into buffer: UnsafeMutableRawBufferPointer) -> Part {
        while true {
            let (part, writer) = state.withLock { $0.take(into: buffer) }
            writer?.resume()
            if let part { return part }
            changed.wait()
        }
    }
}
