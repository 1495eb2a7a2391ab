import QuloudCore
import QuloudCrypto

/// Puts the manifest together in the order of the walk. Entries wait for their chunks to be sealed; what is ready is cut
/// by content, like any data, so that unchanged parts of the tree share their chunks with the snapshot before. Each cut lies
/// between two records.
package actor ManifestWriter {
    package struct Item: Sendable {
        package enum Content: Sendable {
            case record(ManifestRecord)
            case file(TreePath, EntryAttributes, size: Int64, [PendingSegment], cache: CacheTarget?)
            /// A file with too many segments for memory: the spooled ones, and then the others.
            case spooled(TreePath, EntryAttributes, size: Int64, SpooledSegments, [PendingSegment], cache: CacheTarget?)
            /// More content of the last file.
            case more([PendingSegment])
            /// An unchanged file, with the content the cache has of it.
            case cached(TreePath, EntryAttributes, size: Int64, [Segment])
        }
        package let content: Content

        package init(content: Content) { self.content = content }

        /// The segments that it keeps in memory.
        var segmentCount: Int {
            switch content {
            case .file(_, _, _, let runs, _), .spooled(_, _, _, _, let runs, _), .more(let runs): runs.count
            case .cached(_, _, _, let segments): segments.count
            case .record: 0
            }
        }

        /// Its memory, in ordinary entries.
        var weight: Int { 1 + segmentCount / 8 }
    }

    /// Where the cache is to remember a file once its chunks are sealed.
    package struct CacheTarget: Sendable {
        let directory: SystemPath
        let name: [UInt8]
        let stamp: FileStamp
        var database: DatabaseTraces?
        /// What the file had when it last had this stamp.
        var former: CachedFile?
    }

    /// The records that are written so far.
    private struct Stream {
        var parts: [[ChunkSlot]] = []
        /// Those that are in no part yet.
        var uncut = WireWriter()
        /// Where they end.
        var ends: [Int] = []
        /// The path of each of them, but of those that go on with a file.
        var paths: [TreePath?] = []
        /// The chunks that they lead to, each with the end of its record.
        var chunks: [(end: Int, chunk: ChunkHandle)] = []
        /// Of chunks that this run cut into pieces, until they are written.
        var cutNow: [ChunkID: PieceList] = [:]
    }

    private let stage: SealingStage
    private let catalog: any ChunkCatalog & FileCache
    /// What others are given who read it.
    private let grant: ReadGrant?
    private let cutter: Cutter
    private let isFlat: Bool
    private static let listsMax = 32
    private static let changesMax = 2048
    private var pending: [Item] = []
    /// The weight of the entries that wait for their chunks.
    package private(set) var backlog = 0
    /// The first items, from which a backup that is stopped before its first checkpoint makes a partial snapshot.
    private var opening: [Item] = []
    /// How many more items and segments `opening` takes.
    private var openingRoom = 0
    private var stream = Stream()
    /// The `PathList` of each part that it was not kept of yet.
    private var lists: [(part: ChunkSlot, paths: [UInt8])] = []
    private var changes: [SystemPath: (changed: [CachedFile], removed: [[UInt8]])] = [:]
    private var changeCount = 0
    /// SHA-256 of the root chunk's plaintext, once it is finished.
    private(set) var digest = Bytes32()
    private(set) var reread = RereadFiles()
    /// Those that the entries belong to, or that their ACLs name.
    private(set) var accounts: [AccountKind: Set<UInt32>] = [:]

    package init(
        stage: SealingStage, catalog: any ChunkCatalog & FileCache, grant: ReadGrant? = nil, isFlat: Bool = false
    ) {
        self.stage = stage
        self.catalog = catalog
        self.grant = grant
        // A share is written once, and its reader may have an older version.
        self.isFlat = isFlat
        cutter = Cutter(
            .content, gear: GearTable(key: stage.vault.chunking), sizes: isFlat ? .standard : stage.manifestSizes)
    }

    package func add(_ items: [Item]) async throws {
        keepOpening(of: items)
        pending += items
        backlog += items.reduce(0) { $0 + $1.weight }
        var ready = 0
        while ready < pending.count, Self.isReady(pending[ready]) { ready += 1 }
        try await write(ready)
    }

    /// Resets `opening`, with room for so many items and segments.
    func keepOpening(upTo room: Int) { (opening, openingRoom) = ([], room) }

    /// - Parameter items: those that were to be added next.
    func opening(followedBy items: [Item]) -> [Item] {
        keepOpening(of: items)
        return opening
    }

    private func keepOpening(of items: [Item]) {
        for item in items where openingRoom > 0 {
            opening.append(item)
            openingRoom -= 1 + item.segmentCount
        }
    }

    /// Waits until nothing is left to wait for. Every chunk of the entries must have been submitted.
    package func catchUp() async throws { try await write(pending.count) }

    func forget(_ names: [[UInt8]], in directory: SystemPath) async throws {
        changes[directory, default: ([], [])].removed += names
        changeCount += names.count
        if changeCount >= Self.changesMax { try await applyChanges() }
    }

    /// Writes what is left and returns the reference of the root chunk.
    /// - Parameter databases: those among the entries, in their order.
    package func finish(naming databases: [SavedDatabase], annex: ManifestAnnex = ManifestAnnex()) async throws
        -> ChunkRef
    {
        try await write(pending.count)
        try await cut(isEnd: true)
        try await applyChanges()
        try await keepLists()
        let (top, depth) = try await tree(over: parts())
        let root = ManifestRoot.naming(databases, parts: top, annex: annex, depth: depth).encoded
        guard root.count <= SealedChunk.plainSizeMax, (try? ManifestRoot(encoded: root)) != nil else {
            throw ManifestError.tooLarge
        }
        digest = SHA256.hash(root)
        return try await stage.submit(root[...], source: [], purpose: .metadata).value().ref
    }

    /// The same for the entries so far, after which more may follow. The finished manifest is cut as if this had not happened.
    func finishCopy(annex: ManifestAnnex) async throws -> ChunkRef {
        try await write(pending.count)
        try await cut(isEnd: false)
        let unfinished = stream
        defer { stream = unfinished }
        return try await finish(naming: [], annex: annex)
    }

    /// Saves the file cache, and returns what the entries so far need: whole parts, and the chunks of the other entries.
    func save() async throws -> (parts: [[ChunkRef]], chunks: [ChunkID]) {
        try await write(pending.count)
        try await applyChanges()
        return (try await parts(), Set(stream.chunks.map(\.chunk.id)).sorted())
    }

    /// Stores levels of nodes until the root can name the last one.
    private func tree(over parts: [[ChunkRef]]) async throws -> (top: [[ChunkRef]], depth: Int) {
        guard parts.count <= Limits.manifestPartsMax else { throw ManifestError.tooLarge }
        var (level, depth) = (parts, 0)
        while level.count > ManifestNode.flatMax, !isFlat {
            var slots: [ChunkSlot] = []
            for node in ManifestNode.nodes(over: level) {
                slots.append(try await stage.submit(node.encoded[...], source: [], purpose: .metadata))
            }
            (level, depth) = ([], depth + 1)
            for slot in slots { level.append([try await slot.value().ref]) }
        }
        return (level, depth)
    }

    private func parts() async throws -> [[ChunkRef]] {
        var refs: [[ChunkRef]] = []
        for part in stream.parts {
            refs.append([])
            for chunk in part { refs[refs.count - 1].append(try await chunk.value().ref) }
        }
        return refs
    }

    private static func isReady(_ item: Item) -> Bool {
        switch item.content {
        case .file(_, _, _, let segments, _), .spooled(_, _, _, _, let segments, _), .more(let segments):
            segments.allSatisfy { $0.slot.current != nil }
        case .record, .cached: true
        }
    }

    private func write(_ count: Int) async throws {
        guard count > 0 else { return }
        let items = pending.prefix(count)
        pending.removeFirst(count)
        backlog -= items.reduce(0) { $0 + $1.weight }
        for item in items {
            switch item.content {
            case .record(let record): try write(record)
            case .cached(let path, let attributes, let size, let segments):
                try writeFile(path, attributes, size, segments)
            case .more(let waiting): try write(.more(try await settled(waiting)))
            case .file(let path, let attributes, let size, let waiting, let target):
                let segments = try await settled(waiting)
                try writeFile(path, attributes, size, segments)
                guard let target else { break }
                if target.former != nil { try await compare(SegmentReader(nil, tail: segments), of: path, target) }
                remember(target, segments)
            case .spooled(let path, let attributes, let size, let spooled, let waiting, let target):
                let segments = SegmentReader(spooled, tail: try await settled(waiting))
                if let target { try await compare(segments, of: path, target) }
                try await writeFile(path, attributes, size, streaming: segments, target)
            }
            if isCutDue { try await cut(isEnd: false) }
            if changeCount >= Self.changesMax { try await applyChanges() }
        }
    }

    private var isCutDue: Bool { stream.uncut.bytes.count >= 4 * cutter.sizeMax }

    /// Compares a file that was read with what it had under the same stamp.
    private func compare(_ segments: SegmentReader, of path: TreePath, _ target: CacheTarget) async throws {
        guard let file = target.former else { return }
        var segments = segments
        var former = CachedSegments(of: file, in: target.directory, catalog)
        while let part = try await former.next() {
            let new = try await segments.next(part.count)
            if reread.notesDifference(between: part, and: new, of: path) { return }
        }
    }

    /// Writes the same records as for a file in memory, and its entry in the cache beside them.
    private func writeFile(
        _ path: TreePath, _ attributes: EntryAttributes, _ size: Int64, streaming segments: SegmentReader,
        _ target: CacheTarget?
    ) async throws {
        var segments = segments
        var entry = target.map { CacheEntryWriter($0.name, in: $0.directory, stamp: $0.stamp, to: catalog) }
        var record = ManifestRecord.file(
            path, attributes, size: size, try await segments.next(ManifestRecord.segmentsMax))
        repeat {
            try write(record)
            try await entry?.add(FileContent.encode(record.segments))
            if isCutDue { try await cut(isEnd: false) }
            record = .more(try await segments.next(ManifestRecord.segmentsMax))
        } while !record.segments.isEmpty
        try await entry?.commit()
    }

    private func settled(_ waiting: [PendingSegment]) async throws -> [Segment] {
        var segments: [Segment] = []
        segments.reserveCapacity(waiting.count)
        for segment in waiting {
            let chunk = try await segment.slot.value()
            if let pieces = chunk.pieces { stream.cutNow[chunk.ref.id] = pieces }
            segments.append(try await segment.settled())
        }
        return segments
    }

    private func writeFile(_ path: TreePath, _ attributes: EntryAttributes, _ size: Int64, _ segments: [Segment]) throws
    {
        let limit = ManifestRecord.segmentsMax
        try write(.file(path, attributes, size: size, Array(segments.prefix(limit))))
        for start in stride(from: limit, to: segments.count, by: limit) {
            try write(.more(Array(segments[start..<min(start + limit, segments.count)])))
        }
    }

    private func write(_ record: ManifestRecord) throws(Failure) {
        record.write(to: &stream.uncut)
        guard !stream.uncut.hasOverflowed,
            stream.uncut.bytes.count - (stream.ends.last ?? 0) <= ManifestRecord.encodedMax
        else {
            throw Failure(
                .failed,
                "cannot save /\(record.path ?? .base): its extended attributes exceed \(Wording.bytes(ManifestRecord.encodedMax))",
                hint: "exclude it, or remove some of them")
        }
        _ = record.mappingAccounts { number, kind in
            accounts[kind, default: []].insert(number)
            return number
        }
        stream.ends.append(stream.uncut.bytes.count)
        for segment in record.segments { stream.chunks.append((stream.uncut.bytes.count, segment.chunk.handle)) }
        stream.paths.append(record.path)
    }

    private func remember(_ target: CacheTarget, _ segments: [Segment]) {
        var file = CachedFile(name: target.name, stamp: target.stamp, content: FileContent.encode(segments))
        file.database = target.database?.digest
        file.pages = target.database?.pages.encoded ?? []
        changes[target.directory, default: ([], [])].changed.append(file)
        changeCount += 1 + (file.content.count + file.pages.count) / 2048
    }

    private func applyChanges() async throws {
        guard changeCount > 0 else { return }
        let batch = changes.map { CacheChange(directory: $0.key, changed: $0.value.changed, removed: $0.value.removed) }
        changes = [:]
        changeCount = 0
        try await catalog.apply(batch)
    }

    private func keepLists() async throws {
        guard !lists.isEmpty else { return }
        let batch = lists
        lists = []
        var named: [ChunkID: [UInt8]] = [:]
        for list in batch { named[try await list.part.value().ref.id] = list.paths }
        try await catalog.keepPaths(named)
    }

    private func cut(isEnd: Bool) async throws {
        let bytes = stream.uncut.take()
        var start = 0
        var rest = stream.ends[...]
        while start < bytes.count, isEnd || bytes.count - start >= cutter.sizeMax {
            let length = bytes.withUnsafeBytes { cutter.cut(UnsafeRawBufferPointer(rebasing: $0[start...])) }
            let end = Self.end(of: rest, from: start, near: start + length)
            let content = try await Array(bytes[start..<end]) + pieceLists(upTo: end)
            var part: [ChunkSlot] = []
            for first in stride(from: 0, to: content.count, by: SealedChunk.plainSizeMax) {
                let chunk = content[first..<min(first + SealedChunk.plainSizeMax, content.count)]
                part.append(try await stage.submit(chunk, source: [], purpose: .metadata))
            }
            stream.parts.append(part)
            start = end
            let first = rest.startIndex
            rest = rest.drop { $0 <= end }
            if let slot = part.first {
                lists.append((slot, PathList.encode(stream.paths[first..<rest.startIndex].lazy.compactMap(\.self))))
            }
        }
        stream.ends = rest.map { $0 - start }
        stream.chunks = stream.chunks.map { ($0.end - start, $0.chunk) }
        stream.paths.removeFirst(stream.paths.count - stream.ends.count)
        if lists.count >= Self.listsMax { try await keepLists() }
        stream.uncut.put(raw: bytes[start...])
    }

    /// Where the chunks lie that the records up to there lead to, as far as they lie in pieces.
    private func pieceLists(upTo end: Int) async throws -> [UInt8] {
        let led = Set(stream.chunks.prefix { $0.end <= end }.map(\.chunk))
        let named = Set(led.map(\.id))
        stream.chunks.removeFirst(stream.chunks.prefix { $0.end <= end }.count)
        var lists = stream.cutNow.filter { named.contains($0.key) }
        let earlier = named.filter { lists[$0] == nil }
        let pieces = try await catalog.pieces(of: Array(earlier))
        if !pieces.isEmpty {
            for (id, chunk) in try await catalog.chunks(Array(pieces.keys)) {
                lists[id] = PieceList(of: chunk, pieces[id, default: []])
            }
        }
        if !stream.cutNow.isEmpty {
            let waiting = Set(stream.chunks.map(\.chunk.id))
            stream.cutNow = stream.cutNow.filter { waiting.contains($0.key) || !named.contains($0.key) }
        }
        var writer = WireWriter()
        for list in lists.values.sorted(by: { $0.chunk < $1.chunk }) { list.write(to: &writer) }
        if let grant {
            ReadKeyList.write(try await grant.keys(of: led, in: Array(lists.values)), to: &writer)
        }
        return writer.bytes
    }

    /// The end of the record that the cut falls in; the one before it where that would be too much for a chunk.
    private static func end(of records: ArraySlice<Int>, from start: Int, near cut: Int) -> Int {
        let behind = records.firstIndex { $0 >= cut } ?? records.endIndex - 1
        guard records[behind] - start > SealedChunk.plainSizeMax, behind > records.startIndex else {
            return records[behind]
        }
        return records[behind - 1]
    }
}
