import QuloudCore
import QuloudOwner
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// A database is older than the files that it names, and its last good copy is never forgotten in silence.
@Suite(.virtualTime) struct DatabaseGuardTests {
    private static func database(pages: Int, seed: UInt64 = 1) -> [UInt8] {
        InMemoryDatabases.header + testBytes(pages * InMemoryDatabases.pageSize - 16, seed: seed)
    }

    /// As a program would write it now.
    private func write(_ bytes: [UInt8], to path: String, in home: Home) {
        home.time.pass(.seconds(3600))
        var attributes = InMemoryTree.plain
        attributes.modifiedSeconds = home.time.now.seconds
        home.tree.write(path, bytes, attributes)
        home.time.pass(.seconds(3600))
    }

    @Test func aDatabaseIsCopiedBeforeAnyFileIsRead() async throws {
        try await Home.with { home in
            let copies = Latest<[Int]>([])
            home.tree.beforeRead { [databases = home.databases] path, _ in
                if path == "/home/attachments/film" { copies.update { $0.append(databases.copied.count) } }
            }
            defer { home.tree.beforeRead { _, _ in } }
            for round in 1...2 {
                write(testBytes(1_000_001, seed: UInt64(round)), to: "/home/attachments/film", in: home)
                write(Self.database(pages: 4, seed: UInt64(round)), to: "/home/vault/db.sqlite3", in: home)
                copies.set([])
                let report = try await home.backUp()
                #expect(copies.value.first == round)
                #expect(report.files == home.tree.files(below: "/home").count)
                #expect(try await home.restored() == home.tree.files(below: "/"))
            }
        }
    }

    @Test func aDatabaseThatIsNowExcludedIsNotRead() async throws {
        try await Home.with { home in
            write(Self.database(pages: 4), to: "/home/vault/db.sqlite3", in: home)
            try await home.backUp()
            write(Self.database(pages: 4, seed: 2), to: "/home/vault/db.sqlite3", in: home)
            home.sets[0].excludes = ["vault/"]
            home.restart()
            try await home.backUp()
            #expect(home.databases.copied.count == 1)
        }
    }

    @Test func pruneKeepsADatabaseThatWaitsForItsPlace() async throws {
        try await Home.with { home in
            home.sets[0].up = try RateRule(["80 kbit/s"])
            (home.settings.memoryMax, home.settings.guardFor) = (400_000, .zero)
            home.tree.write("/home/vault/db.sqlite3", Self.database(pages: 50))
            let first = try await home.backUp().snapshot
            for number in 10..<40 { home.tree.write("/home/films/\(number)", testBytes(200_000, seed: UInt64(number))) }
            let node = try await home.node()
            let backup = Task { try await node.perform(BackupRequest(set: "home")) { _ in } }
            try await home.time.sleep(for: .seconds(45))
            try await home.perform(ForgetRequest(snapshots: [first]))
            try await home.perform(PruneRequest())
            _ = try await backup.value
            home.settings.memoryMax = 8 << 20
            home.restart()
            let isWhole = try await home.restored() == home.tree.files(below: "/")
            #expect(isWhole)
        }
    }

    enum Mishap: CaseIterable { case newDatabase, emptyFileByForce, lostHeaderAfterRecovery, cronDump, datedCronDump }

    @Test(arguments: Mishap.allCases) func anEmptiedDatabaseKeepsItsLastGoodSnapshot(mishap: Mishap) async throws {
        try await Home.with { home in
            func recover() async throws {
                home.loseMachine()
                try await home.perform(RecoverRequest())
            }
            home.sets[0].before = ""
            // The database is a small part of the set.
            home.tree.write("/home/film", testBytes(3_000_001, seed: 9))
            let isDump = [.cronDump, .datedCronDump].contains(mishap)
            let (path, content) =
                isDump ? ("/home/shop-1.sql.gz", testBytes(90_000)) : ("/home/db", Self.database(pages: 20))
            write(content, to: path, in: home)
            let good = try await home.backUp().snapshot
            switch mishap {
            case .newDatabase: write(Self.database(pages: 2, seed: 2), to: path, in: home)
            case .emptyFileByForce: write([], to: path, in: home)
            case .lostHeaderAfterRecovery:
                write([0] + content.dropFirst(), to: path, in: home)
                try await recover()
            case .cronDump: write(testBytes(400), to: path, in: home)
            case .datedCronDump: write(testBytes(400), to: "/home/shop-2.sql.gz", in: home)
            }
            let request = BackupRequest(set: "home", forcesReading: mishap == .emptyFileByForce)
            #expect(try await home.perform(request).shortfall?.kind == .partly)
            try await recover()
            for _ in 0..<2 {
                home.time.pass(Home.day)
                #expect(try await home.backUp().shortfall?.kind == .partly)
            }
            #expect(try await home.alarms().contains { $0.name == .dumpFailed && $0.snapshot == good })
            let isKept = try await home.restored(good)[path] == content
            #expect(isKept)
            try await home.perform(AcceptRequest("home"))
            #expect(try await home.backUp().shortfall == nil)
        }
    }

