import QuloudCore
import QuloudOwner

/// Takes back what was sealed for a share: nodes that were told give it to nobody from then on. What lies in the owner's own chunks can be read by whoever
/// has read the share, until those are sealed anew.
package struct EndShare: Sendable {
    private let context: OwnerContext
    private static let batch = 512

    package init(_ context: OwnerContext) { self.context = context }

    /// May be repeated. What is not found here goes with the next pruning, once the custody log says that the share has ended.
    package func run(_ share: ShareRecord) async throws -> Releases {
        // The start leads to all others, so it goes last.
        let chunks = try await own(share).subtracting([share.start.id]).sorted() + [share.start.id]
        for page in chunks.pages(of: Self.batch) { try await context.catalog.letGo(page) }
        return try await ReleaseChunks(context).run()
    }

    /// Chunks that were sealed for it, as far as they can be found.
    private func own(_ share: ShareRecord) async throws -> Set<ChunkID> {
        var found: Set<ChunkID> = [share.start.id]
        do {
            let snapshot = try await ChunkFetcher(context).sharedSnapshot(at: share.start)
            found.insert(snapshot.manifest.id)
            let reader = ManifestReader(context)
            for part in try await reader.root(of: snapshot).parts {
                found.formUnion(part.map(\.id))
                for record in try await reader.records(in: part) {
                    found.formUnion(record.segments.map(\.chunk).filter { $0.epoch == share.epoch }.map(\.id))
                }
            }
        } catch is ChunkUnavailable {}
        return found
    }
}
