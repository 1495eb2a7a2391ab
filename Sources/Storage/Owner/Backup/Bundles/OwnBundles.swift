import QuloudCore

/// Decides which of the chunks that the file cache names a backup may take over. Otherwise it reads the file again.
///
/// A bundle has the content of many files, and travels whole. So a backup never widens the reach of a chunk that it has
/// not read. Nor does it share a bundle that stays off the members with another set: either set may be widened later.
struct OwnBundles: Sendable {
    private let catalog: any OwnerCatalog
    /// The content of the series' last snapshots; nil for a backup that goes to the members.
    private var own: ChunkSet?

    init(_ context: OwnerContext, of series: Series) async throws {
        catalog = context.catalog
        guard !context.settings.reach.includesMembers else { return }
        let earlier = try await catalog.allSnapshots().filter { $0.series == series }
        var own = ChunkSet()
        for snapshot in earlier.complete.suffix(1) + earlier.partial.suffix(1) {
            do {
                own.formUnion(try await SnapshotChunks(snapshot, in: context).content.known)
            } catch  where error is ChunkUnavailable || error is ManifestError {}
        }
        self.own = own
    }

    /// Those of the chunks whose other files may be another set's, and that the members are not to have.
    func foreign(among chunks: [CatalogChunk]) async throws(CatalogError) -> Set<ChunkID> {
        guard let own else { return [] }
        let numbers = try await catalog.numbers(of: chunks.filter { !$0.reach.includesMembers }.map(\.id))
        return Set(numbers.filter { !own.contains($0.value) }.keys)
    }
}
