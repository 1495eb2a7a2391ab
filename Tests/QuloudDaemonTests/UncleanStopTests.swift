import Glibc
import QuloudCore
import QuloudFiles
import QuloudSQLite
import QuloudServices
import QuloudSystem
import QuloudTestTraits
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon
@testable import QuloudRuntime

/// What a node finds when it starts again after something happened to its databases.
@Suite(.serialized) struct UncleanStopTests {
    /// Runs `harm` on the data directory of one of three holders between a backup and an audit of everything.
    /// - Parameter isKept: the damaged index is kept aside.
    private func audited(isKept: Bool = false, after harm: @escaping @Sendable (DataDirectory) throws -> Void)
        async throws
    {
        try await Fleet.with(holders: 2) { fleet, owner, _ in
            let source = fleet.folder + "/source"
            try FleetTests.makeSource(source)
            let third = fleet.node("third") { $0.owner.enabled = false }
            let directory = DataDirectory(path: third.node.dataDirectory)
            try await fleet.running(third) {
                let backup = try await fleet.perform(
                    BackupRequest(paths: [RawText(source)]), owner)
                #expect(backup.isProtected)
                #expect(access(directory.indexClosed.path, F_OK) != 0, "not while it runs")
            }
            #expect(access(directory.indexClosed.path, F_OK) == 0)
            try harm(directory)
            try await fleet.running(third) {
                let audit = try await fleet.perform(AuditRequest(), owner)
                #expect(audit.challenged > 0 && audit.valid == audit.challenged)
            }
            #expect(!directory.isRebuilding)
            #expect(try Self.aside(directory).isEmpty == !isKept)
        }
    }

    private static func aside(_ directory: DataDirectory) throws -> [String] {
        let folder = try FileDescriptor.open(Array(directory.path.utf8), O_RDONLY | O_DIRECTORY)
        return try folder.names().map { String(decoding: $0, as: UTF8.self) }.filter { $0.contains(".damaged-") }
    }

    @Test(.timeLimit(.minutes(10))) func aDeletedIndexIsMadeAnewFromTheBlobs() async throws {
        try await audited { directory in
            for suffix in ["", "-wal", "-shm"] { unlink(directory.index + suffix) }
        }
    }

    @Test(.timeLimit(.minutes(10))) func aDamagedIndexIsKeptAsideAndMadeAnew() async throws {
        try await audited(isKept: true) { directory in
            try AtomicFile.write([UInt8](repeating: 0x5A, count: 16_384), to: Array(directory.index.utf8))
        }
    }

    @Test(.timeLimit(.minutes(10))) func aDamagedPageIsFoundAfterAnUncleanStop() async throws {
        try await audited(isKept: true) { directory in
            unlink(directory.indexClosed.path)
            try Self.garble(directory.index)
        }
    }

    /// After one wrong bit in its log SQLite drops the rest, and finds the database sound.
    @Test(.timeLimit(.minutes(10))) func rowsThatTheLogLostComeBackFromTheBlobs() async throws {
        try await audited { directory in
            unlink(directory.indexClosed.path)
            let database = try Database.open(at: directory.index, schema: .chunkIndex)
            for sql in Self.forgetting { try database.run(sql) }
            try database.close()
        }
    }

    /// As when a copy of the index from before a backup is put back after a clean stop.
    @Test(.timeLimit(.minutes(10))) func anIndexThatChangedAfterTheStopIsComparedWithTheBlobs() async throws {
        try await audited { directory in
            // File times advance in ticks of some milliseconds.
            usleep(50_000)
            let database = try Database.open(at: directory.index, schema: .chunkIndex)
            for sql in Self.forgetting { try database.run(sql) }
            try database.close()
        }
    }

    private static let forgetting = ["entries", "standings", "packs"].map { "DELETE FROM \($0)" }

    /// Makes a database so large that it is checked while its role runs, and takes its mark away.
    private static func enlarge(_ path: String, _ schema: Schema, _ mark: ClosedMark, then statements: [String]) throws
    {
        unlink(mark.path)
        let database = try Database.open(at: path, schema: schema)
        try database.run("CREATE TABLE padding AS SELECT zeroblob(\(LateCheck.earlyBytesMax))")
        try database.run("CREATE TABLE last_page (value)")
        for sql in statements { try database.run(sql) }
        try database.close()
    }

    @Test(.timeLimit(.minutes(10)), arguments: isLongForm ? [false, true] : [true])
    func aLargeIndexIsCheckedWhileTheHolderServes(
        isDamaged: Bool
    ) async throws {
        try await Fleet.with(holders: 2) { fleet, owner, _ in
            let source = fleet.folder + "/source"
            try FleetTests.makeSource(source)
            let third = fleet.node("third") { $0.owner.enabled = false }
            let directory = DataDirectory(path: third.node.dataDirectory)
            try await fleet.running(third) {
                _ = try await fleet.perform(BackupRequest(paths: [RawText(source)]), owner)
            }
            try Self.enlarge(directory.index, .chunkIndex, directory.indexClosed, then: Self.forgetting)
            if isDamaged { try Self.garble(directory.index, page: try Self.pages(of: directory.index)) }
            try await fleet.running(third) {
                var isReady = false
                while !isReady {
                    try await Task.sleep(for: .milliseconds(100))
                    let holder = try? await fleet.perform(StatusRequest(), third).holder
                    isReady = holder?.indexChecked == nil && holder?.chunks ?? 0 > 0
                }
                let audit = try await fleet.perform(AuditRequest(), owner)
                #expect(audit.challenged > 0 && audit.lost.isEmpty)
            }
            #expect(try Self.aside(directory).isEmpty == !isDamaged)
            #expect(access(directory.indexClosed.path, F_OK) == 0)
        }
    }

