import QuloudCore

/// How an owner gets a chunk to a holder that asks for it, so that its own line carries each byte once if it can.
package enum SupplyRule {
    package enum Way: Sendable, Equatable {
        case bytes, relay
        case holders([NodeID])
    }

    package struct Facts: Sendable {
        /// Other holders that were supplied with it, or held it before; the best first.
        package var sources: [NodeID] = []
        /// The holder that asks is on the LAN.
        package var isLocal = false
        package var isOnRelay = false
        /// How many other holders have a ticket for it.
        package var others = 0
        /// One of them will take it from the relay, going by its latest requests.
        package var isRelayExpected = false

        package init() {}
    }

    /// Whether a holder's line is too busy to lead the chains of one more run.
    /// - Parameter forwarding: chunks that wait for its line, by run. A backlog of one run may be the receiver's fault.
    static func isBusy(forwarding: [MailboxID: Int], for run: MailboxID, hasOwnBacklog: Bool) -> Bool {
        hasOwnBacklog || forwarding.values.reduce(0, +) >= 3 && forwarding.keys.contains { $0 != run }
    }

    /// In a large network, two holders seldom have a link yet, and making one costs more than a small chunk.
    package static func isWorthChaining(size: Int, members: Int) -> Bool { size > 16 << 10 || members <= 16 }

    /// How long a busy holder waits for the others to go ahead. They may never ask, so the wait has to end.
    static func patience(hasSource: Bool) -> Duration { .seconds(hasSource ? 3 : 10) }

    /// What a holder asks for when the other holders did not supply a chunk. If it can reach them, the chain was only
    /// slow. The relay would then cost the host's line for good, since it hides that the owner's line is no faster.
    static func source(linkedToChain: Bool) -> ChunkRequest.Source { linkedToChain ? .owner : .ownerOrRelay }

    package static func way(for request: ChunkRequest, _ facts: Facts) -> Way {
        if request.source == .owner { return .bytes }
        if request.source.allowsHolders, !facts.sources.isEmpty { return .holders(facts.sources) }
        // The relay costs the host's line, and pays only when one upload to it serves several holders.
        let isShared = facts.isOnRelay || facts.isRelayExpected || request.source == .ownerOrRelay && facts.others > 0
        return isShared && !facts.isLocal && request.relay != .slower ? .relay : .bytes
    }
}
