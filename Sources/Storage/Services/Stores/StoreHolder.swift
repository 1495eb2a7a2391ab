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

    /// - Parameter sharesDisk: other programs need its disk, so more of it is kept free.
    init(
        _ store: OwnStore, secret: SecretBytes, on medium: any StoreMedium, index: any ChunkIndex,
        writeObstacle: String?, sharesDisk: Bool, for owner: OwnerContext, note: @escaping @Sendable (Note) -> Void
    ) throws {
        let keys = try NodeKeys(secret: secret)
        let member = owner.ownNode ?? keys.id
        let queues = LocalQueues(member: member, time: owner.time)
        let blobs = StoreBlobs(medium: medium, isReadOnly: writeObstacle != nil)
        let isClosed = Latest(false)
        reserve = sharesDisk ? 1 << 30 : 64 << 20
        heads = StoreHeads(on: medium) { note(Note(.ownStoreFailed, subject: "store \(store.name)", $0)) }
        var settings = Self.settings(on: medium, reserve: reserve)
        settings.emptiesTrashEarly = writeObstacle == nil
        let context = HolderContext(
            keys: keys, index: index, heads: heads, blobs: blobs, fabric: queues, time: owner.clock,
            entropy: owner.entropy, settings: settings, isOwn: { _ in false },
            onStoreFailure: { error, inARow in
                // A line may be down for a minute. A disk that fails once will fail again.
                if store.site.isBucket, error is BlobStoreError, inARow < 3 { return }
                queues.failUploads(FabricError(.failed, "\(error)"))
            },
            note: { said in
                let subject = ["", "store"].contains(said.subject) ? "" : ", \(said.subject)"
                note(Note(said.event, subject: "store \(store.name)\(subject)", said.text))
            })
        context.owners.note(.own, of: member)
        var local = LocalFabric(
            network: EmptyNetwork(time: owner.time), queues: queues, disk: AnswerQuestions(context), member: member)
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
            let kept = users > 0 ? Self.leastReserve : reserve
            context.liveSettings.update { $0.reserveFreeBytes = kept }
        }
    }

    private static func settings(on medium: any StoreMedium, reserve: Int64) -> HolderSettings {
        var settings = HolderSettings()
        settings.isOwnStore = true
        settings.leaseMax = OwnStore.lease
        settings.capacityBytes = 1 << 60
        settings.reserveFreeBytes = reserve
        guard medium is any BucketMedium else { return settings }
        // A bucket takes a while to confirm each object, and the line would stand idle meanwhile.
        settings.commitsMax = 3
        settings.hangsAfter = nil
        return settings
    }
}

extension KnownStore {
    var holder: StoreHolder? { attached as? StoreHolder }
}
