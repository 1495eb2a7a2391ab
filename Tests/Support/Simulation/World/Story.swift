import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudServices
import QuloudTestKit
import Synchronization

/// What the owner does in a world, while things go wrong; and what must have come of it in the end.
final class Story: Sendable {
    /// A snapshot as it must come back.
    struct Kept: Sendable {
        let snapshot: Snapshot
        let sketch: [String: InMemoryTree.Sketch]
        /// Paths that changed while they were read: any of their states will do.
        let blurred: Set<String>
        let headSequence: UInt64
        let isProtected: Bool
        /// An entry that could not be read, and what the backup said.
        let unreadable: String?
        let said: Notes

        /// The entry, or a folder above it, could not be read, and the backup said so.
        func lacks(_ path: String) -> Bool {
            guard let unreadable, said.name("/" + path) else { return false }
            let isAnotherName =
                sketch[path]?.linkedTo.map { $0 == unreadable || $0 == sketch[unreadable]?.linkedTo } ?? false
                || sketch[unreadable]?.linkedTo == path
            return path == unreadable || path.hasPrefix(unreadable + "/") || isAnotherName
        }
    }
    struct State {
        var kept: [SnapshotID: Kept] = [:]
        /// After the loss of the owner's machine, until it is recovered.
        var needsRecovery = false
        var hasForked = false
        /// Snapshots that the owner asked to forget, and did not bring back.
        var forgotten: Set<SnapshotID> = []
        var hasPruned = false
        /// The owner's disk as it was some time ago.
        var oldDisk: (any OwnerStorage)?
        var trail = Trail()
    }

    let world: World
    let files: Files
    let owner: OwnerProcess
    let stranger: Stranger?
    let thief: Thief?
    let state = Mutex(State())

    init(_ world: World) throws {
        self.world = world
        let profile = world.profile
        files = Files(seed: world.seed, hasLarge: profile.areChunksLarge) { world.log("files changed: \($0.sorted())") }
        for number in 1...profile.holders {
            let storage = world.holderStorage()
            world.add(
                try HolderProcess(
                    number, secret: World.nodeSecret(number), storage: storage, clock: NodeClock(world.scheduler),
                    lie: profile.liars[number - 1], in: world))
        }
        stranger = profile.hasStranger ? try Stranger(in: world) : nil
        thief = profile.hasThief ? try Thief(in: world) : nil
        let ownNode = profile.isOwnerHolder ? world.holders.first : nil
        // For links it is a node of its own even if it is a holder too, since the two crash apart.
        let machine = try world.links?.join(
            "owner", keys: NodeKeys(secret: SecretBytes(copying: World.nodeSecret(100))), as: .owner,
            speed: profile.ownerLine?.speed)
        owner = try OwnerProcess(
            "owner", root: World.ownerRoot, storage: world.ownerStorage(), tree: files.tree,
            clock: ownNode?.clock ?? NodeClock(world.scheduler), ownNode: ownNode?.id, settings: Self.settings(profile),
            over: profile.ownerLine?.made(), on: machine, in: world)
        ownNode?.setOwn(owner.isOwn)
        world.watchDurability()
    }

    static func settings(_ profile: Profile) -> OwnerSettings {
        var settings = OwnerSettings()
        settings.quorum = profile.quorum
        settings.pieces = profile.pieces
        settings.cutFrom = 1024
        settings.lease = profile.lease
        settings.guardFor = profile.guardFor
        settings.compressionLevel = 1
        settings.memoryMax = 8 << 20
        // In a third of the worlds, so that every fault also meets the end of a slice.
        if profile.actions % 3 == 0 { settings.checkpointInterval = .milliseconds(20) }
        settings.auditBatchBytes = profile.auditBatchBytes
        settings.largeFrom = profile.largeFrom
        if profile.actions % 2 == 0 { settings.neighboursFrom = 3 }
        settings.chunkSizes =
            profile.areChunksLarge
            ? ChunkSizes(least: 256 << 10, average: 704 << 10, most: SealedChunk.plainSizeMax, bundled: 1024)
            : ChunkSizes(least: 4096, average: 8192, most: 16_384, bundled: 1024)
        return settings
    }

