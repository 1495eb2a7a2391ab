import QuloudCore

/// Shows a folder of this machine at the place where its files once were.
package struct RelocatedTree: SourceTree {
    private let tree: any SourceTree
    private let folder: SystemPath
    private let layout: ImportLayout
    private let hasParents: Bool
    private let invented: EntryAttributes

    /// - Parameters:
    ///   - hasParents: the source recorded the folders between the base and the roots.
    ///   - moment: the time of folders that it did not record.
    package init(
        _ tree: any SourceTree, folder: SystemPath, layout: ImportLayout, hasParents: Bool, at moment: Timestamp
    ) {
        (self.tree, self.folder, self.layout, self.hasParents) = (tree, folder, layout, hasParents)
        invented = EntryAttributes(
            mode: 0o755, user: 0, group: 0, modifiedSeconds: moment.seconds, modifiedNanoseconds: 0)
    }

    private func actual(_ path: SystemPath) -> SystemPath {
        path.isAt(orBelow: layout.base) ? folder + path.dropFirst(layout.base.count) : folder
    }

    package func resolve(_ path: [UInt8]) -> SystemPath { path }
    package func resolvePresent(_ path: [UInt8]) -> SystemPath { path }

    package func entry(at path: SystemPath) async throws(TreeError) -> SourceEntry {
        let entry = try await tree.entry(at: actual(path))
        let isRecorded =
            path.count > layout.base.count && (hasParents || layout.roots.contains { path.isAt(orBelow: $0) })
        guard !isRecorded else { return entry }
        let name = Array(path.dropFirst(TreeWalk.parent(of: path).count + 1))
        var attributes = invented
        // A backup of "." has no record of the folder itself, whose files say best whose it was.
        if layout.roots.contains(path), let first = try await names(in: path).names.page(0).first {
            let inner = try await tree.entry(at: TreeWalk.join(actual(path), first.bytes)).attributes
            (attributes.user, attributes.group) = (inner.user, inner.group)
        }
        return SourceEntry(name: name, kind: entry.kind, attributes: attributes, stamp: entry.stamp)
    }

    package func names(in directory: SystemPath) async throws(TreeError) -> DirectoryNames {
        try await tree.names(in: actual(directory))
    }

    package func entries(
        _ names: [[UInt8]], in directory: SystemPath
    ) async throws(TreeError) -> [Result<SourceEntry, TreeError>] {
        try await tree.entries(names, in: actual(directory))
    }

    package func read(_ files: [SourceEntry], in directory: SystemPath) async -> [Result<[UInt8], TreeError>] {
        await tree.read(files, in: actual(directory))
    }

    package func open(_ path: SystemPath) async throws(TreeError) -> any AttributedSourceFile {
        try await tree.open(actual(path))
    }

    package func mountPoints() -> Set<SystemPath> { [] }

    package func volume(at path: SystemPath) async throws(TreeError) -> SourceVolume {
        try await tree.volume(at: actual(path))
    }
}
