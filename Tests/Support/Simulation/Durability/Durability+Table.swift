import QuloudCore
import QuloudOwner

extension Durability {
    /// One way to keep chunks: what `quloud plan` says of it, and what was counted.
    package struct Row: Sendable {
        package let name: String
        /// Stored bytes for each byte.
        package let factor: Double
        /// That something is lost within a month in which nothing heals.
        package let planned: Double
        package let months: Int
        package let lostInMonths: Int
        package let years: Int
        /// With healing.
        package let lostInYears: Int

        /// Within five standard deviations.
        package var isAsPlanned: Bool {
            let expected = planned * Double(months)
            return abs(Double(lostInMonths) - expected) <= 5 * max(expected * (1 - planned), 1).squareRoot()
        }
    }

    /// - Parameter chance: that a node is lost within a month.
    package static func table(nodes: Int, chance: Double, months: Int, years: Int) -> [Row] {
        SpreadPlan.all(for: nodes).map { plan in
            var terms = Terms()
            terms.chance = chance
            var healed = Durability(plan, terms, seed: 2)
            terms.grace = nil
            var alone = Durability(plan, terms, seed: 1)
            return Row(
                name: plan.pieces.map { "\($0)" } ?? "\(plan.total) copies", factor: plan.factor,
                planned: plan.loss(chance), months: months, lostInMonths: alone.losses(in: months, ofDays: month),
                years: years, lostInYears: healed.losses(in: years, ofDays: 365))
        }
    }
}
