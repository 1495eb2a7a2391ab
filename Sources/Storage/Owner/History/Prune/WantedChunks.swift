import QuloudCore
import QuloudCrypto

/// The chunks that snapshots and heads lead to. What several snapshots share of their manifests is read once.
package struct WantedChunks: Sendable {
    private let context: OwnerContext
    private let reader: ManifestReader
    private var marks = ChunkMarks()
    /// Chunks of manifests whose records were gone through.
    private var read = ChunkMarks()
    /// The history leads to a chunk that the catalog does not know. Its pieces are then unknown too.
    private(set) var hasUnknown = false

    package init(_ context: OwnerContext) {
        self.context = context
        reader = ManifestReader(context)
    }

    /// - Parameter number: the chunk's in the catalog.
    package func contains(_ number: Int) -> Bool { marks.contains(number) }

    /// The snapshots, the newest head and the custody log.
    mutating func addHistory() async throws {
        if let head = try await context.catalog.head() { try await add(head) }
        try await addCustody()
        for snapshot in try await context.catalog.allSnapshots() { try await add(snapshot) }
    }

    /// - Throws: `ChunkUnavailable` when a manifest cannot be read: then it is not known what is wanted.
    package mutating func add(_ snapshot: Snapshot) async throws {
        guard try await isNew([snapshot.manifest]) else { return }
        let root = try await reader.root(of: snapshot)
        _ = try await isNew(root.nodes)
        try await add(parts: root.parts)
    }

    /// - Parameter files: the rows of its progress in the files that it has not finished.
    mutating func add(_ backup: UnfinishedBackup, files: [String]) async throws {
        var backup = backup
        backup.endSlice(at: try await context.catalog.lastChunkNumber())
        for number in backup.uploads.joined() { marks.insert(number) }
        try await add(parts: backup.parts)
        try await mark(backup.chunks)
        try await add(files: files)
    }

    /// A chunk that the catalog does not know was never uploaded, and no backup continues behind it.
    mutating func add(files: [String]) async throws(CatalogError) {
        for row in files {
            let chunks = try await context.observed(FileProgress.self, of: row)?.segments.map(\.chunk.id) ?? []
            for number in try await context.catalog.numbers(of: chunks).values { marks.insert(number) }
        }
    }

    private mutating func add(parts: [[ChunkRef]]) async throws {
        for part in parts where try await isNew(part) {
            try Task.checkCancellation()
            try await mark(reader.chunks(in: part))
        }
    }

    private mutating func mark(_ chunks: [ChunkID]) async throws(CatalogError) {
        let numbers = try await context.catalog.numbers(of: chunks)
        for number in numbers.values { marks.insert(number) }
        if numbers.count < Set(chunks).count { hasUnknown = true }
    }

    /// Where the entries of the custody log lie, and what those name that count, or will.
    package mutating func addCustody() async throws {
        try await add([try await context.custodyLogReference()])
        try await context.catalog.liveReferences { try await add($0) }
    }

    package mutating func add(_ references: [CustodyReference]) async throws {
        _ = try await isNew(references.flatMap(\.chunks))
        let fetcher = ChunkFetcher(context)
        for reference in references {
            if let snapshot = try await reference.snapshot(fetcher) { try await add(snapshot) }
        }
    }

    /// The snapshot list that the head leads to, and the snapshots in it, which a recovery would find.
    package mutating func add(_ head: HeadRecord) async throws {
        let (content, fetcher) = (try context.keys.content(of: head), ChunkFetcher(context))
        _ = try await isNew(fetcher.listChunks(in: content))
        let listed: [Snapshot]
        // After `recover --without-list`, the newest list is lost for good.
        do { listed = try await fetcher.snapshotList(in: content).snapshots } catch is ChunkUnavailable { return }
        let known = Set(try await context.catalog.allSnapshots().map(\.id))
        for snapshot in listed where !known.contains(snapshot.id) { try await add(snapshot) }
    }

    /// Marks chunks of a manifest. False when all of them were gone through before.
    private mutating func isNew(_ refs: [ChunkRef]) async throws(CatalogError) -> Bool {
        let numbers = try await context.catalog.numbers(of: refs.map(\.id))
        var isNew = numbers.count < Set(refs.map(\.id)).count
        if isNew { hasUnknown = true }
        for number in numbers.values {
            marks.insert(number)
            if read.insert(number) { isNew = true }
        }
        return isNew
    }
}