    @Test(.timeLimit(.minutes(10))) func aLargeDamagedCatalogStopsTheOwnerOnceItIsFound() async throws {
        try await Fleet.with(holders: 3) { fleet, owner, _ in
            let source = fleet.folder + "/source"
            try FleetTests.makeSource(source)
            _ = try await fleet.perform(BackupRequest(paths: [RawText(source)]), owner)
            let directory = DataDirectory(path: owner.node.dataDirectory)
            try Self.enlarge(directory.catalog, .ownerCatalog, directory.catalogClosed, then: [])
            try Self.garble(directory.catalog, page: try Self.pages(of: directory.catalog))
            try await fleet.running(owner) {
                while try await fleet.perform(StatusRequest(), owner).machine.failures?.first?.component != .owner {
                    try await Task.sleep(for: .milliseconds(100))
                }
            }
            #expect(access(directory.catalogClosed.path, F_OK) != 0)
        }
    }

    private static func pages(of path: String) throws -> Int {
        try Int(FileDescriptor.open(Array(path.utf8), O_RDONLY).status().size) / 4096
    }

    @Test(.timeLimit(.minutes(10))) func anInterruptedRebuildGoesOn() async throws {
        try await audited { directory in
            // As a crash leaves it right after the new index was made.
            for suffix in ["", "-wal", "-shm"] { unlink(directory.index + suffix) }
            unlink(directory.indexClosed.path)
            try AtomicFile.write([], to: Array(directory.rebuildMark.utf8))
            try AtomicFile.write([], to: Array(directory.index.utf8), permissions: 0o600)
        }
    }

    /// Overwrites one page, or all but the first.
    private static func garble(_ path: String, page: Int? = nil) throws {
        var bytes = try FileDescriptor.open(Array(path.utf8), O_RDONLY).read(at: 0, count: 64 << 20)
        let range = page.map { ($0 - 1) * 4096..<$0 * 4096 } ?? 4096..<bytes.count
        for index in range { bytes[index] ^= 0x5A }
        try AtomicFile.write(bytes, to: Array(path.utf8), permissions: 0o600)
    }

    @Test(.timeLimit(.minutes(10))) func aDamagedCatalogIsRefusedAndLeftAsItIs() async throws {
        try await Fleet.with(holders: 3) { fleet, owner, _ in
            let source = fleet.folder + "/source"
            try FleetTests.makeSource(source)
            _ = try await fleet.perform(BackupRequest(paths: [RawText(source)]), owner)
            let directory = DataDirectory(path: owner.node.dataDirectory)
            #expect(access(directory.catalogClosed.path, F_OK) == 0)
            unlink(directory.catalogClosed.path)
            // A page that opening and listing do not touch.
            let page = try Database.open(at: directory.catalog, schema: .ownerCatalog).first(
                "SELECT rootpage FROM sqlite_schema WHERE name = 'replicas'"
            ) { $0.int(0) }
            try Self.garble(directory.catalog, page: page)
            let before = try FileDescriptor.open(Array(directory.catalog.utf8), O_RDONLY).read(at: 0, count: 64 << 20)
            for _ in 0..<2 {
                await #expect {
                    try await fleet.perform(SnapshotsRequest(), owner)
                } throws: { error in
                    guard let failure = error as? Failure else { return false }
                    return failure.message.contains(directory.catalog)
                        && failure.hint?.contains("quloud fix catalog") == true
                }
            }
            let after = try FileDescriptor.open(Array(directory.catalog.utf8), O_RDONLY).read(at: 0, count: 64 << 20)
            #expect(before == after)
        }
    }

    @Test(.timeLimit(.minutes(10))) func anUnknownSnapshotIsNamedWithoutABroker() async throws {
        try await Fleet.with(holders: 1, quorum: 1) { fleet, owner, _ in
            let source = fleet.folder + "/source"
            try FleetTests.makeSource(source)
            _ = try await fleet.perform(BackupRequest(paths: [RawText(source)]), owner)
            var lonely = owner
            lonely.fabric.broker = .urls(["nats://127.0.0.1:1"])
            func kind(of snapshot: String) async -> Failure.Kind? {
                do {
                    let request = RestoreRequest(
                        snapshot: snapshot, paths: [], target: RawText(fleet.folder + "/restored"), overwrite: false)
                    _ = try await fleet.perform(request, lonely)
                    return nil
                } catch { return (error as? Failure)?.kind }
            }
            #expect(await kind(of: "ffffffffffffffff") == .notFound)
            #expect(await kind(of: "latest") == .fabricUnreachable)
        }
    }
}
