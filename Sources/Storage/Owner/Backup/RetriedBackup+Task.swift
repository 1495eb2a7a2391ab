import QuloudCore

extension RetriedBackup {
    /// To be made before the first attempt.
    package init(_ task: BackupTask, of tree: any SourceTree, in context: OwnerContext) async throws(CatalogError) {
        self.init(series: task.series.key, lastChunkBefore: try await context.catalog.lastChunkNumber()) {
            path, stamp in
            guard let root = task.paths.first(where: { path.isAt(orBelow: $0) }),
                stamp.size <= task.leavesOut.filesAbove ?? .max,
                !ExcludeRules(task.excludes).leavesOut(path, in: root, isDirectory: false)
            else { return false }
            return (try? await tree.entry(at: path))?.stamp.looksLike(stamp) == true
        }
    }
}
