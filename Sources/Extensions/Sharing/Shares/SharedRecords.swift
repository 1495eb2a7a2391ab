import QuloudCore

/// The records of a share, made from those of its snapshot, in the same order. Pure.
struct SharedRecords {
    private let selection: ShareSelection
    private let originals: [TreePath: SharePlan.Original]
    /// The first name that such a file got.
    private var named: [TreePath: TreePath] = [:]
    private var isShown = false

    init(_ selection: ShareSelection, _ originals: [TreePath: SharePlan.Original]) {
        (self.selection, self.originals) = (selection, originals)
    }

    mutating func shown(_ record: ManifestRecord) -> [ManifestRecord] {
        guard let path = record.path else { return isShown ? [record] : [] }
        isShown = selection.shows(record)
        guard isShown, let shown = selection.shown(path) else { return [] }
        switch record {
        case .directory(_, let attributes): return [.directory(shown, attributes)]
        case .file(_, let attributes, let size, let segments):
            return [.file(shown, attributes, size: size, segments)]
        case .symlink(_, let attributes, let target): return [.symlink(shown, attributes, target: target)]
        case .special(_, let attributes, let special): return [.special(shown, attributes, special)]
        case .hardLink(_, let original): return link(shown, to: original)
        case .more: return []
        }
    }

    private mutating func link(_ path: TreePath, to original: TreePath) -> [ManifestRecord] {
        if selection.contains(original) {
            return selection.shown(original).map { [.hardLink(path, original: $0)] } ?? []
        }
        if let first = named[original] { return [.hardLink(path, original: first)] }
        guard let file = originals[original] else { return [] }
        named[original] = path
        let limit = ManifestRecord.segmentsMax
        let more = stride(from: limit, to: file.segments.count, by: limit).map { start in
            ManifestRecord.more(Array(file.segments[start..<min(start + limit, file.segments.count)]))
        }
        return [.file(path, file.attributes, size: file.size, Array(file.segments.prefix(limit)))] + more
    }
}