    var kept: [SnapshotID: Kept] { state.withLock(\.kept) }
    var hasForked: Bool { state.withLock(\.hasForked) }
    var needsRecovery: Bool { state.withLock(\.needsRecovery) }
    var forgotten: Set<SnapshotID> { state.withLock(\.forgotten) }

    func run() async {
        world.log(world.profile.text)
        beginLinkFaults()
        for holder in world.holders { await holder.start() }
        let faults = world.spawn { [self] in await Faults(world: world, owner: owner).run() }
        let lineFaults = world.spawn { [self] in await LineFaults(world: world, owner: owner).run() }
        if world.profile.isDaemon { await owner.beginSchedule() }
        for number in 0..<world.profile.actions {
            await act()
            if world.trees({ $0.chance(0.2) }) { await treeTrouble() }
            if world.events({ $0.chance(0.3) }) { await writeEvents() }
            if number == 0, world.seed % 3 == 1 { await ageBundles() }
            await playLinkEpisodes(after: number)
            if number == world.profile.actions / 2, world.profile.hasVigil { await vigil() }
            world.oracle.checkPromises()
        }
        if !world.profile.liars.isEmpty { await trial() }
        world.becomeQuiet()
        owner.endSchedule()
        faults.cancel()
        lineFaults.cancel()
        await Ending(self).run()
    }

    // MARK: What the owner does

    private enum Action: String {
        case backup, change, audit, heal, restore, recover, renew, pass, lose, fork, relapse, forget, prune, undelete,
            rotate
    }

    func act() async {
        let action = world.plot { draw in
            draw.one(weighted: [
                (Action.backup, 5), (.change, 4), (.audit, 4), (.heal, 3), (.restore, 2), (.recover, 1), (.renew, 1),
                (.pass, 2), (.lose, 1), (.fork, 1), (.relapse, 2), (.forget, 3), (.prune, 3), (.undelete, 1),
                (.rotate, 1),
            ])
        }
        guard let action else { return }
        world.log("action: \(action)")
        if needsRecovery, action != .change, action != .pass {
            _ = await recover()
            return
        }
        switch action {
        case .backup: await inFamine(0.25) { _ = await self.backup(self.owner) }
        case .change:
            files.change()
            await inFamine(0.25) { _ = await self.backup(self.owner) }
        case .audit:
            let scope = world.plot { $0.one(of: [Audit.Scope.all(on: nil), .due, .sample(5)]) } ?? .due
            // What is gone from the source as well can only be judged with the help of others.
            if world.plot({ $0.chance(0.5) }) { files.change() }
            await inFamine(0.5) { _ = await self.audit(scope) }
        case .heal: _ = await heal()
        case .restore: await restoreOne()
        case .recover: _ = await recover()
        case .renew: await renew()
        case .pass: await pass()
        case .lose: await loseMachine()
        case .fork: await fork()
        case .relapse: await relapse()
        case .forget: await forget()
        case .prune: await prune()
        case .undelete: await undelete()
        case .rotate: await rotate()
        }
    }

    /// An audit in which nobody but liars can be asked for what is gone from the source, and one with everybody.
    func trial() async {
        guard !needsRecovery else { return }
        world.log("trial")
        for _ in 0..<3 { files.change() }
        await without(world.holders.filter { $0.lie == nil }) { _ = await self.audit(.all(on: nil)) }
        _ = await audit(.all(on: nil))
    }

    func ended<Value>(_ what: String, _ result: Result<Value, any Error>) {
        switch result {
        case .success: world.tally.state("\(what): done")
        case .failure(let error):
            world.tally.state("\(what): \(Self.name(error))")
            world.log("\(what) failed: \(error)")
            // What a person does who is told.
            if error is HistoryError { state.withLock { $0.needsRecovery = true } }
        }
    }

