import QuloudCore

/// What a walk takes from the file cache.
extension TreeWalk {
    /// The content that an earlier backup has of a file.
    struct EarlierContent {
        var spooled: SpooledSegments?
        /// Those after the spooled ones.
        var segments: [Segment]
        /// Behind the last segment.
        var end: Int64

        init(_ segments: [Segment]) {
            self.segments = segments
            end = segments.lazy.map(\.range.upperBound).max() ?? 0
        }
    }

    /// What is remembered of the entries. The cache forgets the files in the listing's range that the folder lacks.
    func cachedFiles(of listing: Listing, in directory: SystemPath) async throws -> [[UInt8]: CachedFile] {
        guard exceptions.usesCache else { return [:] }
        guard let names = listing.names else {
            return try await context.catalog.cached(listing.entries.map(\.name), in: directory)
        }
        var files: [[UInt8]: CachedFile] = [:]
        var from: [UInt8]? = listing.from
        while let first = from {
            // One more than a page of names, which as a rule shows where the range ends.
            let limit = NameList.pageSize + 1
            let page = try await context.catalog.cached(in: directory, from: first, limit: limit)
            let inRange = page.prefix { listing.reaches($0.name) }
            var gone: [[UInt8]] = []
            for file in inRange {
                if names.contains(file.name) { files[file.name] = file } else { gone.append(file.name) }
            }
            if !gone.isEmpty { try await manifest.forget(gone, in: directory) }
            from = inRange.count == limit ? inRange.last?.nextName : nil
        }
        return files
    }

    /// The cached content of a file, if holders have all of its chunks.
    func storedContent(of file: File) async throws -> EarlierContent? {
        guard let cached = file.cached else { return nil }
        guard cached.isContinued else { return try await storedSegments(of: file).map(EarlierContent.init) }
        // First, because spooling replaces what an interrupted backup has read of the file.
        var parts = CachedSegments(of: cached, in: file.directory, context.catalog)
        while let segments = try await parts.next() {
            guard try await mayTakeOver(segments) else { return nil }
        }
        guard parts.isComplete else { return nil }
        // A copy, because another backup may replace the entry before the manifest has it.
        var spool = SegmentSpool(for: file.path, stamp: nil, log: checkpoints.log, catalog: context.catalog)
        parts = CachedSegments(of: cached, in: file.directory, context.catalog)
        while let segments = try await parts.next() { try await spool.add(stored: segments) }
        guard parts.isComplete else { return nil }
        var rest: [Segment] = []
        for run in spool.runs { rest.append(try await run.settled()) }
        var content = EarlierContent(rest)
        content.spooled = spool.spooled
        content.end = max(content.end, spool.savedEnd)
        return content
    }

    /// The same in memory, as the next version of a database needs it.
    func storedSegments(of file: File) async throws -> [Segment]? {
        guard let cached = file.cached else { return nil }
        let segments =
            if cached.isContinued {
                try await CachedSegments(of: cached, in: file.directory, context.catalog).all()
            } else {
                try? FileContent.decode(cached.content)
            }
        guard let segments else { return nil }
        return try await mayTakeOver(segments) ? segments : nil
    }

    /// See `OwnBundles`.
    private func mayTakeOver(_ segments: [Segment]) async throws -> Bool {
        guard try await areStored(segments) else { return false }
        return !segments.contains { $0.length < $0.chunk.plainSize && foreign.contains($0.chunk.id) }
    }

    func areStored(_ segments: [Segment]) async throws -> Bool {
        guard segments.allSatisfy({ epochs.contains($0.chunk.epoch) }) else { return false }
        // Nearly always none: small files share their chunks.
        let unknown = Set(segments.lazy.map(\.chunk.id).filter { [stored] in !stored.contains($0) })
        guard !unknown.isEmpty else { return true }
        let known = try await context.catalog.chunks(Array(unknown))
        guard known.count == unknown.count, try await context.areWithinReach(Array(known.values)) else { return false }
        guard known.values.allSatisfy({ $0.reach.covers(context.settings.reach) }) else { return false }
        let others = try await ownBundles.foreign(among: Array(known.values))
        if stored.count >= Self.storedMax { (stored, foreign) = ([], foreign.intersection(segments.map(\.chunk.id))) }
        foreign.formUnion(others)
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
    func cacheTarget(_ taken: TakenFile, of file: File) -> ManifestWriter.CacheTarget? {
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
            database: taken.database, former: same)
    }

    private static func moment(_ seconds: Int64, _ nanoseconds: UInt32) -> Timestamp {
        Timestamp(seconds: seconds).advanced(by: .nanoseconds(Int64(nanoseconds)))
    }
}
