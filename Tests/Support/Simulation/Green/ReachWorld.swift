import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudOwner
import QuloudPresentation
import QuloudServices
import QuloudTestKit

/// `green-is-true` for sets that share files and go to different destinations, which change on the way.
///
/// It borrows the disks, the peers and the owner's machine of a `StoreWorld`.
final class ReachWorld {
    enum Episode: CaseIterable { case backup, choose, unplug, losePack, prune, reseal, rename, machineLost }

    private let world: StoreWorld
    private let seed: UInt64
    /// The folders of the sets that have ever gone to the members.
    private var published: Set<String> = []
    /// The folders that each chunk has bytes of. A recovered catalog no longer says.
    private var folders: [ChunkID: Set<String>] = [:]
    private var draw: SharedDraw { world.draw }
    private var owner: GreenMachine { world.owner }

    init(_ world: StoreWorld, seed: UInt64) { (self.world, self.seed) = (world, seed) }

    func run() async throws {
        for name in ["left", "right"] { try world.addStore(name) }
        try await world.addHolders()
        // The photos stay at home, and share their bundles with the letters.
        world.sets = [["letters", "photos"], ["letters"], ["letters", "work"]].enumerated().map { number, roots in
            var set = BackupSet(name: "set\(number + 1)", paths: roots.map { "/home/\($0)" })
            (set.keep.last, set.pieces) = (draw { $0.int(1...2) }, world.stage.plan.sets[0].pieces)
            return set
        }
        for number in world.sets.indices { choose(for: number) }
        try await world.restart()
        for number in draw({ $0.chance(0.5) }) ? [0, 1, 2] : [2, 1, 0] { try await backUp(number) }
        let all = Episode.allCases
        for episode in [all[Int(seed / 3) % all.count]] + (0..<3).compactMap({ _ in draw { $0.one(of: all) } }) {
            world.stage.log("\(episode)")
            try await play(episode)
            try await checkNothingLeaked()
            if draw({ $0.chance(0.3) }) { try await examine() }
        }
        try await checkHealthyIsGreen()
    }

    private func play(_ episode: Episode) async throws {
        let (number, disk) = (draw { $0.index(3) }, world.stores[draw { $0.index(2) }].place)
        switch episode {
        case .backup: try await backUp(number)
        case .choose:
            choose(for: number)
            owner.service.sets.all = world.sets
            if draw({ $0.chance(0.5) }) { try await backUp(number) } else { try await world.runSchedule() }
        case .unplug:
            disk.setPlugged(false)
            for number in world.sets.indices { try await backUp(number) }
        case .losePack:
            plugAll()
            // The files have not changed since, so that the newest backups can be repaired.
            for number in world.sets.indices { try await backUp(number, edits: false) }
            try await disk.blobs.remove(disk.blobs.packs(after: nil, limit: 1))
            world.stage.scheduler.pass(.seconds(2 * 86_400))
            try await world.runSchedule()
        case .prune:
            choose(for: number)
            owner.service.sets.all = world.sets
            for _ in 0...world.sets[number].keep.last { try await backUp(number) }
            _ = try? await owner.perform(AuditRequest())
            _ = try? await owner.perform(PruneRequest())
        case .reseal: _ = try? await owner.perform(RotateRequest(reseals: true))
        case .rename:
            let old = world.sets[number]
            var set = BackupSet(name: old.name + "x", paths: old.paths)
            (set.formerNames, set.reach) = (old.formerNames + [old.name], old.reach)
            (set.keep, set.pieces) = (old.keep, old.pieces)
            world.sets[number] = set
            owner.service.sets.all = world.sets
            try await world.runSchedule()
        case .machineLost:
            plugAll()
            try await world.runSchedule()
            try await world.restart(on: GreenMachine.Disk(on: world.stage))
            try await owner.perform(RecoverRequest())
            try await world.runSchedule()
        }
    }

    private func choose(for number: Int) {
        let stores = Set(world.stores.map(\.own.id).filter { _ in draw { $0.chance(0.5) } })
        let isPrivate = number == 0 || draw { $0.chance(0.3) }
        let reach: Reach =
            if isPrivate {
                .only(stores: stores.isEmpty ? [world.stores[0].own.id] : stores, members: false)
            } else {
                draw { $0.chance(0.5) } ? .everywhere : .only(stores: stores, members: true)
            }
        world.stage.log("\(world.sets[number].name) goes to \(reach.names(among: world.stores.map(\.own)) ?? ["all"])")
        world.sets[number].reach = reach
        if reach.includesMembers { published.formUnion(world.sets[number].paths) }
    }

    private func plugAll() { for store in world.stores { store.place.setPlugged(true) } }

