import QuloudCore

/// Follows a catalog head to its snapshot list.
extension ChunkFetcher {
    func snapshotList(in content: HeadContent) async throws -> SnapshotList {
        var bytes: [UInt8] = []
        for ref in try await listParts(in: content) { bytes += try await open(ref).bytes }
        return try SnapshotList(encoded: bytes)
    }

    /// Every chunk that it takes to read the list, and that of the saved files, which lives exactly as long.
    /// - Throws: `ChunkUnavailable` if the list has an index, and that cannot be read.
    func listChunks(in content: HeadContent) async throws -> [ChunkRef] {
        let list = content.isIndexed ? try await content.list + listParts(in: content) : content.list
        return list + [content.files].compactMap(\.self)
    }

    /// The same for counting copies. An index that cannot be read has none, which is as bad as any count can be.
    func knownListChunks(in content: HeadContent) async throws -> [ChunkRef] {
        do { return try await listChunks(in: content) } catch is ChunkUnavailable { return content.list }
    }

    private func listParts(in content: HeadContent) async throws -> [ChunkRef] {
        guard content.isIndexed else { return content.list }
        var parts: [ChunkRef] = []
        for ref in content.list { parts += try ChunkRef.decode(Array(try await open(ref).bytes)) }
        return parts
    }
}
