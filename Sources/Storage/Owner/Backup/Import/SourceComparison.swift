import QuloudCore

/// Reads a source again and compares it with the snapshot that was made of it: every name, attribute and byte.
struct SourceComparison {
    private let context: OwnerContext
    private let tree: any SourceTree

    init(_ context: OwnerContext, tree: any SourceTree) { (self.context, self.tree) = (context, tree) }

    private struct OpenFile {
        let path: TreePath
        let size: Int64
        var content: ContentComparison
    }

    /// - Throws: `Failure` at the first difference.
    func run(_ snapshot: Snapshot) async throws {
        // Each record is found in the source, so equal counts mean that the snapshot lacks nothing.
        var unmatched = snapshot.roots.count
        var file: OpenFile?
        try await ManifestReader(context).records(of: snapshot) { records in
            for record in records {
                try Task.checkCancellation()
                if let path = record.path {
                    try await finish(file)
                    file = nil
                    guard snapshot.roots.contains(where: { $0.contains(path) }) else { continue }
                    unmatched += try await compare(record, at: path) - 1
                    if case .file(_, _, let size, _) = record {
                        file = OpenFile(path: path, size: size, content: .init(try await tree.open(Self.system(path))))
                    }
                }
                for segment in record.segments {
                    let end = segment.fileOffset + Int64(segment.length)
                    guard await file?.content.data(upTo: segment.fileOffset, thenAt: end).isEmpty == true,
                        await file?.content.has(segment) == true
                    else { throw Self.differs(file?.path ?? .base, in: "content") }
                }
            }
        }
        try await finish(file)
        guard unmatched == 0 else { throw Self.differs(snapshot.roots.first ?? .base, in: "number of entries") }
    }

    /// Returns how many entries the source has directly in it.
    private func compare(_ record: ManifestRecord, at path: TreePath) async throws -> Int {
        let entry = try await tree.entry(at: Self.system(path))
        let isSame: Bool
        switch record {
        case .directory(_, let attributes): isSame = entry.kind == .directory && entry.attributes == attributes
        case .file(_, let attributes, let size, _):
            isSame = entry.kind == .file && entry.attributes == attributes && entry.stamp.size == size
        case .symlink(_, let attributes, let target):
            isSame = entry.kind == .symlink(target: target) && entry.attributes == attributes
        case .special(_, let attributes, let special):
            isSame = entry.kind == .special(special) && entry.attributes == attributes
        case .hardLink(_, let original):
            isSame = try await tree.entry(at: Self.system(original)).stamp.identity == entry.stamp.identity
        case .more: isSame = true
        }
        guard isSame else { throw Self.differs(path, in: "type, size or attributes") }
        guard entry.kind == .directory else { return 0 }
        let listed = try await tree.names(in: Self.system(path))
        if let failure = listed.failure { throw failure }
        // A backup leaves these out, and says so.
        var leftovers = 0
        for number in 0..<listed.names.pageCount {
            let looked = try await tree.entries(listed.names.page(number).map(\.bytes), in: Self.system(path))
            leftovers += looked.count { (try? $0.get()).map(RestoreLeftover.includes) ?? false }
        }
        return listed.names.count - leftovers
    }

    private func finish(_ file: OpenFile?) async throws {
        guard var file else { return }
        guard await file.content.data(upTo: file.size, thenAt: file.size).isEmpty else {
            throw Self.differs(file.path, in: "content")
        }
    }

    private static func system(_ path: TreePath) -> SystemPath { SystemPath().appending(path) }

    private static func differs(_ path: TreePath, in what: String) -> Failure {
        Failure(
            .failed, "verification failed: \(PathText.text(system(path))) differs from the source in its \(what)",
            hint: "check the source repository and this machine's memory, then try again; the snapshot was not saved")
    }
}
