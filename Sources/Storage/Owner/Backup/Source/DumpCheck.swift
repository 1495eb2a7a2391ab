import QuloudCore

/// Finds the dumps and databases that have lost their content from one snapshot to another. It needs only the snapshots,
/// so it also works after a recovery, and when every file was read again.
struct DumpCheck: Sendable {
    private let roots: Set<TreePath>
    private let facts: SourceFacts
    /// The SQLite databases of the earlier snapshots.
    private var databases: [SnapshotID: Set<TreePath>] = [:]

    init(_ context: OwnerContext, of new: Snapshot, after earlier: [Snapshot], _ facts: SourceFacts) async throws {
        roots = Set(new.roots)
        self.facts = facts
        for snapshot in earlier {
            do {
                databases[snapshot.id] = Set(try await ManifestReader(context).root(of: snapshot).databases.map(\.path))
            } catch  where error is ChunkUnavailable || error is ManifestError {
                // The comparison of the files fails too, and says so.
            }
        }
    }

    /// Those whose change is needed.
    var paths: Set<TreePath> { facts.streams.union(databases.values.joined()) }

    /// A database whose file now has anything else has lost all of its content, whatever its size.
    func countingFormerDatabasesAsEmpty(
        in changes: [TreePath: ContentChange], since old: Snapshot, _ index: ContentIndex
    ) -> [TreePath: ContentChange] {
        guard let current = facts.databases else { return changes }
        var changes = changes
        for path in databases[old.id, default: []].subtracting(current).intersection(index.files) {
            // A copy that failed leaves a plain file, which is no loss if nothing of the content has vanished.
            guard let change = changes[path], change.after.files > 0, change.vanished.bytes > 0 else { continue }
            changes[path] = ContentChange(before: change.before, vanished: change.before, isNoDatabase: true)
        }
        return changes
    }

    /// - Parameter isKnown: an earlier backup has found that a dump failed, so any stub may be the one.
    func emptied(
        since old: Snapshot, _ changes: [TreePath: ContentChange], _ index: ContentIndex, isKnown: Bool = false
    ) -> [TreePath] {
        // A root that is missing has a warning of its own.
        let dumps = facts.streams.filter { index.files.contains($0) || !roots.contains($0) }
        let files = databases[old.id, default: []].intersection(index.files)
        let whole = changes[.base] ?? ContentChange()
        return dumps.union(files).union(index.namedDumps).union(index.stubs).sorted().filter { path in
            guard let change = changes[path] else { return false }
            let isNamed = dumps.contains(path) || roots.contains(path)
            let isGuarded = isNamed || !isInHiddenFolder(path)
            let isDatabase = isGuarded && (dumps.contains(path) || files.contains(path))
            let isDump = isGuarded && index.namedDumps.contains(path)
            if !change.isDated, WarningRule.isEmptiedDatabase(change, isNamed: isNamed) {
                if isDatabase { return true }
                // Any text file may have the name of a dump, and be emptied.
                let least: Int64 = isNamed ? 1 << 10 : 32 << 10
                if isDump, change.before.bytes >= least, !mayBeSourceCode(path) { return true }
            }
            guard index.stubs.contains(path) else { return false }
            guard facts.dump != nil || isDump || isKnown else {
                return WarningRule.isEmptiedMainFile(change, whole: whole)
            }
            return WarningRule.isFailedDump(change, hasOutput: isKnown || facts.dump?.output.isEmpty == false)
        }
    }

    /// Browsers and other desktop programs keep their caches there, and clear them.
    private func isInHiddenFolder(_ path: TreePath) -> Bool {
        let depth = roots.first { $0.contains(path) }?.names.count ?? 0
        return path.names.dropLast().dropFirst(depth).contains { $0.first == UInt8(ascii: ".") }
    }

    private func mayBeSourceCode(_ path: TreePath) -> Bool {
        path.name.suffix(4).elementsEqual(".sql".utf8) && !roots.contains(path) && !roots.contains(path.parent)
    }
}

/// Recognises the usual names of dumps, such as `shop.sql` or `shop-2026-11-01.dump.gz`.
enum DumpName {
    private static let endings = [".sql", ".dump", ".pgdump"].map { Array($0.utf8) }
    private static let wrappers = [".gz", ".bz2", ".xz", ".zst", ".lz4"].map { Array($0.utf8) }

    static func matches(_ path: TreePath) -> Bool {
        let name = path.name
        let wrapper = wrappers.first { name.suffix($0.count).elementsEqual($0) } ?? []
        return endings.contains { name.dropLast(wrapper.count).suffix($0.count).elementsEqual($0) }
    }
}
