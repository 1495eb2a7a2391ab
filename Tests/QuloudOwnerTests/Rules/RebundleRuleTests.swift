import QuloudCore
import QuloudCrypto
import Testing

@testable import QuloudOwner

@Suite struct RebundleRuleTests {
    /// The places of the chosen ones among bundles of 1,000 bytes.
    private func chosen(_ uses: [(live: Int, movable: Int)], credit: Int64, gainMin: Int = 0) -> [Int] {
        let ids = uses.indices.map { ChunkID(SHA256.hash([UInt8($0)])) }
        let bundles = zip(ids, uses).map { ($0, BundleUse(size: 1000, live: $1.live, movable: $1.movable)) }
        let all = RebundleRule.bundlesToEmpty(
            Dictionary(uniqueKeysWithValues: bundles), credit: credit, gainMin: gainMin)
        return uses.indices.filter { all.contains(ids[$0]) }
    }

    @Test func theFullestDestinationLimitsAMove() {
        #expect(RebundleRule.usable(1000, rooms: []) == 1000)
        #expect(RebundleRule.usable(1000, rooms: [8000, 1 << 40]) == 1000)
        #expect(RebundleRule.usable(1000, rooms: [1 << 40, 1200]) == 150)
        #expect(chosen([(100, 100)], credit: RebundleRule.usable(1000, rooms: [-5])) == [])
    }

    @Test func theEmptiestBundlesGoFirstAndOnlyWhole() {
        let uses = [(300, 300), (100, 100), (499, 499), (500, 500), (50, 0)]
        #expect(chosen(uses, credit: 99) == [])
        #expect(chosen(uses, credit: 399) == [1])
        #expect(chosen(uses, credit: 400) == [0, 1])
        #expect(chosen(uses, credit: 10_000) == [0, 1, 2])
    }

    @Test func aSmallGainIsNotWorthAChunk() {
        #expect(chosen([(100, 100)], credit: 1000, gainMin: 901) == [])
        #expect(chosen([(100, 100), (400, 400)], credit: 1000, gainMin: 901) == [0, 1])
    }

    @Test func aSurveyWaitsForChangesInProportionToTheCache() {
        var account = RebundleAccount()
        #expect(!account.isSurveyDue)
        account.noteBackup(changed: 1000, moved: 0)
        #expect(account.isSurveyDue && account.credit == 420)
        account.noteSurvey(ofFiles: 100)
        account.noteBackup(changed: 1500, moved: 400)
        #expect(!account.isSurveyDue && account.credit == 650)
        account.noteBackup(changed: 100, moved: 0)
        #expect(account.isSurveyDue)
    }
}
