import QuloudCore
import Testing

@testable import QuloudOwner

@Suite struct SpaceRuleTests {
    private static let day: Duration = .seconds(86_400)
    private static let start = Timestamp(milliseconds: 1_800_000_000_000)

    /// - Parameter taken: the bytes on each of the days.
    private func samples(on days: some Sequence<Int>, _ taken: (Int) -> Int) -> [SpaceRule.Sample] {
        days.reduce([]) { all, day in
            SpaceRule.adding(.init(at: Self.start.advanced(by: Self.day * day), bytes: Int64(taken(day))), to: all)
        }
    }

    @Test func theFirstDaysGiveNoForecast() {
        #expect(SpaceRule.growth(of: []) == nil)
        #expect(SpaceRule.growth(of: samples(on: 0...5) { $0 * 1000 }) == nil)
        #expect(SpaceRule.growth(of: samples(on: [0, 30, 60]) { $0 * 1000 }) == nil)
        #expect(SpaceRule.growth(of: samples(on: 0...6) { $0 * 1000 }) == 1000)
    }

    @Test func aNewSetAndMakingRoomAreNoTrend() {
        let taken = samples(on: 0...20) { $0 * 1000 + ($0 > 5 ? 900_000 : 0) - ($0 > 12 ? 500_000 : 0) }
        #expect(SpaceRule.growth(of: taken) == 1000)
    }

    @Test func weeklyBackupsAndADiskThatIsMostlyAwayHaveTheirMean() {
        #expect(SpaceRule.growth(of: samples(on: 0...70) { $0 / 7 * 7000 }) == 1000)
        #expect(SpaceRule.growth(of: samples(on: stride(from: 0, through: 300, by: 30)) { $0 * 1000 }) == 1000)
    }

    @Test func growthEndsOnceRetentionKeepsPace() {
        let taken = samples(on: 0...70) { min($0, 30) * 1000 + $0 % 2 * 300 }
        #expect(taken.count == 36 && abs(SpaceRule.growth(of: taken) ?? .max) < 10)
    }

    @Test func aDayKeepsItsLastSampleAndAWrongClockLeavesNone() {
        let taken = samples(on: [0, 1, 1, 330, 2]) { $0 }
        #expect(taken.map(\.bytes) == [0, 1, 2])
    }

    @Test func theEndIsTheRoomOverTheGrowth() {
        #expect(SpaceRule.end(of: 5000, growing: 1000, from: Self.start) == Self.start.advanced(by: Self.day * 5))
        #expect(SpaceRule.end(of: 5000, growing: 0, from: Self.start) == nil)
        #expect(SpaceRule.end(of: .max, growing: 1, from: Self.start) == nil)
    }

    @Test func theSamplesOutlastTheProcess() throws {
        var record = StoreRecord(addedAt: Self.start)
        record.space = DiskSpace(seenAt: Self.start, totalBytes: 9, freeBytes: 4, ownBytes: 3, trashBytes: 1)
        record.space?.samples = samples(on: 0...3) { $0 }
        var writer = WireWriter()
        record.write(to: &writer)
        var reader = WireReader(writer.bytes)
        #expect(try StoreRecord(from: &reader) == record)
    }
}
