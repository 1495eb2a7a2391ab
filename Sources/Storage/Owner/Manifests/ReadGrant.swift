import QuloudCore

/// Gives others the keys of single chunks, one after the other and not those of their vaults.
package struct ReadGrant: Sendable {
    package let context: OwnerContext
    /// Whoever reads has its keys already.
    package let epoch: EpochID

    package init(context: OwnerContext, epoch: EpochID) { (self.context, self.epoch) = (context, epoch) }

    /// - Parameter lists: of those that lie in pieces.
    func keys(of chunks: Set<ChunkHandle>, in lists: [PieceList]) async throws -> [ReadKey] {
        var handles = chunks.filter { $0.epoch != epoch }.sorted { $0.id < $1.id }
        let epochs = Dictionary(handles.map { ($0.id, $0.epoch) }, uniquingKeysWith: { $1 })
        for list in lists {
            if let epoch = epochs[list.chunk] { handles += list.pieces.map { ChunkHandle($0, in: epoch) } }
        }
        let right = try await context.vaults.right(to: handles)
        return try handles.map { ReadKey($0.id, try right.keys(of: $0.id)) }
    }
}
