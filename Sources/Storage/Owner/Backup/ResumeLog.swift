import QuloudCore
import QuloudCrypto

/// Keeps the `UnfinishedBackup` and the `FileProgress` of one backup in the catalog.
actor ResumeLog {
    /// A saved `FileProgress`, by which it is found and recognised again.
    struct Row: Sendable, Equatable {
        fileprivate let subject: String
        private let digest: Bytes32

        init(_ progress: FileProgress) {
            subject = progress.subject
            digest = SHA256.hash(FileContent.encode(progress.segments))
        }
    }

    private let context: OwnerContext
    private let series: String
    private var record: UnfinishedBackup
    /// The subjects of the rows of each file, in order.
    private var rows: [TreePath: [String]] = [:]
    private var nextRow = 0

    init(_ context: OwnerContext, of series: Series) async throws(CatalogError) {
        self.context = context
        self.series = series.key
        let known = try await context.observed(UnfinishedBackup.self, of: series)
        record = known ?? UnfinishedBackup(savedAt: context.time.now)
        guard known != nil else { return }
        for subject in try await context.progressRows(of: series.key) {
            guard let file = try await context.observed(FileProgress.self, of: subject) else { continue }
            rows[file.path, default: []].append(file.subject)
            nextRow = file.number + 1
        }
    }

    func beginSlice() async throws(CatalogError) {
        let last = try await context.catalog.lastChunkNumber()
        // Only one slice runs at a time, so any other that is open was interrupted.
        for (other, var backup) in try await context.observed(UnfinishedBackup.self) {
            guard other != series, backup.openFrom != nil else { continue }
            backup.endSlice(at: last)
            try await context.keep(backup, of: other)
        }
        record.beginSlice(after: last)
        try await save()
    }

    /// - Parameters: see `UnfinishedBackup`.
    func endSlice(at place: WalkPlace, parts: [[ChunkRef]], chunks: [ChunkID]) async throws {
        record.endSlice(at: try await context.catalog.lastChunkNumber())
        record.parts = parts
        record.chunks = chunks + place.borrowed.map(\.chunk.id) + place.earlyChunks
        try await save()
        for path in rows.keys.sorted() where path < place.next {
            try await context.drop(rows.removeValue(forKey: path) ?? [])
        }
    }

    /// Adds segments to the first rows of a file, in place of any further rows that it has.
    func save(
        _ segments: [Segment], of path: TreePath, stamp: FileStamp?, afterRows count: Int
    ) async throws(CatalogError) -> Row {
        let stale = Array(rows[path, default: []].dropFirst(count))
        try await context.drop(stale)
        rows[path]?.removeLast(stale.count)
        let progress = FileProgress(series: series, number: nextRow, path: path, stamp: stamp, segments: segments)
        nextRow += 1
        rows[path, default: []].append(progress.subject)
        try await context.keep(progress, of: progress.subject)
        return Row(progress)
    }

    func segments(in row: Row) async throws -> [Segment] {
        guard let progress = try await context.observed(FileProgress.self, of: row.subject), Row(progress) == row else {
            throw Failure(
                .failed, "another backup of the same paths has replaced this one's progress in a large file",
                hint: "back up again")
        }
        return progress.segments
    }

    /// The backup has its snapshot.
    func finish() async throws(CatalogError) { try await context.dropUnfinishedBackup(of: series) }

    /// One of the rows that interrupted backups have saved of a file, counted from its start.
    func progress(in path: TreePath, row number: Int) async throws(CatalogError) -> FileProgress? {
        guard let subjects = rows[path], number < subjects.count else { return nil }
        return try await context.observed(FileProgress.self, of: subjects[number])
    }

    private func save() async throws(CatalogError) {
        record.savedAt = context.time.now
        try await context.keep(record, of: series)
    }
}
