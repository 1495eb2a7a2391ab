import QuloudCore
import QuloudDatabases
import QuloudObjects
import QuloudOwner
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// Age, failure, `latest`, `restore --all` and retention mean for each kind of backup what its user means.
@Suite(.virtualTime) struct BackupKindTests {
    enum Kind: CaseIterable {
        case set, oneOff, stdin, database, imported, object

        /// Its user runs it again and again, and wants to know when that stops.
        var recurs: Bool { self != .imported && self != .object }
        var path: String {
            switch self {
            case .set, .oneOff, .imported: "/kind/file"
            case .database: "/kind/app.db"
            case .stdin: "/dump.sql"
            case .object: "/quloud-objects/default/note"
            }
        }
    }

    /// Makes one more snapshot of the kind, and returns what it saved.
    @discardableResult
    private func backUp(_ kind: Kind, _ version: Int, in home: Home) async throws -> [UInt8] {
        let filler = testBytes(2 * InMemoryDatabases.pageSize - InMemoryDatabases.header.count, seed: UInt64(version))
        let content = kind == .database ? InMemoryDatabases.header + filler : filler
        switch kind {
        case .set, .database:
            home.tree.write(kind.path, content)
            try await home.backUp("kind")
        case .oneOff:
            home.tree.write(kind.path, content)
            try await home.perform(BackupRequest(paths: ["/kind"]))
        case .stdin:
            home.input.set(content)
            try await home.perform(Self.stream)
        case .object: try await home.perform(PutObjectRequest("note", in: KeyRing.usual, content: content))
        case .imported: try await importing(content, at: kind.path, version, into: home)
        }
        return content
    }

    private static var stream: BackupRequest {
        var request = BackupRequest(paths: [])
        request.stream = BackupStream(name: "dump.sql", pipe: "/pipe")
        return request
    }

    private func importing(_ content: [UInt8], at path: String, _ version: Int, host: String = "old", into home: Home)
        async throws
    {
        home.tree.remove("/mount")
        home.tree.write("/mount\(path)", content)
        try await home.perform(
            ImportSnapshotRequest(
                folder: "/mount", paths: [RawText(String(path.prefix(5)))], recordsParents: true, set: "archive",
                createdAt: 1_500_000_000_000 + Int64(version) * 86_400_000, host: host, label: "",
                tags: [ImportMark(program: "restic", id: "\(path)\(version)").tag], isPinned: false))
    }

    private func with(_ kind: Kind, _ body: (Home) async throws -> Void) async throws {
        try await Home.with { home in
            if kind == .set || kind == .database { home.sets.append(BackupSet(name: "kind", paths: ["/kind"])) }
            try await home.backUp()
            try await body(home)
        }
    }

    @Test(arguments: Kind.allCases) func itsAgeIsReportedWhileOthersRun(kind: Kind) async throws {
        try await with(kind) { home in
            for version in 0..<5 {
                try await backUp(kind, version, in: home)
                home.time.pass(Home.day)
            }
            home.time.pass(Home.day * 48)
            try await home.backUp()
            let old = try await home.alarms().filter { $0.name == .backupsOld }
            #expect(old.count == (kind.recurs ? 1 : 0) && old.first?.about != "home", "\(old)")
        }
    }

    @Test func uploadsOfADatabaseThatStopAreReportedUntilAccepted() async throws {
        try await with(.oneOff) { home in
            for version in 0..<5 {
                let count = 2 * InMemoryDatabases.pageSize - InMemoryDatabases.header.count
                home.tree.write("/upload", InMemoryDatabases.header + testBytes(count, seed: UInt64(version)))
                try await home.perform(PutDatabaseRequest("till.db", from: "/upload"))
                home.time.pass(Home.day)
            }
            home.time.pass(Home.day * 5)
            try await home.backUp()
            let old = try await home.alarms().filter { $0.name == .backupsOld }
            #expect(old.map(\.accepts) == ["/quloud-databases/till.db"])
            try await home.perform(AcceptRequest("/quloud-databases/till.db"))
            #expect(try await !home.alarms().contains { $0.name == .backupsOld })
        }
    }

    @Test(arguments: Kind.allCases.filter(\.recurs)) func itsFailureIsReportedUntilItWorksAgain(kind: Kind) async throws
    {
        try await with(kind) { home in
            try await backUp(kind, 0, in: home)
            home.input.set([])
            if kind == .database {
                home.databases.fail(with: DatabaseCopyError(.damaged, "malformed"))
                try await backUp(kind, 1, in: home)
            } else {
                home.tree.remove("/kind")
                let request =
                    kind == .stdin
                    ? Self.stream : kind == .set ? BackupRequest(set: "kind") : BackupRequest(paths: ["/kind"])
                await #expect(throws: Failure.self) { try await home.perform(request) }
            }
            try await home.backUp()
            #expect(try await home.alarms().map(\.name) == [kind == .database ? .backupPartial : .backupFailed])
            home.databases.fail(with: nil)
            try await backUp(kind, 2, in: home)
            #expect(try await home.alarms() == [])
        }
    }

