import QuloudCore

/// A stretch of a holder's store in order of name, compared with the index.
struct StoreStretch: Sendable {
    /// How many packs are as the index has them, or gone.
    let known: Int
    /// Packs that the index does not know, or that are longer than it knows.
    let orphans: [PackID]
    /// Packs that the index knows, and the store does not list.
    let gone: [PackID]
    /// Packs of an own store that it lists as shorter than the index knows, as after a power cut on its server.
    let shortened: [PackID]
    /// The last name that was looked at; `nil` when there is nothing behind.
    let end: PackID?

    init(after position: PackID?, limit: Int, in context: HolderContext) async throws {
        let records = try await context.index.packs(.after(position), limit: limit)
        let listed =
            context.settings.isOwnStore
            ? try await context.blobs.listing(after: position, limit: limit)
            : try await context.blobs.packs(after: position, limit: limit).map { ListedPack($0, size: nil) }
        let names = listed.map(\.pack)
        // As far as both are known.
        let end = [records.map(\.pack), names].filter { $0.count == limit }.compactMap(\.last).min()
        func isInside(_ pack: PackID) -> Bool { end.map { pack <= $0 } ?? true }
        let lengths = Dictionary(records.map { ($0.pack, $0.length) }, uniquingKeysWith: { $1 })
        var orphans: [PackID] = []
        for pack in names where isInside(pack) && !context.openPacks.isWritten(pack) {
            guard let length = lengths[pack] else {
                orphans.append(pack)
                continue
            }
            // Only a pack ends with a whole block, which spares a seek for nearly every blob that is by itself.
            guard context.blobs.appends, length == BlobPlace.aligned(length) else { continue }
            if let size = try? await context.blobs.size(of: pack), size > length { orphans.append(pack) }
        }
        gone = Set(lengths.keys).subtracting(names).filter(isInside).sorted()
        shortened = listed.filter { ($0.size ?? .max) < lengths[$0.pack] ?? 0 }.map(\.pack).filter(isInside)
        known = Set(records.map(\.pack).filter(isInside)).subtracting(orphans).count
        (self.orphans, self.end) = (orphans, end)
    }
}
