import QuloudCrypto

/// The plaintext of a manifest's root chunk: the chunks of its records, in order, and the databases among them.
package struct ManifestRoot: Sendable, Equatable {
    private static let magic: [UInt8] = Array("QLMF".utf8) + [1]
    /// Each holds whole records, and can be read by itself: one chunk, or several where a record is longer than a chunk.
    package let parts: [[ChunkRef]]
    /// Chunks of one part at most.
    package static let partMax = 80
    /// In order of the walk. Whoever looks for the versions of one need not read the records.
    package let databases: [SavedDatabase]
    /// Bytes that they take at most.
    private static let databasesMax = 256 << 10

    package init(parts: [[ChunkRef]], databases: [SavedDatabase] = []) {
        (self.parts, self.databases) = (parts, databases)
    }

    /// Names as many databases as there is room for. The others are in the snapshot all the same.
    package static func naming(_ databases: [SavedDatabase], parts: [[ChunkRef]]) -> ManifestRoot {
        var room = min(Self.databasesMax, SealedChunk.plainSizeMax - ManifestRoot(parts: parts).encoded.count)
        let named = databases.prefix { database in
            room -= 44 + database.path.bytes.count
            return room >= 0
        }
        return ManifestRoot(parts: parts, databases: Array(named))
    }

    package var encoded: [UInt8] {
        var writer = WireWriter(capacity: 16 + parts.count * (WireWriter.refCount + 1))
        writer.put(raw: Self.magic)
        writer.put(UInt32(clamping: parts.count))
        for part in parts {
            writer.put(UInt8(clamping: part.count))
            for ref in part { writer.put(ref) }
        }
        writer.put(UInt32(clamping: databases.count))
        for database in databases {
            writer.put(long: database.path.bytes)
            writer.put(database.size)
            writer.put(database.digest)
        }
        return writer.bytes
    }

    package init(encoded: [UInt8]) throws(WireError) {
        var reader = WireReader(encoded)
        guard try reader.raw(4) == Array(Self.magic.prefix(4)) else { throw .unknownFormat }
        let version = try reader.integer(UInt8.self)
        guard version == Self.magic[4] else { throw .newerVersion(version) }
        let count = Int(try reader.integer(UInt32.self))
        guard count <= reader.remaining / (WireWriter.refCount + 1) else { throw .truncated }
        var parts: [[ChunkRef]] = []
        for _ in 0..<count {
            let chunks = Int(try reader.integer(UInt8.self))
            guard (1...Self.partMax).contains(chunks) else { throw .outOfRange("chunks of a manifest's part") }
            var part: [ChunkRef] = []
            for _ in 0..<chunks { part.append(try reader.ref()) }
            parts.append(part)
        }
        var databases: [SavedDatabase] = []
        for _ in 0..<(try reader.integer(UInt32.self)) {
            guard let path = TreePath(try reader.long(limit: Limits.pathSizeMax)), path != .base else {
                throw .outOfRange("path of a database")
            }
            let size = try reader.integer(Int64.self)
            guard size >= 0 else { throw .outOfRange("size of a database") }
            databases.append(SavedDatabase(path: path, size: size, digest: try reader.bytes32()))
        }
        try reader.finish()
        (self.parts, self.databases) = (parts, databases)
    }
}

/// The list of all snapshots, as it is sealed and placed with every backup, and the heads that came before the one that
/// points to it. Cut into as many chunks as it needs.
package struct SnapshotList: Sendable, Equatable {
    private static let version: UInt8 = 1

    /// In order of their numbers.
    package let snapshots: [Snapshot]
    /// In order; without the head that points to this list.
    package let history: [HeadMark]
    /// The `KeyRing`, sealed.
    package let ring: [UInt8]
    static let ringSizeMax = 1 << 20
    package let custody: CustodyPart

    package init(
        snapshots: [Snapshot], history: [HeadMark], ring: [UInt8], custody: CustodyPart = CustodyPart()
    ) {
        self.custody = custody
        self.snapshots = snapshots.sorted { $0.number < $1.number }
        self.history = history.sorted()
        self.ring = ring
    }

    package var encoded: [UInt8] {
        var writer = WireWriter(capacity: 64 + snapshots.count * 256 + history.count * 40 + ring.count)
        writer.put(Self.version)
        writer.put(UInt32(clamping: snapshots.count))
        for snapshot in snapshots { writer.put(snapshot) }
        writer.put(UInt32(clamping: history.count))
        for mark in history {
            writer.put(mark.sequence)
            writer.put(mark.hash)
        }
        writer.put(long: ring)
        custody.write(to: &writer)
        return writer.bytes
    }

    package init(encoded: [UInt8]) throws(WireError) {
        var reader = WireReader(encoded)
        let version = try reader.integer(UInt8.self)
        guard version == Self.version else { throw .newerVersion(version) }
        var snapshots: [Snapshot] = []
        for _ in 0..<(try reader.integer(UInt32.self)) {
            let snapshot = try reader.snapshot()
            if let last = snapshots.last, last.number >= snapshot.number { throw .outOfRange("number of a snapshot") }
            snapshots.append(snapshot)
        }
        var history: [HeadMark] = []
        for _ in 0..<(try reader.integer(UInt32.self)) {
            let mark = HeadMark(sequence: try reader.integer(), hash: try reader.bytes32())
            if let last = history.last, last >= mark { throw .outOfRange("order of heads") }
            history.append(mark)
        }
        ring = try reader.long(limit: Self.ringSizeMax)
        custody = try CustodyPart(from: &reader)
        try reader.finish()
        self.snapshots = snapshots
        self.history = history
    }
}

