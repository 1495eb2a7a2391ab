import QuloudCore

/// Adds up what a manifest has below one root. Records come in the order of the walk, so only the folders on the way to
/// the current one are open. Of the others it keeps those that `ShrinkRule` needs: the large and the watched.
struct FolderTally: Sendable {
    private var contents = ShrinkRule.Contents()
    /// Each with the totals of the root at the moment that it began.
    private var open: [(path: [UInt8], before: ShrinkRule.Size)] = []
    private let watched: Set<[UInt8]>

    /// - Parameter watched: subfolders to keep whatever their size.
    init(watching watched: Set<[UInt8]>) { self.watched = watched }

    /// - Parameter path: relative to the root.
    mutating func count(_ record: ManifestRecord, at path: ArraySlice<UInt8>) {
        while let last = open.last, !Self.isInside(last.path, path) { close() }
        switch record {
        case .file(_, _, let size, _): add(size)
        case .hardLink: add(0)
        case .directory: if !path.isEmpty { open.append((Array(path), contents.size)) }
        case .more, .symlink, .special: break
        }
    }

    func finished() -> ShrinkRule.Contents {
        var tally = self
        while !tally.open.isEmpty { tally.close() }
        return tally.contents
    }

    private static func isInside(_ folder: [UInt8], _ path: ArraySlice<UInt8>) -> Bool {
        path.dropFirst(folder.count).first == UInt8(ascii: "/") && path.starts(with: folder)
    }

    private mutating func add(_ bytes: Int64) {
        let (sum, isOver) = contents.size.bytes.addingReportingOverflow(max(bytes, 0))
        contents.size = ShrinkRule.Size(files: contents.size.files + 1, bytes: isOver ? .max : sum)
    }

    private mutating func close() {
        guard let (path, before) = open.popLast() else { return }
        let total = contents.size
        let size = ShrinkRule.Size(files: total.files - before.files, bytes: total.bytes - before.bytes)
        // The totals only grow, so what is small now stays small.
        if ShrinkRule.isLarge(size, in: total) || watched.contains(path) { contents.subfolders[path] = size }
    }
}
