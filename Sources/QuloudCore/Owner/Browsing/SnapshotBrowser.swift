/// Shows snapshots as a file system does: an entry by its path, the entries of a folder, some bytes of a file. Memory does not grow with
/// the snapshots.
package actor SnapshotBrowser {
    private struct OpenFile: Hashable {
        let manifest: ChunkID
        let path: TreePath
    }

    private let context: OwnerContext
    private let roots = Shelf<ChunkID, ManifestRoot>(capacity: 8)
    private let parts = Shelf<ChunkID, [ManifestRecord]>(capacity: 24 << 20)
    private let chunks = Shelf<ChunkID, OpenedChunk>(capacity: 48 << 20)
    private var files: [OpenFile: FileMap] = [:]
    private var idle: Task<Void, Never>?

    /// What is fetched ahead of whoever reads a file from one end to the other.
    private static let ahead: Int64 = 8 << 20
    /// Bytes of records in memory for each byte of them in chunks, about.
    private static let spread = 3
    private static let filesMax = 64

    package init(_ context: OwnerContext) { self.context = context }

    /// `nil` when nothing is there. A further name of a file shows that file.
    package func entry(at path: TreePath, in snapshot: Snapshot) async throws -> ManifestRecord? {
        let manifest = try await manifest(of: snapshot)
        guard let record = try await manifest.record(at: try await manifest.first { $0 >= path }), record.path == path
        else { return nil }
        return record
    }

    /// The databases that are in the snapshot as they were at one moment.
    package func databases(in snapshot: Snapshot) async throws -> [SavedDatabase] {
        try await root(of: snapshot).databases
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
    ) async throws -> [ManifestRecord] {
        let manifest = try await manifest(of: snapshot)
        var place = try await manifest.first { path in
            guard let previous else { return path > folder }
            return isDeep ? path > previous : path.isBehind(previous)
        }
        var found: [ManifestRecord] = []
        while found.count < limit, let record = try await manifest.record(at: place) {
            try Task.checkCancellation()
            guard let path = record.path else {
                place = try await manifest.next(place)
                continue
            }
            guard folder.contains(path) else { break }
            found.append(record)
            if !isDeep, case .directory = record {
                place = try await manifest.first { $0.isBehind(path) }
            } else {
                place = try await manifest.next(place)
            }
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

    private func map(of path: TreePath, in manifest: ManifestIndex) async throws -> FileMap {
        let place = try await manifest.first { $0 >= path }
        guard let record = try await manifest.record(at: place), record.path == path else {
            throw TreeError(.vanished, "it is not in the snapshot")
        }
        switch record {
        case .file(_, _, let size, _): return FileMap(size: size, at: place)
        case .hardLink(_, let original): return try await map(of: original, in: manifest)
        default: throw TreeError(.failed, "not a file")
        }
    }

    // MARK: What is kept for a while

    private func root(of snapshot: Snapshot) async throws -> ManifestRoot {
        forgetLater()
        let reader = ManifestReader(context.forNewWork())
        return try await roots.value(snapshot.manifest.id, size: 1) { try await reader.root(of: snapshot) }
    }

    private func manifest(of snapshot: Snapshot) async throws -> ManifestIndex {
        let root = try await root(of: snapshot)
        let reader = ManifestReader(context.forNewWork())
        return ManifestIndex(parts: root.parts.count) { [parts] number in
            let part = root.parts[number]
            guard let first = part.first else { return [] }
            let size = part.reduce(0) { $0 + $1.plainSize } * Self.spread
            return try await parts.value(first.id, size: size) { try await reader.records(in: part) }
        }
    }

    private func chunk(_ ref: ChunkRef) async throws -> OpenedChunk {
        let fetcher = ChunkFetcher(context.forNewWork())
        return try await chunks.value(ref.id, size: ref.plainSize) { try await fetcher.open(ref) }
    }

    private func want(_ ref: ChunkRef) async {
        let fetcher = ChunkFetcher(context.forNewWork())
        await chunks.want(ref.id, size: ref.plainSize) { try await fetcher.open(ref) }
    }

    /// A node that nobody asks needs no memory for answers.
    private func forgetLater() {
        idle?.cancel()
        idle = Task { [time = context.time] in
            guard (try? await time.sleep(for: .seconds(60))) != nil else { return }
            files = [:]
            await roots.clear()
            await parts.clear()
            await chunks.clear()
        }
    }
}

extension TreePath {
    /// True for what comes after `other` and all that is in it.
    func isBehind(_ other: TreePath) -> Bool { self > other && !other.contains(self) }
}