    private static func name(_ error: any Error) -> String {
        switch error {
        case let error as FabricError: "fabric \(error.kind)"
        case let error as CatalogError: "catalog \(error.kind)"
        case is ChunkUnavailable: "chunk unavailable"
        case is CancellationError: "cancelled"
        case is Crashed: "killed"
        case BackupError.unplaced: "unplaced"
        case HistoryError.behind: "catalog too old"
        case HistoryError.forked: "history forked"
        case RecoverError.noHead: "noHead"
        case RecoverError.unanswered: "unanswered"
        case RecoverError.unreadable: "unreadable"
        default: "\(type(of: error))"
        }
    }

    func observer(_ notes: Notes) -> Observer {
        { [world] activity in
            guard case .note(let note) = activity else { return }
            notes.add(note)
            world.log("owner: \(note.subject) \(note.text)")
        }
    }

    @discardableResult
    func backup(_ owner: OwnerProcess, despite trouble: TreeTrouble? = nil) async -> BackupResult? {
        let changesBefore = files.changes
        let before = files.sketch()
        let changes = world.plot { $0.chance(0.15) } && !world.isQuiet && trouble == nil
        let meddler = changes ? world.spawn { [self] in await meddle() } : nil
        let notes = Notes()
        let observer = observer(notes)
        let result = await owner.perform("backup") { owner in
            var task = BackupTask([InMemoryTree.path("/home")])
            task.label = Files.name
            task.host = Files.name
            return try await owner.backup(task, observer: observer)
        }
        meddler?.cancel()
        await meddler?.value
        ended("backup", result)
        guard let done = try? result.get() else { return nil }
        let sequence = try? await owner.context().catalog.head()?.sequence
        world.log(
            "\(owner.name): snapshot \(done.snapshot.id.short), \(done.isProtected ? "protected" : "not protected")")
        if let trouble { check(done, notes, despite: trouble) }
        remember(
            done, before, blurred: files.changed(since: changesBefore), sequence: sequence ?? 0,
            unreadable: trouble?.path, said: notes)
        world.tally.state(done.isProtected ? "backup: protected" : "backup: not protected")
        world.tally.state("backup: files rebundled", done.progress.movedFiles)
        await noteNeeds(of: done.snapshot, owner)
        if done.isProtected { await checkProtected(done, owner) }
        if owner === self.owner, world.plot({ $0.chance(0.4) }), !world.isQuiet { await keepDisk() }
        return done
    }

    func remember(
        _ done: BackupResult, _ sketch: [String: InMemoryTree.Sketch], blurred: Set<String>, sequence: UInt64,
        unreadable: String?, said: Notes
    ) {
        state.withLock {
            $0.kept[done.snapshot.id] = Kept(
                snapshot: done.snapshot, sketch: sketch, blurred: blurred, headSequence: sequence,
                isProtected: done.isProtected, unreadable: unreadable, said: said)
        }
    }

    /// Somebody works on the files while they are backed up.
    func meddle() async {
        while !Task.isCancelled {
            try? await world.scheduler.sleep(for: world.plot { $0.milliseconds(1...400) })
            if !Task.isCancelled { files.change() }
        }
    }

