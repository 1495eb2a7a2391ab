import QuloudCore

/// A file at the target of a restore that looks as it is to be, so far.
struct SameFile: Sendable {
    let file: SavedFile
    let found: FoundEntry
    var comparison: ContentComparison
    /// Of the segments that were the same. They are not kept, since a disk image has millions.
    private(set) var count = 0

    init(_ file: SavedFile, found: FoundEntry, content: any SourceFile) {
        (self.file, self.found, comparison) = (file, found, ContentComparison(content))
    }

    /// What is other than saved, besides the content.
    var differences: [String] { found.attributes.differences(from: file.attributes) }

    /// Compares the next segment, and the hole before it.
    mutating func has(_ segment: Segment) async -> Bool {
        guard await comparison.data(upTo: segment.fileOffset, thenAt: segment.range.upperBound).isEmpty,
            await comparison.has(segment)
        else { return false }
        count += 1
        return true
    }

    /// After the last segment: whether it ends as saved.
    mutating func hasEnd() async -> Bool {
        guard found.size == file.size else { return false }
        return await comparison.data(upTo: file.size, thenAt: file.size).isEmpty
    }

    func isDatabase() async -> Bool {
        guard DatabaseFormat.isSize(file.size),
            let start = try? await found.file?.read(at: 0, count: DatabaseFormat.headerCount)
        else { return false }
        return DatabaseFormat.isDatabase(start)
    }
}

/// A file to be restored, as its first record describes it.
struct SavedFile: Sendable {
    /// Where it goes.
    let path: TreePath
    /// Its name in the manifest, which differs for a hard link that gets the content.
    let original: TreePath
    let attributes: EntryAttributes
    let size: Int64
    /// Later records may have more.
    let segments: [Segment]

    var isSmall: Bool { size <= Int64(BundleRule.fileSizeMax) && segments.count <= 1 }
}
