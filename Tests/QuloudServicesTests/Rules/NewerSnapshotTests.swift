import QuloudCore
import QuloudOwner
import QuloudPresentation
import QuloudRuntime
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// The files are restored from the first source, and then a second one brings a newer snapshot.
@Suite(.virtualTime) struct NewerSnapshotTests {
    private let hold = RestoreHold(in: StateDirectory(InMemoryStateStore()))

    private struct Late {
        let home: Home
        let node: NodeServices
        let backup: BackupRequest
        let older: String
        let newer: String

        var note: [UInt8]? { home.tree.files(below: "/home")["/note"] }

        func restore(_ snapshot: String, overwrite: Bool = true) async throws {
            let request = RestoreRequest(snapshot: snapshot, paths: [], target: "/", overwrite: overwrite)
            _ = try await node.perform(request) { _ in }
        }
    }

    /// The second holder, which alone has the newer snapshot, is back but has not been heard yet.
    private func withLateSource(isSet: Bool = true, _ body: (Late) async throws -> Void) async throws {
        try await Home.with(holders: 2) { home in
            home.settings.namesSources = true
            home.sets[0].schedule = try Schedule("daily")
            home.sets[0].keep.last = 0
            if !isSet { home.sets = [] }
            let backup = isSet ? BackupRequest(set: "home") : BackupRequest(paths: ["/home"])
            home.tree.write("/home/note", [1])
            let older = try await home.perform(backup).snapshot
            home.holders[0].connection.setCut(true)
            home.tree.write("/home/note", [2, 2])
            let newer = try await home.perform(backup).snapshot
            home.holders[0].connection.setCut(false)
            home.holders[1].connection.setCut(true)
            home.loseMachine()
            try await home.perform(RecoverRequest())
            try #require(try await home.snapshots() == [older])
            try hold.hold(home.sets.map(\.name), after: try await home.catalog.snapshots()[0].number)

            var node = try await home.node()
            node.restoreHold = hold
            try node.owner().sources.restoreHold.set(hold)
            try node.owner().sources.onNewerHistory.set { [hold] in try hold.extend(from: $0, to: $1) }
            let late = Late(home: home, node: node, backup: backup, older: older, newer: newer)
            try await late.restore(older)
            try #require(try hold.heldSets(among: []).isEmpty && late.note == [1])
            home.holders[1].connection.setCut(false)
            try await body(late)
        }
    }

    private func findings(_ home: Home) async throws -> [Finding] {
        var status = try await home.perform(StatusRequest())
        let snapshots = try await home.catalog.snapshots()
        status.machine.recoveryGaps = try hold.gaps(scheduled: home.sets.map(\.name), among: snapshots)
        return status.examined(TimeText(now: home.time.now.milliseconds, isUTC: true)).findings
    }

    @Test(arguments: [true, false]) func noBackupBuriesSnapshotsThatArriveAfterTheRestore(isSet: Bool) async throws {
        try await withLateSource(isSet: isSet) { late in
            let home = late.home
            let command = "`quloud restore \(late.newer.prefix(12)) --to / --overwrite`"
            // The first hears the source itself.
            for _ in 0..<2 {
                let refusal = await #expect(throws: Failure.self) { try await home.perform(late.backup) }
                #expect(refusal?.kind == .history && refusal?.hint?.contains(command) == true)
            }
            #expect(try await home.snapshots() == [late.older, late.newer])
            home.time.live(Home.day * 40)
            let found = try await findings(home)
            let held = try #require(found.first { $0.name == .paused })
            #expect(held.severity == .attention && held.text.contains("newer snapshots") && held.hint.contains(command))
            #expect(!found.contains { $0.hint.contains("quloud backup") }, "\(found)")

            try await late.restore(late.newer)
            #expect(late.note == [2, 2])
            #expect(try await !findings(home).contains { $0.name == .paused })
            try await home.perform(late.backup)
        }
    }

    @Test func onlyAWholeRestoreOfTheNewestEndsTheHold() async throws {
        try await withLateSource { late in
            try await late.node.owner().hearSources { _ in }
            let snapshots = try await late.home.catalog.snapshots()
            // As a recovery by command does, after it has taken the newer history.
            try hold.hold([], after: snapshots[1].number)
            try await late.restore(late.older)
            try await late.restore(late.newer, overwrite: false)
            #expect(try hold.heldSets(among: snapshots) == ["home"])
            await #expect(throws: Failure.self) { try await late.home.backUp() }
            let hint = try await findings(late.home).first { $0.name == .paused }?.hint
            #expect(hint?.contains("/home/note --to / --overwrite`") == true)
        }
    }

    @Test func theOwnerMayKeepTheOlderFiles() async throws {
        try await withLateSource { late in
            let home = late.home
            try await late.node.owner().hearSources { _ in }
            #expect(try await home.perform(AcceptRequest("home")).released.map(\.id) == [late.newer])
            #expect(try await hold.heldSets(among: home.catalog.snapshots()) == ["home"], "until a backup by hand")
            try await home.backUp()
            #expect(try await hold.heldSets(among: home.catalog.snapshots()).isEmpty && late.note == [1])
        }
    }
}
