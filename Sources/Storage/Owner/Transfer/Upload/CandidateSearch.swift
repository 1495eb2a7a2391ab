import QuloudCore

/// Finds the nodes that have room for chunks, for one run of a `Placer`: first as many as a quorum needs, then all that answer
/// in time, and anew when some of them let the run down.
actor CandidateSearch {
    private let context: OwnerContext
    private let target: UploadTarget
    /// How many holders there have to be for the run to be worth anything.
    private let least: Int
    /// If all holders are full, the run may still be small enough for them.
    private let triesFull: Bool
    /// All answers to the last look.
    private var answered: [Announcement] = []
    /// A quorum of holders with room is here, and: all are that answer in time.
    private let (enough, everyone) = (Promise<Void>(), Promise<Void>())
    private var lastLook: Duration = .zero
    /// The longest that was listened for answers.
    private var patience: Duration = .zero

    private var candidates: Candidates
    /// Removed members for which no other holder was found.
    private var irreplaceable: Set<NodeID> = []
    /// Holders that cannot serve this run, and for which a `HolderGroup` needs others.
    private var doubted: Set<NodeID> = []
    /// The bytes on each holder when the run was last found stalled.
    private var storedAtStall: [NodeID: Int64]?

    /// Holders with room, best first.
    var found: [Candidates.Holder] { candidates.withRoom }
    /// Those that would be candidates if they had room.
    private var full: [Announcement] { eligible(answered).filter { !$0.takesChunks && $0.notice == nil } }
    /// Holders that announced themselves, whether they have room or not.
    var holders: Int { candidates.holders.count }

    init(_ context: OwnerContext, in target: UploadTarget, for purpose: UploadPurpose) {
        self.context = context
        self.target = target
        least = purpose == .content ? target.settings.pieces?.needed ?? 1 : 1
        triesFull = purpose != .repair
        candidates = Candidates(needsLittle: purpose == .history)
    }

    /// Waits until a quorum is there, while others may still answer.
    func waitForQuorum() async throws { try await enough.value() }

    /// The candidates, once all have answered that do in time. Holders that are slow are given more time, if too few of the
    /// others may take what is to be placed: each order names how many it wants, and who may not be among them.
    func all(for orders: [(wanted: Int, excluded: Set<NodeID>)]) async throws -> [Candidates.Holder] {
        try await everyone.value()
        let unmet = orders.filter { order in found.count { !order.excluded.contains($0.node) } < order.wanted }
        let unfit =
            unmet.flatMap(\.excluded) + found.map(\.node).filter { context.destinations[$0].writability.value == .full }
        if !doubted.isSuperset(of: unfit) {
            doubted.formUnion(unfit)
            if try await context.holderGroup().isLarge { try await look(within: nil) }
        }
        while orders.contains(where: { order in found.count { !order.excluded.contains($0.node) } < order.wanted }),
            try await lookLonger(most: 4)
        {}
        return found
    }

    /// Looks once. Holders that are slow are given more time, if too few came.
    func run() async throws {
        do {
            let records = try await context.records()
            candidates.avoided = Set(records.filter { RecordRule.complaint(about: $0.value) != nil }.keys)
            try await look(within: nil)
            while answered.count < least, context.time.uptime < context.destinations.table.reconnectsUntil {
                try await context.time.sleep(for: .milliseconds(500))
                try await look(within: nil)
            }
            let known = try await Discovery(context).expected()
            while found.count < target.settings.places,
                try await lookLonger(most: found.isEmpty || !isHere(known) ? 4 : 2)
            {}
            if found.isEmpty, !full.isEmpty { try await fallBackOnFullHolders() }
            guard !found.isEmpty else { throw await noHolders() }
            guard found.count >= least else { throw TooFewHolders(found: found.count, needed: least) }
            for promise in [enough, everyone] { promise.fulfil(.success(())) }
        } catch {
            for promise in [enough, everyone] { promise.fulfil(.failure(error)) }
            throw error
        }
    }

    /// Says why no holder is a candidate, given that none is full.
    private func noHolders() async -> NoHolders {
        var error = NoHolders()
        let off = context.clock.off
        for answer in answered where target.admits(answer.node) {
            if off[answer.node] != nil {
                error.outOfSync[answer.node] = answer.label
            } else if answer.notice != nil {
                error.draining[answer.node] = answer.label
            }
        }
        let online = Set(answered.map(\.node))
        let missing = ((try? await context.holdingNodes()) ?? []).subtracting(online).filter(target.admits)
        // A holder that was upgraded since the last liveness check looks offline until it is greeted.
        _ = try? await Greeting(context).incompatible(among: missing.filter { context.kind(of: $0).isInNetwork })
        let known = (try? await context.catalog.summary().byNode) ?? []
        for holder in known where missing.contains(holder.node.id) {
            let node = holder.node
            if holder.isIncompatible {
                error.incompatible[node.id] = node.label
            } else {
                error.offline[node.id] = node.label
            }
        }
        return error
    }

    /// Holders take a few small chunks beyond a quota, so that a full owner can still forget snapshots. A backup uses
    /// that reserve only at holders that will get space back, or have a little left.
    private func fallBackOnFullHolders() async throws {
        let releasing = try await context.catalog.pendingReleases()
        let usable = full.filter { triesFull && ($0.freeBytes > 0 || releasing[$0.node] != nil) }
        guard usable.count >= least else { throw try await DestinationsFull(Set(full.map(\.node)), in: context) }
        candidates = Candidates(needsLittle: true)
        candidates.update(with: usable)
    }

    /// Whether all of them have answered.
    private func isHere(_ nodes: Set<NodeID>) -> Bool { nodes.isSubset(of: candidates.holders.map(\.node)) }

    /// Looks for twice as long as before. False when it was as long as `most` times the usual already.
    private func lookLonger(most: Int) async throws -> Bool {
        let usual = target.settings.placement.discovery
        guard patience < usual * most else { return false }
        patience = max(patience, usual) * 2
        try await look(within: patience)
        return true
    }

    /// Meets the holders that have come since a long run began.
    func refresh() async throws {
        guard context.time.uptime - lastLook >= .seconds(60) else { return }
        try await look(within: nil)
    }

    /// Looks again, but not all the time.
    func renew() async throws {
        guard context.time.uptime - lastLook >= .seconds(10) else { return }
        try await doubtIdleHolders()
        try await look(within: nil)
    }

    /// A group whose holders announce space and store nothing must not keep the run from the rest of the network.
    private func doubtIdleHolders() async throws {
        let nodes = try await context.catalog.summary().byNode
        let stored = Dictionary(nodes.map { ($0.node.id, $0.sealedBytes) }, uniquingKeysWith: { $1 })
        defer { storedAtStall = stored }
        guard let before = storedAtStall, target.links?.isUploading != true else { return }
        let idle = found.map(\.node).filter { stored[$0, default: 0] <= before[$0, default: 0] }
        if found.count - idle.count < target.settings.places { doubted.formUnion(idle) }
    }

    /// Looks for holders to stand in for those that were removed from the fabric during the run.
    /// - Returns: the nodes that are no longer candidates. While there is no other they stay, so that chunks wait for one.
    func replaceRetired() async throws -> Set<NodeID> {
        let retired = Set(candidates.holders.map(\.node).filter { context.destinations[$0].isRemoved }).subtracting(
            irreplaceable)
        guard !retired.isEmpty else { return [] }
        var others: Int { found.count { !retired.contains($0.node) } }
        if others < target.settings.places { patience = .zero }
        while others < target.settings.places, try await lookLonger(most: others == 0 ? 4 : 2) {}
        guard others > 0 else {
            irreplaceable.formUnion(retired)
            return []
        }
        let gone = retired.filter { context.destinations[$0].isRemoved }
        candidates.remove(gone)
        return gone
    }

    /// Drops and returns the holders that have vanished from the LAN, unless the run cannot do without them.
    func dropGone() async -> Set<NodeID> {
        guard let links = target.links else { return [] }
        let gone = await links.gone(among: candidates.holders.map(\.node))
        guard found.count(where: { !gone.contains($0.node) }) >= least else { return [] }
        candidates.remove(gone)
        return gone
    }

    /// A holder whose clock is off would take no ticket, or grant leases by a time of its own.
    private func eligible(_ answers: [Announcement]) -> [Announcement] {
        let off = context.clock.off
        return answers.filter { off[$0.node] == nil && target.admits($0.node) }
    }

    /// A quorum has answered. The word of it may come late, when all are known.
    private func begin(with first: [Announcement]) {
        candidates.meet(eligible(first))
        // Chunks get as many copies as there are candidates when they set out.
        if found.count >= target.settings.places { enough.fulfil(.success(())) }
    }

    private func look(at store: NodeID) async throws {
        answered = [try await Discovery(context).ask(store, missedAfter: nil)]
        candidates.update(with: answered)
    }

    private func look(within patience: Duration?) async throws {
        let askedAt = context.time.uptime
        lastLook = askedAt
        if let store = target.store { return try await look(at: store.id) }
        let discovery = Discovery(context, patience: patience)
        let answers = try await discovery.candidates(
            expecting: patience == nil ? discovery.expected() : [], doubting: doubted.union(candidates.avoided)
        ) { [context] first in
            // The call below reports a catalog that fails.
            try? await Greeting(context).greet(first)
            await self.begin(with: first)
        }
        try context.clock.check()
        answered = answers
        let off = context.clock.off
        let all = answers.filter { off[$0.node] == nil }
        let permitted = eligible(answers)
        context.note(all, askedAt: askedAt)
        try await Greeting(context).greet(permitted)
        candidates.update(with: permitted, needed: target.settings.places)
        let seen = all.filter(\.takesChunks).map { $0.known(at: context.time.now) }
        if !seen.isEmpty { try await context.catalog.saw(seen) }
        // Whoever is given chunks now must not be given up for a silence that is over.
        try await RollCall(context).note(answered: Set(all.map(\.node)))
    }
}
