import QuloudCore

/// Keeps the `UnfinishedBackup` and the `FileProgress` of one backup in the catalog.
actor ResumeLog {
    private let context: OwnerContext
    private let series: String
    private var record: UnfinishedBackup
    /// The subjects of the rows of each file, in order.
    private var rows: [TreePath: [String]] = [:]
    /// What earlier backups have read, until the walk comes to it.
    private var earlier: [TreePath: [FileProgress]] = [:]
    private var nextRow = 0

    init(_ context: OwnerContext, of series: Series) async throws(CatalogError) {
        self.context = context
        self.series = series.key
        let known = try await context.observed(UnfinishedBackup.self, of: series)
        record = known ?? UnfinishedBackup(savedAt: context.time.now)
        guard known != nil else { return }
        for file in try await context.fileProgress(of: series.key) {
            rows[file.path, default: []].append(file.subject)
            earlier[file.path, default: []].append(file)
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
        record.chunks = chunks + (place.file?.borrowed.map(\.chunk.id) ?? []) + place.earlyChunks
        try await save()
        for path in rows.keys.sorted() where path < place.next { try await drop(path) }
        guard let file = place.file else { return }
        if file.runs.startIndex == 0 { try await drop(place.next) }
        var segments: [Segment] = []
        for run in file.runs { segments.append(try await run.settled()) }
        let row = FileProgress(series: series, number: nextRow, path: place.next, stamp: file.stamp, segments: segments)
        nextRow += 1
        rows[place.next, default: []].append(row.subject)
        try await context.keep(row, of: row.subject)
    }

    /// The backup has its snapshot.
    func finish() async throws(CatalogError) { try await context.dropUnfinishedBackup(of: series) }

    /// What interrupted backups have read of a file, from its start.
    func takeProgress(in path: TreePath) -> (stamp: FileStamp, segments: [Segment])? {
        guard let slices = earlier.removeValue(forKey: path), let stamp = slices.last?.stamp else { return nil }
        return (stamp, slices.flatMap(\.segments))
    }

    private func save() async throws(CatalogError) {
        record.savedAt = context.time.now
        try await context.keep(record, of: series)
    }

    private func drop(_ path: TreePath) async throws(CatalogError) {
        earlier[path] = nil
        try await context.drop(rows.removeValue(forKey: path) ?? [])
    }
}
