import QuloudCore

/// Challenges by list.
extension Audit {
    /// As many chunks at one node as one request may name.
    private struct Batch: Sendable {
        let node: KnownNode
        let chunks: [CatalogChunk]
    }

    /// Requests that are under way at the same time.
    private struct Round: Sendable {
        /// For aggregate proofs.
        var bulk: [Batch] = []
        /// Not prepared yet.
        var perChunk: [Challenge] = []
        /// Of aggregate proofs that failed, over chunks without a source.
        var halves: [Challenge] = []

        var isEmpty: Bool { bulk.isEmpty && perChunk.isEmpty && halves.isEmpty }
    }

    private struct Attempt: Sendable {
        let challenge: Challenge
        /// `nil` if the node is out of reach.
        let answered: Challenge.Answered?
        let took: Duration

        var isUnanswered: Bool {
            switch answered {
            case nil, .silent: true
            case .answers, .wrongSums: false
            }
        }
    }

    /// Challenges one page of replicas, at all nodes at once.
    func audit(_ replicas: [Replica], for purpose: ProofRule.Purpose = .routine) async throws {
        try Task.checkCancellation()
        var waiting: [Replica] = []
        for replica in replicas {
            if !context.stores.isPeer(replica.node), nodes[replica.node] == nil || silent.contains(replica.node) {
                result.skippedInStores[replica.node, default: 0] += 1
                continue
            }
            if isUnasked(replica.node) {
                result.unasked[replica.node, default: 0] += 1
                continue
            }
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
        var round = try await plan(waiting, chunks: chunks, for: purpose)
        let byPair = Dictionary(waiting.map { ($0.id, $0) }, uniquingKeysWith: { $1 })
        while !round.isEmpty { round = try await ask(round, byPair) }
        try await context.note(exchange(&records, with: [:]))
    }

    private func plan(
        _ replicas: [Replica], chunks: [ChunkID: CatalogChunk], for purpose: ProofRule.Purpose
    ) async throws -> Round {
        let entropy = context.entropy
        let chosen = rule.perChunk(among: replicas, for: purpose) { entropy.unit() }
        var round = Round()
        round.bulk = batches(of: replicas.filter { !chosen.contains($0.id) }, chunks: chunks)
        for batch in batches(of: replicas.filter({ chosen.contains($0.id) }), chunks: chunks) {
            round.perChunk.append(try await Challenge(context, node: batch.node, chunks: batch.chunks))
        }
        return round
    }

    private func batches(of replicas: [Replica], chunks: [ChunkID: CatalogChunk]) -> [Batch] {
        var all: [Batch] = []
        for (id, group) in Dictionary(grouping: replicas, by: \.node).sorted(by: { $0.key < $1.key }) {
            guard let node = nodes[id] else { continue }
            var seen: Set<ChunkID> = []
            let held = group.filter { seen.insert($0.chunk).inserted }.compactMap { chunks[$0.chunk] }
            // Neighbours on the disk stay in one request, which does not tell their order.
            let lists = ProofQuestion.batches(of: held, bytesMax: ProofQuestion.batchBytes(at: id, in: context)) {
                $0.sealedSize
            }.map { $0.sorted { $0.id < $1.id } }
            all += lists.map { Batch(node: node, chunks: $0) }
        }
        return all
    }

    /// Returns the round that narrows down the aggregate proofs that failed.
    private func ask(_ round: Round, _ replicas: [ReplicaID: Replica]) async throws -> Round {
        let (context, isPatient) = (context, isPatient)
        return try await withThrowingTaskGroup(of: [Attempt].self) { group in
            // These go first, so that holders read while the owner encrypts the sources of the others.
            for (_, own) in Dictionary(grouping: round.bulk, by: \.node.id).sorted(by: { $0.key < $1.key }) {
                group.addTask { try await Audit.attempts(at: own, in: context, isPatient: isPatient) }
            }
            for challenge in try await prepared(round) {
                group.addTask { [try await Audit.attempt(challenge, isPatient: isPatient)] }
            }
            var next = Round()
            for try await attempts in group {
                for attempt in attempts {
                    let challenge = attempt.challenge
                    switch attempt.answered {
                    case .wrongSums? where !challenge.lacksSources: next.perChunk.append(challenge.perChunk)
                    case .wrongSums? where challenge.chunks.count > 1: next.halves += challenge.halves
                    case let answered?: try await conclude(challenge, answered, replicas, after: attempt.took)
                    case nil: withdraw(challenge)
                    }
                }
            }
            return next
        }
    }

    private func prepared(_ round: Round) async throws -> [Challenge] {
        let made = try await round.perChunk.prepared(by: resealer)
        result.fromSource += made.fromSource
        return round.halves + made.challenges
    }

    /// One node's batches, in turn: a hard disk reads two at once at a fraction of the speed. The keys of the next are
    /// made meanwhile, which costs two curve multiplications per chunk.
    private static func attempts(at batches: [Batch], in context: OwnerContext, isPatient: Bool) async throws
        -> [Attempt]
    {
        var made: [Attempt] = []
        var challenges = try await self.challenges(for: batches.first, in: context)
        for number in batches.indices {
            async let next = self.challenges(for: batches.dropFirst(number + 1).first, in: context)
            for challenge in challenges {
                // A node that lets one go by is not waited for again and again, until it is asked a second time.
                if !isPatient, let last = made.last, last.isUnanswered {
                    made.append(Attempt(challenge: challenge, answered: last.answered, took: .zero))
                } else {
                    made.append(try await attempt(challenge, isPatient: isPatient))
                }
            }
            challenges = try await next
        }
        return made
    }

    private static func challenges(for batch: Batch?, in context: OwnerContext) async throws -> [Challenge] {
        guard let batch else { return [] }
        return try await Challenge(context, node: batch.node, chunks: batch.chunks).aggregated()
    }

    private static func attempt(_ challenge: Challenge, isPatient: Bool) async throws -> Attempt {
        let context = challenge.context
        let start = context.time.uptime
        let answered = try await context.unlessOutOfReach { try await challenge.ask(isPatient: isPatient) }
        return Attempt(challenge: challenge, answered: answered, took: context.time.uptime - start)
    }

    /// Takes a challenge that did not reach its node out of the counts.
    private func withdraw(_ challenge: Challenge) {
        let count = challenge.chunks.count
        leaveUnasked(challenge.node.id)
        result.unasked[challenge.node.id, default: 0] += count
        result.challenged -= count
        progress.update { $0.challenged -= count }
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
        case .silent where !context.stores.isPeer(node.id):
            silent.insert(node.id)
            result.challenged -= asked.count
            result.skippedInStores[node.id, default: 0] += asked.count
            return
        case .silent:
            silent.insert(node.id)
            unanswered[node.id, default: []] += asked
            return
        }
        let sizes = Dictionary(challenge.chunks.map { ($0.id, $0.sealedSize) }, uniquingKeysWith: { $1 })
        answering.insert(node.id)
        if challenge.isAggregate { result.bySums += asked.count } else { result.byChunkProof += asked.count }
        var changes: [ReplicaChange] = []
        var trashed: [Replica] = []
        let numbers = try await context.catalog.numbers(of: asked.map(\.chunk))
        // One moment for all, so that they stand alike and share a row.
        var terms = context.terms
        for replica in asked {
            if let number = numbers[replica.chunk] {
                terms.draw = AuditSchedule.draw(forChunk: number, at: terms.now, secret: context.auditSecret)
            }
            let answer = answers[replica.chunk]
            let given = challenge.evidence(replica.chunk, answer, expires: expires)
            let evidence = isWrong && given == .proof ? .wrongProof : given
            changes.append(judge(replica, evidence, terms))
            if !replica.state.counts, evidence == .excuse { excuse(node.id) }
            guard evidence == .proof, case .proof(_, let standing) = answer else { continue }
            result.provenBytes += Int64(sizes[replica.chunk, default: 0])
            // The holder's books are compared with the owner's: what ends earlier than was believed is so recorded,
            // and what lies in the trash although it is wanted is renewed at once.
            if standing.endsAt != replica.leaseUntil {
                changes.append(ReplicaChange(replica, .lease(until: standing.endsAt)))
            }
            if standing.trashedUntil != nil { trashed.append(replica) }
        }
        let changed = try await context.catalog.apply(changes)
        for replica in changed { count(replica) }
        try await countLost(changes, besides: Set(changed.map(\.id)))
        records[node.id, default: NodeRecord()] += NodeRecord(changes, after: took)
        if !trashed.isEmpty { try await renew(trashed: trashed, at: node.id) }
        try await rolls.note(answered: [node.id], challenge: true)
        progress.update {
            $0.answered += asked.count
            $0.bytes = result.provenBytes
        }
    }

    /// If the link drops just now, the hourly renewal finds these by their shortened leases.
    private func renew(trashed replicas: [Replica], at node: NodeID) async throws {
        let leases = RenewLeases(context)
        let asked: Void? = try await context.unlessOutOfReach { _ = try await leases.renew(replicas, at: node) }
        if asked == nil { leaveUnasked(node) }
    }

    /// What was lost by the node's silence is not asked for again at once: nothing came of it now.
    private func excuse(_ node: NodeID) {
        context.attendance.excuse(node, until: context.time.uptime + context.settings.retryAfter)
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
