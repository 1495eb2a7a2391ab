import QuloudCore
import QuloudOwner

/// Finds out what would be lost together with a store's disk.
extension StoreOpener {
    /// Notes which of these backups read their files from the store's own disk.
    /// - Parameter newest: the newest snapshots of some series.
    func noteSources(of newest: [Snapshot], onDiskOf store: OwnStore) async throws {
        // The paths of an import or of a program's data are not folders of this machine.
        let ofFolders = newest.filter { $0.notes.importMark == nil && !$0.isOfProgram }
        guard store.site.isDisk, store.role != nil, !ofFolders.isEmpty else { return }
        // A source that does not respond leaves the last result standing.
        guard let near = await ports.foldersOnDisk(store.site, ofFolders.flatMap(Self.folders)) else { return }
        let examined = Set(ofFolders.map(\.series.key))
        let found = Set(ofFolders.filter { !near.isDisjoint(with: Self.folders(of: $0)) }.map(\.series.key))
        guard context.stores[store.id]?.record.seriesOnDisk.intersection(examined) != found else { return }
        try await context.note(about: store.id) { $0.seriesOnDisk = $0.seriesOnDisk.subtracting(examined).union(found) }
    }

    private static func folders(of snapshot: Snapshot) -> [String] {
        snapshot.roots.map { String(decoding: snapshot.base.appending($0), as: UTF8.self) }
    }
}
