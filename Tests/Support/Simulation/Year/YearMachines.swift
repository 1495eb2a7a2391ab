import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudOwner
import QuloudSQLite
import QuloudServices
import QuloudSharing
import QuloudSystem
import QuloudTestKit

/// A friend's node that keeps chunks for the household.
struct YearHolder: Sendable {
    let index: SQLiteChunkIndex
    let connection: SimulatedConnection
    let work: Task<Void, Never>

    init(_ number: Int, in folder: String, _ fabric: SimulatedFabric, _ clock: NodeClock, _ scheduler: Scheduler)
        async throws
    {
        let keys = try NodeKeys(secret: SecretBytes(copying: [UInt8](repeating: UInt8(number), count: 32)))
        index = try await SQLiteChunkIndex.open(
            at: "\(folder)/holder\(number).sqlite", executor: SimulatedExecutor(scheduler))
        connection = fabric.holder(keys.id)
        var settings = HolderSettings()
        settings.capacityBytes = 1 << 40
        settings.reserveFreeBytes = 0
        settings.label = "friend \(number)"
        let context = HolderContext(
            keys: keys, index: index, heads: index, blobs: InMemoryBlobStore(totalBytes: 1 << 40), fabric: connection,
            time: clock, entropy: SeededEntropy(seed: UInt64(number)), settings: settings, isOwn: { _ in false },
            note: LimitWatch.take)
        let service = HolderService(context, scrubWithin: .seconds(30 * 86_400), logger: .silent)
        work = Task { _ = await service.run {} }
    }

    /// Whether its machine is switched off.
    func setAway(_ isAway: Bool) { connection.setCut(isAway) }

    /// Bytes on its disk.
    var stored: Int64 { get async throws { try await index.usage().storedBytes } }

    func end() {
        connection.setCut(true)
        work.cancel()
    }
}

/// The household's own machine.
struct YearOwner: Sendable {
    let service: OwnerService
    private let database: SQLiteOwnerCatalog
    var catalog: any OwnerCatalog { database }
    let catalogFile: String
    let line: SimulatedLine
    private let connection: SimulatedConnection

    /// - Parameter number: of its disks, which it may lose.
    init(
        _ number: Int, in folder: String, _ household: Household, _ fabric: SimulatedFabric, _ clock: NodeClock,
        _ scheduler: Scheduler
    ) async throws {
        catalogFile = "\(folder)/owner\(number).sqlite"
        database = try await SQLiteOwnerCatalog.open(at: catalogFile, executor: SimulatedExecutor(scheduler))
        line = SimulatedLine(speed: 12_500_000, delay: .milliseconds(5))
        connection = fabric.owner(over: line)
        let context = OwnerContext(
            keys: try OwnerKeys(root: SecretBytes(copying: [UInt8](repeating: 200, count: OwnerKeys.rootCount))),
            catalog: database, fabric: connection, time: clock, entropy: SeededEntropy(seed: 1000 + UInt64(number)),
            settings: Self.settings, ownNode: nil)
        service = OwnerService(
            context, tree: household.tree, sets: BackupSets(try Household.sets.map(Self.set)),
            extensions: ExtensionList([SharingExtension()]))
    }

    private static var settings: OwnerSettings {
        var settings = OwnerSettings()
        settings.compressionLevel = 1
        (settings.memoryMax, settings.cutFrom) = (8 << 20, 16 << 10)
        settings.chunkSizes = ChunkSizes(least: 16 << 10, average: 64 << 10, most: 256 << 10, bundled: 4096)
        settings.grace = .seconds(86_400)
        settings.drillWithin = .seconds(30 * 86_400)
        return settings
    }

    private static func set(_ name: String) throws -> BackupSet {
        var set = BackupSet(name: name, paths: ["/home/\(name)"])
        set.schedule = try Schedule("daily 02:30")
        set.keep = keep
        set.pieces = Household.pieces[name].flatMap { PieceCounts($0) }
        return set
    }

    /// What most people write.
    static var keep: KeepRule {
        var keep = KeepRule()
        (keep.daily, keep.weekly, keep.monthly) = (7, 4, 12)
        return keep
    }

    /// Does by itself what a node does that runs, until cancelled.
    func runs() -> Task<Void, Never> { Task { await OwnerSchedule(service).run() } }

    func end() async {
        connection.setCut(true)
        try? await database.close()
    }
}
