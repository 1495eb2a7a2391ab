import QuloudCore

extension RetriedWork {
    package init(_ task: BackupTask, of tree: any SourceTree, in context: OwnerContext) async throws(CatalogError) {
        @Sendable func saves(_ path: SystemPath, _ stamp: FileStamp) async -> Bool {
            guard let root = task.paths.first(where: { path.isAt(orBelow: $0) }),
                stamp.size <= task.leavesOut.filesAbove ?? .max,
                !ExcludeRules(task.excludes).leavesOut(path, in: root, isDirectory: false)
            else { return false }
            return (try? await tree.entry(at: path))?.stamp.looksLike(stamp) == true
        }
        try await self.init(in: context)
        backup = (task.series.key, saves)
    }
}
