import QuloudCore

extension SnapshotCensus {
    init(_ snapshot: Snapshot, in context: OwnerContext, _ counter: CopyCounter) async throws {
        self.init()
        do {
            try await count(snapshot, context, counter)
        } catch  where error is ChunkUnavailable || error is ManifestError {
            (content, databases, isExact) = (try await counter.catalogCensus(), [:], false)
            // A restore has to fetch the manifest, too.
            content.add(try await counter.census(of: [snapshot.manifest]))
        }
    }

    private mutating func count(_ snapshot: Snapshot, _ context: OwnerContext, _ counter: CopyCounter) async throws {
        let reader = ManifestReader(context)
        let root = try await reader.root(of: snapshot)
        manifest = try await counter.census(of: [snapshot.manifest] + root.parts.joined())
        for database in root.databases { databases[database.path] = CopyCensus() }
        var (counted, path) = (ChunkMarks(), TreePath.base)
        for part in root.parts {
            var (refs, ofDatabases): ([ChunkID: ChunkRef], [TreePath: [ChunkRef]]) = ([:], [:])
            for record in try await reader.records(in: part) {
                path = record.path ?? path
                for segment in record.segments { refs[segment.chunk.id] = segment.chunk }
                if databases[path] != nil { ofDatabases[path, default: []] += record.segments.map(\.chunk) }
            }
            for (id, number) in try await context.catalog.numbers(of: Array(refs.keys)) where !counted.insert(number) {
                refs[id] = nil
            }
            content.add(try await counter.census(of: Array(refs.values)))
            for (path, chunks) in ofDatabases { databases[path]?.add(try await counter.census(of: chunks)) }
        }
    }
}
