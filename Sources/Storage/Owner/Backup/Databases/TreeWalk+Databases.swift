import QuloudCore

/// Databases are read before the walk begins. Their entries wait until it comes to their places in the manifest.
extension TreeWalk {
    /// What was read of a database ahead of the walk.
    struct EarlyFile {
        let items: [Item]
        let databases: [SavedDatabase]
        let newVersions: [SavedDatabase]
        /// See `visitFile`.
        let isDatabase: Bool?
        let files: Int
        let bytes: Int64
    }

    /// The file has to be saved as it is, and thus together with its log.
    struct LeftToWalk: Error {}

    /// - Parameter start: the first entry of the walk.
    func readEarly(_ found: [DatabaseSearch.Found], before start: TreePath, seenAt: Timestamp) async throws {
        for database in found {
            try Task.checkCancellation()
            let (entry, folder) = (database.entry, database.folder)
            let system = Self.join(folder, entry.name)
            guard early[system] == nil, let path = TreePath(Array(system.dropFirst())) else { continue }
            if checkpoints.slices.isDue { try await endSlice(at: WalkPlace(next: start, counts: BackupProgress())) }
            let cached = try await cachedFiles(of: Listing(entries: [entry]), in: folder)
            volumes = await volumes.including([entry], in: folder, of: intake.tree)
            try await readEarly(
                File(
                    entry: entry, path: path, system: system, directory: folder, cached: cached[entry.name],
                    hasMore: database.hasMore, seenAt: seenAt, walkStart: start))
        }
        try await bundle.close()
    }

    private func readEarly(_ file: File) async throws {
        let before = progress.value
        do {
            let isDatabase = try await visitFile(file) {
                await intake.tree.read([file.entry], in: file.directory).first ?? .failure(.isChanged)
            }
            let after = progress.value
            early[file.system] = EarlyFile(
                items: items, databases: databases, newVersions: newVersions, isDatabase: isDatabase,
                files: after.files - before.files, bytes: after.bytes - before.bytes)
            items = []
            databases = []
            newVersions = []
        } catch is LeftToWalk {
            progress.update { ($0.files, $0.bytes) = (before.files, before.bytes) }
        }
    }

    /// Adds the file to the manifest: what was read of it early, or else what it has now. See `visitFile`.
    func arrive(at file: File, small: () async -> Result<[UInt8], TreeError>) async throws -> Bool? {
        guard let read = early.removeValue(forKey: file.system) else { return try await visitFile(file, small: small) }
        items += read.items
        databases += read.databases
        newVersions += read.newVersions
        return read.isDatabase
    }

    /// The counts without the files that still wait.
    func withoutEarly(_ counts: BackupProgress) -> BackupProgress {
        early.values.reduce(into: counts) { counts, file in
            counts.files = max(counts.files - file.files, 0)
            counts.bytes = max(counts.bytes - file.bytes, 0)
        }
    }

    /// What a prune must keep although no entry of the manifest leads to it yet.
    func earlyChunks() async throws -> [ChunkID] {
        var chunks: Set<ChunkID> = []
        for item in early.values.flatMap(\.items) {
            switch item.content {
            // The rows of the `ResumeLog` speak for spooled segments.
            case .file(_, _, _, let runs, _), .spooled(_, _, _, _, let runs, _), .more(let runs):
                for run in runs { chunks.insert(try await run.settled().chunk.id) }
            case .cached(_, _, _, let segments): chunks.formUnion(segments.map(\.chunk.id))
            case .record: break
            }
        }
        return chunks.sorted()
    }
}
