import QuloudCore

/// Looks at what was named before anything is done: what can be backed up, and what cannot.
struct BackupSurvey: Sendable {
    struct Result: Sendable {
        /// By whole paths, in order, none inside another.
        let roots: [TreeWalk.Root]
        /// All that can be read of what was named.
        let named: [SystemPath]
        let own: OwnData
        let unreadable: [RootUnreadable]
        /// False for an import, whose numbers are another machine's.
        let hasOwnAccounts: Bool
    }

    let tree: any SourceTree

    /// - Throws: `RootUnreadable` when nothing of what was named can be read, `BackupError` for what must not be named.
    func run(_ task: BackupTask) async throws -> Result {
        var entries: [SystemPath: SourceEntry] = [:]
        var unreadable = task.unreadable
        for path in task.paths {
            do { entries[path] = try await tree.entry(at: path) } catch {
                unreadable.append(RootUnreadable(path: path, error: error))
            }
        }
        try Task.checkCancellation()
        let named = task.paths.filter { entries[$0] != nil }
        if named.isEmpty, let first = unreadable.first { throw first }
        let own = await OwnData(of: task, in: tree)
        try await check(task, named, entries, own)
        return Result(
            roots: try Self.roots(named).compactMap { root in
                entries[SystemPath().appending(root)].map { TreeWalk.Root(path: root, entry: $0) }
            }, named: named, own: own, unreadable: unreadable,
            hasOwnAccounts: task.importedFrom == nil && task.isRereadable)
    }

    private func check(
        _ task: BackupTask, _ named: [SystemPath], _ entries: [SystemPath: SourceEntry], _ own: OwnData
    ) async throws {
        let (rules, all) = (ExcludeRules(task.excludes), NamedPaths(named))
        var checked: Set<SystemPath> = []
        for path in named {
            guard let entry = entries[path] else { continue }
            if task.own.contains(where: { path.isAt(orBelow: $0) }) { throw BackupError.ownData(path) }
            for step in NamedPaths.parents(of: path) + [path] where checked.insert(step).inserted {
                if await isOwn(step, entries[step], own) { throw BackupError.ownData(path) }
            }
            let isDirectory = entry.kind == .directory
            if let pattern = rules.pattern(leavingOut: path, isDirectory: isDirectory, all: all.folders(above: path)) {
                throw BackupError.excluded(path, by: pattern)
            }
        }
    }

    /// Whether `path` is an own directory, or an entry of one that is seen through a view.
    private func isOwn(_ path: SystemPath, _ known: SourceEntry?, _ own: OwnData) async -> Bool {
        let entry = if let known { known } else { try? await tree.entry(at: path) }
        guard let entry else { return false }
        if own.contains(entry) { return true }
        let parent = TreeWalk.parent(of: path)
        guard own.mayInclude(entry.name), let listed = try? await tree.names(in: parent) else { return false }
        return await own.names(among: listed.names, in: parent, of: tree).contains(entry.name)
    }

    /// The folders as whole paths, without the slash in front. A root inside another is not taken twice.
    static func roots(_ paths: [SystemPath]) throws -> [TreePath] {
        var all: [TreePath] = []
        for path in paths {
            guard path.first == UInt8(ascii: "/") || path.isEmpty, let tree = TreePath(Array(path.dropFirst())) else {
                throw RootUnreadable(path: path, error: TreeError(.failed, "not an absolute path"))
            }
            all.append(tree)
        }
        guard !all.contains(.base) else {
            throw RootUnreadable(path: [], error: TreeError(.failed, "cannot back up the root folder as a whole"))
        }
        // In the order of a walk, what lies in a folder follows it.
        return all.sorted().reduce(into: []) { roots, path in
            if roots.last.map({ $0 == path || $0.contains(path) }) != true { roots.append(path) }
        }
    }
}
