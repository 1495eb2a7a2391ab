import QuloudCore
import QuloudCrypto

/// Reads a snapshot's manifest, chunk by chunk, so that memory does not grow with the snapshot.
package struct ManifestReader: Sendable {
    private let context: OwnerContext
    private let fetcher: ChunkFetcher

    package init(_ context: OwnerContext) { (self.context, fetcher) = (context, ChunkFetcher(context)) }

    /// With the parts that hold the records, however deep they lie.
    package func root(of snapshot: Snapshot) async throws -> ManifestRoot {
        do {
            var root = try ManifestRoot(encoded: Array(try await fetcher.open(snapshot.manifest).bytes))
            while root.depth > 0 { root.descend(to: try await children(of: Array(root.parts.joined()))) }
            return root
        } catch let error as WireError {
            throw ManifestError(error)
        }
    }

    private func children(of nodes: [ChunkRef]) async throws -> [[ChunkRef]] {
        var children: [[ChunkRef]] = []
        for page in nodes.pages(of: 8) {
            let some = try await page.concurrently { [fetcher] in
                try ManifestNode(encoded: Array(try await fetcher.open($0).bytes))
            }
            children += some.flatMap(\.children)
            // Nodes that name each other over and over could otherwise fill any memory.
            guard children.count <= Limits.manifestPartsMax else { throw ManifestError.damaged }
        }
        return children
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
        let index = try await index(of: snapshot)
        for number in try await index.parts(around: paths) { try await body(try await index.part(number).records()) }
    }

    /// The segments of a file, from the first.
    func segments(of path: TreePath, in snapshot: Snapshot) async throws -> SegmentCursor {
        let index = try await index(of: snapshot)
        guard let file = try await index.entry(at: path) else { throw ManifestError.damaged }
        return SegmentCursor(file, in: index)
    }

    private func index(of snapshot: Snapshot) async throws -> ManifestIndex {
        let parts = try await root(of: snapshot).parts
        let read = Shelf<Int, ManifestPart>(capacity: 16)
        return ManifestIndex(parts: parts.count) { number in
            try await read.value(number, size: 1) { try await part(parts[number]) }
        }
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
        } catch let error as WireError {
            throw ManifestError(error)
        }
        try await note(parser.keys, parser.pieces)
        return (records, parser.pieces)
    }

    /// One part, with its records not yet decoded.
    func part(_ chunks: [ChunkRef]) async throws -> ManifestPart {
        var bytes: [UInt8] = []
        for ref in chunks { bytes += try await fetcher.open(ref).bytes }
        let part: ManifestPart
        do { part = try ManifestPart(bytes) } catch { throw ManifestError(error) }
        try await note(part.keys, part.pieces)
        return part
    }

    /// Remembers what it takes to fetch the chunks that a part refers to.
    private func note(_ keys: [ReadKey], _ pieces: [PieceList]) async throws {
        if context.isReader { await context.vaults.take(keys) }
        guard !pieces.isEmpty else { return }
        let known = try await context.catalog.chunks(pieces.map(\.chunk))
        context.told.note(pieces.filter { known[$0.chunk] == nil })
    }
}

extension ManifestReader {
    /// The chunks that the files of a part lie in, each once.
    func chunks(in part: [ChunkRef]) async throws -> [ChunkID] {
        Array(Set(try await records(in: part).flatMap { $0.segments.map(\.chunk.id) }))
    }
}
