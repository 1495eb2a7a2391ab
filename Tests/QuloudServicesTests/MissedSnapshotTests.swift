import QuloudCore
import QuloudRuntime
import QuloudTestKit
import Testing

@testable import QuloudServices

/// A machine was recovered up to snapshot 10 at second 1000, has backed up since, and is recovered again.
@Suite struct MissedSnapshotTests {
    private let hold = RestoreHold(in: StateDirectory(InMemoryStateStore()))
    private let known = [10: 100, 30: 3000].map { Sample.snapshot($0.key, at: $0.value) }

    init() throws { try hold.hold([], after: 10) }

    private func missed(_ number: UInt64, at seconds: Int64, besides more: [Snapshot] = [], withForgotten: Bool = false)
        throws -> Bool
    {
        let found = Sample.snapshot(number, at: seconds)
        let all = (known + more + [found]).inHistoryOrder
        let missed = try hold.holdForMissed(
            among: all, known: known + more, withForgotten: withForgotten, recoveredAt: Timestamp(seconds: 1000))
        #expect(try hold.gaps(scheduled: [], among: all).map(\.newer) == missed)
        #expect(missed.allSatisfy { $0.advice.contains("may have been forgotten") == withForgotten })
        return missed.map(\.snapshot) == [found.id.description]
    }

    @Test func aMoreRecentSnapshotOfAShorterBranchIsMissed() throws { #expect(try missed(8, at: 200)) }

    @Test(arguments: [false, true]) func anAncestorThatWasPrunedIsNot(withForgotten: Bool) throws {
        #expect(try !missed(8, at: 50, withForgotten: withForgotten))
    }

    @Test func ofTheForgottenOnlyThoseOfTheLostMachineAreMissed() throws {
        #expect(try !missed(20, at: 2000, withForgotten: true))
        #expect(try missed(12, at: 200, withForgotten: true))
    }

    @Test(arguments: [false, true]) func aSetThatWasForgottenWholeIsNotHeld(withForgotten: Bool) throws {
        let all = [Sample.snapshot(12, at: 200)]
        let missed = try hold.holdForMissed(among: all, known: [], withForgotten: withForgotten, recoveredAt: nil)
        #expect(missed.isEmpty == withForgotten)
        #expect(try hold.isUntouched(among: all))
    }

    @Test func aThirdRecoveryIsNotMeasuredAgainstTheMachinesOwnBackups() throws {
        #expect(try missed(12, at: 200))
        try hold.release("photos")
        #expect(try missed(14, at: 300, besides: [Sample.snapshot(12, at: 200)]))
    }
}
