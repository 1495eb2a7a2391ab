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
            !(await isWrittenBeside(file, cached)), let segments = try await storedSegments(of: cached)
        {
            links.note(path, read: entry.stamp)
            progress.update { $0.unchangedFiles += 1 }
            if rebundling.moves(cached), try await move(file, reading: small()) { return nil }
            add(file, size, segments)
            return nil
        }
        do {
            let content = size <= context.settings.chunkSizes.bundled ? await small() : nil
            let (taken, isDatabase) = try await take(file, content)
            guard let taken else { return true }
            links.note(path, read: taken.stamp)
            if let database = taken.database {
                let saved = SavedDatabase(path: path, size: taken.size, digest: database.digest)
                databases.append(saved)
                if file.cached?.database != saved.digest { newVersions.append(saved) }
            }
            // Holes were counted with it.
            let read = taken.runs.reduce(0) { $0 + Int64($1.length) }
            if read != size { progress.update { $0.countedBytes += read - size } }
            if taken.size == 0, let cached = file.cached, taken.stamp?.promisesContent(of: cached.stamp) == true {
                progress.update { $0.unchangedFiles += 1 }
            }
            let record = Item.Content.file(
                path, taken.attributes, size: taken.size, taken.runs, cache: cacheTarget(taken, of: file))
            items.append(Item(content: record))
            if let text = taken.note { report(system, text) }
            if taken.isTorn {
                report(system, "changed while it was being read; the saved copy may be inconsistent")
            }
            return isDatabase
        } catch let error as TreeError {
            if exceptions.streams.contains(system), let cached = file.cached,
                let segments = try await storedSegments(of: cached)
            {
                keep(segments, of: file, "\(error.description); the snapshot has the last good dump")
                return false
            }
            progress.update { $0.countedBytes -= size }
            // Programs delete their temporary files all the time.
            if error.kind == .vanished, !named.contains(system), await intake.tree.isGone(system) {
                progress.update { $0.files -= 1 }
            } else {
                report(system, error.description)
            }
            return false
        }
    }

    /// Takes what an earlier backup has of a file.
    private func add(_ file: File, _ size: Int64, _ segments: [Segment]) {
        items.append(Item(content: .cached(file.path, file.entry.attributes, size: size, segments)))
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
            let segments = if let cached = file.cached { try await storedSegments(of: cached) } else { [Segment]?.none }
            let pages = try await context.catalog.pages(of: entry.name, in: file.directory)
            let trusted = exceptions.forcesReading ? nil : segments
            let earlier = trusted.map {
                FileIntake.EarlierDatabase(segments: $0, pages: PageHashes(encoded: pages))
            }
            do {
                return (
                    try await intake.database(
                        entry, at: system, by: copier, earlier: earlier, breaks(in: file, borrowing: segments ?? [])),
                    true
                )
            } catch let error as DatabaseCopyError {
                if let segments, !pages.isEmpty {
                    keep(
                        segments, of: file,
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
                segments, of: file,
                "this database is now empty or has lost its header, so the snapshot has the last good version; "
                    + "to save the file as it is, back up once with --force-read")
            return (nil, true)
        }
        guard file.walkStart == nil || exceptions.streams.contains(system) else { throw LeftToWalk() }
        var breaks = breaks(in: file)
        switch content {
        case .success(let bytes)?: return (try await addToBundle(bytes, of: file), false)
        // It is not what was listed: take it as any file, as it is now.
        case .failure(let error)? where error.kind == .changed: break
        case .failure(let error)?: throw error
        case nil: breaks.earlier = try await earlierProgress(in: file)
        }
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
        return try await storedSegments(of: cached)
    }

    /// Puts the last good version of a database into the snapshot, and says why.
    private func keep(_ segments: [Segment], of file: File, _ reason: String) {
        report(file.system, reason)
        let size = segments.map(\.range.upperBound).max() ?? 0
        add(file, size, segments)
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

    // MARK: - Cache

    func cachedFiles(in directory: SystemPath, listed: Set<[UInt8]>?) async throws -> [[UInt8]: CachedFile] {
        let cached = exceptions.usesCache ? try await context.catalog.cached(in: directory) : []
        guard !cached.isEmpty else { return [:] }
        if let listed {
            let gone = cached.map(\.name).filter { !listed.contains($0) }
            if !gone.isEmpty { await manifest.forget(gone, in: directory) }
        }
        return Dictionary(cached.map { ($0.name, $0) }, uniquingKeysWith: { $1 })
    }

    /// The content of an unchanged file, if holders have all of its chunks.
    private func storedSegments(of file: CachedFile) async throws -> [Segment]? {
        guard let segments = try? FileContent.decode(file.content) else { return nil }
        return try await areStored(segments) ? segments : nil
    }

    func areStored(_ segments: [Segment]) async throws -> Bool {
        guard segments.allSatisfy({ epochs.contains($0.chunk.epoch) }) else { return false }
        // Nearly always none: small files share their chunks.
        let unknown = Set(segments.lazy.map(\.chunk.id).filter { [stored] in !stored.contains($0) })
        guard !unknown.isEmpty else { return true }
        let known = try await context.catalog.chunks(Array(unknown))
        guard known.count == unknown.count, try await context.areWithinReach(Array(known.values)) else { return false }
        if stored.count >= Self.storedMax { stored = [] }
        stored.formUnion(unknown)
        return true
    }

    /// False for a file that changed a moment before it was looked at: it may have changed again without its times telling.
    func isSettled(_ stamp: FileStamp, of file: File) -> Bool {
        let coarse = stamp.modifiedNanoseconds == 0 && stamp.changedNanoseconds == 0
        let newest = max(
            Self.moment(stamp.modifiedSeconds, stamp.modifiedNanoseconds),
            Self.moment(stamp.changedSeconds, stamp.changedNanoseconds))
        return !file.hasMore && file.seenAt.since(newest) > (coarse ? .seconds(2) : .milliseconds(100))
    }

    /// A file that is not settled is read again next time.
    private func cacheTarget(_ taken: TakenFile, of file: File) -> ManifestWriter.CacheTarget? {
        guard exceptions.usesCache, let stamp = taken.stamp else { return nil }
        let isSettled = taken.hasTrueSize && isSettled(stamp, of: file)
        // The pages of a database are worth remembering all the same, and so is the last good dump.
        guard isSettled || taken.database != nil || exceptions.streams.contains(file.system) else { return nil }
        let same = file.cached.flatMap {
            $0.database == nil && volumes[stamp].isUnchanged(stamp, since: $0.stamp) ? $0 : nil
        }
        return ManifestWriter.CacheTarget(
            directory: file.directory, name: file.entry.name,
            stamp: isSettled ? volumes[stamp].remembering(stamp) : stamp.promisingNothing,
            database: taken.database, former: same.flatMap { try? FileContent.decode($0.content) })
    }

    private static func moment(_ seconds: Int64, _ nanoseconds: UInt32) -> Timestamp {
        Timestamp(seconds: seconds).advanced(by: .nanoseconds(Int64(nanoseconds)))
    }
}
