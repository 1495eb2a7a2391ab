import QuloudCore

/// Reads the manifest ahead of the writer: looks what is there already, and orders the chunks of what is not in good time.
actor RestoreReader {
    private let selection: [TreePath]
    private let superseded: Restore.Superseded?
    private let filter: RestoreFilter?
    /// The totals are known, and nothing is to be added to them.
    private let isCounted: Bool
    private let target: any RestoreTree
    private let gate: ByteGate
    private let fetches: WorkQueue<AwaitedSlice.Fetch>
    private let writer: RestoreWriter
    private var ahead: ReadAhead<Batch>
    /// Whether the last file that was read ahead is to be restored.
    private var isAheadWanted = false
    private var open: [OpenDirectory] = []
    private var current = LargeFile.none
    /// Nothing in this directory can be restored.
    private var lostDirectory: TreePath?
    /// Hard links whose originals were not selected: original, and the names it is to get.
    private(set) var orphanLinks: [TreePath: [TreePath]] = [:]
    /// Files that are left as they were found, with other content: no link may lead to them.
    private var occupied: Set<TreePath> = []
    /// Directories that such links are still to be made in, and those of them that are finished but for that.
    private var awaitingLinks: Set<TreePath> = []
    private var almostFinished: [OpenDirectory] = []

    private enum Batch {
        case records([ManifestRecord])
        case originals([ManifestRecord], wanted: [TreePath: [TreePath]])
    }

    private struct OpenDirectory {
        let path: TreePath
        let origin: DirectoryOrigin
        /// What it is to get in the end, if anything.
        let attributes: EntryAttributes?
    }

    /// What becomes of the segments of a large file.
    private var isGuest = false

    private enum LargeFile {
        case none
        /// Nothing is wanted of it, or it failed already.
        case skipped
        /// As far as it was read, all of it is there.
        case same(SameFile)
        case written(from: ContentComparison?, isPart: Bool, size: Int64)
    }

    /// A file that looks as it is to be, so far.
    private struct SameFile {
        let path: TreePath
        let attributes: EntryAttributes
        let size: Int64
        let isSmall: Bool
        let found: FoundEntry
        var comparison: ContentComparison
        var segments: [Segment] = []
    }

    /// - Parameters:
    ///   - selection: what is restored with all that is in it.
    ///   - isCounted: how much that is, is known.
    ///   - cacheSize: the bytes of slices that are kept for later files.
    init(
        selection: [TreePath], superseded: Restore.Superseded? = nil, filter: RestoreFilter? = nil, isCounted: Bool,
        target: any RestoreTree,
        gate: ByteGate, cacheSize: Int,
        fetches: WorkQueue<AwaitedSlice.Fetch>, writer: RestoreWriter
    ) {
        self.selection = selection
        self.superseded = superseded
        self.filter = filter
        self.isCounted = isCounted
        self.target = target
        self.gate = gate
        ahead = ReadAhead(capacity: cacheSize)
        self.fetches = fetches
        self.writer = writer
    }

    /// Before the first record.
    /// - Parameter isGuest: they are somebody else's.
    func begin(isGuest: Bool = false) async throws {
        let origin = try await target.makeDirectory(.base, isReset: false)
        open.append(OpenDirectory(path: .base, origin: origin, attributes: nil))
        self.isGuest = isGuest
    }

    /// Takes the next records. They are restored once enough of the later ones are known.
    func read(_ records: [ManifestRecord]) async throws {
        hold(.records(records), records) { isSelected($0, isFolder: false) }
        while ahead.isFull, let batch = ahead.next() { try await restore(batch) }
    }

    /// The content of files outside the selection, for hard links that need it.
    func readOriginals(_ records: [ManifestRecord], wanted: [TreePath: [TreePath]]) async throws {
        hold(.originals(records, wanted: wanted), records) { wanted[$0] != nil }
        while ahead.isFull, let batch = ahead.next() { try await restore(batch) }
    }

    /// A part of the manifest that cannot be read does not hold back the records before it.
    nonisolated func catchingUp(after reading: () async throws -> Void) async throws {
        do { try await reading() } catch
            where error is ChunkUnavailable || error is ManifestError || error is SealError
        {
            try await catchUp()
            throw error
        }
    }

    private func hold(_ batch: Batch, _ records: [ManifestRecord], isWanted: (TreePath) -> Bool) {
        var needed: [Segment] = []
        var unneeded = 0
        for record in records {
            if case .file(let path, _, _, _) = record { isAheadWanted = isWanted(path) }
            if isAheadWanted { needed += record.segments } else { unneeded += record.segments.count }
        }
        let size = records.reduce(unneeded * MemoryLayout<Segment>.stride) { $0 + $1.variableSize }
        ahead.append(batch, entries: records.count, size: size, needing: needed)
    }

    private func catchUp() async throws {
        while let batch = ahead.next() { try await restore(batch) }
    }

    private func restore(_ batch: Batch) async throws {
        switch batch {
        case .records(let records): try await restore(records)
        case .originals(let records, let wanted): try await restoreOriginals(records, wanted: wanted)
        }
    }

    private func restore(_ records: [ManifestRecord]) async throws {
        try await (target as? any UndoableTree)?.expect(records.filter(isWanted))
        for record in records {
            try Task.checkCancellation()
            if let record = isGuest ? GuestRule.record(record) : record { try await read(record) }
        }
    }

    private func read(_ record: ManifestRecord) async throws {
        if case .more(let segments) = record { return try await take(segments) }
        try await endFile()
        guard let path = record.path, isWanted(record) else { return }
        if let lostDirectory {
            guard !lostDirectory.contains(path) else { return writer.skip(path) }
            self.lostDirectory = nil
        }
        try await leaveDirectories(notContaining: path)
        let isFolder = if case .directory = record { true } else { false }
        if await superseded?(path, isFolder) == true { return }
        switch record {
        case .directory(let path, let attributes): try await directory(path, attributes)
        case .symlink(let path, let attributes, let target):
            try await writer.take(.symlink(path, attributes, target: target))
        case .special(let path, let attributes, let special):
            try await writer.take(.special(path, attributes, special))
        case .hardLink(let path, let original):
            if isSelected(original, isFolder: false), !occupied.contains(original),
                await superseded?(original, false) != true
            {
                try await writer.take(.hardLink(path, original: original))
            } else {
                orphanLinks[original, default: []].append(path)
                var directory = path.parent
                while directory != .base, awaitingLinks.insert(directory).inserted { directory = directory.parent }
            }
        case .file(let path, let attributes, let size, let segments):
            try await file(path, attributes, size, segments)
        case .more: break
        }
    }

    private func restoreOriginals(_ records: [ManifestRecord], wanted: [TreePath: [TreePath]]) async throws {
        for record in records {
            if case .more(let segments) = record {
                try await take(segments)
                continue
            }
            try await endFile()
            guard case .file(let path, let attributes, let size, let segments) = record, let names = wanted[path],
                let first = names.first
            else { continue }
            try await file(first, attributes, size, segments)
            if names.count > 1 {
                try await endFile()
                for name in names.dropFirst() { try await writer.take(.hardLink(name, original: first)) }
            }
        }
    }

    func finish() async throws {
        try await catchUp()
        try await endFile()
        try await leaveDirectories(notContaining: nil)
    }

    /// After the content of all orphan links was read.
    func finishOriginals() async throws {
        try await catchUp()
        try await endFile()
        for directory in almostFinished { try await finish(directory) }
        almostFinished = []
    }

    // MARK: Directories

    /// What was there keeps its attributes, unless it is to be overwritten and not only on the way to what is.
    private func directory(_ path: TreePath, _ attributes: EntryAttributes) async throws {
        let isReset = target.overwrites && isSelected(path)
        guard let origin = try await writer.makeDirectory(path, isReset: isReset, isAsked: isSelected(path)) else {
            lostDirectory = path
            return
        }
        let isSet = origin != .found || isReset
        open.append(OpenDirectory(path: path, origin: origin, attributes: isSet ? attributes : nil))
    }

    private func leaveDirectories(notContaining path: TreePath?) async throws {
        while let last = open.last, path.map({ !last.path.contains($0) }) ?? true {
            open.removeLast()
            if awaitingLinks.contains(last.path) {
                almostFinished.append(last)
            } else {
                try await finish(last)
            }
        }
    }

    private func finish(_ directory: OpenDirectory) async throws {
        guard directory.origin != .made || directory.attributes != nil else { return }
        try await writer.take(
            .finishDirectory(
                directory.path, directory.origin, directory.attributes, isAsked: isSelected(directory.path)))
    }

    /// What is in a directory that was made just now was put there by this restore. A link whose original was not selected may
    /// come to any directory.
    private func mayBeThere(_ path: TreePath) -> Bool {
        guard let last = open.last, last.path == path.parent else { return true }
        return last.origin != .made
    }

    // MARK: Files

    private func file(_ path: TreePath, _ attributes: EntryAttributes, _ size: Int64, _ segments: [Segment])
        async throws
    {
        if !isCounted { writer.expect(size) }
        let isSmall = size <= Int64(BundleRule.fileSizeMax) && segments.count <= 1
        guard mayBeThere(path) else { return try await make(path, attributes, size, segments, isSmall: isSmall) }
        let found: FoundEntry?
        do { found = try await target.look(at: path) } catch {
            current = .skipped
            return try writer.report(path, error)
        }
        guard let found else { return try await make(path, attributes, size, segments, isSmall: isSmall) }
        guard let file = found.file, target.overwrites || found.size == size else {
            return try await replace(path, attributes, size, segments, isSmall: isSmall)
        }
        current = .same(
            SameFile(
                path: path, attributes: attributes, size: size, isSmall: isSmall, found: found,
                comparison: ContentComparison(file)))
        try await take(segments)
        if isSmall { try await endFile() }
    }

    /// Makes a file where nothing is in the way, from what an interrupted restore left, if there is such.
    private func make(
        _ path: TreePath, _ attributes: EntryAttributes, _ size: Int64, _ segments: [Segment], isSmall: Bool
    ) async throws {
        if isSmall { return try await small(path, attributes, size, segments) }
        let part = mayBeThere(path) ? await target.part(of: path) : nil
        try await writer.take(.begin(path, attributes, size: size, part: part))
        current = .written(from: part.map { ContentComparison($0) }, isPart: true, size: size)
        try await take(segments)
    }

    private func small(_ path: TreePath, _ attributes: EntryAttributes, _ size: Int64, _ segments: [Segment])
        async throws
    {
        var content: [(Segment, AwaitedSlice)] = []
        for segment in segments { content.append((segment, try await slice(of: segment))) }
        try await writer.take(.small(path, attributes, size: size, content))
    }

    /// Something else is there.
    private func replace(
        _ path: TreePath, _ attributes: EntryAttributes, _ size: Int64, _ segments: [Segment], isSmall: Bool
    ) async throws {
        guard target.overwrites else {
            current = .skipped
            occupied.insert(path)
            return try writer.report(path, TreeError.taken)
        }
        try await make(path, attributes, size, segments, isSmall: isSmall)
    }

    /// Content of the current file.
    private func take(_ segments: [Segment]) async throws {
        for segment in segments {
            switch current {
            case .none, .skipped: return
            case .same(let same): try await compare(segment, with: same)
            case .written(let source, let isPart, let size):
                try await write(segment, from: source, isPart: isPart, size: size)
            }
        }
    }

    private func compare(_ segment: Segment, with same: SameFile) async throws {
        var same = same
        let end = segment.fileOffset + Int64(segment.length)
        let isSame = await same.comparison.data(upTo: segment.fileOffset, thenAt: end).isEmpty
        if isSame, await same.comparison.has(segment) {
            same.segments.append(segment)
            current = .same(same)
            return
        }
        try await differs(same, at: segment)
    }

    /// What was the same so far is taken from what is there; the rest is compared run by run.
    private func differs(_ same: SameFile, at segment: Segment?) async throws {
        guard target.overwrites else {
            current = .skipped
            occupied.insert(same.path)
            return try writer.report(same.path, TreeError.taken)
        }
        let segments = same.segments + (segment.map { [$0] } ?? [])
        if same.isSmall {
            current = .none
            return try await small(same.path, same.attributes, same.size, segments)
        }
        let part = await target.part(of: same.path)
        try await writer.take(.begin(same.path, same.attributes, size: same.size, part: part))
        let source = part.map { ContentComparison($0) } ?? same.comparison
        current = .written(from: source, isPart: part != nil, size: same.size)
        try await take(segments)
    }

    private func write(_ segment: Segment, from source: ContentComparison?, isPart: Bool, size: Int64) async throws {
        if isPart, var part = source {
            let end = segment.fileOffset + Int64(segment.length)
            try await clear(&part, upTo: segment.fileOffset, thenAt: end)
            current = .written(from: part, isPart: true, size: size)
        }
        if let source, await source.has(segment) {
            return try await writer.take(isPart ? .kept(segment) : .reuse(segment, source))
        }
        try await writer.take(.write(segment, try await slice(of: segment)))
    }

    /// What an interrupted restore left may be of another version, with data where this one has a hole.
    private func clear(_ part: inout ContentComparison, upTo next: Int64, thenAt end: Int64) async throws {
        for range in await part.data(upTo: next, thenAt: end) { try await writer.take(.zero(range)) }
    }

    private func endFile() async throws {
        let ended = current
        current = .none
        switch ended {
        case .none, .skipped: break
        case .written(let source, let isPart, let size):
            if isPart, var part = source { try await clear(&part, upTo: size, thenAt: size) }
            try await writer.take(.end)
        case .same(var same):
            guard same.found.size == same.size,
                await same.comparison.data(upTo: same.size, thenAt: same.size).isEmpty
            else {
                try await differs(same, at: nil)
                return try await endFile()
            }
            guard !isShared(same) else {
                try await differs(same, at: nil)
                return try await endFile()
            }
            try await keep(same)
        }
    }

    /// Its attributes are to change, and it has other names, maybe outside of what is restored: it becomes a file of its own.
    private func isShared(_ same: SameFile) -> Bool {
        target.overwrites && same.found.links > 1
            && !same.found.attributes.differences(from: same.attributes).isEmpty
    }

    /// A file whose content is there, whatever it is called besides.
    private func keep(_ same: SameFile) async throws {
        let bytes = same.segments.reduce(Int64(0)) { $0 + Int64($1.length) }
        let differences = same.found.attributes.differences(from: same.attributes)
        if await isDatabase(same) { writer.remark(same.path, await target.setAsideLogs(of: same.path)) }
        guard !differences.isEmpty, target.overwrites else {
            return writer.keep(same.path, bytes: bytes, but: differences)
        }
        try await writer.take(.attributes(same.path, same.attributes))
        writer.keep(same.path, bytes: bytes, but: [])
    }

    private func isDatabase(_ same: SameFile) async -> Bool {
        guard DatabaseFormat.isSize(same.size),
            let start = try? await same.found.file?.read(at: 0, count: DatabaseFormat.headerCount)
        else { return false }
        return DatabaseFormat.isDatabase(start)
    }

    // MARK: Selection

    private func isSelected(_ path: TreePath, isFolder: Bool = true) -> Bool {
        selection.contains { $0.contains(path) } && filter?.matches(path, isFolder: isFolder) != false
    }

    /// Directories above what is selected are made too.
    private func isWanted(_ record: ManifestRecord) -> Bool {
        guard let path = record.path else { return false }
        guard case .directory = record else { return isSelected(path, isFolder: false) }
        if isSelected(path) { return true }
        return filter?.leads(through: path) ?? selection.contains { path.contains($0) }
    }

    // MARK: Chunks

    private func slice(of segment: Segment) async throws -> AwaitedSlice {
        let (slice, order) = ahead.slices.take(segment)
        let awaited = try await AwaitedSlice(slice, size: order?.ref.plainSize ?? segment.length, in: gate)
        if let order { fetches.put((order, awaited)) }
        return awaited
    }
}
