import QuloudCore

/// What one look through a manifest tells of a selection. Pure.
struct SharePlan: Sendable {
    /// Files that are shared by another name only.
    struct Original: Sendable {
        var attributes: EntryAttributes
        var size: Int64
        var segments: [Segment]
    }

    private let selection: ShareSelection
    private(set) var coverage: [ChunkID: ChunkCoverage] = [:]
    private(set) var (files, directories, bytes) = (0, 0, Int64(0))
    /// What hard links lead to that lies outside, and is to be found.
    private(set) var wanted: Set<TreePath> = []
    private(set) var originals: [TreePath: Original] = [:]
    /// Whose content follows.
    private var current: TreePath?
    private var isShown = false

    init(_ selection: ShareSelection) { self.selection = selection }

    var isEmpty: Bool { files + directories == 0 }

    mutating func take(_ record: ManifestRecord) {
        if record.path != nil {
            isShown = selection.shows(record)
            guard isShown else { return }
            count(record)
        }
        guard isShown else { return }
        cover(record.segments)
    }

    private mutating func count(_ record: ManifestRecord) {
        switch record {
        case .directory: directories += 1
        case .file(_, _, let size, _): (files, bytes) = (files + 1, bytes + size)
        case .hardLink(_, let original) where !selection.contains(original): wanted.insert(original)
        case .hardLink, .symlink, .special, .more: break
        }
    }

    /// The same for files that lie outside.
    mutating func takeOriginal(_ record: ManifestRecord) {
        if let path = record.path { current = wanted.contains(path) ? path : nil }
        guard let current else { return }
        if case .file(_, let attributes, let size, _) = record {
            originals[current] = Original(attributes: attributes, size: size, segments: [])
            (files, bytes) = (files + 1, bytes + size)
        }
        originals[current]?.segments += record.segments
        cover(record.segments)
    }

    private mutating func cover(_ segments: [Segment]) {
        for segment in segments {
            coverage[segment.chunk.id, default: ChunkCoverage()].add(
                segment.chunkOffset..<segment.chunkOffset + segment.length)
        }
    }
}
