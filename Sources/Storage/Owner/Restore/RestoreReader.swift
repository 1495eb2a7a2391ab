import QuloudCore

/// Reads the manifest ahead of the writer: looks what is there already, and orders the chunks of what is not in good time.
actor RestoreReader {
    /// Reads the segments of a file from the manifest once more.
    typealias Reread = @Sendable (TreePath) async throws -> SegmentCursor

    private let selection: [TreePath]
    private let superseded: Restore.Superseded?
    private let filter: RestoreFilter?
    /// The totals are known, and nothing is to be added to them.
    let isCounted: Bool
    let target: any RestoreTree
    private let gate: ByteGate
    private let fetches: WorkQueue<AwaitedSlice.Fetch>
    let writer: RestoreWriter
    let reread: Reread
    private var ahead: ReadAhead<Batch>
    /// Whether the last file that was read ahead is to be restored.
    private var isAheadWanted = false
    private var open: [OpenDirectory] = []
    var current = LargeFile.none
    /// Nothing in this directory can be restored.
    private var lostDirectory: TreePath?
    private var orphans: OrphanLinks
    /// Files that are left as they were found, with other content: no link may lead to them.
    var occupied: Set<PathMark> = []
    /// Directories that orphan links are still to be made in, and those of them that are finished but for that.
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

    private var isGuest = false

    /// - Parameters:
    ///   - selection: what is restored with all that is in it.
    ///   - isCounted: how much that is, is known.
    ///   - cacheSize: the bytes of slices that are kept for later files.
    init(
        selection: [TreePath], superseded: Restore.Superseded? = nil, filter: RestoreFilter? = nil, isCounted: Bool,
        target: any RestoreTree,
        gate: ByteGate, cacheSize: Int,
        fetches: WorkQueue<AwaitedSlice.Fetch>, writer: RestoreWriter, orphans: OrphanLinks = OrphanLinks(),
        reread: @escaping Reread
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
        self.orphans = orphans
        self.reread = reread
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
            if await isRestored(original) {
                try await writer.take(.hardLink(path, original: original))
            } else {
                orphans.add(path, of: original)
                var directory = path.parent
                while directory != .base, awaitingLinks.insert(directory).inserted { directory = directory.parent }
            }
        case .file(let path, let attributes, let size, let segments):
            try await restore(
                SavedFile(path: path, original: path, attributes: attributes, size: size, segments: segments))
        case .more: break
        }
    }

    private func restoreOriginals(_ records: [ManifestRecord], wanted: [TreePath: [TreePath]]) async throws {
        for record in isGuest ? records.map({ GuestRule.record($0) ?? $0 }) : records {
            if case .more(let segments) = record {
                try await take(segments)
                continue
            }
            try await endFile()
            guard case .file(let path, let attributes, let size, let segments) = record, let names = wanted[path],
                let first = names.first
            else { continue }
            try await restore(
                SavedFile(path: first, original: path, attributes: attributes, size: size, segments: segments))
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

    // MARK: Orphan links

    /// Those of this pass: each original, and the names that it is to get.
    var orphanLinks: [TreePath: [TreePath]] { orphans.names }

    /// After the originals of one pass were read. True if more links remain, which `findOrphans` must find.
    func endOriginals() async throws -> Bool {
        try await catchUp()
        try await endFile()
        guard let next = orphans.next else { return false }
        orphans = next
        return true
    }

    /// Takes the records that `read` has taken, once more.
    func findOrphans(in records: [ManifestRecord]) async throws {
        try Task.checkCancellation()
        for case .hardLink(let path, let original) in records where orphans.covers(original) {
            guard isSelected(path, isFolder: false), !writer.isMissing(path), await superseded?(path, false) != true,
                await !isRestored(original)
            else { continue }
            orphans.add(path, of: original)
        }
    }

    /// Whether a link may lead to this file.
    private func isRestored(_ original: TreePath) async -> Bool {
        guard isSelected(original, isFolder: false), !occupied.contains(PathMark(original)) else { return false }
        return await superseded?(original, false) != true
    }

    /// After the last pass.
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
        let old = isReset && mayBeThere(path) ? try? await target.look(at: path)?.kind : nil
        guard let origin = try await writer.makeDirectory(path, isReset: isReset, isAsked: isSelected(path)) else {
            lostDirectory = path
            return
        }
        if let old, old != .directory { writer.noteDisplaced(path) }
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
    func mayBeThere(_ path: TreePath) -> Bool {
        guard let last = open.last, last.path == path.parent else { return true }
        return last.origin != .made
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

    func slice(of segment: Segment) async throws -> AwaitedSlice {
        let (slice, order) = ahead.slices.take(segment)
        let awaited = try await AwaitedSlice(slice, size: order?.ref.plainSize ?? segment.length, in: gate)
        if let order { fetches.put((order, awaited)) }
        return awaited
    }
}
