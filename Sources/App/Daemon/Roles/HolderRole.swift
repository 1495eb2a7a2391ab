import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudRuntime
import QuloudSQLite
import QuloudServices
import QuloudSystem

/// The holder role, wired to its adapters.
struct HolderRole: Sendable {
    let service: HolderService
    private var context: HolderContext { service.context }
    private let opening: IndexOpening
    private let opened: IndexOpening.Opened
    private var index: SQLiteChunkIndex { opened.index }
    private let store: Store

    private enum Store {
        /// The lock keeps the blobs to this node, wherever they lie.
        case disk(FileBlobStore, SavedHeads, DirectoryLock)
        case bucket(BucketUpkeep)

        init(_ holder: Configuration.Holder, _ opening: IndexOpening, _ opened: IndexOpening.Opened) async throws {
            if let bucket = ConfiguredBucket(holder) {
                self = .bucket(BucketUpkeep(bucket, opening, opened))
                return
            }
            let (directory, place) = (opening.directory, opening.directory.blobs(holder))
            let move = BlobMove(directory)
            try await move.complete(at: place)
            let blobs = try await StoreOpening(directory: directory, blobs: place).open(for: opened.index)
            let lock = try DirectoryLock(Array(place.utf8))
            try await move.conclude(at: place) { opening.log(Note(.stateDamaged, $0)) }
            self = .disk(blobs, SavedHeads(opened.index, in: directory.heads), lock)
        }

        var ports: (any BlobStore, any HeadStore, (any RemoteStore)?) {
            switch self {
            case .disk(let blobs, let heads, _): (blobs, heads, nil)
            case .bucket(let upkeep): (upkeep.gate, upkeep.heads, upkeep)
            }
        }
    }

    /// - Parameter makeContext: gets the index and the stores.
    static func open(
        _ holder: Configuration.Holder, in environment: NodeEnvironment, lateCheck: LateCheck?,
        makeContext: (SQLiteChunkIndex, any BlobStore, any HeadStore) -> HolderContext
    ) async throws -> HolderRole {
        let directory = environment.directory
        let opening = IndexOpening(directory: directory, log: environment.logger.noting)
        let opened = try await opening.open(with: ConfiguredBucket(holder) == nil ? lateCheck : nil)
        let index = opened.index
        do {
            try await check(index, belongsTo: environment.keys, directory)
            let store = try await Store(holder, opening, opened)
            let (blobs, heads, remote) = store.ports
            let context = makeContext(index, blobs, heads)
            if case .disk(_, let saved, _) = store {
                if opened.isUnchecked {
                    context.indexCheck.set(0)
                } else {
                    try await opening.complete(opened, in: context)
                }
                if opened.mayLackRows { try await saved.recall() }
                for path in await saved.damagedFiles() {
                    environment.logger.noting(
                        Note(.stateDamaged, "\(path) is damaged; its owner's next backup replaces it"))
                }
            }
            let service = HolderService(
                context, scrubWithin: holder.scrubWithin, remote: remote, logger: environment.logger)
            return HolderRole(service: service, opening: opening, opened: opened, store: store)
        } catch {
            // With the mark, the next attempt need not check an index that was whole.
            await directory.indexClosed.closing(isWhole: !opened.mayLackRows) { try await index.close() }
            throw error
        }
    }

    /// Checks the index, if that was left for when the holder serves.
    func finishOpening(with check: LateCheck) async throws {
        guard opened.isUnchecked, case .disk(_, let saved, _) = store else { return }
        try await check.run(on: opening.directory.index, opening.log)
        try await opening.complete(opened, in: context)
        try await saved.recall()
        context.indexCheck.set(nil)
    }

