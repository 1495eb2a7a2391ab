import QuloudCore
import QuloudOwner

/// The replacements of own stores that this process has worked on. The configuration says which are under way.
struct Replacements: Sendable {
    /// What the outcome of an attempt depends on.
    struct Circumstances: Sendable, Equatable {
        let heir: NodeID
        let attached: Set<NodeID>
        let head: UInt64?
        let lacking: Int
    }

    /// By the id of the old store.
    let obstacles = Latest<[NodeID: (failure: Failure, under: Circumstances)]>([:])
    /// The new stores that have been read back.
    let audited = Latest<Set<NodeID>>([])
    let turn = AsyncLock()
}

/// One own store takes the place of another.
extension OwnerService {
    /// The names of the new stores whose replacement may get further than at the last attempt. It asks no disk.
    package func dueReplacements() async throws -> [String] {
        var due: [String] = []
        for old in context.stores.all {
            guard let new = heir(of: old), await !background.isHeld(), try await !awaitsSources() else { continue }
            let isOpening = [old, new].contains { $0.attached == nil && [.ready, .busy].contains($0.status.state) }
            guard !isOpening, try await replacements.obstacles.value[old.id]?.under != circumstances(of: new) else {
                continue
            }
            due.append(new.store.name)
        }
        return due
    }

    func heir(of old: KnownStore) -> KnownStore? {
        context.stores.all.first { $0.id != old.id && $0.store.replaces == old.store.name }
    }

    /// Why the last attempt to replace this store did not finish.
    func obstacle(toReplacing old: KnownStore) -> Failure? {
        replacements.obstacles.value[old.id].flatMap { $0.under.heir == heir(of: old)?.id ? $0.failure : nil }
    }

    /// Returns once the new store has all that the old one has, and has been read back.
    func fill(_ new: KnownStore, inPlaceOf old: KnownStore, _ observer: @escaping Observer) async throws {
        try await replacements.turn.lock()
        defer { replacements.turn.unlock() }
        guard context.stores[old.id] != nil else { return }
        guard let failure = try await attemptToFill(new, inPlaceOf: old, observer) else {
            try await dropUnneeded(in: old, observer)
            return replacements.obstacles.update { $0[old.id] = nil }
        }
        let under = try await circumstances(of: new)
        replacements.obstacles.update { $0[old.id] = (failure, under) }
        throw failure
    }

    private func attemptToFill(_ new: KnownStore, inPlaceOf old: KnownStore, _ observer: @escaping Observer)
        async throws -> Failure?
    {
        if let failure = unusable(new, inPlaceOf: old) { return failure }
        sets.retryForSpace()
        if let failure = try await copy(old, to: new, observer) { return failure }
        let replicas = try await context.catalog.summary().stores.first { $0.holder.node.id == new.id }?.holder.replicas
        // A server would bill the download, and has confirmed each object.
        guard new.store.site.isDisk, let replicas, replicas.unproved + replicas.suspect > 0,
            !replacements.audited.value.contains(new.id)
        else { return nil }
        let result = try await audit(.all(on: new.id), observer: observer)
        guard result.lost.isEmpty, result.undecided == 0, result.silent.isEmpty, result.unansweredStores.isEmpty else {
            return held(
                up: old, "store \(new.store.name) did not return all that was written to it",
                hint: "check that disk and its cable; the node writes the data again, and checks it once more")
        }
        replacements.audited.update { $0.insert(new.id) }
        // The audit may have taken hours.
        return try await copy(old, to: new, observer)
    }

    private func copy(_ old: KnownStore, to new: KnownStore, _ observer: @escaping Observer) async throws -> Failure? {
        // A backup that began before the new store was added writes only to the old one.
        while board.work.contains(where: { $0.kind == .backup }) { try await context.time.sleep(for: .seconds(1)) }
        try await inherit(from: old.id, to: new.id, observer: observer)
        try await catchUpStores(observer: observer)
        if let failure = unusable(new, inPlaceOf: old) { return failure }
        let (oldName, newName) = (old.store.name, new.store.name)
        let missing = try await strandedData(in: old, lackingAt: new.id)
        if fullStores.contains(where: { $0.id == new.id }) {
            return held(
                up: old, "store \(newName) is full",
                hint: SpaceShortage.roomHint(for: newName) + ", or choose a larger disk")
        }
        let isReadable = context.stores[old.id]?.attached != nil
        guard missing.isEmpty else {
            let cause = isReadable ? "it did not return that data" : (context.stores[old.id] ?? old).absence
            return held(
                up: old, "cannot copy \(missing.text) (\(cause))",
                hint: "\(isReadable ? "check" : "connect") it, and the node goes on; if it is dead, run "
                    + "`quloud stores remove \(Wording.argument(oldName)) --force` to do without that data")
        }
        guard try await context.catalog.head() == nil ? true : context.storesWithNewestHead().contains(new.id) else {
            throw Failure(
                .partly, "store \(newName) does not have the newest list of snapshots yet", hint: "try again")
        }
        return nil
    }

    /// What only the old store has of forgotten snapshots and failed backups would otherwise count as lost. It is not
    /// copied if that store is dead, or if the set had named its destinations.
    private func dropUnneeded(in store: KnownStore, _ observer: @escaping Observer) async throws {
        guard try await bytes(onlyIn: store) > 0 else { return }
        try await taking(.pruning, observer) { _ in
            try await StorePrune(context, running: turnstile.subjects(of: .backup), retried: nil).dropCopies(
                at: store.id)
        }
    }

    private func unusable(_ new: KnownStore, inPlaceOf old: KnownStore) -> Failure? {
        let now = context.stores[new.id] ?? new
        guard now.writable == nil else { return nil }
        return held(up: old, now.absence, hint: now.status.cause?.hint ?? "connect it, and the node goes on")
    }

    private func held(up old: KnownStore, _ reason: String, hint: String) -> Failure {
        Failure(.partly, "store \(old.store.name) is not replaced yet: \(reason)", hint: hint)
    }

    private func circumstances(of new: KnownStore) async throws -> Replacements.Circumstances {
        Replacements.Circumstances(
            heir: new.id, attached: Set(context.stores.attached.map(\.id)),
            head: try await context.catalog.head()?.sequence,
            lacking: try await context.catalog.summary().lacking(at: new.id))
    }
}
