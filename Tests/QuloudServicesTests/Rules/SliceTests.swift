import QuloudCore
import QuloudOwner
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// A long backup keeps what it has done, and keeps nothing else waiting.
@Suite(.virtualTime) struct SliceTests {
    /// The set "films" takes ten minutes: 30 files of 200 kB, at 10 kB/s. It has a checkpoint every minute.
    private func withFilms(_ body: (Home) async throws -> Void) async throws {
        try await Home.with { home in
            var films = BackupSet(name: "films", paths: ["/films"])
            films.up = try RateRule(["80 kbit/s"])
            home.sets.append(films)
            home.settings.memoryMax = 400_000
            home.settings.checkpointInterval = .seconds(60)
            home.settings.guardFor = .zero
            for number in 10..<40 { home.tree.write("/films/\(number)", testBytes(200_000, seed: UInt64(number))) }
            try await body(home)
        }
    }

    private func begin(_ home: Home, for seconds: Int) async throws -> Task<BackupReport, any Error> {
        let node = try await home.node()
        let backup = Task { try await node.perform(BackupRequest(set: "films")) { _ in } }
        try await home.time.sleep(for: .seconds(seconds))
        return backup
    }

    private func interrupt(_ home: Home, after seconds: Int) async throws {
        let backup = try await begin(home, for: seconds)
        backup.cancel()
        await #expect(throws: (any Error).self) { try await backup.value }
    }

    private func partials(_ home: Home) async throws -> [SnapshotReport] {
        try await home.perform(SnapshotsRequest()).filter { $0.isPartial == true }
    }

    private func films(in files: [String: [UInt8]]) -> [String: [UInt8]] {
        files.filter { $0.key.hasPrefix("/films/") }
    }

    /// A restore needs more memory than these backups get.
    private func restored(_ home: Home, _ snapshot: String = "latest", all: Bool = false) async throws
        -> [String: [UInt8]]
    {
        home.settings.memoryMax = 8 << 20
        home.restart()
        defer { home.settings.memoryMax = 400_000 }
        return try await home.restored(snapshot, all: all)
    }

    private func expectRestorable(_ home: Home) async throws {
        let restored = try await restored(home, "films@latest")
        let isSame = restored == films(in: home.tree.files(below: "/"))
        #expect(isSame)
    }

    @Test(arguments: [false, true]) func aFirstBackupThatDiesRestoresItsFinishedFilesFromThePhrase(all: Bool)
        async throws
    {
        try await withFilms { home in
            try await interrupt(home, after: 540)
            home.loseMachine()
            try await home.perform(RecoverRequest())
            #expect(try await partials(home).map(\.set) == ["partial@films"])
            let restored = try await restored(home, all: all)
            #expect(home.warnings.contains { $0.contains("partial snapshot") })
            #expect((22..<30).contains(restored.count))
            let isWhole = restored.allSatisfy { $0.value == home.tree.content(of: $0.key) }
            #expect(isWhole)
            #expect(try await home.alarms().contains { $0.text.contains("partial snapshot") })
        }
    }

    @Test func theFinishedSnapshotReplacesThePartialOneAndIsCutAsWithoutIt() async throws {
        try await withFilms { home in
            try await interrupt(home, after: 300)
            home.restart()
            #expect(try await home.backUp("films").readBytes < 4_000_000)
            #expect(try await partials(home).isEmpty)
            try await home.backUp("films")
            #expect(try await Set(home.catalog.snapshots().map(\.manifest)).count == 1)
            try await expectRestorable(home)
            #expect(try await home.catalog.observations(.unfinished).isEmpty)
        }
    }

    @Test(arguments: [false, true]) func aRestartContinuesInsideAHugeFileUnlessItHasChanged(isChanged: Bool)
        async throws
    {
        try await withFilms { home in
            home.tree.remove("/films")
            home.tree.write("/films/a", testBytes(100))
            home.tree.write("/films/huge", testBytes(11 << 20))
            home.sets[1].up = try RateRule(["400 kbit/s"])
            home.settings.checkpointInterval = .seconds(20)
            try await interrupt(home, after: 190)
            #expect(try await Array(restored(home).keys) == ["/films/a"])
            if isChanged { home.tree.write("/films/huge", testBytes(11 << 20, seed: 2)) }
            home.restart()
            try await home.backUp()
            try await home.perform(PruneRequest())
            let read = try await home.backUp("films").readBytes
            #expect(isChanged ? read == 11 << 20 : read < 5 << 20, "\(read)")
            try await expectRestorable(home)
            #expect(try await home.catalog.observations(.fileProgress).isEmpty)
        }
    }

    @Test(arguments: [45, 250]) func pruneKeepsWhatAPausedBackupHasUploaded(seconds: Int) async throws {
        try await withFilms { home in
            try await interrupt(home, after: seconds)
            try await home.perform(ForgetRequest(snapshots: partials(home).map(\.id)))
            home.restart()
            try await home.backUp()
            #expect(try await home.perform(PruneRequest()).sealedBytes < 100_000)
            home.time.pass(Home.day * 31)
            #expect(try await home.perform(PruneRequest()).sealedBytes > 200_000)
        }
    }

