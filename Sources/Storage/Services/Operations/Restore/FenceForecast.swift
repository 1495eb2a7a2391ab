import QuloudCore

/// What the restore helper would refuse, judged by this process's view of the folders.
struct FenceForecast {
    private let fence: RestoreFence
    private let tree: any SourceTree
    /// Neighbours are in the same folder.
    private var last: (path: TreePath, folder: RootFolder?)?
    /// A missing folder that would not be made.
    private var refused: TreePath?

    init(_ fence: RestoreFence, tree: any SourceTree) { (self.fence, self.tree) = (fence, tree) }

    /// - Parameter old: the file or link that has its name.
    mutating func refusesFolder(_ path: TreePath, replacing old: SourceEntry?) async -> Bool {
        if refused?.contains(path) == true { return true }
        let isRefused = old?.attributes.user == 0 ? true : await refuses(path, isFolder: old == nil)
        if isRefused { refused = path }
        return isRefused
    }

    /// - Parameter old: the entry that it would replace.
    mutating func refuses(
        _ kind: SourceEntry.Kind, _ attributes: EntryAttributes, at path: TreePath, replacing old: SourceEntry?
    ) async -> Bool {
        if refused?.contains(path) == true || old?.attributes.user == 0 { return true }
        if fence.refusal(of: kind, attributes) != nil { return true }
        if case .symlink = kind, fence.refusal(ofLinkAt: path) != nil { return true }
        return await refuses(path, isFolder: false)
    }

    private mutating func refuses(_ path: TreePath, isFolder: Bool) async -> Bool {
        guard fence.refusal(of: path) == nil else { return true }
        if last?.path != path.parent { last = (path.parent, await rootFolder(at: path.parent)) }
        return last?.folder?.refusal(isFolder: isFolder) != nil
    }

    private func rootFolder(at path: TreePath) async -> RootFolder? {
        let place = SystemPath().appending(path)
        guard let entry = try? await tree.entry(at: place), RestoreFence.isOnlyForRoot(entry.attributes),
            let names = try? await tree.names(in: place).names
        else { return nil }
        let others = names.filter { $0.isDirectory != true }.map(\.bytes)
        let entries = ((try? await tree.entries(others, in: place)) ?? []).compactMap { try? $0.get() }
        return RootFolder(
            names: names.map(\.bytes),
            hasFilesOfRoot: entries.contains { $0.attributes.user == 0 && $0.kind != .directory },
            isMountPoint: await tree.mountPoints().contains(place), isAllowed: fence.depth(of: path) == path.names.count
        )
    }
}
