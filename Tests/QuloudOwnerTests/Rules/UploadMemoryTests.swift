import QuloudCore
import Testing

@testable import QuloudOwner

@Suite struct UploadMemoryTests {
    private func settings(_ pieces: String) -> OwnerSettings {
        var settings = OwnerSettings()
        settings.pieces = PieceCounts(pieces)
        return settings
    }

    @Test func theDefaultGrowsWithThePiecesUpToALimit() {
        let layouts = ["", "1 of 2", "2 of 4", "4 of 6", "4 of 8", "13 of 20"]
        #expect(layouts.map { settings($0).memoryGrowth(overLinks: true) } == [1, 1, 2, 3, 4, 4])
    }

    @Test func aChosenLimitTheRelayAndOwnStoresGetNoMore() {
        var settings = settings("4 of 8")
        #expect(settings.memoryGrowth(overLinks: false) == 1)
        #expect(settings.forStore.memoryGrowth(overLinks: true) == 1)
        settings.memoryMax = 32 << 20
        #expect(settings.memoryGrowth(overLinks: true) == 1)
    }

    @Test func aHouseholdLineKeepsItsWindow() {
        var pace = LinkPace()
        pace.end(pace.begin(2_500_000, now: .zero), now: .seconds(1))
        #expect(pace.uploadWindow(within: 4 * 33 << 20) == pace.uploadWindow(within: 33 << 20))
    }
}
