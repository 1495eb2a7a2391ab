import QuloudCore

/// Finds the databases of a backup before its walk. Rows name files, so a database must be older than the files beside it.
///
/// A root that the last snapshot has is searched only where that snapshot has databases, which spares a second look at
/// every file.
struct DatabaseSearch: Sendable {
    struct Found: Sendable {
        let entry: SourceEntry
        let folder: SystemPath
        /// Its log may have what the file lacks.
        var hasMore = false
    }

    let context: OwnerContext
    let task: BackupTask
    let look: LookAhead

    /// The dumps, and then the files that may be SQLite databases.
    func run() async throws -> [Found] {
        let dumps = task.streams.map { Found(entry: $0.entry, folder: TreeWalk.parent(of: $0.path)) }
        guard task.copiesDatabases, context.databases != nil, task.isRereadable, task.importedFrom == nil,
            look.survey.roots.count > 1 || look.survey.roots.first?.entry.kind == .directory
        else { return dumps }
        return dumps + (try await files())
    }

    private func files() async throws -> [Found] {
        let (searched, known) = try await lastFinds()
        let isNew: @Sendable (SystemPath) -> Bool = { path in
            !searched.contains(path) && searched.folders(above: path).isEmpty
        }
        var look = look
        look.enters = { isNew($0) || !known.ways(from: $0).isEmpty }
        var found: [Found] = []
        try await look.run { folder, entries in
            let companions = DatabaseCompanions(entries)
            // The first of several names has the content, and only the walk knows which that is.
            for entry in entries where entry.kind == .file && entry.stamp.links == 1 {
                guard DatabaseFormat.isSize(entry.stamp.size) else { continue }
                let path = TreeWalk.join(folder, entry.name)
                if !known.contains(path) {
                    guard isNew(path), await look.tree.hasDatabase(at: path) else { continue }
                }
                found.append(Found(entry: entry, folder: folder, hasMore: companions.holdMore(than: entry.name)))
            }
        }
        return found
    }

    /// The roots and the databases of the last snapshot.
    private func lastFinds() async throws -> (roots: NamedPaths, databases: NamedPaths) {
        let series = task.series
        guard !task.forcesReading,
            let last = try await context.catalog.snapshots().last(where: { $0.series == series }),
            let root = try? await ManifestReader(context).root(of: last)
        else { return (NamedPaths([]), NamedPaths([])) }
        return (
            NamedPaths(last.roots.map { last.base.appending($0) }),
            NamedPaths(root.databases.map { last.base.appending($0.path) })
        )
    }
}

extension SourceTree {
    func hasDatabase(at path: SystemPath) async -> Bool {
        guard let file = try? await open(path),
            let start = try? await file.read(at: 0, count: DatabaseFormat.headerCount)
        else { return false }
        return DatabaseFormat.isDatabase(start)
    }
}
