import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudOwner

/// The holder of one own store, run inside the owner's process for as long as the store is there.
final class StoreHolder: AttachedStore {
    let node: KnownNode
    let writeObstacle: String?
    let channel: any HolderChannel
    let medium: any StoreMedium
    let host: HolderHost
    var context: HolderContext { host.context }
    let heads: StoreHeads
    private let files: StoreFiles
    private let reserve: Int64
    private let reserveUsers = Latest(0)

    /// Enough for a head. More would keep the list out of the space that a small prune has freed.
    private static let leastReserve: Int64 = 1 << 20

    /// - Parameter sharesDisk: other programs need its disk, so more of it is kept free.
    init(
        _ store: OwnStore, secret: SecretBytes, keys: NodeKeys, on medium: any StoreMedium, index: StoreIndex,
        writeObstacle: String?, sharesDisk: Bool, for owner: OwnerContext, note: @escaping @Sendable (Note) -> Void
    ) {
        let member = owner.ownNode ?? keys.id
        let queues = LocalQueues(member: member, time: owner.time)
        let blobs = StoreBlobs(medium: medium, isDisk: store.site.isDisk, isReadOnly: writeObstacle != nil)
        reserve = OwnStore.reserve(sharesDisk: sharesDisk)
        let noteDamage: @Sendable (String) async -> Void = { text in
            note(Note(.ownStoreFailed, subject: "store \(store.name)", text))
            // The log has it, and a catalog that fails has its own alarm.
            try? await owner.noteLosses(1, at: store.id)
        }
        queues.onUnreadable.set { await noteDamage("chunk \($0.short) cannot be read, and is written again") }
        heads = StoreHeads(on: medium, note: noteDamage)
        heads.onFull.set { [table = owner.destinations] in table.apply(.full(nil), to: store.id) }
        var settings = HolderSettings()
        settings.isOwnStore = true
        settings.leaseMax = OwnStore.lease
        settings.capacityBytes = 1 << 60
        settings.reserveFreeBytes = reserve
        // A server takes a while to confirm each object, and the line would stand idle meanwhile.
        if !store.site.isDisk { settings.commitsMax = 3 }
        settings.emptiesTrashEarly = writeObstacle == nil
        let context = HolderContext(
            keys: keys, index: index.index, heads: heads, blobs: blobs, fabric: queues, time: owner.clock,
            entropy: owner.entropy, settings: settings, isOwn: { _ in false },
            localOwner: queues,
            note: { said in
                let subject = ["", "store"].contains(said.subject) ? "" : ", \(said.subject)"
                note(Note(said.event, subject: "store \(store.name)\(subject)", said.text))
            })
        context.owners.note(.own, of: member)
        node = KnownNode(id: keys.id, agreementKey: keys.agreementKey, label: "", lastSeen: owner.time.now)
        let key = StoreKeyFile.Content(secret: secret, name: store.name)
        files = StoreFiles(of: keys.id, key: key, on: medium, isDisk: store.site.isDisk, noteDamage: noteDamage)
        var parts = HolderMedium(blobs: blobs, heads: heads)
        if !store.site.isDisk { parts.interrupt = medium.close }
        parts.close = medium.close
        let host = HolderHost(index, parts, context)
        self.host = host
        channel = LocalChannel(to: AnswerQuestions(context), over: queues, isDisk: store.site.isDisk) {
            (host.isClosed ? "it is no longer there" : context.watch.problem).map { FabricError(.failed, $0) }
        }
        host.start { await AcceptChunks(context).run() }
        self.writeObstacle = writeObstacle
        self.medium = medium
    }

    func usingReserve<Value: Sendable>(_ work: @Sendable () async throws -> Value) async rethrows -> Value {
        countReserveUsers(1)
        defer { countReserveUsers(-1) }
        return try await work()
    }

    func seal(for keys: OwnerKeys) async throws {
        do { try await files.mend(for: keys) } catch {
            if (error as? BlobStoreError)?.kind == .full { heads.onFull.value() }
            throw error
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

    func close() async { await host.close() }

    private func countReserveUsers(_ change: Int) {
        reserveUsers.update { users in
            users += change
            let kept = users > 0 ? Self.leastReserve : reserve
            context.liveSettings.update { $0.reserveFreeBytes = kept }
        }
    }
}

extension KnownStore {
    var holder: StoreHolder? { attached as? StoreHolder }
}
