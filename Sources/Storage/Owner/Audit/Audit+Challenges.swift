import QuloudCore
import QuloudRuntime

/// Challenges by list.
extension Audit {
    /// The replicas that are challenged together, and their chunks.
    private struct Page: Sendable {
        let replicas: [ReplicaID: Replica]
        let chunks: [ChunkID: CatalogChunk]
    }

    /// Challenges one page of replicas, at all nodes at once.
    func audit(_ replicas: [Replica], for purpose: ProofRule.Purpose = .routine) async throws {
        try Task.checkCancellation()
        var waiting: [Replica] = []
        for replica in replicas {
            if mayChallenge(replica.node) {
                waiting.append(replica)
            } else if isUnasked(replica.node) {
                result.unasked[replica.node, default: 0] += 1
            } else if context.destinations[replica.node].kind.isJudgedBySilence {
                result.note(unanswered: replica)
            }
        }
        guard !waiting.isEmpty else { return }
        let chunks = try await context.catalog.chunks(Array(Set(waiting.map(\.chunk))))
        waiting = try await releasingSurplus(waiting, chunks)
        result.challenged += waiting.count
        progress.update {
            $0.challenged += waiting.count
            $0.total = max($0.total, $0.challenged)
        }
        let byID = Dictionary(waiting.map { ($0.id, $0) }, uniquingKeysWith: { $1 })
        let page = Page(replicas: byID, chunks: chunks)
        let entropy = context.entropy
        let chosen = rule.perChunk(among: waiting, for: purpose) { entropy.unit() }
        let bulk = batches(of: waiting.filter { !chosen.contains($0.id) }, page)
        let sample = batches(of: waiting.filter { chosen.contains($0.id) }, page)
        let prepared = Promise<[Challenge]>()
        try await withThrowingTaskGroup(of: Void.self) { group in
            for node in Set(waiting.map(\.node)).sorted() {
                group.addTask {
                    try await self.proveInBulk(bulk.filter { $0.node.id == node }, page)
                    try await self.prove(try await prepared.value().filter { $0.node == node }, page)
                }
            }
            // Holders read for their aggregate proofs while the owner encrypts the sources of the others.
            prepared.fulfil(.success(try await perChunkChallenges(for: sample)))
            for try await _ in group {}
        }
    }

    private func batches(of replicas: [Replica], _ page: Page) -> [ProofBatch] {
        Dictionary(grouping: replicas, by: \.node).sorted { $0.key < $1.key }.flatMap { id, group in
            var seen: Set<ChunkID> = []
            let held = group.filter { seen.insert($0.chunk).inserted }.compactMap { page.chunks[$0.chunk] }
            return nodes[id].map { ProofBatch.all(of: held, at: $0, in: context) } ?? []
        }
    }

    private func perChunkChallenges(for batches: [ProofBatch]) async throws -> [Challenge] {
        let made = try await batches.challenges(from: resealer, in: context)
        result.fromSource += made.fromSource
        return made.challenges
    }

    /// One node's batches in turn. The keys of the next are made while it reads.
    private func proveInBulk(_ batches: [ProofBatch], _ page: Page) async throws {
        var challenges = try await batches.first?.aggregateChallenges(in: context) ?? []
        for (number, batch) in batches.enumerated() {
            async let next = batches.dropFirst(number + 1).first?.aggregateChallenges(in: context)
            try await prove(challenges, page) { failed in
                let ids = Set(failed.chunks.map(\.id))
                return try await self.perChunkChallenges(for: [batch.filter(ids.contains)])
            }
            challenges = try await next ?? []
        }
    }

    /// - Parameter challenges: all to one node.
    private func prove(
        _ challenges: [Challenge], _ page: Page, recheck: (@Sendable (Challenge) async throws -> [Challenge])? = nil
    ) async throws {
        guard let node = challenges.first?.node else { return }
        // A node that lets one go by is not waited for again and again, until it is asked a second time. Then one bad
        // sector must not make it look silent.
        let missesMax = !mayChallenge(node) ? 0 : isPatient ? 2 : 1
        let run = ProofRun(context: context, isPatient: isPatient, missesMax: missesMax, recheck: recheck)
        let left = try await run.run(challenges) { try await self.conclude($0, from: node, page) }
        guard !left.chunks.isEmpty else { return }
        let asked = left.chunks.compactMap { page.replicas[ReplicaID($0, at: node)] }
        if left.isUnasked || isUnasked(node) {
            result.unasked[node, default: 0] += asked.count
            uncount(asked.count)
        } else if context.destinations[node].kind.isJudgedBySilence {
            unanswered[node, default: []] += asked
        } else {
            result.unansweredStores.insert(node)
            uncount(asked.count)
        }
    }

    /// Takes replicas that got no verdict out of the counts.
    func uncount(_ count: Int) {
        result.challenged -= count
        progress.update { $0.challenged -= count }
    }

    private func conclude(_ response: Challenge.Response, from node: NodeID, _ page: Page) async throws {
        let asked = response.verdicts.compactMap { verdict in
            page.replicas[ReplicaID(verdict.chunk.id, at: node)].map { (replica: $0, verdict: verdict) }
        }
        answering.insert(node)
        if response.isAggregate { result.bySums += asked.count } else { result.byChunkProof += asked.count }
        var changes: [ReplicaChange] = []
        var trashed: [Replica] = []
        let numbers = try await context.catalog.numbers(of: asked.map(\.replica.chunk))
        // One moment for all, so that they stand alike and share a row.
        var terms = context.terms
        for (replica, verdict) in asked {
            if let number = numbers[replica.chunk] {
                terms.draw = AuditSchedule.draw(forChunk: number, at: terms.now, secret: context.auditSecret)
            }
            changes.append(judge(replica, verdict.evidence, terms))
            if !replica.state.counts, verdict.evidence == .excuse {
                // What was lost by the node's silence is not asked for again at once: nothing came of it now.
                context.destinations.apply(.excused(until: context.time.uptime + terms.retryAfter), to: node)
            }
            guard let standing = verdict.standing else { continue }
            result.provenBytes += Int64(verdict.chunk.sealedSize)
            // The holder's books are compared with the owner's: what ends earlier than was believed is so recorded,
            // and what lies in the trash although it is wanted is renewed at once.
            if standing.endsAt != replica.leaseUntil {
                changes.append(ReplicaChange(replica, .lease(until: standing.endsAt)))
            }
            if standing.trashedUntil != nil { trashed.append(replica) }
        }
        let changed = try await context.apply(verdicts: changes)
        for replica in changed { count(replica) }
        try await countLost(changes, besides: Set(changed.map(\.id)))
        var record = NodeRecord()
        record.proofs = asked.count { $0.verdict.evidence == .proof }
        (record.challenges, record.milliseconds) = (1, response.took.wholeMilliseconds)
        try await context.note([node: record])
        if !trashed.isEmpty {
            // If the link drops just now, the hourly renewal finds these by their shortened leases.
            try await reaching(node) { [context, trashed] in _ = try await RenewLeases(context).renew(trashed, at: node)
            }
        }
        try await rolls.note(answered: [node], challenge: true)
        progress.update {
            $0.answered += asked.count
            $0.bytes = result.provenBytes
        }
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
}
