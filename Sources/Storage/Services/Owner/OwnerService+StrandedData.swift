import QuloudCore
import QuloudOwner

extension OwnerService {
    /// What snapshots need of a store's chunks, and no other destination has.
    /// - Parameter heir: also counts what the store is meant to have, and this other store lacks.
    func strandedData(in store: KnownStore, lackingAt heir: NodeID? = nil) async throws -> [StrandedData] {
        let context = await workContext()
        let all = try await context.catalog.allSnapshots()
        let backups = BackupHistory.all(in: all)
        do {
            let users = try await ChunkUsers(backups.map(\.snapshots), in: context)
            let newest = try await ChunkUsers.chunks(of: all.complete.newestOfEach, in: context)
            let sent = all.filter { $0.notes.reach.includes(store: store.id) }
            let owed = heir == nil || sent.count == all.count ? nil : try await ChunkUsers.chunks(of: sent, in: context)
            var found: [String: StrandedData] = [:]
            try await users.forEach(at: store.id) { held in
                let isOwed = held.isOfHistory || owed?.contains(held.number) ?? true
                guard held.isNeeded, held.isSole || isOwed && heir.map(held.others.contains) == false else { return }
                for name in held.groups.isEmpty ? [""] : held.groups.map({ backups[$0].name }) {
                    var data = found[name] ?? StrandedData(backup: name, bytes: 0, isOfNewest: false)
                    data.bytes += held.bytes
                    if newest.contains(held.number) { data.isOfNewest = true }
                    found[name] = data
                }
            }
            return found.values.sorted { ($1.bytes, $0.backup) < ($0.bytes, $1.backup) }
        } catch is ChunkUnavailable {
            // Without the manifests, any chunk may be needed.
            let bytes = max(1, try await bytes(onlyIn: store))
            return [StrandedData(backup: "", bytes: bytes, isOfNewest: false)]
        }
    }
}
