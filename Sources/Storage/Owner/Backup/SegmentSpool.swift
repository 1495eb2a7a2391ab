import QuloudCore

/// The segments of the file that is being read. They go to the `ResumeLog` at the end of each slice, and also whenever
/// they become too many for memory.
struct SegmentSpool: Sendable {
    /// Those that follow the spooled ones.
    var runs: [PendingSegment] = []

    private let log: ResumeLog
    private let catalog: any ChunkCatalog
    private let path: TreePath
    /// nil if a later backup cannot continue the file.
    private let stamp: FileStamp?
    private var rows: [ResumeLog.Row] = []
    /// How many of `runs` are in rows too.
    private var savedCount = 0
    /// The rows whose segments have left memory, and the bytes of content in them.
    private var evicted = (rows: 0, bytes: Int64(0))
    /// Behind the last segment that is in a row.
    private(set) var savedEnd: Int64 = 0

    private static let rowSize = 1024

    init(for path: TreePath, stamp: FileStamp?, log: ResumeLog, catalog: any ChunkCatalog) {
        self.log = log
        self.catalog = catalog
        self.path = path
        self.stamp = stamp
    }

    /// An empty one, for content that is not what the stamp stands for.
    var restarted: SegmentSpool { SegmentSpool(for: path, stamp: nil, log: log, catalog: catalog) }

    /// nil if `runs` are all.
    var spooled: SpooledSegments? {
        guard evicted.rows > 0 else { return nil }
        return SpooledSegments(pageCount: evicted.rows, bytes: evicted.bytes) { [log, rows] in
            try await log.segments(in: rows[$0])
        }
    }

    /// The bytes of content in all segments.
    var bytes: Int64 { runs.reduce(evicted.bytes) { $0 + Int64($1.length) } }

    /// Takes over the next row that an interrupted backup has saved.
    mutating func resume(with progress: FileProgress) {
        runs += progress.segments.map(PendingSegment.init)
        note(ResumeLog.Row(progress), progress.segments)
        evictIfLong()
    }

    /// Saves all runs. They stay in memory.
    mutating func save() async throws {
        while savedCount < runs.count { try await saveRow() }
    }

    /// Moves the oldest runs out of memory, if there are too many. It never waits for an upload.
    mutating func trim() async throws {
        while runs.count >= SpooledSegments.threshold {
            if savedCount < Self.rowSize {
                guard try await areOnRecord(runs[savedCount...].prefix(Self.rowSize)) else { return }
                try await saveRow()
            }
            evict()
        }
    }

    /// Adds segments whose chunks are stored already.
    mutating func add(stored segments: [Segment]) async throws {
        runs += segments.map(PendingSegment.init)
        try await trim()
    }

    /// The manifest lists the pieces of each chunk. Of a spooled segment, only the catalog can tell them.
    private func areOnRecord(_ runs: ArraySlice<PendingSegment>) async throws -> Bool {
        guard runs.allSatisfy({ $0.slot.current != nil }) else { return false }
        var cut: Set<ChunkID> = []
        for run in runs {
            let place = try await run.slot.value()
            if place.pieces != nil { cut.insert(place.ref.id) }
        }
        guard !cut.isEmpty else { return true }
        let known = try await catalog.pieces(of: cut.sorted())
        return cut.allSatisfy { known[$0]?.isEmpty == false }
    }

    private mutating func saveRow() async throws {
        var segments: [Segment] = []
        for run in runs[savedCount...].prefix(Self.rowSize) { segments.append(try await run.settled()) }
        note(try await log.save(segments, of: path, stamp: stamp, afterRows: rows.count), segments)
    }

    private mutating func note(_ row: ResumeLog.Row, _ segments: [Segment]) {
        rows.append(row)
        savedCount += segments.count
        savedEnd = segments.last?.range.upperBound ?? savedEnd
    }

    private mutating func evictIfLong() {
        if savedCount >= SpooledSegments.threshold { evict() }
    }

    private mutating func evict() {
        evicted.rows = rows.count
        evicted.bytes += runs.prefix(savedCount).reduce(0) { $0 + Int64($1.length) }
        runs.removeFirst(savedCount)
        savedCount = 0
    }
}
