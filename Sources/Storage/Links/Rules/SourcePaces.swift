import QuloudCore

/// How fast chunks reach a holder from each source, and which sources follow from that.
package struct SourcePaces: Sendable {
    package enum Source: Hashable, Sendable {
        case node(NodeID)
        case relay
    }

    /// Lines change, and a source that is avoided cannot show that it has become faster.
    private static let memory: Duration = .seconds(600)
    private static let tellingBytes = 64 << 10
    /// Above this many bytes a second, differences are mostly the processors'.
    private static let ample = Double(4 << 20)
    /// After so many chunks from other holders, one is taken from the owner to have a comparison. That costs the
    /// owner's line a second upload, which a short run would not earn back.
    private static let probeAfter = (chunks: 8, time: Duration.seconds(45))

    /// Seconds a byte, because an average of speeds would be dominated by frames that lay ready in a buffer.
    private var costs: [Source: (value: Double, at: Duration)] = [:]
    private var failedAt: [NodeID: Duration] = [:]
    private var chained: [NodeID: (chunks: Int, since: Duration, last: Duration)] = [:]

    package mutating func note(_ bytes: Int, took: Duration, from source: Source, now: Duration) {
        guard bytes >= Self.tellingBytes else { return }
        let sample = max(took.inSeconds, 0.0001) / Double(bytes)
        let known = speed(of: source, now: now).map { 1 / $0 } ?? sample
        costs[source] = (known + (sample - known) / 4, now)
    }

    /// Another holder supplied a chunk of this owner's.
    package mutating func noteChained(for owner: NodeID, now: Duration) {
        let run = chained[owner].flatMap { now - $0.last < Self.memory ? $0 : nil }
        chained[owner] = ((run?.chunks ?? 0) + 1, run?.since ?? now, now)
    }

    /// A holder sent wrong bytes, or kept this one waiting in vain.
    package mutating func noteFailure(of node: NodeID, now: Duration) { failedAt[node] = now }

    /// The owner's line is shared by all its holders, so another holder has to be much slower before it is avoided.
    package func isWorthAsking(_ holder: NodeID, insteadOf owner: NodeID, now: Duration) -> Bool {
        if let failed = failedAt[holder], now - failed < Self.memory { return false }
        guard let theirs = speed(of: .node(holder), now: now), let owners = speed(of: .node(owner), now: now)
        else { return true }
        return theirs >= Self.ample || theirs * 3 >= owners
    }

    /// Whether the node's line is known to be so fast that chunks may queue up for it.
    package func isAmple(_ node: NodeID, now: Duration) -> Bool { speed(of: .node(node), now: now) ?? 0 >= Self.ample }

    /// What to ask the owner for first.
    package mutating func firstSource(from owner: NodeID, now: Duration) -> ChunkRequest.Source {
        guard speed(of: .node(owner), now: now) == nil, let run = chained[owner], now - run.last < Self.memory,
            run.chunks >= Self.probeAfter.chunks, run.last - run.since >= Self.probeAfter.time
        else { return .any }
        chained[owner] = nil
        return .owner
    }

    /// The relay has to be twice as fast, because it costs the host's line.
    package func relay(comparedWith owner: NodeID, now: Duration) -> ChunkRequest.RelayPace {
        guard let owners = speed(of: .node(owner), now: now), owners < Self.ample else { return .slower }
        guard let relays = speed(of: .relay, now: now) else { return .unknown }
        return relays >= owners * 2 ? .faster : .slower
    }

    /// How long the owner may need to send the chunks that are ahead of one, in a chain of holders.
    /// nil while its pace is unknown.
    package func allowance(from owner: NodeID, now: Duration) -> Duration? {
        speed(of: .node(owner), now: now).map {
            min(.seconds(Double(8 * Limits.sealedChunkSizeMax) / max(LinkPace.slowest, $0)), LinkPace.longest)
        }
    }

    private func speed(of source: Source, now: Duration) -> Double? {
        costs[source].flatMap { now - $0.at < Self.memory ? 1 / $0.value : nil }
    }
}