    @Test func aSetsOnlyFileIsGuardedWhateverItsName() async throws {
        try await Home.with { home in
            home.sets[0].before = ""
            home.tree.remove("/home")
            for night in 1...4 {
                write(testBytes(200_000, seed: UInt64(night)), to: "/home/nightly", in: home)
                let report = try await home.backUp()
                #expect(report.shortfall == nil)
            }
            write(testBytes(20), to: "/home/nightly", in: home)
            let report = try await home.backUp()
            #expect(report.shortfall?.kind == .partly)
        }
    }

    @Test func aRotatedLogAndATidiedCacheAreNoLoss() async throws {
        try await Home.with { home in
            home.sets[0].before = ""
            home.tree.write("/home/film", testBytes(1_000_001, seed: 9))
            write(testBytes(100_001), to: "/home/log", in: home)
            write(Self.database(pages: 30), to: "/home/cache", in: home)
            try await home.backUp()
            write([], to: "/home/log", in: home)
            write(Self.database(pages: 10, seed: 2), to: "/home/cache", in: home)
            #expect(try await home.backUp().shortfall == nil)
        }
    }

    @Test func aBrowsersHistoryAndSourceCodeAreNoDatabasesToGuard() async throws {
        try await Home.with { home in
            home.sets[0].before = ""
            home.tree.write("/home/film", testBytes(3_000_001, seed: 9))
            write(Self.database(pages: 40), to: "/home/.config/browser/History", in: home)
            let sizes = ["code/seed.sql": (41_001, 7001), "scratch.sql": (2001, 0), "crash.dmp": (195_001, 3001)]
            for (name, size) in sizes { write(testBytes(size.0, seed: UInt64(size.0)), to: "/home/\(name)", in: home) }
            try await home.backUp()
            write(Self.database(pages: 2, seed: 2), to: "/home/.config/browser/History", in: home)
            for (name, size) in sizes { write(testBytes(size.1, seed: 3), to: "/home/\(name)", in: home) }
            #expect(try await home.backUp().shortfall == nil)
        }
    }

    @Test func aTrimmedSchemaFailsNoDrill() async throws {
        try await Home.with { home in
            write(Array("-- MySQL dump 10.13\nCREATE TABLE t(a int);\n".utf8), to: "/home/schema.sql", in: home)
            try await home.backUp()
            let failed = try await home.perform(DrillRequest(files: 1)).flatMap(\.failed)
            #expect(failed.isEmpty)
        }
    }

    @Test(arguments: [
        (
            "--\n-- PostgreSQL database dump\n--\n",
            "\n--\n-- PostgreSQL database dump complete\n--\n\n\\unrestrict key\n\n"
        ),
        ("/*M!999999\\- enable the sandbox mode */\n-- MariaDB dump 10.19\n", "\n-- Dump completed\n"),
    ])
    func aDrillFailsForADumpThatWasCutOff(heading: String, ending: String) async throws {
        try await Home.with { home in
            let start = Array(heading.utf8) + testBytes(3_000_000)
            home.tree.write("/home/notes.sql", Array("SELECT 1;".utf8))
            for isComplete in [false, true] {
                write(start + (isComplete ? Array(ending.utf8) : []), to: "/home/shop.sql", in: home)
                try await home.backUp()
                let failed = try await home.perform(DrillRequest(files: 1)).flatMap(\.failed)
                #expect(failed.map(\.text) == (isComplete ? [] : ["/home/shop.sql"]))
                #expect(home.warnings.contains { $0.contains("incomplete") } != isComplete)
            }
        }
    }

    @Test(arguments: [
        ("10.11.6-MariaDB\t0\t0", MariaDBHistory?.some(.absent)), ("8.0.36", .absent),
        ("10.11.6-MariaDB\t2\t0", .dumped(endsIn2038: true)), ("11.8.2-MariaDB\t1\t0", .dumped(endsIn2038: false)),
        ("10.5.23-MariaDB\t1\t0", nil), ("11.4.2-MariaDB\t2\t1", nil),
    ])
    func historyIsDumpedOnlyWhereItCanBeLoaded(answer: String, expected: MariaDBHistory?) {
        let history = MariaDBHistory("GRANT USAGE ON *.* TO ada\nhistory\t\(answer)\n")
        if case .leftOut = history { #expect(expected == nil) } else { #expect(history == expected) }
    }
}
