import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudOwner
import QuloudServices
import QuloudTestKit
import Synchronization

/// The network becomes quiet, nobody lies any more: everything must come to rest, and be as promised.
struct Ending: Sendable {
    let story: Story
    private var world: World { story.world }
    private var owner: OwnerProcess { story.owner }
    private static let rounds = 8

    init(_ story: Story) { self.story = story }

    func run() async {
        await calmDown()
        guard await haveCatalog() else { return }
        guard let unrecoverable = await converge() else { return }
        await checkReplicas(besides: unrecoverable)
        await checkPromises()
        await checkCustody()
        await checkWitnesses()
        await story.checkEvents()
        let isWhole = unrecoverable.isEmpty
        await checkSnapshots(isWhole: isWhole)
        await checkRecovery(isWhole: isWhole)
        if isWhole { await checkWithoutBroker() }
        world.oracle.checkPromises()
    }

    private func calmDown() async {
        world.log("quiet")
        world.fabric.setReachable(true)
        world.fabric.setHanging(nil)
        owner.clock.correct()
        owner.storage.set(.none)
        owner.crash()
        for holder in world.holders {
            holder.clock.correct()
            holder.storage.set(.none)
            holder.volumeIsBack()
            holder.reform()
            if let running = holder.running { running.connection.setCut(false) }
            await holder.start()
        }
        // What is still on its way arrives.
        try? await world.scheduler.sleep(for: .seconds(600))
    }

    /// True when there is something to go on with.
    private func haveCatalog() async -> Bool {
        guard story.needsRecovery else { return true }
        if await story.recover() != nil { return true }
        // Nothing was ever finished, or the copies of it were lost: that is for the next backup to begin anew.
        let best = await bestHead()
        if best > 0 {
            world.oracle.violate(.converges, "nothing is recovered, and holders keep head \(best)")
        }
        return best == 0
    }

    /// The newest head of the owner that any holder keeps.
    private func bestHead() async -> UInt64 {
        var best: UInt64 = 0
        for holder in world.holders {
            guard let kept = try? await holder.running?.context.heads.head(for: owner.keys.headKey) else { continue }
            best = max(best, (try? CatalogHead.verified(kept).sequence) ?? 0)
        }
        return best
    }

    /// 5. Chunks that the owner was told cannot be had; `nil` when there is nothing to converge.
    private func converge() async -> Set<ChunkID>? {
        var unrecoverable: Set<ChunkID> = []
        for round in 1...Self.rounds {
            await story.renew()
            _ = await story.audit(.all(on: nil))
            let backup = await story.backup(owner)
            let healed = await story.heal()
            unrecoverable = Set(healed?.unrecoverable ?? [])
            let isAtRest = healed.map { $0.stillBelow == 0 } ?? false
            world.log("round \(round): backup \(backup != nil), at rest \(isAtRest)")
            if backup != nil, isAtRest, round > 1 {
                world.tally.state("rounds to rest", round)
                if backup?.isProtected == false, unrecoverable.isEmpty {
                    let last = await story.backup(owner)
                    if last?.isProtected != true {
                        world.oracle.violate(.converges, "at rest, and not protected\(await missing())")
                    }
                }
                await checkUnrecoverable(unrecoverable)
                return unrecoverable
            }
            if backup == nil { _ = await story.recover() }
            // Whoever is silent is given the grace period.
            world.scheduler.pass(owner.settings.grace + .seconds(3600))
            try? await world.scheduler.sleep(for: .seconds(60))
        }
        if isPossible {
            world.oracle.violate(.converges, "not at rest after \(Self.rounds) rounds\(await missing())")
        }
        world.tally.state("no room to converge")
        return nil
    }

    /// A chunk that is on too few nodes, and what the catalog says of it.
    private func missing() async -> String {
        let catalog = await owner.context().catalog
        guard let chunk = (try? await catalog.chunksBelowQuorum(after: nil, limit: 1))?.first else { return "" }
        let pieces = (try? await catalog.pieces(of: [chunk.id]))?[chunk.id]?.map(\.id) ?? [chunk.id]
        let replicas = (try? await catalog.replicas(of: pieces)) ?? [:]
        let places = pieces.map { piece in
            replicas[piece, default: []].map { "\($0.node.short) \($0.state)" }.joined(separator: ", ")
        }
        return ": \(chunk.purpose) \(chunk.id.short) is on [\(places.joined(separator: " | "))]"
    }

    /// Disks so small that the holders cannot take everything.
    private var isPossible: Bool { world.profile.diskBytes > 1 << 30 }

