import QuloudCore
import QuloudOwner
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// A file is extra only if the snapshot's backup would have saved it, whatever the configuration says today.
@Suite(.virtualTime) struct ExtraEntryTests {
    enum Cause: CaseIterable {
        case pattern, caselessPattern, linkedPattern, excludeFile, commandLine, size, cache, mount, subvolume,
            unreadable
        case passage
    }

    private func withData(_ body: (Home) async throws -> Void) async throws {
        try await Home.with { home in
            home.tree.write("/data/saved", [1])
            home.tree.write("/data/ada/old", testBytes(500))
            home.sets = [BackupSet(name: "data", paths: ["/data"])]
            try await body(home)
        }
    }

    /// Backs up without `/data/ada/old`, and then lifts the exclusion.
    private func backUp(_ home: Home, leavingOutBy cause: Cause) async throws {
        switch cause {
        case .pattern: home.sets[0].excludes = ["/data/ada"]
        case .caselessPattern: (home.sets[0].excludes, home.sets[0].excludesIgnoreCase) = (["ADA/"], true)
        case .linkedPattern:
            home.tree.symlink("/alias", to: "/data")
            home.sets[0].excludes = ["/alias/ada"]
        case .excludeFile:
            home.tree.write("/excludes", Array("# private\nada\n".utf8))
            home.sets[0].excludeFile = "/excludes"
        case .commandLine: break
        case .size: home.sets[0].leavesOut.filesAbove = 100
        case .cache:
            home.tree.write("/data/ada/CACHEDIR.TAG", Array("Signature: 8a477f597d28d172789f06886806bc55".utf8))
            home.sets[0].leavesOut.caches = true
        case .mount:
            home.tree.mount("/data/ada", device: 7)
            home.sets[0].oneFileSystem = true
        case .subvolume:
            home.tree.remove("/data/ada")
            home.tree.omitSubvolume("/data/ada")
        case .unreadable: home.tree.deny("/data/ada")
        case .passage:
            home.tree.write("/data/ada/named", [2])
            home.sets[0] = BackupSet(name: "data", paths: ["/data", "/data/ada/named"])
            home.sets[0].excludes = ["ada/"]
        }
        home.restart()
        try await home.perform(
            cause == .commandLine ? BackupRequest(paths: ["/data"], excludes: ["ada"]) : BackupRequest(set: "data"))
        home.sets = [BackupSet(name: "data", paths: ["/data"])]
        home.restart()
    }

    /// In a copy of the data, whose times say nothing about the backup.
    private func extras(_ home: Home, assuming: Bool = false) async throws -> (paths: [String], doubtful: Int) {
        for name in ["saved", "extra", "ada/old"] { home.tree.write("/copy/data/\(name)", [3]) }
        let owner = try await home.node().owner()
        let request = RestoreRequest(snapshot: "latest", paths: [], target: "/copy", overwrite: true)
        let extras = try await RestoreSelection(request, includes: [], excludes: []).extras(
            of: request.choose(of: owner), at: Array("/copy".utf8), assumesExclusions: assuming, owner)
        var paths: [String] = []
        let counts = try await extras.run(in: []) { path, _ in paths.append(path.description) }
        return (paths, counts.doubtful)
    }

    @Test(arguments: Cause.allCases) func whatTheBackupLeftOutIsNotExtra(cause: Cause) async throws {
        try await withData { home in
            try await backUp(home, leavingOutBy: cause)
            #expect(try await extras(home).paths == ["data/extra"])
        }
    }

    @Test(arguments: [Cause.pattern, .size, .cache, .mount, .unreadable])
    func aComparisonDoesNotCallItDeleted(cause: Cause) async throws {
        try await withData { home in
            home.tree.write("/data/deleted", [4])
            let first = try await home.backUp("data").snapshot
            home.tree.remove("/data/deleted")
            try await backUp(home, leavingOutBy: cause)
            let entries = try await home.list(CompareRequest(from: first, to: "latest")).entries
            let removed = entries.filter { $0.change == .removed }
            #expect(removed.filter { $0.isLeftOut == nil }.map(\.path) == ["/data/deleted"])
            #expect(removed.contains { $0.path == "/data/ada/old" })
        }
    }

    @Test func aSnapshotWithoutARecordDeletesNothingUnasked() async throws {
        try await withData { home in
            home.sets[0].excludes = ["ada"] + (0..<2000).map { String(repeating: "x", count: 200) + "\($0)" }
            try await home.backUp("data")
            #expect(home.warnings.contains { $0.contains("does not record them") })
            let (paths, doubtful) = try await extras(home)
            #expect(paths == [] && doubtful == 1)
            #expect(try await extras(home, assuming: true).paths == ["data/extra"])
        }
    }

    @Test func theRecordOutlastsReencryption() async throws {
        try await withData { home in
            try await backUp(home, leavingOutBy: .pattern)
            try await home.perform(RotateRequest(reseals: true))
            #expect(try await extras(home).paths == ["data/extra"])
        }
    }

    @Test func theLogOfASavedFileIsNotExtra() async throws {
        try await withData { home in
            try await home.backUp("data")
            home.tree.write("/copy/data/saved-wal", [5])
            #expect(try await extras(home).paths == ["data/extra"])
        }
    }
}
