import QuloudCore
import QuloudCrypto

/// Challenges holders and records what comes of it. Holders read every byte; the owner needs no stored copy: it makes the
/// sealed chunk again from its unchanged source, or has the holder prove it by sums that it can check without the data.
package actor Audit {
    package enum Scope: Sendable {
        case all(on: NodeID?)
        /// Replicas whose time has come.
        case due
        case sample(Int)
    }

    let context: OwnerContext
    private let resealer: SourceResealer
    let rolls: RollCall
    private let observer: Observer
    let progress: ProgressMeter<AuditProgress>
    private var nodes: [NodeID: KnownNode] = [:]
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
    private var records: [NodeID: NodeRecord] = [:]
    var result = AuditResult()

    /// Replicas planned at once, and taken by one run over those that are due.
    private static let pageSize = 384
    /// A look around is good for runs over what is due for so long.
    private static let rollAge: Duration = .seconds(60)
    /// How long one node is asked one thing after the other while all others wait.
    static let asideMax: Duration = .seconds(300)
    /// A grace period that ends within a run.
    private static let shortGrace: Duration = .seconds(30)

    package init(_ context: OwnerContext, tree: any SourceTree, observer: @escaping Observer) {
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
        try await look(scope)
        for node in try await context.catalog.nodes() { nodes[node.id] = node }
        switch scope {
        case .all(let node):
            if wanted == nil { try await foresee(on: node) }
            let done = wanted == nil ? try await takeStock(at: try await largeNodes(node)) : []
            var position: (chunk: ChunkID, node: NodeID)?
            while true {
                let page = try await context.catalog.replicas(after: position, on: node, limit: Self.pageSize)
                guard let last = page.last else { break }
                try await audit(page.filter { (wanted?($0.chunk) ?? true) && !done.contains($0.node) })
                position = (last.chunk, last.node)
            }
            try await auditReturned(present.filter { node == nil || $0 == node }, only: wanted)
        case .due:
            isScheduled = true
            try await takeStockThatIsDue()
            try await audit(try await due())
        case .sample(let count):
            for start in stride(from: 0, to: count, by: Self.pageSize) {
                let positions = (start..<min(start + Self.pageSize, count)).map { _ in context.entropy.unit() }
                try await audit(try await context.catalog.replicas(at: positions))
            }
        }
        try await askAgain()
        if context.settings.grace <= Self.shortGrace { try await waitOutGrace() }
        progress.finish()
        if case .due = scope, result.challenged == 0, result.givenUp == 0 { return result }
        try await context.catalog.note(
            AuditNote(
                finishedAt: context.time.now, challenged: result.challenged, valid: result.valid,
                suspect: result.unheard, lost: result.lost.count + result.givenUp))
        return result
    }

    /// Whether a run over what is due would find anything: on nodes that did not let a question go by a moment ago, or of nodes
    /// that are back.
    package static func isDue(_ context: OwnerContext) async throws(CatalogError) -> Bool {
        let (now, uptime) = (context.time.now, context.time.uptime)
        let resting = context.attendance.missed(since: uptime - context.settings.retryAfter)
        let isDue = try await context.catalog.nextAudits().contains { $0.value <= now && !resting.contains($0.key) }
        if isDue { return true }
        let here = context.attendance.roll(since: uptime - RollCall.every * 2)?.present ?? []
        let runs = try await Self.runs(in: context.catalog).filter { !$0.value.hasEnded && !resting.contains($0.key) }
        if runs.contains(where: { here.contains($0.key) }) { return true }
        for node in here.subtracting(context.attendance.excused(at: uptime)).sorted() {
            let lost = try await context.catalog.replicasLostBySilence(on: node, after: nil, limit: 1)
            if !lost.isEmpty { return true }
        }
        return false
    }

    // MARK: Who is there

    /// Nodes that do not answer are asked nothing else, and nothing is prepared for them.
    private func look(_ scope: Scope) async throws {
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
        for (node, count) in roll.givenUp { result.silent[node, default: .init()].givenUp += count }
    }

    /// What is due on nodes that are there, and what was lost by the silence of nodes that are back; one page in all.
    private func due() async throws -> [Replica] {
        let (runs, now) = (try await Self.runs(in: context.catalog), context.time.now)
        let here = nodes.keys.filter { !silent.contains($0) }.sorted()
        let waiting = try await context.catalog.nextAudits().filter { here.contains($0.key) && $0.value <= now }
        var found: [Replica] = []
        for (node, _) in waiting.sorted(by: { ($0.value, $0.key) < ($1.value, $1.key) }) {
            let share = min(max(16, Self.pageSize / waiting.count), Self.pageSize - found.count)
            if let run = runs[node], !run.hasEnded {
                found += try await context.catalog.doubtsDue(after: run.opened, by: now, on: node, limit: share)
            } else {
                found += try await context.catalog.replicasDue(by: now, on: node, limit: share)
            }
        }
        let excused = context.attendance.excused(at: context.time.uptime)
        for node in here where found.count < Self.pageSize && present.contains(node) && !excused.contains(node) {
            found += try await context.catalog.replicasLostBySilence(
                on: node, after: nil, limit: Self.pageSize - found.count)
        }
        return found
    }

    // MARK: Challenges

    /// One page of replicas: reference digests first, then all nodes at once.
    func audit(_ replicas: [Replica]) async throws {
        try Task.checkCancellation()
        var waiting: [Replica] = []
        for replica in replicas {
            // A node whose key is none can answer nothing, and must not keep the others from being asked.
            let isHeard = !silent.contains(replica.node) && nodes[replica.node]?.agreementKey.isUsable == true
            if isHeard { waiting.append(replica) } else { result.note(unanswered: replica) }
        }
        guard !waiting.isEmpty else { return }
        let chunks = try await context.catalog.chunks(Array(Set(waiting.map(\.chunk))))
        waiting = try await releasingSurplus(waiting, chunks)
        result.challenged += waiting.count
        progress.update {
            $0.challenged += waiting.count
            $0.total = max($0.total, $0.challenged)
        }
        let prepared = try await plan(waiting, chunks: chunks).prepared(by: resealer)
        result.fromSource += prepared.fromSource
        result.bySums += prepared.bySums
        var challenges = prepared.challenges
        let byPair = Dictionary(waiting.map { ($0.id, $0) }, uniquingKeysWith: { $1 })
        while !challenges.isEmpty { challenges = try await ask(challenges, byPair) }
        try await context.note(records)
        records = [:]
    }

    /// Asks all nodes at once. Returns what is to be asked for in smaller parts.
    private func ask(_ challenges: [Challenge], _ replicas: [ReplicaID: Replica]) async throws -> [Challenge] {
        let (time, isPatient) = (context.time, isPatient)
        return try await withThrowingTaskGroup(of: (Challenge, Challenge.Answered, took: Duration).self) { group in
            for challenge in challenges {
                group.addTask {
                    let asked = time.uptime
                    return (challenge, try await challenge.ask(isPatient: isPatient), time.uptime - asked)
                }
            }
            var smaller: [Challenge] = []
            for try await (challenge, answered, took) in group {
                if case .wrongSums = answered, challenge.chunks.count > 1 {
                    smaller += challenge.halves
                } else {
                    try await conclude(challenge, answered, replicas, after: took)
                }
            }
            return smaller
        }
    }

    /// What was lost by the node's silence is not asked for again at once: nothing came of it now.
    private func excuse(_ node: NodeID) {
        context.attendance.excuse(node, until: context.time.uptime + context.settings.retryAfter)
    }

    /// What a node was given up with, and others hold by now, it may let go.
    private func releasingSurplus(
        _ replicas: [Replica], _ chunks: [ChunkID: CatalogChunk]
    ) async throws -> [Replica] {
        let doubled = try await otherPieces(besides: replicas.filter { !$0.state.counts }, chunks)
        func isSurplus(_ replica: Replica) -> Bool {
            guard !replica.state.counts else { return false }
            return doubled.contains(replica.id) || chunks[replica.chunk].map { $0.liveReplicas >= $0.quorum } ?? false
        }
        let surplus = replicas.filter(isSurplus)
        // Others may be about to go.
        guard !surplus.isEmpty, context.attendance.leaving.isEmpty else { return replicas }
        try await context.catalog.letGo(surplus.map(\.id))
        _ = try await ReleaseChunks(context).run(at: Set(surplus.map(\.node)))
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

    /// Challenges of bounded size, node by node.
    private func plan(_ replicas: [Replica], chunks: [ChunkID: CatalogChunk]) async throws -> [Challenge] {
        var challenges: [Challenge] = []
        for (id, group) in Dictionary(grouping: replicas, by: \.node) {
            guard let node = nodes[id] else { continue }
            var batch: [CatalogChunk] = []
            var bytes = 0
            for chunk in Set(group.map(\.chunk)).sorted().compactMap({ chunks[$0] }) {
                batch.append(chunk)
                bytes += chunk.sealedSize
                if bytes >= context.settings.auditBatchBytes || batch.count >= Limits.batchMax {
                    challenges.append(try await Challenge(context, node: node, chunks: batch))
                    batch = []
                    bytes = 0
                }
            }
            if !batch.isEmpty { challenges.append(try await Challenge(context, node: node, chunks: batch)) }
        }
        return challenges
    }

    private func conclude(
        _ challenge: Challenge, _ answered: Challenge.Answered, _ replicas: [ReplicaID: Replica], after took: Duration
    ) async throws {
        let node = challenge.node
        let asked = challenge.chunks.compactMap { replicas[ReplicaID($0.id, at: node.id)] }
        let (answers, expires, isWrong): ([ChunkID: ProofAnswer], Timestamp, Bool)
        switch answered {
        case .answers(let given, let end): (answers, expires, isWrong) = (given, end, false)
        case .wrongSums(let given, let end): (answers, expires, isWrong) = (given, end, true)
        case .silent:
            silent.insert(node.id)
            unanswered[node.id, default: []] += asked
            return
        }
        let sizes = Dictionary(challenge.chunks.map { ($0.id, $0.sealedSize) }, uniquingKeysWith: { $1 })
        answering.insert(node.id)
        var changes: [ReplicaChange] = []
        var trashed: [Replica] = []
        for replica in asked {
            let answer = answers[replica.chunk]
            let given = challenge.evidence(replica.chunk, answer, expires: expires)
            let evidence = isWrong && given == .proof ? .wrongProof : given
            changes.append(judge(replica, evidence))
            if !replica.state.counts, evidence == .excuse { excuse(node.id) }
            guard evidence == .proof, case .proof(_, let standing) = answer else { continue }
            result.provenBytes += Int64(sizes[replica.chunk, default: 0])
            // The holder's books are compared with the owner's: what ends earlier than was believed is so recorded, and what
            // lies in the trash although it is wanted is renewed at once.
            if standing.endsAt != replica.leaseUntil {
                changes.append(ReplicaChange(replica, .lease(until: standing.endsAt)))
            }
            if standing.trashedUntil != nil { trashed.append(replica) }
        }
        let changed = try await context.catalog.apply(changes)
        for replica in changed { count(replica) }
        try await countLost(changes, besides: Set(changed.map(\.id)))
        records[node.id, default: NodeRecord()] += NodeRecord(changes, after: took)
        if !trashed.isEmpty { _ = try await RenewLeases(context).renew(trashed, at: node.id) }
        try await rolls.note(answered: [node.id], challenge: true)
        progress.update {
            $0.answered += asked.count
            $0.bytes = result.provenBytes
        }
    }

    func judge(_ replica: Replica, _ evidence: LossRule.Evidence) -> ReplicaChange {
        let verb = LossRule.verb(for: replica, evidence, context.terms)
        switch evidence {
        case .proof: result.valid += 1
        case .excuse: if case .lose = verb {} else { result.undecided += 1 }
        case .wrongProof, .denial, .damage: break
        }
        return ReplicaChange(replica, verb)
    }

    /// A restore beside this may have heard first that the node has none.
    private func countLost(_ changes: [ReplicaChange], besides counted: Set<ReplicaID>) async throws(CatalogError) {
        let condemned = changes.filter { change in
            guard case .lose = change.verb else { return false }
            return change.known.counts && !counted.contains(ReplicaID(change.chunk, at: change.node))
        }
        guard !condemned.isEmpty else { return }
        let rows = try await context.catalog.replicas(of: condemned.map(\.chunk))
        for change in condemned {
            if let row = rows[change.chunk]?.first(where: { $0.node == change.node }) { count(row) }
        }
    }

    func count(_ changed: Replica) {
        if case .suspect = changed.state { result.note(suspect: changed) }
        guard case .lost = changed.state else { return }
        result.lost.append(AuditResult.Finding(chunk: changed.chunk, node: changed.node, state: changed.state))
    }
}

extension NodeRecord {
    /// Of one challenge that was answered.
    fileprivate init(_ changes: [ReplicaChange], after took: Duration) {
        self.init()
        for change in changes {
            switch change.verb {
            case .prove: proofs += 1
            // A lease that ended is the owner's own fault.
            case .lose(let reason, _) where change.known.counts && reason != .expired: failures += 1
            case .lose, .suspect, .postpone, .hasten, .lease: break
            }
        }
        (challenges, milliseconds) = (1, took.wholeMilliseconds)
    }
}