extension SnapshotList {
    /// The snapshots of all branches of a history, each once, those of the first branch as it has them. Each branch keeps its
    /// order; of two that claim one place, the one that was made earlier comes first, as far as clocks tell. No two have the
    /// same number then.
    package static func joining(_ branches: [[Snapshot]]) -> [Snapshot] {
        var known: Set<SnapshotID> = []
        let all = branches.joined().filter { known.insert($0.id).inserted }
        var last: UInt64 = 0
        return all.sorted { ($0.number, $0.createdAt, $0.id) < ($1.number, $1.createdAt, $1.id) }.map { snapshot in
            last = max(last &+ 1, snapshot.number)
            return snapshot.numbered(last)
        }
    }
}

/// What a catalog head points to.
package struct HeadContent: Sendable, Equatable {
    /// The chunks of the snapshot list, in order.
    package let list: [ChunkRef]
    /// The owner has other keys since: the last head under these ones names them.
    package let successor: HeadKey?
    package static let chunksMax = 40

    package init(list: [ChunkRef], successor: HeadKey? = nil) {
        self.list = list
        self.successor = successor
    }

    package var encoded: [UInt8] {
        var writer = WireWriter(capacity: 8 + list.count * WireWriter.refCount)
        writer.put(UInt8(1))
        writer.put(UInt16(clamping: list.count))
        for ref in list { writer.put(ref) }
        writer.put(successor ?? HeadKey(Bytes32()))
        return writer.bytes
    }

    package init(encoded: [UInt8]) throws(WireError) {
        var reader = WireReader(encoded)
        let version = try reader.integer(UInt8.self)
        guard version == 1 else { throw .newerVersion(version) }
        let count = Int(try reader.integer(UInt16.self))
        guard count <= Self.chunksMax else { throw .outOfRange("chunks of the snapshot list") }
        var list: [ChunkRef] = []
        for _ in 0..<count { list.append(try reader.ref()) }
        let successor = try reader.id(HeadKey.self)
        try reader.finish()
        self.list = list
        self.successor = successor == HeadKey(Bytes32()) ? nil : successor
    }
}

extension WireWriter {
    package mutating func put(_ snapshot: Snapshot) {
        put(snapshot.id)
        put(snapshot.number)
        put(snapshot.createdAt)
        put(short: snapshot.label.utf8)
        put(short: snapshot.host.utf8)
        put(long: snapshot.base)
        put(UInt16(clamping: snapshot.roots.count))
        for root in snapshot.roots { put(long: root.bytes) }
        put(snapshot.manifest)
        put(UInt64(clamping: snapshot.files))
        put(UInt64(clamping: snapshot.directories))
        put(snapshot.bytes)
        put(UInt32(clamping: snapshot.problems))
        put(short: snapshot.notes.set.utf8)
        put(UInt8(clamping: snapshot.notes.tags.count))
        for tag in snapshot.notes.tags { put(short: tag.utf8) }
        put(UInt8(snapshot.notes.isPinned ? 1 : 0))
    }
}

extension WireReader {
    package mutating func snapshot() throws(WireError) -> Snapshot {
        let id = try id(SnapshotID.self)
        let number = try integer(UInt64.self)
        let createdAt = try timestamp()
        let label = try text()
        let host = try text()
        let base = try long(limit: Limits.pathSizeMax)
        var roots: [TreePath] = []
        for _ in 0..<(try integer(UInt16.self)) {
            guard let root = TreePath(try long(limit: Limits.pathSizeMax)) else { throw .outOfRange("path") }
            roots.append(root)
        }
        let manifest = try ref()
        let (files, directories, bytes) = (
            try integer(UInt64.self), try integer(UInt64.self), try integer(Int64.self)
        )
        let problems = try integer(UInt32.self)
        var notes = SnapshotNotes(set: try text())
        let tags = try integer(UInt8.self)
        guard tags <= SnapshotNotes.tagsMax else { throw .outOfRange("tags of a snapshot") }
        for _ in 0..<tags { notes.tags.append(try text()) }
        let pinned = try integer(UInt8.self)
        guard pinned <= 1 else { throw .outOfRange("pin of a snapshot") }
        notes.isPinned = pinned == 1
        return Snapshot(
            id: id, number: number, createdAt: createdAt, label: label, host: host, base: base, roots: roots,
            manifest: manifest, files: Int(clamping: files), directories: Int(clamping: directories), bytes: bytes,
            problems: Int(problems), notes: notes)
    }
}
