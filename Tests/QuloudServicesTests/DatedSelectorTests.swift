import QuloudCore
import QuloudCrypto
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudServices

@Suite struct DatedSelectorTests {
    private func snapshot(_ number: UInt64, _ set: String, day: Int) -> Snapshot {
        var snapshot = Sample.snapshot(
            number, at: LocalTime.seconds(year: 2026, month: 11, day: day, hour: 9, minute: 30))
        snapshot.notes.set = set
        return snapshot
    }

    private var all: [Snapshot] {
        [
            snapshot(1, "photos", day: 1), snapshot(2, "mail", day: 2), snapshot(3, "photos", day: 3),
            snapshot(4, "mail", day: 4),
        ]
    }

    @Test(arguments: [
        ("latest", 4), ("photos@latest", 3), ("photos@2026-11-01", 1), ("photos@2026-11-02", 1), ("@2026-11-03", 3),
        ("mail@2026-11-02T09:30", 2), ("mail@2027-01-01", 4),
    ])
    func names(text: String, number: UInt64) throws {
        #expect(try SnapshotChoice.named(text, among: all).number == number)
    }

    @Test(arguments: [
        ("yesterday 14:00", 2, 14, 1), ("yesterday", 3, 0, 0), ("14:30", 3, 14, 31), ("today", 4, 0, 0),
        ("2026-11-01T09:30", 1, 9, 31), ("2026-11-01", 2, 0, 0),
    ])
    func momentsAreSaidAsBesideAClock(text: String, day: Int, hour: Int, minute: Int) {
        let now = Timestamp(seconds: LocalTime.seconds(year: 2026, month: 11, day: 3, hour: 20, minute: 0))
        let end = LocalTime.seconds(year: 2026, month: 11, day: day, hour: hour, minute: minute)
        #expect(WallTime.span(text, now: now)?.upperBound == Timestamp(seconds: end))
    }

    @Test(arguments: ["", "soon", "yesterday noon", "25:00", "2027-02-30"]) func whatIsNoMomentIsNone(text: String) {
        #expect(WallTime.span(text, now: Timestamp(seconds: 1_790_000_000)) == nil)
    }

    @Test(arguments: [
        "photos@2026-10-31", "films@latest", "photos@yesterday", "mail@2026-11-02T09:29", "photos@2026-13-01",
    ])
    func whatIsNotThereIsSaid(text: String) {
        let failure = #expect(throws: Failure.self) { try SnapshotChoice.named(text, among: all) }
        #expect(failure?.hint?.isEmpty == false)
    }
}
