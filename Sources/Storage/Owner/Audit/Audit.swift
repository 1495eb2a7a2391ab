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
    /// The destinations that this run may challenge.
    private(set) var nodes: [NodeID: KnownNode] = [:]
    /// Nodes that answered this run's last liveness check. One that was given up is neither here nor silent.
    var present: Set<NodeID> = []
    /// Of nodes that are there and let a challenge go by: asked once more at the end.
    var unanswered: [NodeID: [Replica]] = [:]
    /// Whether those that are asked now get all the time that a node may read.
    var isPatient = false
    /// Whether this run is one of many short ones, for whose end nobody waits.
    private(set) var isScheduled = false
    /// Nodes that answered a challenge in this run.
    var answering: Set<NodeID> = []
    var result = AuditResult()
    let outages: Outages
    private let isFromSource: Bool
    var rule = ProofRule(fromSource: false)
    /// Whether the catalog knows every chunk that the history leads to; nil until a stray makes that matter.
    var isCatalogComplete: Bool?

    /// Replicas planned at once.
    static let pageSize = 384
    /// A run over what is due begins no new page after so long.
    private static let round: Duration = .seconds(60)
    /// How long one node is asked one thing after the other while all others wait.
    static let asideMax: Duration = .seconds(300)
    /// A grace period that ends within a run.
    private static let shortGrace: Duration = .seconds(30)

    /// - Parameter fromSource: asks for a per-chunk proof wherever the source is unchanged.
    package init(
        _ context: OwnerContext, tree: any SourceTree, fromSource: Bool = false, observer: @escaping Observer
    ) {
        isFromSource = fromSource
        self.context = context
        outages = context.client.outagesFromNow()
        self.observer = observer
        resealer = SourceResealer(context, tree: tree)
        rolls = RollCall(context)
        progress = ProgressMeter(AuditProgress(), time: context.time) { observer(.audit($0)) }
    }

    /// - Parameter wanted: leaves out chunks for which it is false.
    package func run(
        _ scope: Scope, only wanted: (@Sendable (ChunkID) -> Bool)? = nil
    ) async throws -> AuditResult {
        let unfit = try await look(scope)
        // A node whose key is none can answer nothing, and must not keep the others from being asked.
        for node in try await context.catalog.nodes() + stores(in: scope) where node.agreementKey.isUsable {
            if !unfit.contains(node.id) { nodes[node.id] = node }
        }
        let unproved = try await context.catalog.summary().byNode.map { ($0.node.id, $0.replicas.unproved) }
        rule = ProofRule(fromSource: isFromSource, newReplicas: Dictionary(unproved) { $1 })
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
        let answeredInTime = answering
        try await askAgain()
        // A holder whose disk hangs answers only the second time, and can say why.
        if case .all = scope {
            try await StoreCheck(context).run(Set(result.postponed.keys).subtracting(answeredInTime))
        }
        if context.settings.grace <= Self.shortGrace { try await waitOutGrace() }
        progress.finish()
        result.wasBrokerAway = !result.unasked.isEmpty || outages.cutBroadcast
        if case .due = scope, result.challenged == 0, result.givenUp == 0 { return result }
        try await context.catalog.note(
            AuditNote(
                finishedAt: context.time.now, challenged: result.challenged, valid: result.valid,
                suspect: result.unheard + result.unchecked, lost: result.lost.count + result.givenUp))
        return result
    }

    private func stores(in scope: Scope) -> [KnownNode] {
        context.stores.all.filter { store in
            switch scope {
            case .all(let node) where node == store.id: true
            case .stored: true
            case .all, .due, .sample: !context.destinations[store.id].kind.isBilled
            }
        }.compactMap { $0.attached?.node }
    }

    /// Audits what is due until no reverted holder has a suspect replica, or nothing more comes of it.
    static func ofReverted(
        _ context: OwnerContext, besides absent: Set<NodeID>, tree: any SourceTree, observer: @escaping Observer
    ) async throws {
        let reverted = context.destinations.nodes(where: \.isReverted).subtracting(absent)
        while !reverted.isEmpty {
            let suspected = try await context.catalog.summary().byNode.filter { $0.replicas.suspect > 0 }
            let settled = reverted.subtracting(suspected.map(\.node.id))
            context.destinations.apply(.settled, to: settled)
            guard settled != reverted else { return }
            let result = try await Audit(context, tree: tree, observer: observer).run(.due)
            guard result.valid + result.lost.count > 0 else { return }
        }
    }

    /// Whether a run over what is due would find anything: on nodes that did not let a question go by a moment ago, or of nodes
    /// that are back.
    package static func isDue(_ context: OwnerContext) async throws(CatalogError) -> Bool {
        let (now, uptime) = (context.time.now, context.time.uptime)
        let table = context.destinations.table
        let resting = table.nodes { $0.hasMissedCheck(since: uptime - context.settings.retryAfter) }
        let next = try await context.catalog.nextAudits().filter { !resting.contains($0.key) }
        if next.values.contains(where: { $0 <= now }) { return true }
        for node in next.keys.sorted() {
            if try await !context.misdatedReplicas(on: node, limit: 1).isEmpty { return true }
        }
        for store in context.stores.attached where table[store.id].mayRead && !table[store.id].kind.isBilled {
            if try await !context.replicasToAudit(on: store.id, limit: 1).isEmpty { return true }
        }
        let present = table.lastCheck(since: uptime - RollCall.every * 2)?.present ?? []
        for node in present.sorted() where !table[node].isExcused(at: uptime) {
            let lost = try await context.catalog.replicasLostBySilence(on: node, after: nil, limit: 1)
            if !lost.isEmpty { return true }
        }
        return false
    }

    /// What is due on a node, and then what was lost by its silence. Each node goes at its own pace for a while.
    private func auditDue(on node: NodeID) async throws {
        let end = context.time.uptime + Self.round
        var previous: ReplicaID?
        while mayChallenge(node), context.time.uptime < end {
            // Little more than one question's worth for a slow node, so that the others need not wait for long.
            let isSlow = context.proofBytes(at: node) < context.settings.auditBatchBytes
            let limit = isSlow ? max(4, context.proofBytes(at: node) >> 19) : Self.pageSize
            var page = try await context.replicasToAudit(on: node, limit: limit)
            if page.isEmpty, present.contains(node), !context.destinations[node].isExcused(at: context.time.uptime) {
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
            guard !replica.state.counts, !context.destinations[replica.node].kind.keepsAllChunks else { return false }
            return doubled.contains(replica.id) || chunks[replica.chunk].map { $0.liveReplicas >= $0.quorum } ?? false
        }
        let surplus = replicas.filter(isSurplus)
        // Others may be about to go, and nothing is known of those that were not asked.
        guard !surplus.isEmpty, context.destinations.table.leaving.isEmpty, result.unasked.isEmpty else {
            return replicas
        }
        try await context.catalog.letGo(surplus.map(\.id))
        let holders = Set(surplus.map(\.node))
        // The releases are on record, and the schedule repeats them.
        try await reaching(nil) { [context] in _ = try await ReleaseChunks(context).run(at: holders) }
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
        case .excuse: if case .lose = verb {} else { result.postponed[replica.node, default: 0] += 1 }
        case .wrongProof, .denial, .damage: break
        }
        return ReplicaChange(replica, verb)
    }

    func count(_ changed: Replica) {
        if case .suspect = changed.state { result.note(suspect: changed) }
        if case .lost = changed.state { result.lost.append(changed) }
    }
}
