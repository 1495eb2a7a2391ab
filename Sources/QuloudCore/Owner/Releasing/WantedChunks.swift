import QuloudCrypto

/// The chunks that snapshots and heads lead to. What several snapshots share of their manifests is read once.
package struct WantedChunks: Sendable {
    private let context: OwnerContext
    private let reader: ManifestReader
    private var marks = ChunkMarks()
    /// Chunks of manifests whose records were gone through.
    private var read = ChunkMarks()

    package init(_ context: OwnerContext) {
        self.context = context
        reader = ManifestReader(context)
    }

    /// - Parameter number: the chunk's in the catalog.
    package func contains(_ number: Int) -> Bool { marks.contains(number) }

    /// - Throws: `ChunkUnavailable` when a manifest cannot be read: then it is not known what is wanted.
    package mutating func add(_ snapshot: Snapshot) async throws {
        guard try await isNew([snapshot.manifest]) else { return }
        for part in try await reader.root(of: snapshot).parts where try await isNew(part) {
            try Task.checkCancellation()
            let chunks = Set(try await reader.records(in: part).flatMap { $0.segments.map(\.chunk.id) })
            for number in try await context.catalog.numbers(of: Array(chunks)).values { marks.insert(number) }
        }
    }

    /// Where the entries of the custody log lie, and what those name that count, or will.
    package mutating func addCustody() async throws {
        let (catalog, fetcher) = (context.catalog, ChunkFetcher(context))
        let content = try await catalog.custody().log.shelf.content(open: fetcher.bytes)
        _ = try await isNew(content.leaves + content.references)
        for name in try await catalog.subjects(of: .logBatch) {
            var chunks: [ChunkRef] = []
            try await catalog.batches(of: name) { chunks += $0.flatMap(\.chunks) }
            _ = try await isNew(chunks)
        }
        _ = try await isNew(try await catalog.strays().flatMap(\.chunks))
        _ = try await isNew(try await catalog.proposals(limit: .max).flatMap(\.entry.chunks))
        _ = try await isNew(try await catalog.vaultLists())
        for share in try await catalog.shares() {
            _ = try await isNew([share.record.start])
            try await add(try await fetcher.sharedSnapshot(at: share.record.start))
        }
    }

    /// The list of snapshots that the head leads to.
    package mutating func add(_ head: HeadRecord) async throws {
        let sealed = try CatalogHead.verified(head.bytes).sealedContent
        _ = try await isNew(HeadContent(encoded: context.keys.openHead(sealed)).list)
    }

    /// Marks chunks of a manifest. False when all of them were gone through before.
    private mutating func isNew(_ refs: [ChunkRef]) async throws(CatalogError) -> Bool {
        let numbers = try await context.catalog.numbers(of: refs.map(\.id))
        var isNew = numbers.count < Set(refs.map(\.id)).count
        for number in numbers.values {
            marks.insert(number)
            if read.insert(number) { isNew = true }
        }
        return isNew
    }
}
