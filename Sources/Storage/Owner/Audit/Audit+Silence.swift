import QuloudCore

/// What follows when nodes let challenges go by.
extension Audit {
    /// Nodes that let a challenge go by, and are there all the same, are asked once more; then they owe a proof.
    func askAgain() async throws {
        guard !unanswered.isEmpty else { return }
        try await context.time.sleep(for: .seconds(1))
        let roll = try await rolls.run()
        take(roll)
        let waiting = unanswered
        unanswered = [:]
        isPatient = true
        uncount(waiting.values.reduce(0) { $0 + $1.count })
        _ = try await waiting.sorted { $0.key < $1.key }.concurrently { try await self.audit($0.value, for: .retry) }
        isPatient = false
        for (node, replicas) in unanswered where answering.contains(node) {
            unanswered[node] = nil
            try await single(out: replicas, at: node)
        }
        for replicas in unanswered.values {
            result.challenged -= replicas.count
            for replica in replicas { result.note(unanswered: replica) }
            let again = context.time.now.advanced(by: context.settings.retryAfter)
            try await context.catalog.apply(replicas.map { ReplicaChange($0, .postpone(to: again)) })
        }
        // Being away just then is no way out. What it owes stays due, so it can end its silence as soon as it is back.
        if isScheduled { try await note(owing: Set(waiting.keys).subtracting(roll.present)) }
        try await note(owing: Set(unanswered.keys))
        unanswered = [:]
    }

    /// A node that answers some challenges and lets others go by may be picking those that it can pass, or have a sector that its disk
    /// reads for ever: chunk by chunk, what gets no answer is as good as an excuse.
    private func single(out replicas: [Replica], at node: NodeID) async throws {
        var misses = 0
        let deadline = context.time.uptime + Self.asideMax
        for replica in replicas {
            if isUnasked(node) || (misses < Self.missesMax && context.time.uptime < deadline) {
                result.challenged -= 1
                try await audit([replica], for: .retry)
                guard unanswered.removeValue(forKey: node) != nil else {
                    misses = 0
                    continue
                }
            }
            misses += 1
            for changed in try await context.apply(verdicts: [judge(replica, .excuse)]) { count(changed) }
        }
    }
    /// After so many in a row nobody waits for the rest.
    private static let missesMax = 4

    /// Only of nodes that answer otherwise, or while the broker works: it brings other answers, or gives its time.
    func note(owing candidates: Set<NodeID>) async throws {
        let owing = candidates.subtracting(result.unasked.keys)
        guard !owing.isEmpty else { return }
        for (node, silence) in try await rolls.note(missed: evading(among: owing), owesProof: true) {
            result.silent[node, default: .init()].silence = silence
            guard LossRule.isLost(silence, grace: context.settings.grace) else { continue }
            result.silent[node, default: .init()].givenUp += try await rolls.giveUp(node)
        }
    }

    /// Copies that were given up for silence count again once their holder is back and proves them.
    func auditReturned(_ nodes: Set<NodeID>, only wanted: (@Sendable (ChunkID) -> Bool)?) async throws {
        for node in nodes.sorted() {
            var position: ChunkID?
            while mayChallenge(node) {
                let page = try await context.catalog.replicasLostBySilence(on: node, after: position, limit: 256)
                guard let last = page.last else { break }
                try await audit(page.filter { wanted?($0.chunk) ?? true })
                position = last.chunk
            }
        }
    }

    /// A short grace period ends within the run: nodes are asked until it is over.
    func waitOutGrace() async throws {
        let owing = Set(result.silent.filter { $0.value.silence.owesProof }.keys)
        let unheard = Set(result.silent.keys).subtracting(owing)
        guard !result.silent.isEmpty else { return }
        try await context.time.sleep(for: max(.seconds(1), context.settings.grace))
        if !unheard.isEmpty { take(try await rolls.run()) }
        try await note(owing: owing)
    }
}