    private func checkUnrecoverable(_ chunks: Set<ChunkID>) async {
        let catalog = await owner.context().catalog
        for chunk in chunks {
            world.tally.state("chunk lost for good")
            var holders = world.oracle.holders(of: chunk)
            if let pieces = (try? await catalog.pieces(of: [chunk]))?[chunk],
                let needed = (try? await catalog.chunks([chunk]))?[chunk]?.pieces?.needed
            {
                let there = pieces.map { world.oracle.holders(of: $0.id) }.filter { !$0.isEmpty }
                if there.count >= needed { holders = there.flatMap(\.self) }
            }
            if !holders.isEmpty {
                world.oracle.violate(
                    .converges, "\(chunk.short) is given up, and \(holders.map(\.short)) have it")
            }
            if world.oracle.harm == 0, world.profile.liars.isEmpty {
                world.oracle.violate(.converges, "\(chunk.short) is lost, and nothing happened to any holder")
            }
        }
    }

    /// 9: the custody log is what was signed of it.
    private func checkCustody() async {
        guard let result = try? await VerifyCustody(await owner.context()).run() else { return }
        for place in result.places { world.oracle.violate(.historyKept, "custody log: \(place)") }
    }

    /// 11: every witness signs the log as it is, unless one has shown that there was another.
    private func checkWitnesses() async {
        let context = await owner.context()
        let log = CatalogLog(context.catalog)
        guard (try? await log.newestCheckpoint()) != nil, let round = try? await AskWitnesses(context, log: log).run(),
            let known = try? await context.catalog.nodes().map(\.id),
            let evidence = try? await context.catalog.forkEvidence(), evidence.isEmpty
        else { return }
        world.tally.state("log cosigned", round.cosigned.count)
        let silent = world.holders.map(\.id).filter {
            known.contains($0) && $0 != context.ownNode && !round.cosigned.contains($0)
        }
        // Over a slow line an answer may come too late.
        if !silent.isEmpty, !world.profile.hasSlowLines {
            world.oracle.violate(.oneHistory, "\(silent.map(\.short)) sign nothing, and show nothing")
        }
    }

    /// 5, by what is really there.
    private func checkReplicas(besides unrecoverable: Set<ChunkID>) async {
        guard let replicas = try? await owner.context().catalog.replicas(after: nil, on: nil, limit: 1_000_000) else {
            return
        }
        let chunks = (try? await owner.context().catalog.chunks(Array(Set(replicas.map(\.chunk))))) ?? [:]
        let reformed = Set(world.profile.liars.keys.map { world.holders[$0].id })
        for (chunk, counted) in Dictionary(grouping: replicas, by: \.chunk) {
            let whole = chunks[chunk]?.piece?.chunk
            guard !unrecoverable.contains(whole ?? chunk) else { continue }
            // What a node vouched for while it lied, and did not prove since, is in doubt: the next audits tell.
            let doubted = counted.filter {
                if case .valid = $0.state { false } else { reformed.contains($0.node) }
            }.map(\.node)
            let real = Set(world.oracle.holders(of: chunk)).intersection(counted.map(\.node)).union(doubted)
            if real.count < (whole == nil ? world.profile.quorum : 1) {
                world.oracle.violate(
                    .converges, "\(chunk.short) counts \(counted.count) replicas, and \(real.count) nodes have it")
            }
        }
    }

    /// 2: what was promised is returned, bit for bit. Some of it: the stores confirmed all.
    private func checkPromises() async {
        // Of a catalog that was lost before any head led to it, nobody else knows the keys.
        let rings = world.oracle.rings
        _ = await owner.perform("check") { owner in
            for ring in rings { try await owner.context.vaults.join(ring) }
        }
        for (node, chunks) in world.oracle.promises() {
            let first = world.plot { $0.index(chunks.count) }
            for chunk in (chunks[first...] + chunks[..<first]).prefix(8) {
                let patience: Duration = .seconds(world.profile.hasSlowLines ? 1200 : 30)
                let result = await owner.perform("retrieve") { owner in
                    try await Self.retrieve(chunk, from: node, patience, owner.context)
                }
                if case .failure(let error) = result {
                    world.oracle.violate(.receiptKept, "\(node.short) does not return \(chunk.short): \(error)")
                }
            }
        }
    }

    /// Of what left the catalog since, nobody remembers the epoch.
    private static func retrieve(
        _ chunk: ChunkID, from node: NodeID, _ patience: Duration, _ context: OwnerContext
    ) async throws {
        var epochs = try await context.vaults.all().epochs.map(\.id) + [context.keys.own.epoch]
        if let known = try await context.catalog.chunks([chunk])[chunk]?.epoch { epochs = [known] }
        while let epoch = epochs.popLast() {
            do {
                _ = try await NodeRequests(context).retrieve(
                    ChunkHandle(chunk, in: epoch), from: node, timeout: patience)
                return
            } catch RetrievalError.notHeld where !epochs.isEmpty {}
        }
    }

