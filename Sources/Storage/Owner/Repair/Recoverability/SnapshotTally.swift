import QuloudCore
import QuloudCrypto

/// The stored counts from which a snapshot's census follows at once. Each series has one, which passes from snapshot to
/// snapshot, so a nightly backup counts only what it changed.
struct SnapshotTally: Sendable, Equatable {
    /// The manifest whose chunks these are, or a hash of several; nil if they have to be gathered again.
    private var root: ChunkID?
    private var content = LayoutTally()
    private var manifest = LayoutTally()
    private var databases: [TreePath: LayoutTally] = [:]

    /// Brings the stored tally up to date, and returns the census.
    /// - Parameter snapshots: counted as one. None stands for every chunk that some snapshot may need.
    static func census(
        of snapshots: [Snapshot], in context: OwnerContext, _ holders: HolderStates
    ) async throws -> SnapshotCensus {
        let (catalog, id) = (context.catalog, id(of: snapshots))
        let stored = try await catalog.tallies([id])[id].flatMap { try? SnapshotTally(encoded: $0) } ?? SnapshotTally()
        var tally = stored
        if !snapshots.isEmpty {
            try await tally.follow(snapshots, in: context)
        } else {
            tally.content.follow(ChunkSet(upTo: try await catalog.lastSettledNumber()))
        }
        let versions = try await catalog.stretchVersions()
        try await tally.content.update(to: versions, in: catalog)
        try await tally.manifest.update(to: versions, in: catalog)
        for path in tally.databases.keys.sorted() { try await tally.databases[path]?.update(to: versions, in: catalog) }
        // A full disk must not keep status from answering.
        if tally != stored { try? await catalog.keep(tallies: [id: tally.encoded]) }
        return SnapshotCensus(
            content: tally.content.census(holders), manifest: tally.manifest.census(holders),
            databases: tally.databases.mapValues { $0.census(holders) })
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
