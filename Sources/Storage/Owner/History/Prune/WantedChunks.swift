import QuloudCore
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
        let root = try await reader.root(of: snapshot)
        _ = try await isNew(root.nodes)
        try await add(parts: root.parts)
    }

    /// - Parameter files: its progress in the files that it has not finished.
    mutating func add(_ backup: UnfinishedBackup, files: [FileProgress]) async throws {
        var backup = backup
        backup.endSlice(at: try await context.catalog.lastChunkNumber())
        for number in backup.uploads.joined() { marks.insert(number) }
        try await add(parts: backup.parts)
        try await mark(backup.chunks)
        for file in files { try await mark(file.segments.map(\.chunk.id)) }
    }

    private mutating func add(parts: [[ChunkRef]]) async throws {
        for part in parts where try await isNew(part) {
            try Task.checkCancellation()
            try await mark(reader.chunks(in: part))
        }
    }

    private mutating func mark(_ chunks: [ChunkID]) async throws(CatalogError) {
        for number in try await context.catalog.numbers(of: chunks).values { marks.insert(number) }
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

    /// The list of snapshots that the head leads to.
    package mutating func add(_ head: HeadRecord) async throws {
        let list = try context.keys.content(of: head).list
        _ = try await isNew(list)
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
