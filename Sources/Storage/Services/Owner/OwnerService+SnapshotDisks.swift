import QuloudCore
import QuloudOwner

/// Which disks single snapshots need. One set's disk that is away must not hold up work on the others.
extension OwnerService {
    /// As `requireDisks(to:)`, for work that reads only these snapshots.
    package func requireDisks(to purpose: String, for snapshots: [Snapshot]) async throws {
        try requireStore()
        if try await hasUncheckedBackups() { try await requireDisks(to: purpose) }
        for snapshot in snapshots where try await needsDisk(for: snapshot) {
            throw Failure(
                .failed, "cannot \(purpose): some data is only on a disk that is away",
                hint: "plug it in and mount it; `quloud stores` lists the disks")
        }
    }

    /// Whether it can be restored only after a disk has been plugged in. If it goes only to stores, that also holds
    /// once those have been away for too long.
    func needsDisk(for snapshot: Snapshot) async throws -> Bool {
        try await awaitStore(of: snapshot)
        guard context.stores.all.contains(where: { $0.attached == nil }) else { return false }
        let survey = try await RestoreSurvey(context)
        let content = try await survey.census(of: snapshot).content
        guard snapshot.notes.reach.includesMembers else {
            return content.keys.contains { $0.online < $0.needed && $0.stores.attached == 0 && $0.stores.stored > 0 }
        }
        return RestoreOutlook(survey.facts(content: content), wanting: context.settings).needsDisk
    }

    /// If it goes only to stores and none is open, waits for the first of those that are being opened.
    private func awaitStore(of snapshot: Snapshot) async throws {
        try await context.stores.awaitOpening.value { [stores = context.stores, reach = snapshot.notes.reach] id in
            !reach.includesMembers && reach.includes(store: id)
                && !stores.attached.contains { reach.includes(store: $0.id) }
        }
    }

    /// What is known to keep a restore from giving back everything. Damage is judged by the newest snapshot of the same
    /// backup, which status has counted already.
    func obstacles(toRestoring snapshots: [Snapshot]) async throws -> [String] {
        let newest = try await context.catalog.snapshots().filter { !$0.isOfObject }.bySeries.compactMap(\.last)
        var (obstacles, names): ([String], Set<String>) = ([], [])
        for snapshot in snapshots {
            do {
                try await requireStore(of: snapshot)
                names.insert(snapshot.seriesName(among: newest))
            } catch let failure as Failure {
                let text = "the restore would fail now: \(failure.message)"
                if !obstacles.contains(text) { obstacles.append(text) }
            }
        }
        guard !names.isEmpty else { return obstacles }
        let backups = try await recoverability().backups.filter { [.set, .folders].contains($0.kind) }
        for backup in backups where names.contains(backup.name) && !backup.isRestorable {
            let cause = backup.storedSpareHolders < 0 ? "is lost" : "is out of reach"
            obstacles.append(
                "some data of \(backup.name) \(cause), so the restore may leave files out; see `quloud status`")
        }
        return obstacles
    }

    /// Refuses to read a snapshot whose files are all in stores that are away: each would take its time to fail.
    func requireStore(of snapshot: Snapshot) async throws {
        try await awaitStore(of: snapshot)
        try requireStore()
        let stores = context.stores.all.filter { snapshot.notes.reach.includes(store: $0.id) }
        guard !snapshot.notes.reach.includesMembers, !stores.isEmpty, stores.allSatisfy({ $0.attached == nil }),
            !context.stores.attached.contains(where: { $0.store.role == nil })
        else { return }
        let content = try await RestoreSurvey(context).census(of: snapshot).content
        guard !content.isEmpty, content.keys.allSatisfy({ $0.online < $0.needed && $0.stores.attached == 0 }) else {
            return
        }
        throw Failure(
            .failed,
            "the files of \(snapshot.notes.set) are only on \(Wording.enumeration(stores.map(\.store.name))) "
                + "(\(stores.map(\.absence).joined(separator: "; ")))", hint: context.stores.remedy)
    }
}
