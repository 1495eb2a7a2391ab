import QuloudCrypto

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
    static let markSize = 40
    static let ringSizeMax = 1 << 20
    package let custody: CustodyPart

    package init(
        snapshots: [Snapshot], history: [HeadMark], ring: [UInt8], custody: CustodyPart = CustodyPart()
    ) {
        self.custody = custody
        let isSorted = snapshots.indices.dropFirst().allSatisfy { snapshots[$0 - 1].number < snapshots[$0].number }
        self.snapshots = isSorted ? snapshots : snapshots.sorted { $0.number < $1.number }
        self.history = history.sorted()
        self.ring = ring
    }

    package var encoded: [UInt8] {
        var writer = WireWriter(capacity: 64 + snapshots.count * 256 + history.count * Self.markSize + ring.count)
        writer.put(Self.version)
        writer.put(snapshots.count, as: UInt32.self)
        for snapshot in snapshots { writer.put(snapshot) }
        writer.put(history.count, as: UInt32.self)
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

extension WireWriter {
    package mutating func put(_ snapshot: Snapshot) {
        put(snapshot.id)
        put(snapshot.number)
        put(snapshot.createdAt)
        put(short: snapshot.label.utf8)
        put(short: snapshot.host.utf8)
        put(long: snapshot.base)
        put(UInt16(min(snapshot.roots.count, Snapshot.countedRootsMax)))
        for root in snapshot.roots { put(long: root.bytes) }
        put(snapshot.manifest)
        put(UInt64(clamping: snapshot.files))
        put(UInt64(clamping: snapshot.directories))
        put(snapshot.bytes)
        put(UInt32(clamping: snapshot.problems))
        put(short: snapshot.notes.storedSet.utf8)
        put(snapshot.notes.storedTags.count, as: UInt8.self)
        for tag in snapshot.notes.storedTags { put(short: tag.utf8) }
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
        if roots.count == Snapshot.countedRootsMax {
            while let root = uncountedRoot(after: roots.last ?? .base) { roots.append(root) }
        }
        let manifest = try ref()
        let (files, directories, bytes) = (
            try integer(UInt64.self), try integer(UInt64.self), try integer(Int64.self)
        )
        let problems = try integer(UInt32.self)
        var notes = SnapshotNotes(storedSet: try text())
        var tags: [String] = []
        for _ in 0..<(try integer(UInt8.self)) { tags.append(try text()) }
        notes.storedTags = tags
        let pinned = try integer(UInt8.self)
        guard pinned <= 1 else { throw .outOfRange("pin of a snapshot") }
        notes.isPinned = pinned == 1
        return Snapshot(
            id: id, number: number, createdAt: createdAt, label: label, host: host, base: base, roots: roots,
            manifest: manifest, files: Int(clamping: files), directories: Int(clamping: directories), bytes: bytes,
            problems: Int(problems), notes: notes)
    }

    /// Release 0.3.0 wrote more roots than it counted. A chunk id follows the last, and does not read as a later path.
    private mutating func uncountedRoot(after last: TreePath) -> TreePath? {
        var ahead = self
        guard let bytes = try? ahead.long(limit: Limits.pathSizeMax), let root = TreePath(bytes), root > last else {
            return nil
        }
        self = ahead
        return root
    }
}

extension Snapshot {
    fileprivate static let countedRootsMax = Int(UInt16.max)
}

extension SnapshotList {
    /// The bytes to publish. A list that no recovery could read would be the end of every snapshot in it.
    package func readableEncoding() throws(Failure) -> [UInt8] {
        let bytes = encoded
        let read = try? SnapshotList(encoded: bytes)
        guard let read, read.snapshots.map(\.manifest) == snapshots.map(\.manifest) else {
            throw Failure(
                .failed, "the new snapshot list could not be read back, so it was not saved; nothing was changed",
                hint: "use a label and a host name of at most 255 bytes, and fewer tags")
        }
        return bytes
    }
}
