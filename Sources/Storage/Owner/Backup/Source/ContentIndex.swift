import QuloudCore

/// What a new snapshot contains, for finding the content of earlier ones that it lacks.
struct ContentIndex: Sendable {
    private let reader: ManifestReader
    private var filter: BloomFilter
    private var amounts: [TreePath: ContentAmount] = [:]
    /// Small files that were written at or after a given time.
    private(set) var stubs: Set<TreePath> = []
    /// Files with the name of a dump, of any age and size.
    private(set) var namedDumps: Set<TreePath> = []
    /// Those of the paths that are files, even if empty.
    private(set) var files: Set<TreePath> = []

    /// The stubs, and those of earlier backups that still have a warning.
    private let dumpPaths: Set<TreePath>
    private var dumps = DatedDumps()

    private static let (stubSizeMax, stubsMax): (Int64, Int) = (4096, 1000)
    private static let namedDumpsMax = 10_000

    /// - Parameter paths: those that will be asked about, besides the stubs and the named dumps.
    init(
        of snapshot: Snapshot, _ reader: ManifestReader, paths: Set<TreePath>, stubsSince start: Timestamp,
        failedDumps: Set<TreePath>
    ) async throws {
        self.reader = reader
        var filter = BloomFilter(expecting: 2 * snapshot.files + Int(snapshot.bytes >> 18))
        var tally = PathTally(paths)
        var stubs: [TreePath: ContentAmount] = [:]
        var named: [TreePath: ContentAmount] = [:]
        var files: Set<TreePath> = []
        var dumps = DatedDumps()
        // FAT rounds times to two seconds.
        let earliest = start.seconds - 2
        try await reader.records(of: snapshot) { records in
            for record in records {
                for segment in record.segments { filter.insert(BloomFilter.key(segment.digest)) }
                guard case .file(let path, let attributes, let size, _) = record else { continue }
                filter.insert(BloomFilter.key(path))
                let amount = ContentAmount(files: size > 0 ? 1 : 0, bytes: size)
                tally.add(amount, at: path)
                if paths.contains(path) { files.insert(path) }
                if named.count < Self.namedDumpsMax, DumpName.matches(path) { named[path] = amount }
                guard attributes.modifiedSeconds >= earliest else { continue }
                dumps.add(written: path, size: size)
                if size <= Self.stubSizeMax, stubs.count < Self.stubsMax || named[path] != nil { stubs[path] = amount }
            }
        }
        self.filter = filter
        self.stubs = Set(stubs.keys)
        namedDumps = Set(named.keys)
        self.files = files
        dumpPaths = failedDumps.union(stubs.keys)
        dumps.narrow(to: dumpPaths)
        self.dumps = dumps
        amounts = tally.totals.merging(stubs) { $1 }.merging(named) { $1 }
    }

    func amount(at path: TreePath) -> ContentAmount { amounts[path] ?? ContentAmount() }

    /// One file of the earlier snapshot.
    private struct File {
        let path: TreePath
        let size: Int64
        var storedBytes: Int64 = 0
        var missingBytes: Int64 = 0
        var firstMissing: Segment?
    }

    /// The change below each path that the index was made for.
    /// - Parameter tree: has the files of the new snapshot. A file that has grown, or was chunked differently, has other
    ///   digests; with a tree, it is read to tell that from a change.
    func changes(since old: Snapshot, readingFrom tree: (any SourceTree)?) async throws -> [TreePath: ContentChange] {
        var before = PathTally(Set(amounts.keys))
        var vanished = before
        var current: File?
        var dumps = dumps
        func close() async {
            guard let file = current.take(), file.size > 0 else { return }
            before.add(ContentAmount(files: 1, bytes: file.size), at: file.path)
            guard let missing = file.firstMissing, !(await isStillThere(missing, file.path, tree)) else { return }
            // Few formats can be read without their beginning.
            let isGone = missing.fileOffset == 0 || file.missingBytes > file.storedBytes / 2
            let bytes = file.missingBytes == file.storedBytes ? file.size : file.missingBytes
            vanished.add(ContentAmount(files: isGone ? 1 : 0, bytes: bytes), at: file.path)
        }
        try await reader.records(of: old) { records in
            for record in records {
                if record.path != nil { await close() }
                if case .file(let path, let attributes, let size, _) = record {
                    current = File(path: path, size: size)
                    let isAsked = !dumpPaths.isEmpty && dumpPaths.contains(path)
                    dumps.add(earlier: path, size: size, seconds: attributes.modifiedSeconds, isAsked: isAsked)
                }
                for segment in record.segments {
                    current?.storedBytes += Int64(segment.length)
                    guard !filter.contains(BloomFilter.key(segment.digest)) else { continue }
                    current?.missingBytes += Int64(segment.length)
                    if current?.firstMissing == nil { current?.firstMissing = segment }
                }
            }
        }
        await close()
        let gone = vanished.totals
        var changes: [TreePath: ContentChange] = before.totals.reduce(into: [:]) { changes, total in
            changes[total.key] = ContentChange(
                before: total.value, after: amount(at: total.key), vanished: gone[total.key] ?? ContentAmount())
        }
        for path in dumpPaths { changes[path] = dumps.change(at: path) ?? changes[path] }
        return changes
    }

    private func isStillThere(_ segment: Segment, _ path: TreePath, _ tree: (any SourceTree)?) async -> Bool {
        guard let tree, filter.contains(BloomFilter.key(path)),
            let file = try? await tree.open(SystemPath().appending(path))
        else { return false }
        return await ContentComparison(file).has(segment)
    }
}
