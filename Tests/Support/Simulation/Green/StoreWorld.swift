import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudPresentation
import QuloudRuntime
import QuloudSQLite
import QuloudServices
import QuloudTestKit

/// `green-is-true` with own stores: two disks that come and go, perhaps a bucket, and perhaps peers.
final class StoreWorld {
    struct Store {
        let own: OwnStore
        let place: InMemoryStorePlace
        var index = InMemoryChunkIndex()
        /// The newest snapshot and the phrase of the last time that status called it complete.
        var promise: (snapshot: SnapshotID, words: UInt8)?
    }

    enum Episode: CaseIterable { case backup, swap, pull, losePack, prune, daysPass, newPhrase, restart, findFriends }

    let stage: GreenStage
    let tally: Tally
    var sources: GreenSources
    var ledger = GreenLedger()
    var owner: GreenMachine
    var words: UInt8 = 1
    /// Every snapshot that was made, the oldest first.
    var order: [SnapshotID] = []
    var stores: [Store] = []
    var holders: [GreenHolder] = []
    var sets: [BackupSet]
    private var keeper: StoreKeeper?
    private let seed: UInt64
    private let database: SQLiteOwnerCatalog?

    var draw: SharedDraw { stage.draw }
    var set: BackupSet { stage.plan.sets[0] }

    init(seed: UInt64, on stage: GreenStage, in folder: String, tally: Tally) async throws {
        (self.seed, self.stage, self.tally) = (seed, stage, tally)
        (sources, sets) = (GreenSources(seed: seed), [stage.plan.sets[0]])
        let path = folder + "/catalog.sqlite"
        database = seed % 2 == 0 ? try await .open(at: path, executor: SimulatedExecutor(stage.scheduler)) : nil
        let disk = try database.map { try GreenMachine.Disk($0, on: stage) } ?? GreenMachine.Disk(on: stage)
        owner = try await GreenMachine("owner", words: words, disk: disk, tree: sources.tree, sets: [], on: stage)
    }

    func run() async throws {
        for name in ["left", "right"] + (draw { $0.chance(0.5) } ? ["cloud"] : []) { try addStore(name) }
        if draw({ $0.chance(0.4) }) { try await addHolders() }
        try await restart()
        try await backUp()
        let all = Episode.allCases
        for episode in [all[Int(seed / 3) % all.count]] + (0..<4).compactMap({ _ in draw { $0.one(of: all) } }) {
            stage.log("\(episode)")
            try await play(episode)
            try await examine(thoroughly: draw { $0.chance(0.3) })
        }
        try await examine(thoroughly: true)
        try await checkHealthyIsGreen()
        try await checkLastCopies(after: CatalogLoss.allCases[Int(seed / 3) % CatalogLoss.allCases.count])
    }

    func end() async {
        await keeper?.close()
        owner.end()
        for holder in holders { holder.end() }
        try? await database?.close()
    }

    func reach(_ milestone: GreenMilestone) { tally.state(milestone.rawValue) }

    private func play(_ episode: Episode) async throws {
        let disk = stores[draw { $0.index(2) }].place
        switch episode {
        case .backup: try await backUp()
        case .swap:
            try await examine(thoroughly: false)
            for store in stores.prefix(2) { store.place.setPlugged(store.place === disk) }
            try await backUp()
            // The other disk comes by, too briefly to catch up.
            for store in stores { store.place.setPlugged(true) }
            await owner.service.context.stores.lookAgain.value()
            try? await owner.service.publishHead()
            for store in stores.prefix(2) { store.place.setPlugged(store.place === disk) }
            try await examine(thoroughly: true)
        case .pull:
            let (clock, delay) = (stage.clock, draw { $0.milliseconds(0...400) })
            let pull = Task {
                try await clock.sleep(for: delay)
                disk.setPlugged(false)
            }
            try await backUp()
            try await pull.value
            reach(.storePulled)
        case .losePack: try await losePack()
        case .prune:
            for _ in 0...set.keep.last { try await backUp() }
            if let report = try? await owner.perform(PruneRequest()), report.released > 0 { reach(.storePruned) }
            try await pass(days: 8)
        case .daysPass: try await pass(days: draw { $0.int(1...12) })
        case .newPhrase:
            await owner.service.context.stores.lookAgain.value()
            if (try? await owner.service.changeRoot(to: GreenMachine.keys(words + 1)) { _ in }) != nil { words += 1 }
            try await restart()
        case .restart: try await restart(losingIndexes: draw { $0.chance(0.5) })
        case .findFriends: try await findFriends()
        }
    }