    /// 3: every chunk of a protected snapshot is on as many distinct nodes, each of which vouched for it.
    func checkProtected(_ done: BackupResult, _ owner: OwnerProcess) async {
        let checked = await owner.perform("check") { [world] owner in
            let context = owner.context
            let refs = try await Self.chunks(of: done.snapshot, context)
            let (chunks, replicas) = (
                try await context.catalog.chunks(refs), try await context.catalog.replicas(of: refs)
            )
            var nodes: [ChunkID: Set<NodeID>] = [:]
            for chunk in refs {
                let holding = replicas[chunk, default: []].filter(\.state.counts).map(\.node)
                nodes[chunks[chunk]?.piece?.chunk ?? chunk, default: []].formUnion(holding)
            }
            for (chunk, nodes) in nodes where nodes.count < chunks[chunk]?.pieces?.total ?? context.settings.quorum {
                world.oracle.violate(
                    .quorumCounted, "\(chunk.short) of a protected snapshot counts \(nodes.count) nodes")
            }
            if chunks.values.contains(where: { $0.pieces != nil }) { world.tally.state("backup: protected in pieces") }
        }
        if case .failure(let error) = checked { world.log("check: \(error)") }
    }

    static func chunks(of snapshot: Snapshot, _ context: OwnerContext) async throws -> [ChunkID] {
        let reader = ManifestReader(context)
        var found = Set([snapshot.manifest.id])
        found.formUnion(try await reader.root(of: snapshot).parts.joined().map(\.id))
        let collected = Mutex(found)
        try await reader.records(of: snapshot) { records in
            collected.withLock { $0.formUnion(records.flatMap { $0.segments.map(\.chunk.id) }) }
        }
        let chunks = collected.withLock { $0.sorted() }
        return try await chunks + context.catalog.pieces(of: chunks).values.joined().map(\.id)
    }

    func audit(_ scope: Audit.Scope) async -> AuditResult? {
        let observer = observer(Notes())
        let result = await owner.perform("audit") { try await $0.audit(scope, observer: observer) }
        ended("audit", result)
        guard let done = try? result.get() else { return nil }
        world.tally.state("audit: valid", done.valid)
        world.tally.state("audit: undecided", done.undecided)
        world.tally.state("audit: unheard", done.unheard)
        world.tally.state("audit: given up", done.givenUp)
        world.tally.state("audit: surplus released", done.released)
        world.tally.state("audit: from source", done.fromSource)
        world.tally.state("audit: by sums", done.bySums)
        return done
    }

    func heal() async -> HealResult? {
        let observer = observer(Notes())
        let result = await owner.perform("heal") { try await $0.heal(observer: observer) }
        ended("heal", result)
        guard let done = try? result.get() else { return nil }
        world.tally.state("heal: healed", done.healed)
        world.tally.state("heal: still below", done.stillBelow)
        world.tally.state("heal: unrecoverable", done.unrecoverable.count)
        return done
    }

    func renew() async {
        let given = await owner.perform("publish") { try await $0.publishHead() }
        ended("publish", given)
        ended("witness", await owner.perform("witness") { try await $0.askWitnesses() })
        let result = await owner.perform("renew") { try await $0.renewLeases() }
        ended("renew", result)
        world.tally.state("renew: renewed", (try? result.get()) ?? 0)
    }

    /// Days in which nothing happens.
    func pass() async {
        let days = world.plot { draw in draw.chance(0.7) ? draw.int(1...9) : draw.int(10...60) }
        // An owner that was away for most of a lease has itself to blame.
        if .seconds(86_400 * days) > world.profile.lease / 3 { world.oracle.noteHarm() }
        world.log("\(days) days pass")
        world.tally.state("days passed", days)
        world.scheduler.pass(.seconds(86_400 * days))
        try? await world.scheduler.sleep(for: .seconds(1))
        await renew()
    }
}

/// What an operation told its observer.
final class Notes: Sendable {
    private let all = Mutex<[Note]>([])
    func add(_ note: Note) { all.withLock { $0.append(note) } }
    func count(of event: NodeEvent, about subject: String) -> Int {
        all.withLock { $0.count { $0.event == event && $0.subject == subject } }
    }
    /// True when something is said of the path, or of a folder above it.
    func name(_ path: String) -> Bool {
        all.withLock {
            $0.contains { note in path == note.subject || path.hasPrefix(note.subject + "/") && !note.subject.isEmpty }
        }
    }
}
