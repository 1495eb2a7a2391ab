import QuloudCore

/// What a backup leaves out for what it is, and not for its name. What was named is never left out.
package struct LeftOut: Sendable, Equatable {
    /// Files of more bytes than this.
    package var filesAbove: Int64?
    /// What lies in a directory that a program tagged as its cache: https://bford.info/cachedir
    package var caches = false

    package init(filesAbove: Int64? = nil, caches: Bool = false) {
        self.filesAbove = filesAbove
        self.caches = caches
    }

    static let tag = Array("CACHEDIR.TAG".utf8)
    private static let signature = Array("Signature: 8a477f597d28d172789f06886806bc55".utf8)

    func takes(_ entry: SourceEntry) -> Bool {
        guard let filesAbove, entry.kind == .file else { return true }
        return entry.stamp.size <= filesAbove
    }

    /// Of the names in a directory, those that stay: of a cache, only the tag.
    func kept(
        _ names: NameList, in directory: SystemPath, of tree: any SourceTree
    ) async -> NameList {
        guard caches, names.contains(where: { $0.bytes == Self.tag }),
            let file = try? await tree.open(TreeWalk.join(directory, Self.tag)),
            let beginning = try? await file.read(at: 0, count: Self.signature.count), beginning == Self.signature
        else { return names }
        return names.keeping { $0.bytes == Self.tag }
    }
}