    /// 8, and that no snapshot is forgotten.
    private func checkSnapshots(isWhole: Bool) async {
        guard let snapshots = try? await owner.context().catalog.snapshots() else { return }
        let known = Set(snapshots.map(\.id))
        for (id, kept) in story.kept.sorted(by: { $0.key < $1.key }) where !known.contains(id) {
            // Only its owner's machine had it, or the holders that kept its head were harmed.
            guard world.oracle.harm == 0, world.profile.liars.isEmpty, !story.hasForked, kept.headSequence > 0,
                kept.isProtected, !story.forgotten.contains(id)
            else { continue }
            world.oracle.violate(.converges, "protected snapshot \(id.short) is forgotten")
        }
        let drawn = world.plot { $0.index(max(1, snapshots.count)) }
        for (index, snapshot) in snapshots.enumerated() where index == drawn || index == snapshots.count - 1 {
            let isExact = await restoreExactly(snapshot)
            if isWhole, !isExact {
                world.oracle.violate(.restoreExact, "\(snapshot.id.short) is not restored, and every chunk is there")
            }
        }
    }

    /// Over a line that takes minutes for a chunk, one restore may leave files to the next, which goes on from there.
    func restoreExactly(_ snapshot: Snapshot) async -> Bool {
        let target = InMemoryTree()
        var isExact = await story.restore(snapshot, into: target)
        for _ in 0..<7 where !isExact && world.profile.hasSlowLines {
            isExact = await story.restore(snapshot, into: target)
        }
        return isExact
    }

    /// 4: recovering, and recovering after an interrupted recovery, give the same.
    private func checkRecovery(isWhole: Bool) async {
        guard isWhole, !world.profile.isOwnerHolder, world.plot({ $0.chance(0.4) }) else { return }
        // Once around with their scrubs: what a recovery is the first to find gone would not be there for the next.
        try? await world.scheduler.sleep(for: .seconds(3700))
        guard let before = await catalog() else { return }
        owner.crash()
        owner.replaceDisk(world.ownerStorage())
        guard await story.recover() != nil, let once = await catalog() else {
            return world.oracle.violate(.recoveryIdempotent, "a recovery from quiet holders fails")
        }
        owner.crash()
        owner.replaceDisk(world.ownerStorage())
        for _ in 0..<world.plot({ $0.int(1...3) }) {
            let isOver = Done()
            world.scheduler.after(steps: world.plot { $0.int(1...1500) }) { [owner] in
                if !isOver.isSet { owner.crash() }
            }
            _ = await story.recover()
            isOver.set()
        }
        try? await world.scheduler.sleep(for: .seconds(60))
        _ = await story.recover()
        guard await story.recover() != nil, let again = await catalog() else {
            return world.oracle.violate(.recoveryIdempotent, "a repeated recovery fails")
        }
        if once != again {
            world.oracle.violate(.recoveryIdempotent, "a repeated recovery differs: \(once.difference(from: again))")
        }
        if before.snapshots != once.snapshots || before.sequence != once.sequence {
            world.oracle.violate(.recoveryIdempotent, "a recovery differs: \(before.difference(from: once))")
        }
        world.tally.state("recovery compared")
    }

    /// What must be the same in two catalogs of one history.
    private struct Essence: Equatable {
        let snapshots: [SnapshotID]
        let sequence: UInt64
        /// Up to the quorum. A recovery stops looking there, and a surplus copy that it misses expires with its lease.
        let replicas: [ChunkID: Int]

        func difference(from other: Essence) -> String {
            let differing = replicas.filter { other.replicas[$0.key] != $0.value }.sorted { $0.key < $1.key }
            let copies = differing.map {
                "\($0.key.short): \($0.value) and \(other.replicas[$0.key] ?? 0)"
            }
            return "\(snapshots.count) and \(other.snapshots.count) snapshots, head \(sequence) and \(other.sequence), "
                + "\(replicas.count) and \(other.replicas.count) chunks, with other replicas \(copies)"
        }
    }

    private func catalog() async -> Essence? {
        let catalog = await owner.context().catalog
        guard let snapshots = try? await catalog.snapshots(), let head = try? await catalog.head(),
            let replicas = try? await catalog.replicas(after: nil, on: nil, limit: 1_000_000)
        else { return nil }
        return Essence(
            snapshots: snapshots.map(\.id).sorted(), sequence: head.sequence,
            // Whose answer or manifest comes too late over a slow line, a recovery learns of later.
            replicas: world.profile.hasSlowLines
                ? [:] : Dictionary(grouping: replicas, by: \.chunk).mapValues { min($0.count, world.profile.quorum) })
    }
}

extension Oracle {
    /// What nodes owe to their owner.
    func promises() -> [(NodeID, [ChunkID])] {
        state.withLock { state in
            state.nodes.sorted { $0.key < $1.key }.filter(\.value.isHonest).map { node, model in
                (node, model.kept.keys.filter { model.owes($0) }.sorted())
            }
        }
    }
}
