import QuloudCore

/// What a backup relies on before it has a snapshot. Prune keeps all of it, between two slices and after a restart.
struct UnfinishedBackup: Observation, Equatable {
    static let kind = ObservationKind.unfinished
    /// So long after its last slice, a backup counts as abandoned.
    static let keptFor: Duration = .seconds(30 * 86_400)

    var savedAt: Timestamp
    /// The numbers of the chunks that its slices have added to the catalog.
    private(set) var uploads: [Range<Int>] = []
    /// The number of the first chunk of a slice that has not ended, or was interrupted.
    private(set) var openFrom: Int?
    /// Of its manifest so far.
    var parts: [[ChunkRef]] = []
    /// Needed by entries that are in no part yet.
    var chunks: [ChunkID] = []

    init(savedAt: Timestamp) { self.savedAt = savedAt }

    /// - Parameter last: the highest number of a chunk, here and below.
    mutating func beginSlice(after last: Int) {
        endSlice(at: last)
        openFrom = last + 1
    }

    mutating func endSlice(at last: Int) {
        guard let first = openFrom.take(), first <= last else { return }
        if let previous = uploads.last, previous.upperBound == first {
            uploads[uploads.count - 1] = previous.lowerBound..<last + 1
        } else {
            uploads.append(first..<last + 1)
        }
    }

    init(from reader: inout WireReader) throws(WireError) {
        savedAt = try reader.timestamp()
        uploads = try reader.all { (reader) throws(WireError) in
            let first = Int(try reader.integer(UInt32.self))
            return first..<first + Int(try reader.integer(UInt32.self))
        }
        let open = Int(try reader.integer(UInt32.self))
        openFrom = open > 0 ? open : nil
        parts = try reader.all { (reader) throws(WireError) in try ChunkRef.decode(reader.long(limit: .max)) }
        chunks = try reader.all { (reader) throws(WireError) in try reader.id() }
    }

    func write(to writer: inout WireWriter) {
        writer.put(savedAt)
        writer.put(all: uploads) { range, writer in
            writer.put(range.lowerBound, as: UInt32.self)
            writer.put(range.count, as: UInt32.self)
        }
        writer.put(openFrom ?? 0, as: UInt32.self)
        writer.put(all: parts) { $1.put(long: ChunkRef.encode($0)) }
        writer.put(all: chunks) { $1.put($0) }
    }
}

/// Some of what a backup has read of a file that is not in its manifest yet. The last chunks may not be stored.
struct FileProgress: Observation {
    static let kind = ObservationKind.fileProgress

    let series: String
    /// Rises with each row.
    let number: Int
    let path: TreePath
    /// nil if a later backup cannot continue from here, as with a pipe or the copy of a database.
    let stamp: FileStamp?
    let segments: [Segment]

    var subject: String { Self.subject(number, of: series) }

    static func subject(_ number: Int, of series: String) -> String { "\(number) \(series)" }

    init(series: String, number: Int, path: TreePath, stamp: FileStamp?, segments: [Segment]) {
        self.series = series
        self.number = number
        self.path = path
        self.stamp = stamp
        self.segments = segments
    }

    init(from reader: inout WireReader) throws(WireError) {
        series = try reader.text()
        number = Int(try reader.integer(UInt32.self))
        path = try reader.treePath()
        stamp = try reader.all { (reader) throws(WireError) in try reader.stamp() }.first
        segments = try FileContent.decode(reader.long(limit: .max))
    }

    func write(to writer: inout WireWriter) {
        writer.put(short: series.utf8)
        writer.put(number, as: UInt32.self)
        writer.put(long: path.bytes)
        writer.put(all: stamp.map { [$0] } ?? []) { $1.put($0) }
        writer.put(long: FileContent.encode(segments))
    }
}

extension OwnerContext {
    /// The subjects of a series' `FileProgress`, in the order in which it was saved.
    func progressRows(of series: String) async throws(CatalogError) -> [String] {
        let numbers = try await catalog.subjects(of: FileProgress.kind).compactMap { subject in
            Int(subject.prefix { $0 != " " }).flatMap { subject == FileProgress.subject($0, of: series) ? $0 : nil }
        }
        return numbers.sorted().map { FileProgress.subject($0, of: series) }
    }

    /// The last row goes first, so that an interruption leaves the start of a file. A gap would be taken for a hole.
    func drop(_ fileProgress: [String]) async throws(CatalogError) {
        for subject in fileProgress.reversed() { try await catalog.keep(nil, as: FileProgress.kind, of: subject) }
    }

    /// From now on, only snapshots keep what the backup has uploaded.
    func dropUnfinishedBackup(of series: String) async throws(CatalogError) {
        try await drop(progressRows(of: series))
        try await catalog.keep(nil, as: UnfinishedBackup.kind, of: series)
    }
}

extension WireWriter {
    fileprivate mutating func put(_ stamp: FileStamp) {
        put(stamp.device)
        put(stamp.inode)
        put(stamp.size)
        put(stamp.modifiedSeconds)
        put(stamp.modifiedNanoseconds)
        put(stamp.changedSeconds)
        put(stamp.changedNanoseconds)
        put(stamp.links)
    }
}

extension WireReader {
    fileprivate mutating func stamp() throws(WireError) -> FileStamp {
        FileStamp(
            device: try integer(), inode: try integer(), size: try integer(), modifiedSeconds: try integer(),
            modifiedNanoseconds: try integer(), changedSeconds: try integer(), changedNanoseconds: try integer(),
            links: try integer())
    }
}
