import QuloudCore

/// What a walk does with the files it finds: takes over what is unchanged, and reads the rest.
extension TreeWalk {
    /// A file on its way into the snapshot.
    struct File {
        let entry: SourceEntry
        let path: TreePath
        let system: SystemPath
        let directory: SystemPath
        let cached: CachedFile?
        /// What belongs to it may be in a file beside it.
        let hasMore: Bool
        /// Before it was looked at.
        let seenAt: Timestamp
        /// The first entry of the walk, if the file is read ahead of it.
        var walkStart: TreePath?
    }

    /// - Returns: whether it is a database that is in the snapshot as it was at one moment; `nil` for an unchanged file or a link, of which that is not known.
    func visitFile(
        _ file: File, small: () async -> Result<[UInt8], TreeError>
    ) async throws -> Bool? {
        let (entry, path, system) = (file.entry, file.path, file.system)
        // A log belongs to one name of a database: under another one it was copied without it.
        if let original = links.original(of: entry.stamp), !(await isDatabaseWithMore(file)) {
            items.append(Item(content: .record(.hardLink(path, original: original))))
            return nil
        }
        progress.update { $0.files += 1 }
        let size = entry.stamp.size
        if !file.hasMore, let cached = file.cached,
            exceptions.isUnchanged(entry, in: file.directory, cached, on: volumes),
            !(await isWrittenBeside(file, cached)), let content = try await storedContent(of: file)
        {
            links.note(path, read: entry.stamp)
            progress.update { $0.unchangedFiles += 1 }
            if rebundling.moves(cached), try await move(file, reading: small()) { return nil }
            add(file, size, content)
            return nil
        }
        let bytesBefore = progress.value.bytes
        do {
            let content = size <= context.settings.chunkSizes.bundled ? await small() : nil
            let (taken, isDatabase) = try await take(file, content)
            guard let taken else { return true }
            add(file, taken)
            return isDatabase
        } catch let error as TreeError {
            discardBytes(after: bytesBefore)
            if exceptions.streams.contains(system), let content = try await storedContent(of: file) {
                keep(content, of: file, "\(error.description); the snapshot has the last good dump")
                return false
            }
            progress.update {
                $0.files -= 1
                $0.countedBytes -= size
            }
            // Programs delete their temporary files all the time.
            if error.kind == .vanished, !named.contains(system), await intake.tree.isGone(system) { return false }
            report(system, error.description)
            return false
        }
    }

    /// Takes a failed read out of the snapshot's size. It may be uploaded already, so it stays in the total of the work.
    private func discardBytes(after kept: Int64) {
        progress.update {
            $0.countedBytes += $0.bytes - kept
            $0.bytes = kept
        }
    }

    /// Takes what was read of a file.
    private func add(_ file: File, _ taken: TakenFile) {
        let (path, size) = (file.path, file.entry.stamp.size)
        links.note(path, read: taken.stamp)
        if let database = taken.database {
            let saved = SavedDatabase(path: path, size: taken.size, digest: database.digest)
            databases.append(saved)
            if file.cached?.database != saved.digest { newVersions.append(saved) }
        }
        // A file counts with its whole length, as it does when it is unchanged.
        let read = taken.runs.reduce(taken.spooled?.bytes ?? 0) { $0 + Int64($1.length) }
        let holes = max(taken.size - read, 0)
        if holes > 0 || taken.size != size {
            progress.update {
                $0.bytes += holes
                $0.securedBytes += holes
                $0.holeBytes += holes
                $0.countedBytes += taken.size - size
            }
        }
        if taken.size == 0, let cached = file.cached, taken.stamp?.promisesContent(of: cached.stamp) == true {
            progress.update { $0.unchangedFiles += 1 }
        }
        let cache = cacheTarget(taken, of: file)
        let record: Item.Content =
            if let spooled = taken.spooled {
                .spooled(path, taken.attributes, size: taken.size, spooled, taken.runs, cache: cache)
            } else {
                .file(path, taken.attributes, size: taken.size, taken.runs, cache: cache)
            }
        items.append(Item(content: record))
        if let text = taken.note { report(file.system, text) }
        if taken.isTorn { report(file.system, "changed while it was being read; the saved copy may be inconsistent") }
    }

    /// Takes what an earlier backup has of a file.
    private func add(_ file: File, _ size: Int64, _ content: EarlierContent) {
        let (path, attributes) = (file.path, file.entry.attributes)
        if let spooled = content.spooled {
            let rest = content.segments.map(PendingSegment.init)
            items.append(Item(content: .spooled(path, attributes, size: size, spooled, rest, cache: nil)))
        } else {
            items.append(Item(content: .cached(path, attributes, size: size, content.segments)))
        }
        if let digest = file.cached?.database {
            databases.append(SavedDatabase(path: file.path, size: size, digest: digest))
        }
        progress.update {
            $0.bytes += size
            $0.securedBytes += size
        }
    }