    @Test(arguments: [false, true]) func pruneBetweenSlicesKeepsWhatTheBackupReuses(dropsUnfinished: Bool) async throws
    {
        try await withFilms { home in
            let first = try await home.perform(BackupRequest(paths: (10..<15).map { RawText("/films/\($0)") }))
            let backup = try await begin(home, for: 30)
            try await home.perform(ForgetRequest(snapshots: [first.snapshot]))
            try await home.perform(PruneRequest(dropsUnfinished: dropsUnfinished))
            #expect(try await home.node().owner().board.work.count == 1)
            #expect(try await backup.value.isProtected)
            try await home.perform(PruneRequest())
            try await expectRestorable(home)
        }
    }

    @Test func nothingIsPrunedOrReleasedWhileTheCatalogIsChecked() async throws {
        try await withFilms { home in
            let first = try await home.backUp().snapshot
            try await home.perform(ForgetRequest(snapshots: [first]))
            let owner = try await home.node().owner()
            #expect(try await owner.prune(isDry: false) { _ in }.chunks > 0)
            owner.context.releaseLock.isSuspended.set(true)
            #expect(try await owner.release().released == 0)
            let early = try await home.time.limit(.seconds(60)) { try await owner.prune(isDry: false) { _ in } }
            #expect(early == nil)
            owner.context.releaseLock.isSuspended.set(false)
            #expect(try await owner.release().released > 0)
        }
    }

    private static let rules: [KeepRule] = {
        let counts: [WritableKeyPath<KeepRule, Int>] = [\.last, \.hourly, \.daily, \.weekly, \.monthly, \.yearly]
        var rules = [KeepRule](repeating: KeepRule(), count: counts.count + 2)
        for (index, count) in counts.enumerated() { rules[index][keyPath: count] = 1 }
        rules[counts.count].within = .seconds(1)
        rules[counts.count + 1].tags = ["film"]
        return rules
    }()

    @Test func aPartialSnapshotCountsForNoRetentionRuleAndNoSchedule() async throws {
        try await withFilms { home in
            home.tree.move("/films", to: "/later")
            home.tree.write("/films/a", testBytes(100))
            home.sets[1].tags = ["film"]
            home.sets[1].schedule = try Schedule("daily 03:00")
            let whole = try await home.backUp("films").snapshot
            home.time.pass(Home.day * 400)
            home.tree.move("/later", to: "/films/more")
            try await interrupt(home, after: 200)
            let before = try await home.snapshots()
            #expect(before.count == 2)
            let named = try await SnapshotChoice.making("partial@films", of: home.node().owner())
            let caveats = try await SnapshotCaveats(of: named.snapshot, in: [], home.node().owner())
            #expect(caveats.shortfall?.message.contains("partial snapshot") == true)
            for rule in Self.rules {
                home.sets[1].keep = rule
                home.restart()
                let reports = [
                    try await home.perform(ForgetByRuleRequest()),
                    try await home.perform(ApplyPolicyRequest(rule, sets: [], isDry: false)),
                ]
                #expect(reports.flatMap(\.sets).flatMap(\.snapshots).map(\.snapshot.id) == [whole, whole])
                #expect(try await home.snapshots() == before)
            }
            let set = try await home.node().owner().status().sets[1]
            #expect(set.snapshots == 1 && set.nextAt ?? .max < home.time.now.milliseconds)
            #expect(try await Array(home.restored("films@latest").keys) == ["/films/a"])
            #expect(home.warnings.contains { $0.contains("partial snapshot") })
        }
    }

    @Test func aLostSourceDoesNotReplaceThePartialSnapshot() async throws {
        try await withFilms { home in
            try await interrupt(home, after: 200)
            home.tree.remove("/films")
            home.tree.write("/films/new", testBytes(100))
            try await home.backUp("films")
            #expect(home.warnings.contains { $0.contains("partial snapshot") })
            try await home.perform(PruneRequest(dropsUnfinished: true))
            let partial = try #require(try await partials(home).first)
            #expect(try await restored(home, partial.id).count == partial.files)
        }
    }

    @Test func otherWorkWaitsForASliceAndNotForTheBackup() async throws {
        try await withFilms { home in
            home.settings.checkpointInterval = .seconds(3600)
            let backup = try await begin(home, for: 100)
            let start = home.time.uptime
            try await home.backUp()
            try await home.perform(HealRequest())
            #expect(home.time.uptime - start < .seconds(240))
            #expect(try await backup.value.isProtected)
            try await expectRestorable(home)
        }
    }

    @Test func aBackupWaitsForASliceOfARepair() async throws {
        try await withFilms { home in
            try await home.backUp("films")
            try await home.addHolder()
            home.settings.quorum = 2
            home.settings.up = RateLimit(home.time) { 10_000 }
            home.restart()
            let node = try await home.node()
            let repair = Task { try await node.perform(HealRequest()) { _ in } }
            try await home.time.sleep(for: .seconds(100))
            let observer: Observer = { _ in }
            let start = home.time.uptime
            try await node.owner().taking(.backup, observer) { _ in }
            #expect(home.time.uptime - start < .seconds(120))
            let report = try await repair.value
            #expect(report.stillBelow == 0 && report.seconds > 500)
        }
    }
}
