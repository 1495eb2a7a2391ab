import QuloudCore
import QuloudCrypto

extension OwnerContext {
    /// The chunks of recent lists that only the catalog has. They wait for space, and are no lost data.
    package func unsentHistory() async throws -> Set<ChunkID> {
        var history = try await historyChunks()
        // An earlier recovery phrase may have signed some of them.
        for content in recentHeads.all.compactMap({ try? keys.content(of: $0) }) { history += content.list }
        var unsent: Set<ChunkID> = []
        for chunk in try await catalog.chunks(Set(history.map(\.id)).sorted()).values where !chunk.isThere {
            if try await catalog.sealed(chunk.id) != nil { unsent.insert(chunk.id) }
        }
        return unsent
    }
}

extension HistoryWriter {
    /// Changes the history although no destination has space for the new list. Its chunks stay in the catalog and count
    /// as missing, so destinations get them, and only then the head, as soon as they can.
    package func writeLocally(_ change: Change) async throws -> Written {
        while true {
            try Task.checkCancellation()
            if let written = try await sign(draft(change, placing: keepLocally)) { return written }
        }
    }

    private func keepLocally(_ part: ArraySlice<UInt8>) async throws -> ChunkRef {
        let vault = context.keys.own
        let fingerprint = vault.fingerprint(of: part.withUnsafeBytes { SHA256.tree($0) })
        let sealed = try await context.sealer(for: vault).seal(part, fingerprint: fingerprint)
        let chunk = CatalogChunk(
            id: sealed.id, epoch: sealed.epoch, fingerprint: fingerprint, contentKey: sealed.contentKey,
            plainSize: sealed.plainSize, sealedSize: sealed.bytes.count, purpose: .metadata, recipe: sealed.recipe,
            quorum: context.settings.historyCopies, createdAt: context.time.now)
        try await context.catalog.keepSealed(sealed.bytes, of: sealed.id)
        try await context.catalog.prepare([PreparedChunk(chunk: chunk, source: [], wasPlaced: true)])
        return sealed.ref
    }
}
