import Synchronization

/// Bounds what is under way on a link by what the link carries.
package final class PacedGate: Sendable {
    private let pace = Mutex(LinkPace())
    private let gate: ByteGate
    private let range: ClosedRange<Int>
    private let uptime: @Sendable () -> Duration

    /// - Parameters:
    ///   - range: bytes under way that are needed to get anything through, and that are enough for any link.
    ///   - uptime: a clock that never goes back.
    package init(_ range: ClosedRange<Int>, uptime: @escaping @Sendable () -> Duration) {
        self.range = range
        self.uptime = uptime
        gate = ByteGate(capacity: LinkPace().width(within: range))
    }

    /// Waits until the link has room for so many bytes. One of the three must follow.
    package func enter(_ bytes: Int) async throws -> LinkPace.Passage {
        try await gate.enter(bytes)
        return pace.withLock { $0.begin(bytes, now: uptime()) }
    }

    package func arrived(_ passage: LinkPace.Passage) { leave(passage) { $0.end(passage, now: uptime()) } }

    package func failed(_ passage: LinkPace.Passage) { leave(passage) { $0.forget(passage) } }

    /// What the link is known to carry, bytes in a second.
    package var speed: Double? { pace.withLock(\.speed) }

    /// Bytes that may be under way now.
    package var width: Int { pace.withLock { $0.width(within: range) } }

    private func leave(_ passage: LinkPace.Passage, _ note: (inout LinkPace) -> Void) {
        let width = pace.withLock { pace in
            note(&pace)
            return pace.width(within: range)
        }
        gate.resize(to: width)
        gate.leave(passage.bytes)
    }
}
