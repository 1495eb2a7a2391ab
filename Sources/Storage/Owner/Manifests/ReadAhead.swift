import QuloudCore

/// Holds back batches of a manifest, so that a `SliceCache` knows what comes after the one that is being read.
struct ReadAhead<Batch: Sendable>: Sendable {
    private struct Held {
        let batch: Batch
        let entries: Int
        let segments: Int
        let size: Int
    }

    var slices: SliceCache
    private var held: [Held] = []
    private var (entries, segments, size) = (0, 0, 0)

    /// Of entries, and of segments. A bundle spans at most about half as many entries.
    static var countMax: Int { 16_384 }
    /// Paths, link targets and extended attributes have up to 64 KiB each.
    static var sizeMax: Int { 8 << 20 }

    /// - Parameter capacity: for slices, in bytes.
    init(capacity: Int) { slices = SliceCache(capacity: capacity) }

    var isFull: Bool { max(entries, segments) >= Self.countMax || size >= Self.sizeMax }

    /// - Parameters:
    ///   - size: the bytes of its paths, attributes and whatever else the counts do not bound.
    ///   - needed: the segments that may be taken for it, in order.
    mutating func append(_ batch: Batch, entries: Int, size: Int, needing needed: [Segment]) {
        for segment in needed { slices.expect(segment) }
        held.append(Held(batch: batch, entries: entries, segments: needed.count, size: size))
        self.entries += entries
        self.size += size
        segments += needed.count
    }

    /// The oldest batch. What was kept only for the one before is dropped.
    mutating func next() -> Batch? {
        guard !held.isEmpty else { return nil }
        let first = held.removeFirst()
        slices.begin(first.segments)
        entries -= first.entries
        size -= first.size
        segments -= first.segments
        return first.batch
    }
}

extension ManifestRecord {
    /// The bytes of its paths, link target and extended attributes.
    var variableSize: Int {
        switch self {
        case .directory(let path, let attributes), .file(let path, let attributes, _, _),
            .special(let path, let attributes, _):
            path.bytes.count + attributes.xattrSize
        case .symlink(let path, let attributes, let target): path.bytes.count + attributes.xattrSize + target.count
        case .hardLink(let path, let original): path.bytes.count + original.bytes.count
        case .more: 0
        }
    }
}

extension EntryAttributes {
    var xattrSize: Int { xattrs.reduce(0) { $0 + $1.name.count + $1.value.count } }
}
