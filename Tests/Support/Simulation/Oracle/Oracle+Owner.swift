import QuloudCore
import Synchronization

/// What the oracle says to what an owner writes down.
extension Oracle {
    /// 3: each replica that counts was vouched for by its node.
    func counts(_ accepted: [AcceptedReplica]) {
        for one in accepted {
            let (chunk, node) = (one.replica.chunk, one.replica.node)
            let isVouched = state.withLock { state -> Bool in
                if state.vouched[chunk]?.contains(node) == true { return true }
                guard let model = state.nodes[node] else { return false }
                // Learnt in a recovery: told by the node itself, from its index.
                return !model.isHonest || model.kept[chunk]?.hasRow == true
            }
            if !isVouched {
                violate(.quorumCounted, "\(node.short) counts for \(chunk.short), and never vouched for it")
            }
        }
    }

    /// 7: proofs and losses against the truth.
    func judges(_ before: [Replica], _ after: [Replica]) {
        for judged in after {
            guard let old = before.first(where: { $0.node == judged.node && $0.chunk == judged.chunk }) else {
                continue
            }
            if case .valid = judged.state, judged.provenAt > old.provenAt { checkProof(judged) }
            if case .lost(let reason, _) = judged.state, old.state.counts {
                tally.state("lost: \(reason)")
                if reason != .silent, reason != .withheld { checkLoss(judged, reason) }
            }
            if case .suspect = judged.state { tally.state("suspect") }
        }
    }

    /// 7: a node is given up as a whole only when it was not there for the whole grace period.
    func givesUp(_ node: NodeID, silentFor least: Duration) {
        tally.state("lost: silent")
        let now = scheduler.uptime
        let ran = state.withLock { state in
            state.nodes[node]?.isHonest == true ? state.ranUntil[node] ?? .zero : .zero
        }
        if ran > now - least {
            violate(.auditTruth, "\(node.short) is given up, and was there within the grace period")
        }
    }

    private func checkProof(_ replica: Replica) {
        tally.state("proved")
        let (kept, now) = (state.withLock { $0.nodes[replica.node]?.kept[replica.chunk] }, scheduler.uptime)
        if let kept, let asked = kept.questionedAt,
            kept.intactSince != nil || kept.lastIntact.map({ $0 >= asked }) == true
        {
            return
        }
        let facts =
            "now \(now), asked \(kept?.questionedAt.map { "\($0)" } ?? "never"), whole until "
            + "\(kept?.lastIntact.map { "\($0)" } ?? "never")"
        violate(.auditTruth, "\(replica.node.short) proves \(replica.chunk.short), which it has not (\(facts))")
    }

    private func checkLoss(_ replica: Replica, _ reason: LossReason) {
        let isFalse = state.withLock { state -> Bool in
            guard let model = state.nodes[replica.node], model.answersTruly, let kept = model.kept[replica.chunk],
                let since = kept.intactSince, let asked = kept.questionedAt
            else { return false }
            return since <= asked
        }
        if isFalse {
            violate(
                .auditTruth, "\(replica.node.short) is condemned (\(reason)) for \(replica.chunk.short), which it has")
        }
    }
}