    func status(isBrokerAway: Bool) async throws -> HolderStatus {
        let values = context.counters.values
        // Measuring the room tells whether the store takes anything.
        let free = try await context.freeBytes()
        var status = HolderStatus(
            usage: try await index.usage(), problem: context.watch.problem, unreadable: values.unreadable,
            capacityBytes: context.settings.capacityBytes, freeBytes: free, leavesAt: context.departure.end,
            dropped: values.dropped)
        status.indexChecked = context.indexCheck.value
        if case .bucket(let upkeep) = store {
            status.bucket = upkeep.bucket.status(upkeep.gate.budget.reads, storedBytes: status.storedBytes)
            if upkeep.isVersioned.value == true { status.bucket?.isVersioned = true }
            status.bucket?.failing = upkeep.gate.failures.isEmpty ? nil : upkeep.gate.failures
            status.problem = status.problem ?? context.watch.archival
            if status.problem == nil, upkeep.indexed.current == nil {
                status.problem = "the holder answers no requests until it has checked its index against the bucket"
            }
        }
        let missed =
            isBrokerAway
            ? [:] : context.absences.missed(at: context.time.now, listeningFor: context.time.uptime - context.startedAt)
        status.missed = missed.sorted { $0.key < $1.key }.map {
            HolderStatus.Missed(node: $0.key.description, lastHeardAt: $0.value.lastHeard.milliseconds)
        }
        let incompatible = context.owners.incompatible(with: context.settings.profile).sorted { $0.key < $1.key }
        if !incompatible.isEmpty {
            status.incompatible = incompatible.map { .init(node: $0.key.description, runs: NodeVersion($0.value)) }
        }
        status.members = try await MemberHoldings.all(in: context).map(HeldMember.init)
        return status
    }

    /// What the index says, without opening anything else.
    static func offlineStatus(_ configuration: Configuration, directory: DataDirectory) async throws -> HolderStatus {
        var usage = HolderUsage()
        // Not to be made here: a missing one is made anew from the blobs when the node starts.
        if directory.hasIndex {
            let index = try await SQLiteChunkIndex.open(at: directory.index)
            usage = try await index.usage()
            try? await index.close()
        }
        let blobs = directory.blobs(configuration.holder)
        let settings = HolderSettings(configuration)
        var problem: String?
        var free: Int64 = 0
        var bucketStatus: BucketStatus?
        do {
            if let bucket = ConfiguredBucket(configuration.holder) {
                bucketStatus = bucket.status(
                    ReadsFile(directory).read(limit: bucket.readLimit), storedBytes: usage.storedBytes)
                free = .max
            } else {
                let hasStore = try StoreOpening(directory: directory, blobs: blobs).inspect() != nil
                let place = try FileDescriptor.open(
                    Array((hasStore ? blobs : directory.path).utf8), O_RDONLY | O_DIRECTORY)
                free = try place.room().free - settings.reserveFreeBytes
            }
        } catch {
            problem = Failure(explaining: error).message
        }
        var status = HolderStatus(
            usage: usage, problem: problem, unreadable: 0, capacityBytes: settings.capacityBytes,
            freeBytes: max(0, min(settings.capacityBytes - usage.storedBytes, free)),
            leavesAt: Departure(in: directory.state).end, dropped: [:])
        status.bucket = bucketStatus
        return status
    }

    /// Returns when cancelled, and throws once the store has to be opened again.
    func watchVolume() async throws {
        while (try? await Task.sleep(for: .seconds(5))) != nil {
            guard case .disk(let blobs, _, _) = store, context.watch.problem != nil else { continue }
            if await blobs.isRemounted() { throw Failure(.failed, "its volume was mounted again; reopening the store") }
        }
    }

    func close() async {
        var isWhole = !context.mayLackRows
        if case .bucket(let upkeep) = store {
            await upkeep.saveReads()
            // Without the mark, the next start completes the index.
            isWhole = upkeep.indexed.current != nil
        }
        await opening.directory.indexClosed.closing(isWhole: isWhole) { try await index.close() }
        if case .disk(_, _, let lock) = store { lock.close() }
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
        guard ConfiguredBucket(configuration.holder) != nil else { return }
        profile.store.bucketMachine = MachineIdentity.current
        hangsAfter = nil
    }
}
