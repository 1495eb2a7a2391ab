import QuloudCrypto

/// The plaintext of a manifest's root chunk: the chunks of its records, in order, and the databases among them.
package struct ManifestRoot: Sendable, Equatable {
    private static let magic: [UInt8] = Array("QLMF".utf8)
    /// Each holds whole records, and can be read by itself: one chunk, or several where a record is longer than a chunk.
    /// While `depth` is not 0, they are `ManifestNode`s instead.
    package private(set) var parts: [[ChunkRef]]
    /// Levels of nodes between the root and the records. Version 3 adds it, and is written only if there are any.
    package private(set) var depth = 0
    /// The nodes that `descend` has passed.
    package private(set) var nodes: [ChunkRef] = []
    package static let depthMax = 8
    /// Chunks of one part at most.
    package static let partMax = 80
    /// In order of the walk. Whoever looks for the versions of one need not read the records.
    package let databases: [SavedDatabase]
    /// Bytes that they take at most.
    private static let databasesMax = 256 << 10
    /// Version 2 adds it, and is written only if it is not empty. Version 4 adds its exclusions.
    package let annex: ManifestAnnex

    package init(
        parts: [[ChunkRef]], databases: [SavedDatabase] = [], annex: ManifestAnnex = ManifestAnnex(), depth: Int = 0
    ) {
        (self.parts, self.databases, self.annex, self.depth) = (parts, databases, annex, depth)
    }

    /// Takes one step towards the records.
    /// - Parameter children: those of all its present parts, in order.
    package mutating func descend(to children: [[ChunkRef]]) {
        nodes += parts.joined()
        (parts, depth) = (children, depth - 1)
    }

    /// All chunks of the manifest besides its root.
    package var chunks: [ChunkRef] { nodes + parts.joined() }

    /// Names as many databases as there is room for. The others are in the snapshot all the same.
    package static func naming(
        _ databases: [SavedDatabase], parts: [[ChunkRef]], annex: ManifestAnnex = ManifestAnnex(), depth: Int = 0
    ) -> ManifestRoot {
        let used = ManifestRoot(parts: parts, annex: annex, depth: depth).encoded.count
        var room = min(Self.databasesMax, SealedChunk.plainSizeMax - used)
        let named = databases.prefix { database in
            room -= 44 + database.path.bytes.count
            return room >= 0
        }
        return ManifestRoot(parts: parts, databases: Array(named), annex: annex, depth: depth)
    }

    /// The lowest that can express it, for readers of earlier releases.
    private var version: UInt8 {
        if annex.exclusions != nil { return 4 }
        return depth > 0 ? 3 : annex.isEmpty ? 1 : 2
    }

    package var encoded: [UInt8] {
        var writer = WireWriter(capacity: 16 + parts.count * (WireWriter.refCount + 1))
        writer.put(raw: Self.magic)
        writer.put(version)
        if version >= 3 { writer.put(depth, as: UInt8.self) }
        ManifestNode(parts).write(to: &writer)
        writer.put(databases.count, as: UInt32.self)
        for database in databases {
            writer.put(long: database.path.bytes)
            writer.put(database.size)
            writer.put(database.digest)
        }
        if !annex.isEmpty { annex.write(to: &writer) }
        return writer.bytes
    }

    package init(encoded: [UInt8]) throws(WireError) {
        var reader = WireReader(encoded)
        guard try reader.raw(4) == Self.magic else { throw .unknownFormat }
        let version = try reader.integer(UInt8.self)
        guard (1...4).contains(version) else { throw .newerVersion(version) }
        let depth = version >= 3 ? Int(try reader.integer(UInt8.self)) : 0
        guard depth <= Self.depthMax, version != 3 || depth > 0 else { throw .outOfRange("depth of a manifest") }
        let parts = try ManifestNode(from: &reader).children
        var databases: [SavedDatabase] = []
        for _ in 0..<(try reader.integer(UInt32.self)) {
            guard let path = TreePath(try reader.long(limit: Limits.pathSizeMax)), path != .base else {
                throw .outOfRange("path of a database")
            }
            let size = try reader.integer(Int64.self)
            guard size >= 0 else { throw .outOfRange("size of a database") }
            databases.append(SavedDatabase(path: path, size: size, digest: try reader.bytes32()))
        }
        let hasAnnex = version == 2 || version == 4 || version == 3 && reader.remaining > 0
        let annex = hasAnnex ? try ManifestAnnex(from: &reader, hasExclusions: version == 4) : ManifestAnnex()
        guard annex.isEmpty != hasAnnex else { throw .outOfRange("annex of a manifest") }
        try reader.finish()
        self.init(parts: parts, databases: databases, annex: annex, depth: depth)
    }
}
