import QuloudCore

/// One step of a restore, in the order of the manifest.
enum RestoreStep: Sendable {
    /// - `isAsked`: it is part of what was selected, not only on the way there.
    case finishDirectory(TreePath, DirectoryOrigin, EntryAttributes?, isAsked: Bool = true)
    case symlink(TreePath, EntryAttributes, target: [UInt8])
    case hardLink(TreePath, original: TreePath)
    case special(TreePath, EntryAttributes, SpecialFile)
    case small(TreePath, EntryAttributes, size: Int64, [(segment: Segment, slice: AwaitedSlice)])
    /// A large file, which goes on from what an interrupted restore left of it.
    case begin(TreePath, EntryAttributes, size: Int64, part: (any SourceFile)?)
    case write(Segment, AwaitedSlice)
    /// These bytes are in the part already.
    case kept(Segment)
    /// Nothing lies here.
    case zero(Range<Int64>)
    /// These bytes are taken from what is to be replaced.
    case reuse(Segment, ContentComparison)
    case end
    /// A file whose content is there.
    case attributes(TreePath, EntryAttributes)

    /// About how many bytes it takes in memory, without the content of files.
    var footprint: Int {
        let variable =
            switch self {
            case .write, .end, .kept, .zero, .reuse: 0
            case .hardLink(let path, let original): path.bytes.count + original.bytes.count
            case .finishDirectory(let path, _, let attributes, _): path.bytes.count + (attributes?.xattrSize ?? 0)
            case .small(let path, let attributes, _, _), .begin(let path, let attributes, _, _),
                .attributes(let path, let attributes), .special(let path, let attributes, _):
                path.bytes.count + attributes.xattrSize
            case .symlink(let path, let attributes, let target):
                path.bytes.count + attributes.xattrSize + target.count
            }
        return 1024 + variable
    }
}
