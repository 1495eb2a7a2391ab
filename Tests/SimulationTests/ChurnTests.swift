import QuloudSimulation
import Testing

@Suite struct ChurnTests {
    /// The last case has no spare holder, so repairs wait for a replacement.
    @Test(arguments: [(1, 2, 12, 0.05), (1, 3, 12, 0.12), (4, 6, 6, 0.12)])
    func theModelAgreesWithTheExactSimulator(needed: Int, total: Int, holders: Int, chance: Double) throws {
        var terms = Durability.Terms()
        terms.chance = chance
        let layout = try #require(Churn.Layout(needed, of: total, holders: holders))
        let check = Churn.Check(layout, terms, chunks: 200, years: 800)
        #expect(check.exact.ownersWithLoss > 80)
        #expect(check.agrees, "\(check)")
    }
}
