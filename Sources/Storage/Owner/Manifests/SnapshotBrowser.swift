import QuloudCore
import QuloudCrypto

/// Shows snapshots as a file system does: an entry by its path, the entries of a folder, some bytes of a file. Memory does not grow with
/// the snapshots.
package actor SnapshotBrowser {
    private struct OpenFile: Hashable {
        let manifest: ChunkID
        let path: TreePath
    }

    let context: OwnerContext
    private let manifests: ManifestCache
    private let links: LinkCounter
    private let chunks = Shelf<ChunkID, OpenedChunk>(capacity: 48 << 20)
    private let readings: ContentsReadings
    private var files: [OpenFile: FileMap] = [:]
    private var idle: Task<Void, Never>?

    /// What is fetched ahead of whoever reads a file from one end to the other.
    private static let ahead: Int64 = 8 << 20
    private static let filesMax = 64

    package init(_ context: OwnerContext) {
        self.context = context
        (manifests, links) = (ManifestCache(lasting: context), LinkCounter(context))
        readings = ContentsReadings(
            capacity: SliceCache.capacity(within: context.settings.memoryMax), time: context.time)
    }

    /// `nil` when nothing is there. A further name of a file shows that file.
    package func entry(at path: TreePath, in snapshot: Snapshot) async throws -> SnapshotEntry? {
        try await manifest(of: snapshot).entry(at: path)?.entry
    }

    /// The databases that are in the snapshot as they were at one moment.
    package func databases(in snapshot: Snapshot) async throws -> [SavedDatabase] {
        forgetLater()
        return try await manifests.root(of: snapshot).databases
    }

    package func annex(of snapshot: Snapshot) async throws -> ManifestAnnex {
        forgetLater()
        return try await manifests.root(of: snapshot).annex
    }

    /// What each path means in the snapshot: the first of its readings that is there; nil where none is.
    package func find(_ paths: [SnapshotPath], in snapshot: Snapshot) async throws -> [TreePath?] {
        var found: [TreePath?] = []
        for path in paths {
            var meaning: TreePath?
            for reading in path.readings(in: snapshot.base) where meaning == nil {
                // What lies elsewhere needs no look into the manifest.
                let mayBeThere = snapshot.roots.contains { $0.contains(reading) || reading.contains($0) }
                if reading == .base { meaning = reading }
                if mayBeThere, try await entry(at: reading, in: snapshot) != nil { meaning = reading }
            }
            found.append(meaning)
        }
        return found
    }

    /// Entries of a folder in order, `limit` at most.
    /// - Parameters:
    ///   - isDeep: with all that is in its folders.
    ///   - previous: begins behind this one.
    package func entries(
        of folder: TreePath, in snapshot: Snapshot, isDeep: Bool = false, after previous: TreePath? = nil,
        limit: Int = .max
    ) async throws -> [SnapshotEntry] {
        try await entries(of: folder, in: try await manifest(of: snapshot), isDeep, after: previous, limit: limit)
            .map(\.entry)
    }

    /// The status of one entry; nil when nothing is there.
    package func status(at path: TreePath, in snapshot: Snapshot) async throws -> EntryStatus? {
        let manifest = try await manifest(of: snapshot)
        guard let found = try await manifest.entry(at: path) else { return nil }
        return try await statuses(of: [found], in: manifest, of: snapshot).first
    }

    /// The status of each entry that is directly in a folder, `limit` at most.
    package func statuses(
        in folder: TreePath, of snapshot: Snapshot, after previous: TreePath?, limit: Int
    ) async throws -> [EntryStatus] {
        let manifest = try await manifest(of: snapshot)
        let found = try await entries(of: folder, in: manifest, false, after: previous, limit: limit)
        return try await statuses(of: found, in: manifest, of: snapshot)
    }

    /// One page of a file, or of a folder with everything in it.
    package func contents(
        of top: TreePath, in snapshot: Snapshot, from start: ContentsPage.Position?
    ) async throws -> ContentsPage {
        let index = try await manifest(of: snapshot)
        let fetcher = ChunkFetcher(context)
        return try await readings.page(of: top, in: index, named: snapshot.manifest.id, from: start) { [self] ref in
            // An archive of many selected files has a reading for each, and those share their bundles.
            start == nil ? try await chunk(ref) : try await fetcher.open(ref)
        }
    }

    private func statuses(
        of entries: [IndexedEntry], in manifest: ManifestIndex, of snapshot: Snapshot
    ) async throws -> [EntryStatus] {
        let hasFiles = entries.contains { $0.entry.kind == .file }
        let further = hasFiles ? try await links.furtherNames(in: snapshot) : nil
        var all: [EntryStatus] = []
        for found in entries {
            var status = try await EntryStatus(found, in: manifest)
            if found.entry.kind != .file {
                status.links = 1
            } else if let further {
                status.links = 1 + Int(further[PathMark(found.entry.original ?? found.entry.path), default: 0])
            }
            all.append(status)
        }
        return all
    }

    private func entries(
        of folder: TreePath, in manifest: ManifestIndex, _ isDeep: Bool, after previous: TreePath?, limit: Int
    ) async throws -> [IndexedEntry] {
        let start = try await manifest.first { path in
            guard let previous else { return path > folder }
            return isDeep ? path > previous : path.isBehind(previous)
        }
        var cursor = ManifestCursor(manifest, at: start)
        var found: [IndexedEntry] = []
        while found.count < limit, let next = try await cursor.nextEntry(), folder.contains(next.entry.path) {
            try Task.checkCancellation()
            found.append(next)
            guard !isDeep, next.entry.kind == .directory else { continue }
            cursor = ManifestCursor(manifest, at: try await manifest.first { $0.isBehind(next.entry.path) })
        }
        return found
    }

    /// Bytes of a regular file: fewer than `count` at its end, none behind it.
    package func read(
        _ path: TreePath, in snapshot: Snapshot, at offset: Int64, count: Int
    ) async throws -> [UInt8] {
        let name = OpenFile(manifest: snapshot.manifest.id, path: path)
        let manifest = try await manifest(of: snapshot)
        let known = files[name]
        var map = if let known { known } else { try await self.map(of: path, in: manifest) }
        let end = min(map.size, offset.addingReportingOverflow(Int64(count)).partialValue)
        guard offset >= 0, end > offset else { return [] }
        let isSequel = map.end == offset
        let segments = try await map.segments(from: offset, to: end + (isSequel ? Self.ahead : 0), in: manifest)
        map.end = end
        if files.count >= Self.filesMax, files[name] == nil { files = [:] }
        files[name] = map
        for segment in segments where segment.fileOffset < end + Self.ahead { await want(segment.chunk) }
        var bytes = [UInt8](repeating: 0, count: Int(end - offset))
        for segment in segments where segment.fileOffset < end {
            let chunk = try await chunk(segment.chunk)
            let from = max(offset, segment.fileOffset)
            let length = Int(min(end, segment.fileOffset + Int64(segment.length)) - from)
            guard let part = chunk.range(of: length, at: segment.chunkOffset + Int(from - segment.fileOffset)) else {
                throw ManifestError.damaged
            }
            let start = Int(from - offset)
            bytes.replaceSubrange(start..<start + length, with: chunk.payload[part])
        }
        return bytes
    }

    /// A hash that changes with a regular file's content. It needs only the manifest.
    package func contentDigest(of entry: SnapshotEntry, in snapshot: Snapshot) async throws -> Bytes32 {
        var segments = entry.record.segments
        if segments.reduce(0, { $0 + Int64($1.length) }) < entry.size {
            let manifest = try await manifest(of: snapshot)
            var map = try await map(of: entry.path, in: manifest)
            segments = try await map.segments(from: 0, to: entry.size, in: manifest)
        }
        return SHA256.hash(segments.flatMap(\.digest.bytes))
    }

    private func map(of path: TreePath, in manifest: ManifestIndex) async throws -> FileMap {
        guard let found = try await manifest.entry(at: path) else {
            throw TreeError(.vanished, "not found in the snapshot")
        }
        guard found.entry.kind == .file else { throw TreeError(.failed, "not a file") }
        return FileMap(size: found.entry.size, at: found.place)
    }

    // MARK: What is kept for a while

    func manifest(of snapshot: Snapshot) async throws -> ManifestIndex {
        forgetLater()
        return try await manifests.index(of: snapshot)
    }

    private func chunk(_ ref: ChunkRef) async throws -> OpenedChunk {
        let fetcher = ChunkFetcher(context)
        return try await chunks.value(ref.id, size: ref.plainSize) { try await fetcher.open(ref) }
    }

    private func want(_ ref: ChunkRef) async {
        let fetcher = ChunkFetcher(context)
        await chunks.want(ref.id, size: ref.plainSize) { try await fetcher.open(ref) }
    }

    /// A node that nobody asks needs no memory for answers.
    private func forgetLater() {
        idle?.cancel()
        idle = Task { [time = context.time] in
            guard (try? await time.sleep(for: .seconds(60))) != nil else { return }
            files = [:]
            await manifests.clear()
            await links.clear()
            await chunks.clear()
            await readings.clear()
        }
    }
}

extension TreePath {
    /// True for what comes after `other` and all that is in it.
    func isBehind(_ other: TreePath) -> Bool { self > other && !other.contains(self) }
}
