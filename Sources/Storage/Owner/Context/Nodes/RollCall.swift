import QuloudCore

/// Looks around, and keeps count of the silence of nodes that hold something: one question to all, and one more to those that
/// did not answer it. In a large network, it usually asks only the `HolderGroup`.
package struct RollCall: Sendable {
    private let context: OwnerContext
    private var destinations: SharedDestinationTable { context.destinations }
    /// How often the running node looks around, at least.
    package static let every: Duration = .seconds(600)
    /// For nodes that are slow to answer.
    private static let secondPatience: Duration = .seconds(3)
    private static let giveUpBatch = 10_000
    /// How long a node that was given up is waited for in particular; later it has to answer as fast as strangers.
    private static let returning: Duration = .seconds(30 * 86_400)

    private let isRoutine: Bool

    /// - Parameter isRoutine: outside the daily hour, nothing is written unless something has changed.
    package init(_ context: OwnerContext, isRoutine: Bool = false) {
        (self.context, self.isRoutine) = (context, isRoutine)
    }

    /// A roll that is at most so old, or a new one.
    func run(atMost age: Duration) async throws -> Roll {
        guard context.clock.finding != .unknown,
            var roll = destinations.table.lastCheck(since: context.time.uptime - age)
        else { return try await run() }
        try context.clock.check()
        // They were reported then.
        roll.givenUp = [:]
        return roll
    }

    /// - Parameter others: nodes to wait for besides those that hold something.
    /// - Throws: `FabricError` when nobody answers and the broker does not work either, `ClockIsOff` when this machine's clock
    ///   is the reason: then nothing is known of anybody.
    package func run(asksEverybody: Bool = false, expecting others: Set<NodeID> = []) async throws -> Roll {
        try await dropRetired()
        let (askedAt, outages) = (context.time.uptime, context.client.outagesFromNow())
        let holding = Set(try await context.catalog.nextAudits().keys)
        // Who was given up has nothing that counts, and may be back.
        let expected = holding.union(try await recentlyGivenUp()).union(others)
        let before = try await context.holderGroup()
        let found = try await call(expected, of: before, asksEverybody: asksEverybody)
        var roll = Roll()
        if before.isLarge { roll.watching = before.holding.union(watching.subtracting(found.map(\.node))) }
        roll.present = Set(found.map(\.node))
        if roll.present.isEmpty { try await compareClocks() }
        try context.clock.check()
        roll.clocksOff = context.clock.off.filter { holding.contains($0.key) }
        let released = Set(try await context.catalog.pendingReleases().keys)
        roll.leaving = found.notices.filter { holding.contains($0.key) || released.contains($0.key) }
        let now = context.time.now
        let sightings = found.map { $0.known(at: now) }
        destinations.update { $0.note(sightings: sightings) }
        let isNews = Self.areNews(sightings, to: try await context.catalog.nodes())
        let isSaved = isNews || !isRoutine || !context.isQuietTime || !holding.isSubset(of: roll.present)
        if isSaved { try await context.saveChecks() }
        // A greeting opens a link.
        let group = try await context.holderGroup()
        let partners = group.isLarge ? group.members.union(expected) : roll.present
        try await Greeting(context).greet(found.filter { partners.contains($0.node) })
        roll.unusable = try await StoreCheck(context).run(roll.present.intersection(expected))
        roll.present.subtract(roll.unusable)
        context.note(found.filter { !roll.unusable.contains($0.node) }, askedAt: askedAt)
        try await note(answered: roll.present)
        guard outages.everybodyHeard else {
            roll.unasked = holding.subtracting(roll.present)
            destinations.firstCheck.fulfil(.success(()))
            return roll
        }
        let silent = try await silent(among: holding.subtracting(roll.present))
        roll.silent = try await note(missed: silent, owesProof: false)
        roll.incompatible = holding.subtracting(roll.present).subtracting(silent)
        let reliability = Dictionary(
            uniqueKeysWithValues: holding.map { ($0, NodeRecord(wasThere: !silent.contains($0))) })
        destinations.update { $0.note(reliability: reliability) }
        if isSaved { try await context.saveChecks() }
        for (node, silence) in roll.silent where LossRule.isLost(silence, grace: context.settings.grace) {
            roll.givenUp[node] = try await giveUp(node)
        }
        destinations.update { $0.note(roll, at: context.time.uptime) }
        destinations.firstCheck.fulfil(.success(()))
        return roll
    }

    /// Whether the catalog must learn of them now, because it does not know a node as it is, or has not for a day.
    private static func areNews(_ sightings: [KnownNode], to known: [KnownNode]) -> Bool {
        !sightings.allSatisfy { node in
            known.contains {
                ($0.id, $0.agreementKey, $0.label) == (node.id, node.agreementKey, node.label)
                    && node.lastSeen.since($0.lastSeen) < DailyHour.overdue
            }
        }
    }

    private var watching: Set<NodeID> { destinations.table.lastCheck()?.watching ?? [] }

    private func call(
        _ expected: Set<NodeID>, of group: HolderGroup, asksEverybody: Bool
    ) async throws -> [Announcement] {
        let discovery = Discovery(context)
        var found: [Announcement] = []
        var missing = expected
        if group.isLarge {
            // To meet new members. One call in as many as there are holders costs one response a call, on average.
            if asksEverybody || !context.hasCalledRoll || context.entropy.unit() * Double(group.known.count) < 1 {
                found = try await discovery.holders(endsAlarms: true)
            }
            let releasing = try await context.catalog.pendingReleases().keys
            let nodes = group.members.union(expected).union(watching).union(releasing)
            let named = try await discovery.ask(nodes.filter { $0 != context.ownNode }, of: group)
            let heard = Set(named.answers.map(\.node))
            found = named.answers + found.filter { !heard.contains($0.node) }
            missing.subtract(named.offline)
        } else {
            // A new holder may always answer after the known ones. Status waits for the first call, which stays short.
            let waitsForNewcomers = asksEverybody || isRoutine && context.hasCalledRoll
            found = try await discovery.holders(expecting: waitsForNewcomers ? [] : expected)
        }
        missing.subtract(found.map(\.node))
        missing.subtract(await context.links?.gone(among: missing) ?? [])
        guard !missing.isEmpty else { return found }
        return try await found
            + Discovery(context, patience: Self.secondPatience).holders(expecting: missing, isForThem: true)
    }

    /// Brings up to date which holders answer, so that a backup counts no copy on one that does not.
    /// - Parameter heard: nodes that answered a moment ago, and need not be asked.
    /// - Returns: holders that could not be asked. Nothing is recorded against them, and nothing is known of them.
    func confirmHolders(besides heard: Set<NodeID>) async throws -> Set<NodeID> {
        let heard = heard.filter { context.kind(of: $0).isJudgedBySilence }
        try await dropRetired()
        let unheard = try await context.holdingNodes().subtracting(heard)
        let survey = HeadSurvey(context)
        do {
            // By name: a slow holder is waited for, and one that is not connected costs no time.
            try await survey.ask(unheard)
            if heard.isEmpty, survey.missing(of: unheard) == unheard { try await compareClocks() }
        } catch  where error is FabricError || error is ClockIsOff {
            // The silence is not the holders' fault, and the snapshot exists by now.
            try Task.checkCancellation()
            return survey.missing(of: unheard)
        }
        let answering = heard.union(unheard.subtracting(survey.missing(of: unheard)))
        let present = answering.subtracting(try await StoreCheck(context).run(answering))
        try await note(answered: present.subtracting(destinations.nodes(where: \.isRemoved)))
        try await note(missed: silent(among: unheard.union(answering).subtracting(present)), owesProof: false)
        destinations.firstCheck.fulfil(.success(()))
        return []
    }

    /// The nodes without those that only speak another protocol.
    private func silent(among unheard: Set<NodeID>) async throws(CatalogError) -> Set<NodeID> {
        let incompatible = try await Greeting(context).incompatible(among: unheard)
        try await note(answered: incompatible, challenge: true)
        return unheard.subtracting(incompatible)
    }

    /// Gives up replicas that were recorded after their node was retired.
    private func dropRetired() async throws(CatalogError) {
        let retired = destinations.nodes(where: \.isRemoved)
        guard !retired.isEmpty else { return }
        _ = try await declareLost(retired.intersection(try await context.holdingNodes()))
    }

    private func recentlyGivenUp() async throws -> Set<NodeID> {
        let now = context.time.now
        let silences = try await context.catalog.silences()
        return Set(silences.filter { $0.value.missedAt.map { now.since($0) < Self.returning } ?? false }.keys)
    }

    /// When nobody answers at all, the reason may be here: a broker that stores nothing, or a clock that makes every request one
    /// of another time.
    private func compareClocks() async throws {
        let lead = try await context.leadOverBroker()
        guard !ClockRule.isOff(lead) else { throw ClockIsOff(lead: lead, isBrokers: true) }
    }

    /// Nodes gave an answer of any kind, or one to a challenge.
    func note(answered nodes: Set<NodeID>, challenge: Bool = false) async throws(CatalogError) {
        let nodes = nodes.subtracting(destinations.nodes(where: \.isStoreUnusable))
        guard !nodes.isEmpty else { return }
        destinations.apply(.passedCheck(isChallenge: challenge), to: nodes)
        try await context.catalog.answered(nodes.sorted(), challenge: challenge)
    }

    /// Nodes let a question go by while the broker worked. Returns their silences.
    @discardableResult
    package func note(missed nodes: Set<NodeID>, owesProof: Bool) async throws(CatalogError) -> [NodeID: Silence] {
        guard !nodes.isEmpty else { return [:] }
        let known = try await context.catalog.silences()
        let (uptime, now) = (context.time.uptime, context.time.now)
        let missed = nodes.sorted().map { node in
            MissedAnswer(
                node,
                span: LossRule.span(
                    since: destinations[node].missedAt, recorded: known[node]?.missedAt,
                    uptime: uptime, now: now), owesProof: owesProof)
        }
        destinations.apply(.missedCheck, to: nodes)
        return try await context.catalog.missed(missed, at: now)
    }

    /// Nobody hears these nodes any more: what they have is lost at once, and found again should they come back. Returns how many replicas.
    package func expel(_ nodes: Set<NodeID>) async throws(CatalogError) -> Int {
        // The node of a bucket that has become an own store may be removed from its network.
        let nodes = nodes.filter { context.kind(of: $0).isJudgedBySilence }
        destinations.apply(.removed, to: nodes)
        return try await declareLost(nodes)
    }

    private func declareLost(_ nodes: Set<NodeID>) async throws(CatalogError) -> Int {
        guard !nodes.isEmpty else { return 0 }
        let missed = nodes.sorted().map { MissedAnswer($0, span: context.settings.grace, owesProof: false) }
        _ = try await context.catalog.missed(missed, at: context.time.now)
        var count = 0
        for node in nodes.sorted() { count += try await giveUp(node) }
        return count
    }

    /// Gives up all that a node holds. Returns how many replicas.
    func giveUp(_ node: NodeID) async throws(CatalogError) -> Int {
        var count = 0
        while true {
            let lost = try await context.catalog.giveUp(
                node, silentFor: context.settings.grace, at: context.time.now, limit: Self.giveUpBatch)
            count += lost
            if lost < Self.giveUpBatch { return count }
        }
    }
}

extension NodeRecord {
    /// Of one look around.
    fileprivate init(wasThere: Bool) {
        self.init()
        if wasThere { answered = 1 } else { missed = 1 }
    }
}

extension OwnerContext {
    /// Nodes that count as places of this owner's chunks.
    package func holdingNodes() async throws(CatalogError) -> Set<NodeID> {
        let nodes = try await catalog.summary().byNode.filter { $0.replicas.counting > 0 }
        return Set(nodes.map(\.node.id)).subtracting([ownNode].compactMap(\.self))
    }
}
