import QuloudCore
import QuloudHolder
import QuloudOwner

/// What the user can do about an own store that is filling up.
extension OwnerService {
    /// Without their sizes.
    func roomChoices(in store: KnownStore) async throws -> [RoomChoice] {
        // Nothing else frees a byte while the store keeps its old snapshots.
        guard !store.record.keepsOldSnapshots || store.status.writability.value != .full else {
            return [RoomChoice(.old)]
        }
        let now = try await context.retentionTime()
        var choices = [RoomChoice(.unneeded)]
        for backup in BackupHistory.all(in: try await context.catalog.allSnapshots()) {
            let set = sets.all.first { $0.name == backup.name }
            choices += RoomRule.choices(for: backup, of: set, now: now)
            guard let set, set.reach.includes(store: store.id) else { continue }
            let others = context.stores.all.filter { $0.id != store.id && $0.store.role != nil }
            let members = set.reach.includesMembers && !context.settings.isAlone ? [Reach.membersName] : []
            var stop = RoomChoice(.stop, of: set.name)
            stop.to = others.filter { set.reach.includes(store: $0.id) }.map(\.store.name) + members
            if stop.to?.isEmpty == false { choices.append(stop) }
        }
        return choices
    }

    /// The choices that are worth offering, with their sizes.
    func weighedRoomChoices(in store: KnownStore) async throws -> [RoomChoice] {
        let context = await workContext()
        var choices = try await roomChoices(in: store)
        let all = try await context.catalog.allSnapshots()
        let backups = BackupHistory.all(in: all.filter { $0.notes.reach.includes(store: store.id) })
        // The store keeps only the manifests of these, which are the last group.
        let elsewhere = all.filter { !$0.notes.reach.includes(store: store.id) }
        let users = try await ChunkUsers(backups.map(\.snapshots) + [elsewhere], in: context)
        var staying: [Int: [(choice: Int, chunks: WantedChunks)]] = [:]
        for (index, choice) in choices.enumerated() {
            guard let group = backups.firstIndex(where: { $0.name == choice.backup }) else { continue }
            let gone = Set(choice.snapshots)
            let kept = choice.kind == .stop ? [] : backups[group].snapshots.filter { !gone.contains($0.id.description) }
            staying[group, default: []].append((index, try await ChunkUsers.chunks(of: kept, in: context)))
        }
        var (stored, unneeded) = (Int64(0), try await trashBytes(in: store))
        try await users.forEach(at: store.id) { held in
            stored += held.bytes
            let groups = held.groups.filter { $0 < backups.count || !held.isContent }
            guard !held.isOfHistory, groups.count < 2 else { return }
            guard let group = groups.first else { return unneeded += held.bytes }
            for (choice, chunks) in staying[group, default: []] where !chunks.contains(held.number) {
                choices[choice].bytes += held.bytes
            }
        }
        return Self.offered(choices, besides: unneeded, least: max(1, stored / 100))
    }

    /// Leaves out a choice that frees next to nothing, or no more than a longer policy does.
    private static func offered(_ choices: [RoomChoice], besides unneeded: Int64, least: Int64) -> [RoomChoice] {
        var offered: [RoomChoice] = []
        var thinned: [String?: Int64] = [:]
        for var choice in choices {
            let thins = choice.kind.policy != nil || choice.kind == .newest
            let gain = choice.kind.isOfBackup ? choice.bytes - (thins ? thinned[choice.backup] ?? 0 : 0) : unneeded
            guard gain >= least else { continue }
            if thins { thinned[choice.backup] = choice.bytes }
            if choice.kind == .stop {
                (choice.laterBytes, choice.bytes) = (choice.bytes, 0)
            } else {
                choice.bytes += unneeded
            }
            offered.append(choice)
        }
        return offered
    }

    private func trashBytes(in store: KnownStore) async throws -> Int64 {
        let trash = try await store.holder?.usedBytes().trash ?? store.record.space?.trashBytes ?? 0
        return trash + (try await context.catalog.pendingReleases()[store.id]?.bytes ?? 0)
    }

    /// Forgets the snapshots, and deletes at once from the store what none needs any more.
    /// - Returns: how many were forgotten.
    func makeRoom(
        in store: KnownStore, forgetting snapshots: Set<SnapshotID>, sparesSnapshot: Bool,
        _ observer: @escaping Observer
    ) async throws -> Int {
        let forgotten = snapshots.isEmpty ? 0 : try await forget(snapshots, observer: observer).forgotten.count
        do {
            _ = try await prune(isDry: false, observer: observer)
            _ = try await release()
        } catch PruneError.headUnkept {
            // Holders that are offline must not keep the store full. A later prune frees their space.
        }
        try await freeSpaceOnRequest(in: store, sparesSnapshot: sparesSnapshot, forgotten: forgotten, observer)
        try await fillStores(observer)
        return forgotten
    }
}