    private func backUp(_ number: Int, edits: Bool = true) async throws {
        let set = world.sets[number]
        if edits { draw { world.sources.edit(set.paths, &$0) } }
        // So that the file cache takes the files, and the next set finds them there.
        try await world.stage.clock.sleep(for: .seconds(3))
        await owner.service.context.stores.lookAgain.value()
        _ = try? await owner.perform(BackupRequest(set: set.name))
        for snapshot in try await owner.snapshots() where world.ledger.contents[snapshot.id] == nil {
            world.ledger.record(snapshot.id, of: set.name, roots: set.paths, from: world.sources)
        }
        try await checkNothingLeaked()
    }

    // MARK: The oracle

    /// Goes by the files that a chunk was made of and by the holders' own indexes, not by any reach.
    private func checkNothingLeaked() async throws {
        let catalog = owner.disk.catalog
        let all =
            try await catalog.chunks(numberedAfter: 0, limit: .max)
            + catalog.unfinishedChunks(numberedAfter: 0, limit: .max)
        let pieces = try await catalog.pieces(of: all.map(\.id))
        for chunk in all.map(\.id) {
            let paths = try await catalog.source(of: chunk).map(\.path)
            let roots = GreenPlan.roots.map { "/home/\($0)" }.filter { root in
                paths.contains { $0.starts(with: root.utf8) }
            }
            for form in [chunk] + pieces[chunk, default: []].map(\.id) { folders[form, default: []].formUnion(roots) }
        }
        let atHome = folders.filter { !$0.value.isSubset(of: published) }.keys.sorted()
        for holder in world.holders {
            guard let chunk = try await holder.index.holdings(of: atHome).keys.min() else { continue }
            throw violation("\(holder.name) has chunk \(chunk.short) of \(folders[chunk, default: []].sorted())")
        }
    }

    /// Each destination that status counts on gives the set back by itself.
    private func examine() async throws {
        let status = try await world.status()
        let current = (status.owner?.stores ?? []).filter(\.isCurrent).map(\.name)
        let newest = try await owner.snapshots().newestOfEach
        func item(_ snapshot: Snapshot) -> Recoverability.Item? {
            status.owner?.recoverability?.item(ofSet: snapshot.notes.set)
        }
        for store in world.stores where current.contains(store.own.name) {
            let promised = newest.filter { item($0)?.stores?.contains(store.own.name) == true }
            try await checkRecovery(of: promised, from: [store], withPeers: false, "\(store.own.name) is complete")
        }
        guard status.isGreen else { return }
        let atPeers = newest.filter { item($0)?.isProtected == true && item($0)?.goesToMembers == true }
        try await checkRecovery(of: atPeers, from: [], withPeers: true, "it is protected at the members")
        try await checkRecovery(of: newest, from: world.stores, withPeers: true, "status is green")
    }

    private func checkRecovery(
        of snapshots: [Snapshot], from stores: [StoreWorld.Store], withPeers: Bool, _ claim: String
    ) async throws {
        guard !snapshots.isEmpty else { return }
        let machine = try await GreenMachine(
            "new machine", words: world.words, disk: .init(on: world.stage), tree: InMemoryTree(), sets: [],
            on: world.stage, isAlone: !withPeers)
        let copies = stores.map { StoreWorld.Store(own: $0.own, place: $0.place.readOnlyCopy()) }
        let keeper = try await world.attach(copies, to: machine, mayWrite: false)
        var problem: String?
        do { _ = try await machine.service.recover(observer: { _ in }) } catch {
            problem = "recovery fails: \(Failure(explaining: error).message)"
        }
        for snapshot in snapshots where problem == nil {
            problem = await machine.difference(of: snapshot.id, from: world.ledger.contents[snapshot.id] ?? [:])
                .map { "\(snapshot.notes.set): \($0)" }
        }
        await keeper.close()
        machine.end()
        if let problem { throw violation("\(claim), but \(problem)") }
    }

    private func checkHealthyIsGreen() async throws {
        plugAll()
        for number in world.sets.indices { try await backUp(number, edits: false) }
        try await world.runSchedule()
        for finding in try await world.status().findings where finding.name == .ownStoreDamaged {
            _ = try await owner.perform(AuditRequest(node: finding.about))
        }
        try await checkNothingLeaked()
        let status = try await world.status()
        // A version that only a lost pack had is gone for good.
        if status.owner?.chunksWithoutReplica ?? 0 > 0 { return try await examine() }
        guard status.isGreen else { throw violation("with every destination there, status says: \(status.alarms)") }
        for set in world.sets {
            let item = status.owner?.recoverability?.item(ofSet: set.name)
            let meant = world.stores.filter { set.reach.includes(store: $0.own.id) }.map(\.own.name)
            guard item?.isProtected == true, Set(meant).isSubset(of: item?.stores ?? []) else {
                throw violation("\(set.name) has not reached its destinations: \(String(describing: item))")
            }
        }
        try await examine()
        world.reach(.chosenGreen)
    }

    private func violation(_ text: String) -> Violation {
        Violation(invariant: Invariant.greenIsTrue.rawValue, text: text)
    }
}
