import QuloudCore
import QuloudOwner
import QuloudServices
import QuloudTestKit
import QuloudTestTraits
import Testing

/// A drill is overdue only if this machine could have run it.
@Suite(.virtualTime) struct DrillAgeTests {
    private func isOverdue(_ home: Home) async throws -> Bool {
        try await home.findings().contains { $0.name == .drillOld }
    }

    @Test func aRecoveredMachineGetsTimeForItsFirstDrill() async throws {
        try await Home.with { home in
            home.settings.drillWithin = Home.day * 30
            try await home.backUp()
            home.time.pass(Home.day * 31)
            home.loseMachine()
            try await home.perform(RecoverRequest())
            #expect(try await !isOverdue(home))
            home.time.pass(Home.day * 31)
            #expect(try await isOverdue(home))
        }
    }

    @Test func aSetWithoutSnapshotsNeedsNoDrill() async throws {
        try await Home.with { home in
            home.settings.drillWithin = Home.day * 30
            let snapshot = try await home.backUp().snapshot
            try await home.perform(DrillRequest(files: 1))
            home.time.pass(Home.day * 31)
            #expect(try await isOverdue(home))
            home.sets = []
            home.restart()
            try await home.perform(ForgetRequest(snapshots: [snapshot]))
            #expect(try await !isOverdue(home))
        }
    }
}
