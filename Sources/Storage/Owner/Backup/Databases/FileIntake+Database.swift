import QuloudCore
import QuloudCrypto

/// Databases are taken from a copy of one moment. Of the pages only those are placed that the last version did not have: the others are segments
/// of the same chunks, so that audits, healing, restores and forgetting know nothing of databases.
extension FileIntake {
    func isDatabase(at path: SystemPath) async -> Bool { await tree.hasDatabase(at: path) }

    /// What the last backup has of a database.
    struct EarlierDatabase: Sendable {
        let segments: [Segment]
        let pages: PageHashes?
    }

    /// - Parameter entry: as it was listed.
    /// - Returns: with the stamp of the entry: what was written since is in the copy, too, and changes the stamp.
    func database(
        _ entry: SourceEntry, at path: SystemPath, by copier: any DatabaseCopier, earlier: EarlierDatabase?,
        _ breaks: FileBreak
    ) async throws -> TakenFile {
        let copy = try await copier.copy(places.location(of: path))
        let size = copy.file.stamp.size
        var taken: TakenFile
        if size <= bundledMax {
            let warning = try await copy.check()
            let bytes = try await copy.file.read(at: 0, count: Int(size))
            count(bytes.count)
            let run = try await bundle.add(bytes, digest: SHA256.tree(bytes), path: path, lifespan: .long)
            taken = TakenFile(runs: [run], size: size, attributes: entry.attributes, stamp: entry.stamp, note: warning)
            taken.database = DatabaseTraces(
                digest: SHA256.hash(bytes), pages: PageHashes(pageSize: copy.pageSize, size: 0))
        } else {
            // Both read all of it. If it is damaged, what was placed meanwhile is let go of by the next `prune`.
            async let check = copy.check()
            let (runs, traces) = try await pages(of: copy, at: path, earlier: earlier, breaks)
            let warning = try await check
            taken = TakenFile(runs: runs, size: size, attributes: entry.attributes, stamp: entry.stamp, note: warning)
            taken.database = traces
        }
        // A check that was cancelled looks like one that failed.
        try Task.checkCancellation()
        return taken
    }

    private func pages(
        of copy: DatabaseCopy, at path: SystemPath, earlier: EarlierDatabase?, _ breaks: FileBreak
    ) async throws -> (runs: [PendingSegment], traces: DatabaseTraces) {
        let size = copy.file.stamp.size
        var whole = SHA256Hasher()
        var hashes = PageHashes(pageSize: copy.pageSize, size: size)
        var reuse = PageReuse(earlier?.segments ?? [])
        var cutting = FileCutter(cutter, path: path)
        // Never trimmed, because the reused segments are sorted in at the end.
        var spool = breaks.spool.restarted
        let unit = hashes.unit
        var following = try await PageStep(of: copy.file, at: 0, unit: unit)
        while !following.bytes.isEmpty {
            let step = following
            // On the other core.
            async let next = PageStep(of: copy.file, at: step.end, unit: unit)
            whole.update(step.bytes)
            hashes.append(step.hashes)
            var (changed, ranges) = (Array(cutting.rest), [Range<Int64>]())
            func isKept(_ range: Range<Int64>) -> Bool {
                guard let pages = earlier?.pages else { return false }
                return hashes.has(at: range.lowerBound, as: pages) && reuse.has(range)
            }
            for (range, isKept) in step.runs(isKept) {
                if isKept {
                    reuse.keep(step[range], at: range.lowerBound)
                } else {
                    changed += step[range]
                    ranges.join(range)
                }
            }
            let more = changed.count - cutting.rest.count
            count(more)
            countKept(step.bytes.count - more)
            cutting.take(changed, of: ranges)
            for cut in cutting.cuts(isEnd: false) { try await submit(cut, into: &spool.runs) }
            following = try await next
            guard breaks.isDue() else { continue }
            try await spool.save()
            try await breaks.take()
        }
        for cut in cutting.cuts(isEnd: true) { try await submit(cut, into: &spool.runs) }
        let runs = spool.runs + reuse.runs()
        let digest = whole.finalize()
        let traces = DatabaseTraces(digest: digest, pages: hashes)
        return (runs.sorted { $0.fileOffset < $1.fileOffset }, traces)
    }

    private func countKept(_ bytes: Int) {
        guard bytes > 0 else { return }
        progress.update {
            $0.bytes += Int64(bytes)
            $0.readBytes += Int64(bytes)
            $0.securedBytes += Int64(bytes)
        }
    }
}

extension [Range<Int64>] {
    /// Adds a range behind all others, to the last one where they meet.
    mutating func join(_ range: Range<Int64>) {
        if let last, last.upperBound == range.lowerBound {
            self[count - 1] = last.lowerBound..<range.upperBound
        } else {
            append(range)
        }
    }
}
