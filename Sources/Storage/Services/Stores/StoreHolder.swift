import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudOwner

/// The holder of one own store, run inside the owner's process for as long as the store is there.
final class StoreHolder: AttachedStore {
    let node: KnownNode
    let writeObstacle: String?
    let fabric: any OwnerFabric
    let medium: any StoreMedium
    let context: HolderContext
    let heads: StoreHeads
    private let key: StoreKeyFile.Content
    private let reserve: Int64
    private let reserveUsers = Latest(0)
    private let isClosed: Latest<Bool>
    private let accepting: Task<Void, Never>

    private static let leastReserve: Int64 = 4 << 20
    /// With less room than this, the trash is emptied early.
    private static let scarce: Int64 = 128 << 20

    /// - Parameter sharesDisk: other programs need its disk, so more of it is kept free.
    init(
        _ store: OwnStore, secret: SecretBytes, on medium: any StoreMedium, index: any ChunkIndex,
        writeObstacle: String?, sharesDisk: Bool, for owner: OwnerContext, note: @escaping @Sendable (Note) -> Void
    ) throws {
        let keys = try NodeKeys(secret: secret)
        let member = owner.ownNode ?? keys.id
        let queues = LocalQueues(member: member, time: owner.time)
        let blobs = StoreBlobs(medium: medium, isReadOnly: writeObstacle != nil)
        let notes = StoreNotes(store, blobs: blobs, queues: queues, note: note)
        let isClosed = Latest(false)
        reserve = sharesDisk ? 1 << 30 : 64 << 20
        heads = StoreHeads(on: medium) { note(Note(.ownStoreFailed, subject: "store \(store.name)", $0)) }
        let context = HolderContext(
            keys: keys, index: index, heads: heads, blobs: blobs, fabric: queues, time: owner.clock,
            entropy: owner.entropy, settings: Self.settings(on: medium, reserve: reserve), isOwn: { _ in false },
            note: notes.take)
        context.owners.note(.own, of: member)
        var local = LocalFabric(
            network: EmptyNetwork(time: owner.time), queues: queues, disk: AnswerQuestions(context), member: member)
        if writeObstacle == nil { local.prepare = { await Self.makeRoom(in: context) } }
        local.obstacle = {
            (isClosed.value ? "it is no longer there" : context.watch.problem).map { FabricError(.failed, $0) }
        }
        node = KnownNode(id: keys.id, agreementKey: keys.agreementKey, label: "", lastSeen: owner.time.now)
        key = StoreKeyFile.Content(secret: secret, name: store.name)
        accepting = Task { await AcceptChunks(context).run() }
        fabric = local
        self.writeObstacle = writeObstacle
        self.medium = medium
        self.context = context
        self.isClosed = isClosed
    }

    func usingReserve<Value: Sendable>(_ work: @Sendable () async throws -> Value) async rethrows -> Value {
        countReserveUsers(1)
        defer { countReserveUsers(-1) }
        return try await work()
    }

    func seal(for keys: OwnerKeys) async throws {
        for name in StoreKeyFile.names {
            let bytes = try? await medium.read(name)
            guard bytes.flatMap(StoreKeyFile.init)?.open(with: keys)?.name != key.name else { continue }
            try await medium.write(StoreKeyFile(key, for: keys).bytes, as: name)
        }
    }

    static let readOnly = "it is open for reading only"

    /// An obstacle that nobody asked for.
    var faultyObstacle: String? { writeObstacle == Self.readOnly ? nil : writeObstacle }

    /// Deletes what was released long enough ago.
    func emptyTrash() async throws {
        let usage = try await context.index.usage()
        guard writeObstacle == nil else { return }
        guard usage.trashedChunks + usage.damagedChunks + usage.missingChunks > 0 else {
            // A pack that could not be deleted has no chunks in the index any more.
            return try await FreeSpace(context).run(isUrgent: false)
        }
        _ = try await ExpireLeases(context).emptyTrash()
    }

    /// Returns once nothing is written any more.
    func close() async {
        isClosed.set(true)
        accepting.cancel()
        // A request to a bucket may take minutes. A disk finishes its pack.
        if medium is any BucketMedium { medium.close() }
        await accepting.value
        medium.close()
    }

    private func countReserveUsers(_ change: Int) {
        reserveUsers.update { users in
            users += change
            context.liveSettings.set(Self.settings(on: medium, reserve: users > 0 ? Self.leastReserve : reserve))
        }
    }

    /// What fails here fails again when the chunks are stored, and is reported then.
    private static func makeRoom(in context: HolderContext) async {
        guard let usage = try? await context.index.usage(), usage.trashedChunks > 0,
            let free = try? await context.freeBytes(), free < scarce
        else { return }
        _ = try? await ExpireLeases(context).emptyTrash(early: context.settings.trash + .seconds(1))
    }

    private static func settings(on medium: any StoreMedium, reserve: Int64) -> HolderSettings {
        var settings = HolderSettings()
        settings.isOwnStore = true
        settings.leaseMax = OwnStore.lease
        settings.capacityBytes = 1 << 60
        settings.reserveFreeBytes = reserve
        // A bucket takes a while to confirm each object, and the line would stand idle meanwhile.
        if medium is any BucketMedium { settings.commitsMax = 3 }
        return settings
    }
}

/// Turns what a holder says into words about an own store, and ends uploads that the store keeps failing.
private struct StoreNotes: Sendable {
    private let store: OwnStore
    private let blobs: StoreBlobs
    private let queues: LocalQueues
    private let note: @Sendable (Note) -> Void

    init(_ store: OwnStore, blobs: StoreBlobs, queues: LocalQueues, note: @escaping @Sendable (Note) -> Void) {
        (self.store, self.blobs, self.queues, self.note) = (store, blobs, queues, note)
    }

    @Sendable func take(_ said: Note) {
        guard said.event == .chunksRefused else {
            let subject = ["", "store"].contains(said.subject) ? "" : ", \(said.subject)"
            return note(Note(said.event, subject: "store \(store.name)\(subject)", said.text))
        }
        // A line may be down for a minute. A disk that fails once will fail again.
        let failures = blobs.failures.value
        guard !store.site.isBucket || !(1...2).contains(failures.count) else { return }
        queues.failUploads(FabricError(.failed, failures.last?.description ?? said.text))
    }
}

extension KnownStore {
    var holder: StoreHolder? { attached as? StoreHolder }
}