    @Test func aDatabaseFromASnapshotWithALossComesWithAWarning() async throws {
        try await Home.with { home in
            let filler = testBytes(2 * InMemoryDatabases.pageSize - InMemoryDatabases.header.count)
            home.tree.write("/home/app.db", InMemoryDatabases.header + filler)
            let good = try await home.backUp().snapshot
            home.strike(.ransomware)
            try await home.backUp()
            _ = try await home.perform(DatabaseVersionsRequest("app.db", from: "/"))
            #expect(home.warnings.last?.contains("see snapshot \(good.prefix(12))") == true)
        }
    }

    @Test(arguments: Kind.allCases) func latestAndAllMeanTheMachinesFiles(kind: Kind) async throws {
        try await with(kind) { home in
            try await backUp(kind, 0, in: home)
            let content = try await backUp(kind, 1, in: home)
            #expect(try await home.restored()[kind.path] == (kind.recurs ? content : nil))
            let choice = try await SnapshotChoice.making(
                "latest", having: [RawText(kind.path)], of: home.node().owner())
            #expect(try await home.restored(choice.snapshot.id.description)[kind.path] == content)
            let all = try await home.restored(all: true)
            #expect(all[kind.path] == (kind == .object ? nil : content) && all["/home/file1"] != nil)
        }
    }

    @Test(arguments: [("/", 0), ("/out", 1)]) func aDisksImageIsLeftOutOfTheRootFolderAndSaidToBe(
        target: String, files: Int
    ) async throws {
        try await Home.with { home in
            home.tree.write("/sdb1.img", testBytes(1000))
            var backup = BackupRequest(paths: ["/sdb1.img"])
            backup.tags = [Snapshot.deviceTag]
            try await home.perform(backup)
            var restore = RestoreRequest(snapshot: "latest", paths: [], target: RawText(target), overwrite: false)
            restore.all = true
            let report = try await home.perform(restore)
            #expect(report.files == files && report.problems == 1 - files)
        }
    }

    @Test(arguments: Kind.allCases) func retentionKeepsItsNewestVersion(kind: Kind) async throws {
        try await with(kind) { home in
            for version in 0..<2 { try await backUp(kind, version, in: home) }
            let content = try await backUp(kind, 2, in: home)
            var rule = KeepRule()
            rule.last = 1
            try await home.perform(ApplyPolicyRequest(rule, sets: [], isDry: false))
            let others = try await home.perform(SnapshotsRequest()).filter { $0.set != "home" }
            #expect(others.count == 1)
            #expect(try await home.restored(others.first?.id ?? "")[kind.path] == content)
        }
    }

    @Test func theGroupsOfAnImportedRepositoryStayApart() async throws {
        try await with(.imported) { home in
            try await importing([1], at: "/pics/a", 0, into: home)
            try await importing([2], at: "/mail/b", 1, host: "other", into: home)
            try await importing([3], at: "/mail/b", 2, host: "other", into: home)
            var rule = KeepRule()
            rule.last = 1
            try await home.perform(ApplyPolicyRequest(rule, sets: ["archive"], isDry: false))
            let all = try await home.restored(all: true)
            #expect(all["/pics/a"] == [1] && all["/mail/b"] == [3])
        }
    }

    @Test func aMonthlySetIsNotOldOnDayThirtyOne() async throws {
        try await Home.with { home in
            try await home.backUp()
            home.time.pass(Home.day * 31)
            #expect(try await !home.alarms().contains { $0.name == .backupsOld })
        }
    }

    @Test func aLongListOfPathsLeavesTheHistoryReadableAndStatusShort() async throws {
        try await Home.with { home in
            let paths = (0..<300).map { "/list/file\($0)" }
            for path in paths + ["/list/unnamed"] { home.tree.write(path, [1]) }
            try await home.perform(BackupRequest(paths: paths.map { RawText($0) }))
            #expect(
                try await home.perform(StatusRequest()).owner?.recoverability?.backups.map(\.name) == [
                    "a list of paths in /list"
                ])
            home.loseMachine()
            try await home.perform(RecoverRequest())
            #expect(Set(try await home.restored(all: true).keys) == Set(paths))
        }
    }
}
