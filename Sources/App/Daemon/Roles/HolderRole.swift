import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudRuntime
import QuloudSQLite
import QuloudServices
import QuloudSystem

/// A `HolderHost` in a data directory, wired to its adapters: a member's, the strangers' or an export's.
struct HolderRole: Sendable {
    let host: HolderHost
    let service: HolderService
    let store: Store
    var context: HolderContext { host.context }
    private let opening: IndexOpening

    enum Store {
        /// The lock keeps the blobs to this node, wherever they lie.
        case disk(FileBlobStore, DirectoryLock)
        case bucket(BucketUpkeep)
    }

    /// - Parameter lateCheck: for a holder that may serve while a large index is checked.
    static func open(
        _ holder: Configuration.Holder, _ opening: IndexOpening, keys: NodeKeys, lateCheck: LateCheck? = nil,
        logger: Logger, makeContext: (SQLiteChunkIndex, HolderMedium) -> HolderContext
    ) async throws -> HolderRole {
        let bucket = ConfiguredBucket(holder)
        let opened = try await opening.open(with: bucket == nil ? lateCheck : nil)
        var store: Store?
        let host = try await HolderHost.open(opening.storeIndex(opened)) {
            try await check(opened.index, belongsTo: keys, opening.directory)
            let medium: HolderMedium
            if let bucket {
                let upkeep = BucketUpkeep(bucket, opening, opened.index)
                (store, medium) = (.bucket(upkeep), upkeep.holderMedium)
            } else {
                (store, medium) = try await openDisk(at: opening.directory.blobs(holder), opening, opened.index)
            }
            return medium
        } context: {
            makeContext(opened.index, $0)
        }
        guard let store else { preconditionFailure("the host has opened its medium") }
        if opened.isUnchecked { host.context.indexCheck.set(0) }
        do {
            if bucket == nil, !opened.isUnchecked { try await host.run { try await opening.complete(host) } }
        } catch {
            await host.close()
            throw error
        }
        let service = HolderService(host.context, scrubWithin: holder.scrubWithin, logger: logger)
        return HolderRole(host: host, service: service, store: store, opening: opening)
    }

    private static func openDisk(
        at place: String, _ opening: IndexOpening, _ index: SQLiteChunkIndex
    ) async throws -> (Store, HolderMedium) {
        let move = BlobMove(opening.directory)
        try await move.complete(at: place)
        let blobs = try await StoreOpening(directory: opening.directory, blobs: place).open(for: index, isWatched: true)
        let lock = try await blobs.lock(Array(place.utf8))
        try await move.conclude(at: place) { opening.log(Note(.stateDamaged, $0)) }
        let heads = SavedHeads(index, in: opening.directory.heads)
        for path in await heads.damagedFiles() {
            opening.log(Note(.stateDamaged, "\(path) is damaged; its owner's next backup replaces it"))
        }
        var medium = HolderMedium(blobs: blobs, heads: heads)
        medium.recallHeads = { try await heads.recall() }
        // On a thread of its own, since the disk may hang.
        medium.close = { await BlockingPool(label: "quloud.blobs.close", width: 1).run { lock.close() } }
        return (.disk(blobs, lock), medium)
    }

    /// Serves until cancelled or `job` returns, and closes the host. Returns the claim of another process that runs with
    /// the same key, if that ended it. Throws if the store has to be opened again.
    func run(
        in slot: Latest<HolderRole?>, _ startup: Startup, beside job: @escaping @Sendable () async throws -> Void
    ) async throws -> PresenceClaim? {
        slot.set(self)
        let ending: Result<PresenceClaim?, any Error>
        do {
            let twin = try await host.run(
                { try await serve { startup.ready() } },
                {
                    try await watchStore()
                    return nil
                },
                {
                    try await job()
                    return nil
                })
            ending = .success(twin)
        } catch { ending = .failure(error) }
        slot.set(nil)
        await host.close()
        return Task.isCancelled ? nil : try ending.get()
    }

    /// Checks the index, if that was left for when the holder serves.
    func finishOpening(with check: LateCheck) async throws {
        guard context.mayLackRows else { return }
        try await check.run(on: opening.directory.index, opening.log)
        try await opening.complete(host)
    }

    private func serve(_ serving: @escaping @Sendable () -> Void) async throws -> PresenceClaim? {
        guard case .bucket(let upkeep) = store else { return await service.run(serving: serving) }
        // A bucket's outage must not keep the node's other roles from starting.
        try await upkeep.attempted.wait(atMost: .seconds(2), context.time)
        guard !host.isComplete else { return await service.run(serving: serving) }
        serving()
        try await upkeep.indexed.value()
        return await service.run {}
    }

    /// Returns when cancelled, and throws once only opening the store again can help.
    private func watchStore() async throws {
        switch store {
        case .bucket(let upkeep): await upkeep.maintain(host)
        case .disk(let blobs, let lock): try await watchVolume(of: blobs, lock)
        }
    }

    private func watchVolume(of blobs: FileBlobStore, _ lock: DirectoryLock) async throws {
        var looks = 0
        while (try? await Task.sleep(for: .seconds(5))) != nil {
            looks = context.watch.fault == nil ? 0 : looks + 1
            guard looks > 0 else { continue }
            if await blobs.isRemounted() { throw Failure(.failed, "its volume was mounted again; reopening the store") }
            // Once a minute, so that a disk that keeps failing is reported as such most of the time.
            guard context.watch.fault == .unwritable, looks.isMultiple(of: 12) else { continue }
            if await blobs.takesWrites(through: lock) {
                throw Failure(.failed, "its volume can be written to again; reopening the store")
            }
        }
    }

    private static func check(
        _ index: SQLiteChunkIndex, belongsTo keys: NodeKeys, _ directory: DataDirectory
    ) async throws {
        // One row may be damaged; the scrub repairs it.
        index.use(keys)
        let some = try await index.someHoldings()
        guard !some.isEmpty,
            some.allSatisfy({ RowTerms.open($0, by: keys) == nil })
        else { return }
        throw Failure(
            .wrongKey, "\(directory.index) was created with a different node key than \(directory.nodeKey)",
            hint: "restore the matching node key or index")
    }
}

extension HolderSettings {
    init(_ configuration: Configuration) {
        self.init()
        capacityBytes = Int64(configuration.holder.capacity)
        reserveFreeBytes = Int64(configuration.holder.reserveFree)
        auditRate = configuration.holder.auditRate > 0 ? Int64(configuration.holder.auditRate) : nil
        grantBytes = configuration.holder.grant > 0 ? Int64(configuration.holder.grant) : nil
        trash = configuration.holder.trash
        dailyHour = DailyHour(configuration.node.dailyHour)
        label = configuration.node.label
        profile.region = configuration.node.region
        if ConfiguredBucket(configuration.holder) != nil { profile.store.bucketMachine = MachineIdentity.current }
    }
}
