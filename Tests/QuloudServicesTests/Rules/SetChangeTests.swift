import QuloudCore
import QuloudOwner
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// Renaming and suspending a set.
@Suite(.virtualTime) struct SetChangeTests {
    private func rename(_ home: Home) throws {
        var renamed = BackupSet(name: "house", paths: ["/home"])
        (renamed.formerNames, renamed.keep.last, renamed.schedule) = (["home"], 1, try Schedule("every 6h"))
        home.sets = [renamed]
        home.restart()
    }

    @Test func historyScheduleAndDrillsFollowANewName() async throws {
        try await Home.with { home in
            let made = try await home.backUp().snapshot
            try await home.perform(DrillRequest())
            try rename(home)
            let set = try #require(try await home.perform(StatusRequest()).owner?.sets.first)
            #expect(set.snapshots == 1 && set.nextAt ?? 0 > home.time.now.milliseconds)
            #expect(try await home.perform(FollowSetsRequest()) == 1)
            #expect(try await home.perform(FollowSetsRequest()) == 0)
            #expect(try await home.perform(StatusRequest()).owner?.drills.map(\.set) == ["house"])
            home.loseMachine()
            home.sets = []
            try await home.perform(RecoverRequest())
            #expect(try await home.perform(SnapshotsRequest()).map { [$0.id, $0.set] } == [[made, "house"]])
            #expect(try await !home.restored("house@latest").isEmpty)
        }
    }

    @Test func aNewSetTakesOverNoSnapshotsByAccident() async throws {
        try await Home.with { home in
            try await home.backUp()
            var left = try await home.perform(SnapshotsRequest())
            try left.requireAdoptable(bySet: "home", renamed: nil, isChosen: false)
            try left.requireAdoptable(bySet: "other", renamed: "house", isChosen: false)
            #expect(throws: Failure.self) { try left.requireAdoptable(bySet: "home", renamed: "house", isChosen: true) }
            left[0].to = ["a store"]
            #expect(throws: Failure.self) { try left.requireAdoptable(bySet: "home", renamed: nil, isChosen: false) }
            try left.requireAdoptable(bySet: "home", renamed: nil, isChosen: true)
        }
    }

    @Test func theNextBackupCompletesARenameAndAppliesRetention() async throws {
        try await Home.with { home in
            try await home.backUp()
            try rename(home)
            #expect(try await home.backUp("house").forgotten == 1)
        }
    }

    @Test func aSuspendedSetRestsAndIsNeverStaleInSilence() async throws {
        try await Home.with { home in
            try await home.backUp()
            (home.sets[0].schedule, home.sets[0].isSuspended) = (try Schedule("every 6h"), true)
            home.restart()
            #expect(try await home.findings().contains { $0.name == .setSuspended })
            #expect(try await home.alarms() == [])
            home.time.pass(Home.day)
            let (owner, made) = (try await home.node().owner(), try await home.snapshots())
            let schedule = Task { await OwnerSchedule(owner).run() }
            defer { schedule.cancel() }
            try await home.time.sleep(for: .seconds(200))
            #expect(try await home.snapshots() == made)
            let late = try await home.alarms().first { $0.name == .backupLate }
            #expect(late?.hint == "run `quloud sets resume home`")
            home.sets[0].isSuspended = false
            owner.sets.all = home.sets
            try await home.time.sleep(for: .seconds(200))
            #expect(try await home.snapshots() != made)
        }
    }
}