    func backUp() async throws {
        draw { sources.edit(set.paths, &$0) }
        _ = try? await owner.perform(BackupRequest(set: set.name))
        for snapshot in try await owner.snapshots() where ledger.contents[snapshot.id] == nil {
            order.append(snapshot.id)
            ledger.record(snapshot.id, of: set.name, roots: set.paths, from: sources)
        }
    }

    func runSchedule() async throws {
        let service = owner.service
        await service.context.stores.lookAgain.value()
        let schedule = Task { await OwnerSchedule(service).run() }
        try await stage.clock.sleep(for: .seconds(130))
        while try await !service.status().work.isEmpty { try await stage.clock.sleep(for: .seconds(2)) }
        schedule.cancel()
        await schedule.value
    }

    private func pass(days: Int) async throws {
        stage.scheduler.pass(.seconds(86_400 * days))
        try await runSchedule()
    }

    /// Status may be wrong about it until the next daily listing.
    private func losePack() async throws {
        let number = draw { $0.index(stores.count) }
        let place = stores[number].place
        place.setPlugged(true)
        guard let pack = try await place.blobs.packs(after: nil, limit: 1).first else { return }
        try await place.blobs.remove([pack])
        stores[number].promise = nil
        try await pass(days: 2)
        reach(.storeLostPack)
    }

    private func findFriends() async throws {
        guard holders.isEmpty else { return }
        for store in stores { store.place.setPlugged(true) }
        try await addHolders()
        try await restart()
        try await runSchedule()
        guard try await status().isGreen else { return }
        // A bucket that fills the quorum by itself leaves nothing for the peers to store.
        let counted = stores.filter { $0.own.role == .counted }
        let needed = counted.count >= owner.service.context.settings.copies ? counted : []
        try await checkRecovery(from: needed, withPeers: true, words: words, "status is green after peers have joined")
        reach(.storeJoined)
    }

    func addHolders() async throws {
        holders = try (1...stage.plan.places).map { try GreenHolder($0, isOnSite: false, on: stage) }
        try await stage.clock.sleep(for: .seconds(5))
    }

    func addStore(_ name: String) throws {
        let secret = SecretBytes(copying: stage.freshEntropy().bytes(NodeKeys.secretCount))
        let place = InMemoryStorePlace(isBucket: name == "cloud")
        let key = try StoreKeyFile(.init(secret: secret, name: name), for: GreenMachine.keys(words))
        var own = OwnStore(
            name, id: try NodeKeys(secret: secret).id, at: StoreSite((place.isBucket ? "s3://" : "/") + name))
        (own.isOffSite, own.samplePercent) = (place.isBucket, 50)
        if place.isBucket, draw({ $0.chance(0.5) }) { own.role = .counted }
        place.change { ($0.id, $0.files) = (own.id, [StoreKeyFile.name: key.bytes]) }
        stores.append(Store(own: own, place: place))
    }

    func restart(losingIndexes: Bool = false, on disk: GreenMachine.Disk? = nil) async throws {
        await keeper?.close()
        owner.end()
        for number in stores.indices where losingIndexes { stores[number].index = InMemoryChunkIndex() }
        // Audits release unlisted copies, as they do at the size of real data.
        owner = try await GreenMachine(
            "owner", words: words, disk: disk ?? owner.disk, tree: sources.tree, sets: sets, on: stage,
            isAlone: holders.isEmpty, largeFrom: 2)
        keeper = try await attach(stores, to: owner, mayWrite: true)
    }

    func attach(_ stores: [Store], to machine: GreenMachine, mayWrite: Bool) async throws -> StoreKeeper {
        let places = Dictionary(uniqueKeysWithValues: stores.map { ($0.own.site.place, $0.place) })
        let indexes = Dictionary(uniqueKeysWithValues: stores.map { ($0.own.id, $0.index) })
        let ports = StorePorts { site in
            (places[site.place] ?? InMemoryStorePlace()).medium()
        } openIndex: { id in
            let index = indexes[id] ?? InMemoryChunkIndex()
            return StoreIndex(index, try await index.usage().chunks == 0 ? .new : .whole, complete: {}, close: { _ in })
        } keepIndexes: { _ in
        } sharesDisk: { _ in
            false
        }
        let keeper = StoreKeeper(machine.service.context, ports: ports, isDaemon: false, mayWrite: mayWrite) {
            [stage] note in
            LimitWatch.take(note)
            stage.log("    \(note.subject): \(note.text)")
        }
        try await keeper.configure(stores.map(\.own))
        await machine.service.context.stores.lookAgain.value()
        return keeper
    }
}
