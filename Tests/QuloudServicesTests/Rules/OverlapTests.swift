import QuloudCore
import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// Where backups overlap, `restore --all` brings the last state, and names whatever it leaves out or doubts.
@Suite(.virtualTime) struct OverlapTests {
    /// The older snapshot has `/data/docs`, and the set "data" is yet to run.
    private func withDocs(inSet: Bool = false, _ body: (Home) async throws -> Void) async throws {
        try await Home.with { home in
            for name in ["docs/a", "docs/b", "docs/old/c", "other"] {
                home.tree.write("/data/\(name)", Array(name.utf8))
            }
            home.sets = [BackupSet(name: "data", paths: ["/data"]), BackupSet(name: "docs", paths: ["/data/docs"])]
            try await home.perform(inSet ? BackupRequest(set: "docs") : BackupRequest(paths: ["/data/docs"]))
            home.sets.removeLast()
            home.restart()
            try await body(home)
        }
    }

    /// As a file system does when an entry comes or goes.
    private func touch(_ folder: String, in home: Home) {
        var attributes = InMemoryTree.plain
        attributes.mode = 0o755
        attributes.modifiedSeconds += 60
        home.tree.makeDirectory(folder, attributes)
    }

    @Test(arguments: [false, true]) func aRenamedFolderComesBackOnce(leavesLink: Bool) async throws {
        try await withDocs { home in
            home.tree.move("/data/docs", to: "/data/papers")
            if leavesLink { home.tree.symlink("/data/docs", to: "papers") }
            touch("/data", in: home)
            try await home.backUp("data")
            #expect(try await home.restored(all: true) == home.tree.files(below: "/").filter { $0.key < "/e" })
            #expect(home.target.sketch("/out/data").keys.contains("docs") == leavesLink)
            #expect(home.warnings.count == 1 && home.warnings[0].hasPrefix("/data/docs: not restored"))
        }
    }

    @Test func filesThatARemovedSetOnceHadStayDeleted() async throws {
        try await withDocs(inSet: true) { home in
            for name in ["a", "old"] { home.tree.remove("/data/docs/\(name)") }
            touch("/data/docs", in: home)
            try await home.backUp("data")
            #expect(try await home.restored(all: true).keys.sorted() == ["/data/docs/b", "/data/other"])
            #expect(home.warnings.map { $0.prefix { $0 != ":" } } == ["/data/docs/a", "/data/docs/old"])
        }
    }

    enum Cause: CaseIterable {
        case pattern, formerPattern, formerPatternAndChange, unreadable, mount, unmounted, lostSettings
    }

    @Test(arguments: Cause.allCases) func whatTheNewerBackupDidNotLookAtIsRestored(cause: Cause) async throws {
        try await withDocs { home in
            switch cause {
            case .pattern, .formerPattern, .formerPatternAndChange, .lostSettings: home.sets[0].excludes = ["docs"]
            case .unreadable: home.tree.deny("/data/docs")
            case .unmounted:
                home.tree.remove("/data/docs")
                touch("/data/docs", in: home)
            case .mount:
                home.sets[0].oneFileSystem = true
                home.tree.mount("/data/docs", device: 7)
            }
            if cause != .formerPattern { touch(cause == .mount ? "/data/docs" : "/data", in: home) }
            try await home.backUp("data")
            if [.formerPattern, .formerPatternAndChange].contains(cause) { home.sets[0].excludes = [] }
            if cause == .lostSettings { home.sets = [] }
            home.restart()
            #expect(try await home.restored(all: true).count == 4)
            #expect(!home.warnings.contains { $0.contains("not restored") })
            let isDoubtful = home.warnings.contains { $0.contains("may be outdated") }
            if [.lostSettings, .formerPatternAndChange, .mount].contains(cause) { #expect(!isDoubtful) }
        }
    }

    @Test func aSnapshotWithoutItsExclusionsShowsNoDeletion() async throws {
        try await withDocs { home in
            home.sets[0].excludes = (0..<2000).map { String(repeating: "x", count: 200) + "\($0)" }
            home.tree.remove("/data/docs/a")
            touch("/data/docs", in: home)
            try await home.backUp("data")
            #expect(try await home.restored(all: true).count == 4)
            #expect(home.warnings.contains { $0.contains("does not record what its backup excluded") })
        }
    }

    @Test func aPartialSnapshotHidesNoCompleteOne() async throws {
        try await withDocs { home in
            try await home.perform(BackupRequest(paths: ["/data"]))
            try await home.backUp("data")
            var snapshots = try await home.catalog.allSnapshots()
            #expect(RestorePlan.everything(in: snapshots).count == 2)
            snapshots[2].notes.isPartial = true
            #expect(RestorePlan.everything(in: snapshots).count == 3)
        }
    }
}