    /// - Parameter content: of a small file.
    /// - Returns: `nil` when the file is a database of which there is no good copy now, and the last one stays.
    private func take(
        _ file: File, _ content: Result<[UInt8], TreeError>?
    ) async throws -> (taken: TakenFile?, isDatabase: Bool) {
        let (entry, system) = (file.entry, file.system)
        // What a pipe brings can be read once: it has no size, and every database has one.
        if entry.stamp.size > 0, exceptions.copiesDatabases, let copier = context.databases,
            await isDatabase(system, content)
        {
            let segments = try await storedSegments(of: file)
            let pages = try await context.catalog.pages(of: entry.name, in: file.directory)
            let trusted = exceptions.forcesReading ? nil : segments
            let earlier = trusted.map {
                FileIntake.EarlierDatabase(segments: $0, pages: PageHashes(encoded: pages))
            }
            let bytesBefore = progress.value.bytes
            do {
                return (
                    try await intake.database(
                        entry, at: system, by: copier, earlier: earlier, breaks(in: file, borrowing: segments ?? [])),
                    true
                )
            } catch let error as DatabaseCopyError {
                discardBytes(after: bytesBefore)
                if let segments, !pages.isEmpty {
                    keep(
                        EarlierContent(segments), of: file,
                        "cannot make a consistent copy of this database, so the snapshot has the last good one: "
                            + "\(error)")
                    return (nil, true)
                }
                guard file.walkStart == nil else { throw LeftToWalk() }
                report(
                    system,
                    "cannot make a consistent copy of this database, so it was saved as a plain file and may not "
                        + "open: \(error)")
            }
        } else if let segments = try await formerDatabase(file, content) {
            keep(
                EarlierContent(segments), of: file,
                "this database is now empty or has lost its header, so the snapshot has the last good version; "
                    + "to save the file as it is, back up once with --force-read")
            return (nil, true)
        }
        guard file.walkStart == nil || exceptions.streams.contains(system) else { throw LeftToWalk() }
        switch content {
        case .success(let bytes)?: return (try await addToBundle(bytes, of: file), false)
        // It is not what was listed: take it as any file, as it is now.
        case .failure(let error)? where error.kind == .changed: break
        case .failure(let error)?: throw error
        case nil: break
        }
        var breaks = breaks(in: file)
        if content == nil { try await resume(file, in: &breaks.spool) }
        return (try await intake.large(entry, at: system, breaks), false)
    }

    /// The last good version of a file that was a database at the last backup, and is none now.
    private func formerDatabase(_ file: File, _ content: Result<[UInt8], TreeError>?) async throws -> [Segment]? {
        guard exceptions.copiesDatabases, context.databases != nil, !exceptions.forcesReading,
            let cached = file.cached, cached.database != nil
        else { return nil }
        // A file that cannot be read is reported as that.
        if case .failure? = content { return nil }
        if content == nil, (try? await intake.tree.open(file.system)) == nil { return nil }
        return try await storedSegments(of: file)
    }

    /// Puts the last good version of a database into the snapshot, and says why.
    private func keep(_ content: EarlierContent, of file: File, _ reason: String) {
        report(file.system, reason)
        let size = content.end
        add(file, size, content)
        progress.update { $0.countedBytes += size - file.entry.stamp.size }
    }

    private func isDatabase(_ path: SystemPath, _ content: Result<[UInt8], TreeError>?) async -> Bool {
        // What changed since it was listed was not read.
        guard case .success(let bytes)? = content else { return await intake.isDatabase(at: path) }
        return DatabaseFormat.isDatabase(bytes)
    }

    /// Whether there is more to a database whose file is as it was. What lies beside it may be left out of the backup, or was gone when the folder
    /// was looked at, because it was written into the file just then.
    private func isWrittenBeside(_ file: File, _ cached: CachedFile) async -> Bool {
        guard cached.database != nil, exceptions.copiesDatabases, context.databases != nil else { return false }
        for log in DatabaseCompanions.logs(of: file.system) {
            if let entry = try? await intake.tree.entry(at: log), entry.kind == .file, entry.stamp.size > 0 {
                return true
            }
        }
        return (try? await intake.tree.entry(at: file.system))?.stamp != file.entry.stamp
    }

    private func isDatabaseWithMore(_ file: File) async -> Bool {
        file.hasMore ? await intake.isDatabase(at: file.system) : false
    }
}
