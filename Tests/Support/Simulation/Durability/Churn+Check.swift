import QuloudCore
import QuloudOwner

extension Churn {
    /// A redundancy, and the number of holders that each owner uses.
    package struct Layout: Sendable {
        package let name: String
        package let plan: SpreadPlan
        package var holders: Int { plan.nodes }

        /// - Parameter holders: nil for as many as the product uses in a large network.
        package init?(_ needed: Int, of total: Int, holders: Int? = nil) {
            let plans = SpreadPlan.all(
                for: holders ?? HolderGroup.size(forPlaces: total), and: PieceCounts(needed: needed, total: total))
            guard let plan = plans.first(where: { $0.needed == needed && $0.total == total }) else { return nil }
            (self.plan, name) = (plan, needed == 1 ? "\(total) replicas" : "\(needed) of \(total)")
        }
    }

    /// The model beside the exact simulator, both for the same number of owner-years.
    package struct Check: Sendable {
        package let exact: Outcome
        package let model: Outcome
        /// The model takes all filled holders for equally full, and their chunks for independent.
        private static let bias = 0.15

        package init(_ layout: Layout, _ terms: Durability.Terms, chunks: Int, years: Int) {
            var simulator = Durability(layout.plan, terms, seed: 3, chunks: chunks)
            let losses = simulator.losses(in: years, ofDays: Churn.days)
            exact = Outcome(
                ownersWithLoss: Double(losses), lostChunks: Double(simulator.lostChunks),
                repairs: Double(simulator.repairs))
            // More owners, so that the noise is the simulator's.
            let sum = Churn(layout.plan, terms, chunksPerOwner: chunks).year(nodes: 10 * years, seed: 4)
            model = Outcome(
                ownersWithLoss: sum.ownersWithLoss / 10, lostChunks: sum.lostChunks / 10, repairs: sum.repairs / 10)
        }

        /// Within the bias, plus three standard deviations of the counted losses.
        package var agrees: Bool {
            let noise = 3 / max(exact.ownersWithLoss, 1).squareRoot()
            return abs(model.ownersWithLoss / exact.ownersWithLoss - 1) <= Self.bias + noise
                && abs(model.lostChunks / exact.lostChunks - 1) <= Self.bias + noise
                && abs(model.repairs / exact.repairs - 1) <= Self.bias
        }
    }
}
