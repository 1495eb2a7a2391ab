import Testing

@testable import QuloudCore
@testable import QuloudOwner

@Suite struct SpreadPlanTests {
    /// By all outcomes for a few nodes.
    @Test(arguments: [0.01, 0.2, 0.7]) func itIsTheSumOverAllOutcomes(_ chance: Double) throws {
        for plan in [SpreadPlan(copies: 3, over: 6), SpreadPlan(try #require(PieceCounts("2 of 5")), over: 6)] {
            var expected = 0.0
            for away in 0..<(1 << 6) where away.nonzeroBitCount > plan.spare {
                expected += (0..<6).reduce(1) { $0 * (away & (1 << $1) != 0 ? chance : 1 - chance) }
            }
            #expect(abs(plan.loss(chance) - expected) < 1e-12)
        }
    }

    @Test func piecesAreCheaperAndSafer() throws {
        let plans = SpreadPlan.all(for: 9)
        let best = try #require(SpreadPlan.best(of: plans, chance: 0.05))
        let copies = SpreadPlan(copies: 3, over: 9)
        #expect(best.pieces != nil && best.factor < 2 && best.loss(0.05) <= copies.loss(0.05) * 1.001)
        #expect(
            try #require(PieceCounts("4 of 8")).spare == 4
                && SpreadPlan.all(for: 9).contains { $0.pieces == PieceCounts("4 of 8") })
    }

    @Test func fewNodesLeaveLittleChoice() {
        #expect(SpreadPlan.all(for: 1).isEmpty && SpreadPlan.best(of: [], chance: 0.1) == nil)
        #expect(SpreadPlan.all(for: 2).map(\.total) == [2])
        #expect(SpreadPlan.all(for: 3).map(\.factor) == [2, 3, 1.5])
        #expect(SpreadPlan.all(for: 8).contains { $0.pieces == PieceCounts("4 of 8") })
        #expect(SpreadPlan.best(of: SpreadPlan.all(for: 3), chance: 0.02)?.total == 3)
    }
}
