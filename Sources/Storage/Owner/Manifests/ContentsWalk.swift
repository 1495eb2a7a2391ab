import QuloudCore

/// Plans the pages of a folder's contents: its entries, each followed by the segments of its content.
struct ContentsWalk: Sendable {
    enum Step: Sendable {
        case entry(EntryStatus)
        case segment(Segment)

        /// About what it adds to a page.
        var size: Int {
            switch self {
            case .entry(let status): 512 + status.entry.path.bytes.count + status.entry.attributes.xattrSize
            case .segment(let segment): segment.length
            }
        }
    }

    /// Where the next plan begins; nil at the end.
    private(set) var position: ContentsPage.Position?
    private let top: TreePath
    private var entries: ManifestCursor
    private var content: SegmentCursor?
    private var pending: ArraySlice<Segment> = []

    /// Bounds a page, entries included.
    static let pageSize = 3 << 20

    init(_ top: TreePath, in index: ManifestIndex, from start: ContentsPage.Position?) async throws {
        self.top = top
        position = start
        let place = try await index.first { path in start.map { path > $0.path } ?? (path >= top) }
        entries = ManifestCursor(index, at: place)
        guard let start, let offset = start.offset, let file = try await index.entry(at: start.path) else { return }
        var cursor = SegmentCursor(file, in: index)
        while pending.isEmpty, let segments = try await cursor.next() {
            pending = segments.drop { $0.fileOffset < offset }
        }
        content = cursor
    }

    /// The next steps, a page of them at most.
    /// - Parameter chunksMax: how many different chunks they may need.
    mutating func plan(chunksMax: Int) async throws -> [Step] {
        var steps: [Step] = []
        var chunks: Set<ChunkID> = []
        var size = 0
        while size < Self.pageSize, chunks.count < chunksMax {
            if pending.isEmpty, let segments = try await content?.next() { pending = segments[...] }
            if let segment = pending.popFirst() {
                steps.append(.segment(segment))
                chunks.insert(segment.chunk.id)
                position?.offset = segment.range.upperBound
            } else if let status = try await nextEntry() {
                steps.append(.entry(status))
            } else {
                position = nil
                break
            }
            size += steps.last?.size ?? 0
        }
        return steps
    }

    private mutating func nextEntry() async throws -> EntryStatus? {
        guard let found = try await entries.nextEntry(), top.contains(found.entry.path) else { return nil }
        let hasContent = found.entry.kind == .file && found.entry.original.map(top.contains) != true
        content = hasContent ? SegmentCursor(found, in: entries.index) : nil
        position = ContentsPage.Position(path: found.entry.path, offset: hasContent ? 0 : nil)
        return hasContent ? try await EntryStatus(found, in: entries.index) : EntryStatus(entry: found.entry)
    }
}
