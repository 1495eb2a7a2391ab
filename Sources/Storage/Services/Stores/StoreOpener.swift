import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudOwner

/// Starts the holder of a store that has appeared: finds its secret, and brings index and catalog in line with its packs.
struct StoreOpener: Sendable {
    let context: OwnerContext
    let ports: StorePorts
    /// False during a recovery, and beside a running daemon.
    let mayWrite: Bool
    let isDaemon: Bool
    let note: @Sendable (Note) -> Void

    /// - Parameter mayLackPacks: there is reason to doubt what the index says is there.
    func open(_ store: OwnStore, on medium: any StoreMedium, mayLackPacks: Bool) async throws -> StoreHolder {
        let (secret, keyOwner) = try await secret(of: store, on: medium)
        let isWritten = mayWrite && store.role != nil && !context.settings.readsOnly
        if isWritten { try await context.limitLockedUntil(of: store) }
        let obstacle = isWritten ? await medium.writeObstacle() : StoreHolder.readOnly
        let sharesDisk = store.site.isDisk ? await ports.sharesDisk(store.site) : false
        if store.site.isDisk, let volume = await ports.volume(store.site) {
            // It is saved with the rest once the store is open.
            context.stores.change(store.id) { $0.record.volume = volume }
        }
        let holder = StoreHolder(
            store, secret: secret, keys: try NodeKeys(secret: secret), on: medium,
            index: try await ports.openIndex(store.id), writeObstacle: obstacle, sharesDisk: sharesDisk, for: context,
            note: note)
        do {
            try await holder.host.completeIndex { state in
                if let role = store.role {
                    try await context.vaults.keep(secret, of: store.id)
                    try await context.catalog.setRole(role, of: holder.node)
                }
                try await compare(store, holder, index: state, mayLackPacks: mayLackPacks)
            }
            try await context.note(about: store.id) { record in
                record.seenAt = context.time.now
                record.owner = keyOwner
                record.sharesDisk = sharesDisk
            }
            try await noteSources(of: context.catalog.snapshots().newestOfEach, onDiskOf: store)
            return holder
        } catch {
            await holder.close()
            throw error
        }
    }

    private func compare(
        _ store: OwnStore, _ holder: StoreHolder, index: StoreIndex.State, mayLackPacks: Bool
    ) async throws {
        let comparison = StoreComparison(context, store, holder, note: note)
        // A disk may be an older clone, and listing it is free.
        if store.site.isDisk || mayLackPacks || index != .whole || holder.writeObstacle != nil {
            try await comparison.run(trustingTables: index == .new || holder.writeObstacle != nil)
        }
        try await comparison.checkCatalog(always: index != .whole)
        // Before the store is used, and so before anything can empty its trash.
        if mayWrite, store.role != nil { try await comparison.findUnlisted() }
        try await comparison.checkHead()
        // The catalog may be lost. A recovery needs the heads, and a holder that cannot read them just stays silent.
        if try await context.catalog.head() == nil { try await comparison.readHead() }
        guard context.settings.readsOnly else { return }
        // The machine that writes puts its packs there before its head. A failure shows when a chunk is read.
        holder.heads.onNews.set { [weak holder, context, note] in
            guard let holder else { return }
            _ = try? await StoreComparison(context, store, holder, note: note).run(trustingTables: true)
        }
    }

    /// With the owner whose phrase opens the key file.
    private func secret(of store: OwnStore, on medium: any StoreMedium) async throws -> (SecretBytes, HeadKey?) {
        let files = try await StoreKeyFile.all(on: medium)
        let file = files.first
        var secret = files.compactMap { $0.open(with: context.keys)?.secret }.first
        if secret == nil, store.role == nil {
            secret = try await medium.read(StoreKeyFile.plainName).flatMap(StoreKeyFile.secret(inPlain:))
        }
        if secret == nil { secret = try await context.vaults.all().stores[store.id] }
        guard let secret, try NodeKeys(secret: secret).id == store.id else {
            throw file == nil ? Failure.damagedKey(at: store.site) : Failure.otherPhrase(at: store.site)
        }
        if let file, file.owner != context.keys.headKey, store.role != nil {
            try await requireEarlier(file.owner, on: medium, at: store.site)
        }
        return (secret, file?.owner)
    }

    /// A machine with an old phrase must not take a store back from the new one.
    private func requireEarlier(_ owner: HeadKey, on medium: any StoreMedium, at site: StoreSite) async throws {
        guard let bytes = try await StoreHeads(on: medium).head(for: owner) else { return }
        let mark = HeadRecord(sequence: try CatalogHead.verified(bytes).sequence, bytes: bytes).mark
        guard try await !context.catalog.history().contains(mark) else { return }
        // The numbers of heads go on across a change of the phrase.
        if let own = try await context.catalog.head(), mark.sequence > own.sequence {
            try await context.noteReplacedPhrase()
        }
        throw Failure(
            .wrongKey, "the store in \(site.place) was last used with a newer recovery phrase than this machine's",
            hint: "stop the node and run `quloud recover` with that phrase")
    }
}

extension Failure {
    /// - Parameter wasEntered: the phrase came from the user, who may have taken the wrong one.
    package static func otherPhrase(at site: StoreSite, wasEntered: Bool = false) -> Failure {
        Failure(
            .wrongKey, "the store in \(site.place) belongs to another recovery phrase",
            hint: (wasEntered ? "check that you entered the phrase for these backups; if so, the store" : "it")
                + " is another owner's, or the phrase was replaced; a store opens with the phrase that was current "
                + "when it was last used, and after a recovery from another source also with later ones"
                + (wasEntered ? "" : ". If it has a lost machine's backups, run `quloud recover` with their phrase"))
    }

    package static func damagedKey(at site: StoreSite) -> Failure {
        Failure(
            .wrongKey, "the key file of the store in \(site.place) is missing or damaged",
            hint: "recover from another store or from holders; the recovered node then repairs the file")
    }
}
