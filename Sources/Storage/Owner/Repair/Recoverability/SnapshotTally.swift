import QuloudCore
import QuloudCrypto

/// The stored counts from which a snapshot's census follows at once. Each series has one, which passes from snapshot to
/// snapshot, so a nightly backup counts only what it changed.
struct SnapshotTally: Sendable, Equatable {
    /// The manifest whose chunks these are, or a hash of several; nil if they have to be gathered again.
    private var root: ChunkID?
    private(set) var content = LayoutTally()
    private var manifest = LayoutTally()
    private var databases: [TreePath: LayoutTally] = [:]

    /// Brings the stored tally up to date, and returns the census.
    /// - Parameter snapshots: counted as one. None stands for every chunk that some snapshot may need.
    static func census(
        of snapshots: [Snapshot], in context: OwnerContext, _ holders: HolderStates
    ) async throws -> SnapshotCensus {
        let stored = try await stored(for: snapshots, in: context)
        var tally = stored
        try await tally.count(snapshots, in: context)
        // A full disk must not keep status from answering.
        if tally != stored { try? await context.catalog.keep(tallies: [id(of: snapshots): tally.encoded]) }
        return tally.census(holders)
    }

    /// The tally of their series, as it was last counted.
    static func stored(for snapshots: [Snapshot], in context: OwnerContext) async throws -> SnapshotTally {
        let id = id(of: snapshots)
        return try await context.catalog.tallies([id])[id].flatMap { try? SnapshotTally(encoded: $0) }
            ?? SnapshotTally()
    }

    /// Makes it the tally of these snapshots. Only the stretches in which they differ from the last ones are counted.
    mutating func count(_ snapshots: [Snapshot], in context: OwnerContext) async throws {
        let catalog = context.catalog
        if !snapshots.isEmpty {
            try await follow(snapshots, in: context)
        } else {
            content.follow(ChunkSet(upTo: try await catalog.lastSettledNumber()))
        }
        let versions = try await catalog.stretchVersions()
        try await content.update(to: versions, in: catalog)
        try await manifest.update(to: versions, in: catalog)
        for path in databases.keys.sorted() { try await databases[path]?.update(to: versions, in: catalog) }
    }

    func census(_ holders: HolderStates) -> SnapshotCensus {
        SnapshotCensus(
            content: content.census(holders), manifest: manifest.census(holders),
            databases: databases.mapValues { $0.census(holders) })
    }

    /// Those of the content and of the manifest.
    var chunks: ChunkSet {
        var all = content.chunks
        all.formUnion(manifest.chunks)
        return all
    }

    private static func id(of snapshots: [Snapshot]) -> ChunkID {
        var writer = WireWriter()
        if snapshots.count > 1 { writer.put(UInt8.max) }
        if let snapshot = snapshots.first {
            writer.put(long: snapshot.notes.set.utf8)
            writer.put(long: snapshot.base)
            for root in snapshot.roots { writer.put(long: root.bytes) }
        }
        return ChunkID(SHA256.hash(writer.bytes))
    }

    private mutating func follow(_ snapshots: [Snapshot], in context: OwnerContext) async throws {
        let manifests = snapshots.map(\.manifest.id)
        let newRoot = manifests.count == 1 ? manifests[0] : ChunkID(SHA256.hash(manifests.flatMap(\.value.bytes)))
        // A number may be given again once its chunk has been pruned, and so may the whole manifest's.
        let number = try await context.catalog.numbers(of: manifests).values
        var known = manifest.chunks
        known.formUnion(ChunkSet(number))
        guard root != newRoot || known != manifest.chunks else { return }
        var chunks = try await SnapshotChunks(snapshots[0], in: context)
        for other in snapshots.dropFirst() { chunks.add(try await SnapshotChunks(other, in: context)) }
        content.follow(chunks.content.known, unknownBytes: chunks.content.unknownBytes)
        manifest.follow(chunks.manifest.known, unknownBytes: chunks.manifest.unknownBytes)
        var tallies: [TreePath: LayoutTally] = [:]
        for (path, own) in chunks.databases {
            var tally = databases[path] ?? LayoutTally()
            tally.follow(own.known, unknownBytes: own.unknownBytes)
            tallies[path] = tally
        }
        databases = tallies
        let isComplete = chunks.content.unknownBytes == nil && chunks.manifest.unknownBytes == nil
        root = isComplete ? newRoot : nil
    }

    private init() {}

    private var encoded: [UInt8] {
        var writer = WireWriter()
        writer.put(root?.value ?? Bytes32())
        content.write(to: &writer)
        manifest.write(to: &writer)
        for (path, tally) in databases.sorted(by: { $0.key < $1.key }) {
            writer.put(long: path.bytes)
            tally.write(to: &writer)
        }
        return writer.bytes
    }

    private init(encoded: [UInt8]) throws(WireError) {
        var reader = WireReader(encoded)
        let root = try reader.id(ChunkID.self)
        self.root = root.value.isZero ? nil : root
        content = try LayoutTally(from: &reader)
        manifest = try LayoutTally(from: &reader)
        while reader.remaining > 0 {
            guard let path = TreePath(try reader.long(limit: Limits.pathSizeMax)) else { throw .outOfRange("a path") }
            databases[path] = try LayoutTally(from: &reader)
        }
    }
}
