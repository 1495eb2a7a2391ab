import QuloudCore

/// Which destinations an audit asks.
extension Audit {
    /// A look around is good for runs over what is due for so long.
    private static let rollAge: Duration = .seconds(60)

    /// Nothing is prepared for the others, and each of them is waited for only once.
    func mayChallenge(_ node: NodeID) -> Bool {
        guard nodes[node] != nil, !isUnasked(node), unanswered[node] == nil else { return false }
        let record = context.destinations[node]
        guard record.kind.isJudgedBySilence else { return record.mayRead && !result.unansweredStores.contains(node) }
        guard present.contains(node) else { return record.missedAt == nil }
        // It is there, but may have let a challenge go by a moment ago.
        return !record.hasMissedCheck(since: context.time.uptime - context.settings.retryAfter)
    }

    /// Brings the table up to date. Returns the nodes that are there, and can prove nothing.
    func look(_ scope: Scope) async throws -> Set<NodeID> {
        if case .stored = scope { return [] }
        if let unfit = try await context.client.askingPeers({ try await self.checkPeers(for: scope) }) { return unfit }
        for node in try await context.holdingNodes() { leaveUnasked(node) }
        return []
    }

    private func checkPeers(for scope: Scope) async throws -> Set<NodeID> {
        let roll = if case .due = scope { try await rolls.run(atMost: Self.rollAge) } else { try await rolls.run() }
        take(roll)
        try await passOver(roll.clocksOff)
        return roll.incompatible.union(roll.clocksOff.keys)
    }

    /// Nodes whose clocks are off can prove nothing. Unless it may be this machine's clock, that counts as a silence: nobody
    /// escapes challenges for ever.
    private func passOver(_ off: [NodeID: Duration]) async throws {
        for (node, lead) in off { result.silent[node, default: .init()].clockLead = lead }
        guard case .agrees = context.clock.finding else { return }
        try await note(owing: Set(off.keys))
    }

    func take(_ roll: Roll) {
        present = roll.present
        for (node, silence) in roll.silent { result.silent[node, default: .init()].silence = silence }
        for node in roll.unusable where roll.silent[node] != nil { result.silent[node]?.isStoreUnusable = true }
        for (node, count) in roll.givenUp { result.silent[node, default: .init()].givenUp += count }
        for node in roll.unasked { leaveUnasked(node) }
    }

    // MARK: Without the broker

    /// The broker is away and the node has no link: this run neither asks nor judges it any more.
    func leaveUnasked(_ node: NodeID) { result.unasked[node, default: 0] += 0 }

    func isUnasked(_ node: NodeID) -> Bool { result.unasked[node] != nil }

    /// For work that a later run can make up for: the audit goes on if its holder is out of reach.
    func reaching(_ node: NodeID?, _ work: @Sendable () async throws -> Void) async throws {
        if try await unlessOutOfReach(work) == nil, let node { leaveUnasked(node) }
    }

    /// Those of the nodes that let a challenge go by on purpose: they answer otherwise, or were gone right after the
    /// challenge before too. A node that dies does that only once.
    func evading(among owing: Set<NodeID>) async throws -> Set<NodeID> {
        let outages = context.client.outagesFromNow()
        let here = try await Discovery(context).holders(expecting: owing, isForThem: true).map(\.node)
        // Without the broker, a node that is gone may only have lost its link.
        let mayHide = isScheduled && !outages.cutBroadcast
        let gone = mayHide ? owing.subtracting(here) : []
        let hiding = gone.filter { context.destinations[$0].hasVanished }
        context.destinations.apply(.vanished, to: gone)
        if !hiding.isEmpty { _ = try await context.client.brokerTime() }
        return owing.intersection(here).union(hiding)
    }
}
