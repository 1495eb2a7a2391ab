import QuloudCore
import Synchronization

/// Which nodes do not answer, as everybody who fetches knows at once: a silent node costs its patience once, not once for each
/// chunk. It says whom to wait for, and judges nobody.
package final class NodeSilence: Sendable {
    /// For a node that is not known to be silent.
    package static let first: Duration = .seconds(8)
    /// From the first question without an answer on, for all chunks together.
    package static let patience: Duration = .seconds(38)
    /// After that, one question in so long finds out whether it is back.
    package static let pause: Duration = .seconds(30)

    private struct Silence {
        /// When the first question was asked that got no answer.
        let since: Duration
        var askedAt: Duration
    }

    private let time: any TimeSource
    private let busySince = Mutex<[NodeID: Duration]>([:])
    /// By when the slowest line would have carried the answers that were given up.
    private let backlogs = Mutex<[NodeID: (since: Duration, end: Duration)]>([:])
    private let awaited = Mutex<Set<NodeID>>([])
    private let silences = Mutex<[NodeID: Silence]>([:])

    package init(_ time: any TimeSource) { self.time = time }

    /// Whether to ask again a node that could not read a chunk. A store may be away for a moment, but one that is broken
    /// costs the wait once, not once for each chunk.
    func waits(forBusy node: NodeID) -> Bool {
        let now = time.uptime
        return busySince.withLock { times in
            let since = times[node] ?? now
            times[node] = since
            return now - since < Self.pause
        }
    }

    /// True only the first time.
    func beginsWait(for node: NodeID) -> Bool { awaited.withLock { $0.insert(node).inserted } }

    /// A node has returned a chunk that it could not read before.
    func note(recovered node: NodeID) { busySince.withLock { $0[node] = nil } }

    /// A node whose pace is unknown may still be sending these bytes, and its later answers wait behind them.
    func note(abandoned bytes: Int, at node: NodeID, askedAt start: Duration) {
        backlogs.withLock { backlogs in
            let known = backlogs[node] ?? (start, start)
            let end = max(known.end, start) + Self.timeOnSlowestLine(bytes)
            backlogs[node] = (known.since, min(end, known.since + LinkPace.longest))
        }
    }

    /// Whether a slow line could still explain a node's silence.
    func mayHaveBacklog(_ node: NodeID) -> Bool {
        backlogs.withLock { $0[node] }.map { time.uptime < $0.end } ?? false
    }

    static func timeOnSlowestLine(_ bytes: Int) -> Duration { .seconds(Double(bytes) / LinkPace.slowest) }

    package func isSilent(_ node: NodeID) -> Bool { silences.withLock { $0[node] != nil } }

    /// How long to wait for an answer of a node that did not give one before; `nil` when it is not worth asking now. Who gets a
    /// duration is taken to ask.
    package func patience(with node: NodeID) -> Duration? {
        let now = time.uptime
        return silences.withLock { silences in
            guard let silence = silences[node] else { return Self.patience - Self.first }
            let left = silence.since + Self.patience - now
            if left > .zero { return left }
            guard now - silence.askedAt >= Self.pause else { return nil }
            silences[node]?.askedAt = now
            return Self.first
        }
    }

    /// - Parameter waited: how long it was waited for in vain.
    package func note(silent node: NodeID, after waited: Duration) {
        let now = time.uptime
        silences.withLock { silences in
            if silences[node] == nil { silences[node] = Silence(since: now - waited, askedAt: now) }
            silences[node]?.askedAt = now
        }
    }

    package func note(answering node: NodeID) { silences.withLock { $0[node] = nil } }
}
