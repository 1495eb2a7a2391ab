import Glibc
import QuloudCore
import QuloudOwner

/// A statistical model of a year in which nodes are lost and replaced. Every node and every loss is simulated, but
/// chunks are only counted: an owner's chunks are taken to be spread at random over its group of holders. The work
/// therefore does not depend on the number of chunks. `Durability` follows each chunk, and is the check.
package struct Churn: Sendable {
    /// Expected values, summed over the owners. An owner is followed up to its first loss.
    package struct Outcome: Sendable {
        package var ownersWithLoss = 0.0
        package var lostChunks = 0.0
        /// Replicas or pieces that went with a node, and have to be uploaded again.
        package var repairs = 0.0
    }

    private enum Event { case lost, repairDue, replaced }

    static let days = 365.0
    private let plan: SpreadPlan
    private let terms: Durability.Terms
    private let chunks: Double

    /// - Parameter plan: its nodes are one owner's group.
    package init(_ plan: SpreadPlan, _ terms: Durability.Terms, chunksPerOwner: Int) {
        (self.plan, self.terms, chunks) = (plan, terms, Double(chunksPerOwner))
    }

    /// Every node is an owner, and draws its group from the other nodes.
    package func year(nodes: Int, seed: UInt64) -> Outcome {
        precondition(nodes > plan.nodes)
        var draw = Draw(seed: seed, stream: 15)
        let losses = (0..<nodes).map { _ in lossDays(&draw) }
        var outcome = Outcome()
        for owner in 0..<nodes {
            var group: Set<Int> = []
            while group.count < plan.nodes { group.insert((owner + 1 + draw.index(nodes - 1)) % nodes) }
            follow(group.sorted().map { losses[$0] }, into: &outcome)
        }
        return outcome
    }

    /// When a node, and then each of its replacements, is lost.
    private func lossDays(_ draw: inout Draw) -> [Double] {
        let rate = -log(1 - terms.chance) / Durability.month
        var (days, day): ([Double], Double) = ([], 0)
        while true {
            day -= log(1 - draw.unit()) / rate
            guard day < Self.days else { return days }
            days.append(day)
            day += terms.replacement.inDays
        }
    }

    private func events(of group: [[Double]]) -> [(day: Double, holder: Int, event: Event)] {
        var events: [(day: Double, holder: Int, event: Event)] = []
        for (holder, days) in group.enumerated() {
            for day in days {
                events.append((day, holder, .lost))
                guard let grace = terms.grace else { break }
                events.append((day + (grace + terms.healing).inDays, holder, .repairDue))
                events.append((day + terms.replacement.inDays, holder, .replaced))
            }
        }
        return events.filter { $0.day < Self.days }.sorted { $0.day < $1.day }
    }

    private func follow(_ group: [[Double]], into outcome: inout Outcome) {
        // A replacement stays empty until a repair gives it chunks.
        var (empty, unrepaired): (Set<Int>, Set<Int>) = ([], [])
        var (filled, waiting, intact) = (plan.nodes, 0, 1.0)
        for (_, holder, event) in events(of: group) {
            switch event {
            case .lost:
                guard empty.remove(holder) == nil else { continue }
                let missing = unrepaired.count + waiting
                let share = Double(plan.total) / Double(filled + missing)
                let fatal = share * chanceOfNoSpare(missing: missing, present: filled - 1)
                let loss = -expm1(chunks * log1p(-min(fatal, 1)))
                outcome.ownersWithLoss += intact * loss
                outcome.lostChunks += intact * chunks * fatal
                intact *= 1 - loss
                outcome.repairs += intact * chunks * share
                filled -= 1
                unrepaired.insert(holder)
            case .repairDue: if unrepaired.remove(holder) != nil { waiting += 1 }
            case .replaced: empty.insert(holder)
            }
            guard waiting > 0 else { continue }
            (filled, empty) = (filled + empty.count, [])
            // A repair needs a holder that lacks the chunk.
            waiting = max(0, plan.total - filled - unrepaired.count)
        }
    }

    /// The chance that exactly `spare` of a chunk's other places are on missing holders: hypergeometric.
    private func chanceOfNoSpare(missing: Int, present: Int) -> Double {
        func ways(_ all: Int, _ taken: Int) -> Double {
            taken > all ? 0 : (0..<taken).reduce(1.0) { $0 * Double(all - $1) / Double($1 + 1) }
        }
        guard missing >= plan.spare else { return 0 }
        return ways(missing, plan.spare) * ways(present, plan.needed - 1) / ways(missing + present, plan.total - 1)
    }
}
