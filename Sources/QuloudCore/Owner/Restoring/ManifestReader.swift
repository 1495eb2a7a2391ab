import QuloudCrypto

/// Reads a snapshot's manifest, chunk by chunk, so that memory does not grow with the snapshot.
package struct ManifestReader: Sendable {
    private let context: OwnerContext
    private let fetcher: ChunkFetcher

    package init(_ context: OwnerContext) { (self.context, fetcher) = (context, ChunkFetcher(context)) }

    package func root(of snapshot: Snapshot) async throws -> ManifestRoot {
        do {
            return try ManifestRoot(encoded: Array(try await fetcher.open(snapshot.manifest).bytes))
        } catch is WireError {
            throw ManifestError.damaged
        }
    }

    /// Hands over the records in order, in batches.
    package func records(
        of snapshot: Snapshot, _ body: ([ManifestRecord]) async throws -> Void
    ) async throws {
        for part in try await root(of: snapshot).parts { try await body(try await records(in: part)) }
    }

    /// The same for those parts only that tell of some paths: what is in them, and the folders above.
    package func records(
        of snapshot: Snapshot, around paths: [TreePath], _ body: ([ManifestRecord]) async throws -> Void
    ) async throws {
        let parts = try await root(of: snapshot).parts
        let read = Shelf<Int, [ManifestRecord]>(capacity: 16)
        let index = ManifestIndex(parts: parts.count) { number in
            try await read.value(number, size: 1) { try await records(in: parts[number]) }
        }
        for number in try await index.parts(around: paths) { try await body(try await index.records(number)) }
    }

    /// The records of one part.
    package func records(in part: [ChunkRef]) async throws -> [ManifestRecord] { try await content(of: part).records }

    /// The same, and the pieces of those chunks that the records lead to and that lie in pieces.
    func content(of part: [ChunkRef]) async throws -> (records: [ManifestRecord], pieces: [PieceList]) {
        var parser = ManifestParser()
        var records: [ManifestRecord] = []
        do {
            for ref in part { records += try parser.feed(Array(try await fetcher.open(ref).bytes)) }
            try parser.finish()
        } catch is WireError {
            throw ManifestError.damaged
        }
        if context.isReader { await context.vaults.take(parser.keys) }
        if !parser.pieces.isEmpty {
            let known = try await context.catalog.chunks(parser.pieces.map(\.chunk))
            context.told.note(parser.pieces.filter { known[$0.chunk] == nil })
        }
        return (records, parser.pieces)
    }
}

extension ManifestReader {
    /// The chunks that the files of a part lie in, each once.
    func chunks(in part: [ChunkRef]) async throws -> [ChunkID] {
        Array(Set(try await records(in: part).flatMap { $0.segments.map(\.chunk.id) }))
    }
}
