import QuloudCore

/// Challenges holders and records what comes of it. Holders read every byte, and the owner needs no stored copy.
/// `ProofRule` chooses the kind of proof.
package actor Audit {
    package enum Scope: Sendable {
        case all(on: NodeID?)
        /// Replicas whose time has come.
        case due
        case sample(Int)
        /// Copies in own stores.
        case stored([Replica])
    }

    let context: OwnerContext
    let resealer: SourceResealer
    let rolls: RollCall
    let observer: Observer
    let progress: ProgressMeter<AuditProgress>
    private(set) var nodes: [NodeID: KnownNode] = [:]
    /// Nodes that are not asked any more in this run.
    var silent: Set<NodeID> = []
    /// Nodes that answered when this run began. One that was given up is neither here nor silent, until it is back.
    private var present: Set<NodeID> = []
    /// Of nodes that are there and let a challenge go by: asked once more at the end.
    var unanswered: [NodeID: [Replica]] = [:]
    /// Whether those that are asked now get all the time that a node may read.
    var isPatient = false
    /// Whether this run is one of many short ones, for whose end nobody waits.
    private(set) var isScheduled = false
    /// Nodes that answered a challenge in this run.
    var answering: Set<NodeID> = []
    /// How nodes did in this round.
    var records: [NodeID: NodeRecord] = [:]
    var result = AuditResult()
    private let isFromSource: Bool
    var rule: ProofRule
    /// Whether the catalog knows every chunk that the history leads to; nil until a stray makes that matter.
    var isCatalogComplete: Bool?

    /// Replicas planned at once.
    static let pageSize = 384
    /// A run over what is due begins no new page after so long.
    private static let round: Duration = .seconds(60)
    /// A look around is good for runs over what is due for so long.
    private static let rollAge: Duration = .seconds(60)
    /// How long one node is asked one thing after the other while all others wait.
    static let asideMax: Duration = .seconds(300)
    /// A grace period that ends within a run.
    private static let shortGrace: Duration = .seconds(30)

    /// - Parameter fromSource: asks for a per-chunk proof wherever the source is unchanged.
    package init(
        _ context: OwnerContext, tree: any SourceTree, fromSource: Bool = false, observer: @escaping Observer
    ) {
        isFromSource = fromSource
        rule = ProofRule(fromSource: fromSource)
        self.context = context
        self.observer = observer
        resealer = SourceResealer(context, tree: tree)
        rolls = RollCall(context)
        progress = ProgressMeter(AuditProgress(), time: context.time) { observer(.audit($0)) }
    }

    /// - Parameter wanted: leaves out chunks for which it is false.
    package func run(
        _ scope: Scope, only wanted: (@Sendable (ChunkID) -> Bool)? = nil
    ) async throws -> AuditResult {
        let partialBroadcasts = context.partialBroadcasts
        try await look(scope)
        for node in try await context.catalog.nodes() + stores(in: scope) { nodes[node.id] = node }
        rule = ProofRule(fromSource: isFromSource, newReplicas: try await newReplicas())
        switch scope {
        case .all(let node):
            try await auditAll(on: node, only: wanted, resumes: wanted == nil && !isFromSource)
            try await auditReturned(present.filter { node == nil || $0 == node }, only: wanted)
            guard wanted == nil else { break }
            try await StoreCheck(context).run(answering, audited: answering)
            try await settleStrays()
        case .due:
            isScheduled = true
            _ = try await nodes.keys.sorted().concurrently { try await self.auditDue(on: $0) }
        case .sample(let count):
            for start in stride(from: 0, to: count, by: Self.pageSize) {
                let positions = (start..<min(start + Self.pageSize, count)).map { _ in context.entropy.unit() }
                try await audit(try await context.catalog.replicas(at: positions), for: .sample)
            }
        case .stored(let replicas):
            for page in replicas.pages(of: Self.pageSize) { try await audit(page) }
        }
        try await askAgain()
        if context.settings.grace <= Self.shortGrace { try await waitOutGrace() }
        progress.finish()
        result.wasBrokerAway = !result.unasked.isEmpty || context.partialBroadcasts > partialBroadcasts
        if case .due = scope, result.challenged == 0, result.givenUp == 0 { return result }
        try await context.catalog.note(
            AuditNote(
                finishedAt: context.time.now, challenged: result.challenged, valid: result.valid,
                suspect: result.unheard + result.unchecked, lost: result.lost.count + result.givenUp))
        return result
    }

    /// A bucket is downloaded only on request, or for its sample.
    private func stores(in scope: Scope) -> [KnownNode] {
        context.stores.all.filter { store in
            switch scope {
            case .all(let node) where node == store.id: true
            case .stored: true
            case .all, .due, .sample: !store.store.site.isBucket
            }
        }.compactMap { $0.attached?.node }
    }

    /// Audits what is due until no copy is suspect, or nothing more comes of it.
    static func ofSuspects(_ context: OwnerContext, tree: any SourceTree, observer: @escaping Observer) async throws {
        while try await context.catalog.summary().replicas.suspect > 0 {
            let result = try await Audit(context, tree: tree, observer: observer).run(.due)
            guard result.valid + result.lost.count > 0 else { return }
        }
    }

    private func newReplicas() async throws -> [NodeID: Int] {
        var counts: [NodeID: Int] = [:]
        for one in try await context.catalog.summary().byNode { counts[one.node.id] = one.replicas.unproved }
        return counts
    }

    /// Whether a run over what is due would find anything: on nodes that did not let a question go by a moment ago, or of nodes
    /// that are back.
    package static func isDue(_ context: OwnerContext) async throws(CatalogError) -> Bool {
        let (now, uptime) = (context.time.now, context.time.uptime)
        let resting = context.attendance.missed(since: uptime - context.settings.retryAfter)
        let isDue = try await context.catalog.nextAudits().contains { $0.value <= now && !resting.contains($0.key) }
        if isDue { return true }
        for disk in context.stores.attached where !disk.store.site.isBucket {
            if try await !context.catalog.replicasDue(by: now, on: disk.id, limit: 1).isEmpty { return true }
        }
        let here = context.attendance.roll(since: uptime - RollCall.every * 2)?.present ?? []
        for node in here.subtracting(context.attendance.excused(at: uptime)).sorted() {
            let lost = try await context.catalog.replicasLostBySilence(on: node, after: nil, limit: 1)
            if !lost.isEmpty { return true }
        }
        return false
    }

    // MARK: Who is there

    /// Nodes that do not answer are asked nothing else, and nothing is prepared for them.
    private func look(_ scope: Scope) async throws {
        if case .stored = scope { return }
        do {
            try await callRoll(scope)
        } catch  where context.isOnlyOfNetwork(error) {
            for node in try await context.holdingNodes() { leaveUnasked(node) }
        }
    }

    private func callRoll(_ scope: Scope) async throws {
        var roll: Roll
        if case .due = scope {
            roll = try await rolls.run(atMost: Self.rollAge)
            // Nor those that let a challenge go by a moment ago.
            silent = context.attendance.missed(since: context.time.uptime - context.settings.retryAfter)
        } else {
            roll = try await rolls.run()
        }
        present = roll.present
        silent.formUnion(roll.incompatible.union(roll.silent.keys))
        take(roll)
        try await passOver(roll.clocksOff)
    }

    /// Nodes whose clocks are off can prove nothing. Unless it may be this machine's clock, that counts as a silence: nobody
    /// escapes challenges for ever.
    private func passOver(_ off: [NodeID: Duration]) async throws {
        silent.formUnion(off.keys)
        for (node, lead) in off { result.silent[node, default: .init()].clockLead = lead }
        guard case .agrees = context.clock.finding else { return }
        try await note(owing: Set(off.keys))
    }

    func take(_ roll: Roll) {
        for (node, silence) in roll.silent { result.silent[node, default: .init()].silence = silence }
        for node in roll.unusable where roll.silent[node] != nil { result.silent[node]?.isStoreUnusable = true }
        for (node, count) in roll.givenUp { result.silent[node, default: .init()].givenUp += count }
        for node in roll.unasked { leaveUnasked(node) }
    }

    /// The broker is away and the node has no link: this run neither asks nor judges it any more.
    func leaveUnasked(_ node: NodeID) {
        silent.insert(node)
        if !isUnasked(node) { result.unasked[node] = 0 }
    }

    func isUnasked(_ node: NodeID) -> Bool { result.unasked[node] != nil }

    /// What is due on a node, and then what was lost by its silence. Each node goes at its own pace for a while.
    private func auditDue(on node: NodeID) async throws {
        let end = context.time.uptime + Self.round
        var previous: ReplicaID?
        while !silent.contains(node), context.time.uptime < end {
            // Little more than one question's worth for a slow node, so that the others need not wait for long.
            let isSlow = context.proofBytes(at: node) < context.settings.auditBatchBytes
            let limit = isSlow ? max(4, context.proofBytes(at: node) >> 19) : Self.pageSize
            var page = try await context.catalog.replicasDue(by: context.time.now, on: node, limit: limit)
            if page.isEmpty, present.contains(node), !context.attendance.excused(at: context.time.uptime).contains(node)
            {
                page = try await context.catalog.replicasLostBySilence(on: node, after: nil, limit: limit)
            }
            guard let first = page.first, first.id != previous else { return }
            previous = first.id
            try await audit(page)
        }
    }

    // MARK: Consequences

    /// What a node was given up with, and others hold by now, it may let go.
    func releasingSurplus(
        _ replicas: [Replica], _ chunks: [ChunkID: CatalogChunk]
    ) async throws -> [Replica] {
        let doubled = try await otherPieces(besides: replicas.filter { !$0.state.counts }, chunks)
        func isSurplus(_ replica: Replica) -> Bool {
            guard !replica.state.counts, context.stores.isPeer(replica.node) else { return false }
            return doubled.contains(replica.id) || chunks[replica.chunk].map { $0.liveReplicas >= $0.quorum } ?? false
        }
        let surplus = replicas.filter(isSurplus)
        // Others may be about to go, and nothing is known of those that were not asked.
        guard !surplus.isEmpty, context.attendance.leaving.isEmpty, result.unasked.isEmpty else { return replicas }
        try await context.catalog.letGo(surplus.map(\.id))
        let holders = Set(surplus.map(\.node))
        // The releases are on record, and the schedule repeats them.
        _ = try await context.unlessOutOfReach { [context] in try await ReleaseChunks(context).run(at: holders) }
        result.released += surplus.count
        return replicas.filter { !isSurplus($0) }
    }

    /// Those of some copies whose nodes have got another piece of the same chunk meanwhile.
    private func otherPieces(
        besides copies: [Replica], _ chunks: [ChunkID: CatalogChunk]
    ) async throws(CatalogError) -> Set<ReplicaID> {
        let wholes = Set(copies.compactMap { chunks[$0.chunk]?.piece?.chunk })
        guard !wholes.isEmpty else { return [] }
        let pieces = try await context.catalog.pieces(of: Array(wholes))
        let replicas = try await context.catalog.replicas(of: pieces.values.joined().map(\.id))
        return Set(
            copies.map(\.id).filter { copy in
                guard let whole = chunks[copy.chunk]?.piece?.chunk else { return false }
                return pieces[whole, default: []].contains { piece in
                    piece.id != copy.chunk
                        && replicas[piece.id, default: []].contains { $0.node == copy.node && $0.state.counts }
                }
            })
    }

    func judge(_ replica: Replica, _ evidence: LossRule.Evidence, _ terms: LossRule.Terms? = nil) -> ReplicaChange {
        let verb = LossRule.verb(for: replica, evidence, terms ?? context.terms)
        switch evidence {
        case .proof: result.valid += 1
        case .excuse: if case .lose = verb {} else { result.undecided += 1 }
        case .wrongProof, .denial, .damage: break
        }
        return ReplicaChange(replica, verb)
    }

    func count(_ changed: Replica) {
        if case .suspect = changed.state { result.note(suspect: changed) }
        guard case .lost = changed.state else { return }
        result.lost.append(AuditResult.Finding(chunk: changed.chunk, node: changed.node, state: changed.state))
    }
}
