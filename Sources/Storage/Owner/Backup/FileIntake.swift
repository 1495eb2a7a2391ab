import QuloudCore
import QuloudCrypto

/// What was read of one file.
struct TakenFile: Sendable {
    var spooled: SpooledSegments?
    /// Those after the spooled ones.
    let runs: [PendingSegment]
    let size: Int64
    let attributes: EntryAttributes
    /// What content and attributes belong to; nil when the file changed while it was read.
    let stamp: FileStamp?
    /// About the attributes.
    var note: String?
    var database: DatabaseTraces?
    /// The content may be a mix of several moments.
    var isTorn = false

    /// Its stamp tells the next run whether it has changed: not where the file system makes sizes up.
    var hasTrueSize: Bool { stamp?.size == size }
}

/// The end of a slice, which may come while a large file is read.
struct FileBreak: Sendable {
    /// Has what an earlier backup has read of the file as it was listed.
    var spool: SegmentSpool
    let isDue: @Sendable () -> Bool
    /// Ends the slice. The runs so far must be saved, or a prune could take their chunks.
    let take: @Sendable () async throws -> Void
}

/// Reads files for a backup, so that content and attributes are those of one moment, or the change is told.
struct FileIntake: Sendable {
    /// Bytes read of a large file at a time: what the cutter leaves over is copied once for each.
    static let readSize = 2 << 20
    /// Shorter ranges of a sparse file are appended to what is left over instead, which spares that copy.
    private static let shortRangeMax = 256 << 10

    let tree: any SourceTree
    let stage: SealingStage
    let bundle: BundleBuilder
    let cutter: Cutter
    /// Files up to this many bytes are bundled.
    let bundledMax: Int
    let progress: ProgressMeter<BackupProgress>
    /// For what reads a file without the tree.
    var places: [SourcePlace] = []

    /// - Parameter entry: as it was listed; when the file has changed since, its attributes are looked at again.
    func large(_ entry: SourceEntry, at path: SystemPath, _ breaks: FileBreak) async throws -> TakenFile {
        let file = try await tree.open(path)
        var (attributes, note) = (entry.attributes, String?.none)
        if file.stamp != entry.stamp { (attributes, note) = try await file.attributes() }
        let content = try await content(
            of: file, at: path, into: file.stamp == entry.stamp ? breaks.spool : breaks.spool.restarted, breaks)
        let (spooled, runs) = (content.spool.spooled, content.spool.runs)
        let now = try await file.currentStamp()
        // Some file systems state sizes that were never true.
        let size = content.endsEarly ? content.end : max(content.end, file.stamp.size)
        guard now != file.stamp else {
            return TakenFile(
                spooled: spooled, runs: runs, size: size, attributes: attributes, stamp: file.stamp, note: note)
        }
        var comparison = ContentComparison(file)
        // A new link or attribute moves only the change time.
        let isUnwritten =
            (now.size, now.modifiedSeconds, now.modifiedNanoseconds)
            == (file.stamp.size, file.stamp.modifiedSeconds, file.stamp.modifiedNanoseconds)
        let mayBeWhole = now.size > file.stamp.size || isUnwritten
        let isPrefix = mayBeWhole && !content.endsEarly ? try await has(content.spool, &comparison) : false
        // What was cut off while it was read is not made up for with zeros.
        let end = min(size, now.size)
        let hasFinalHole = await comparison.data(from: content.end, upTo: end).isEmpty
        return TakenFile(
            spooled: spooled, runs: runs, size: hasFinalHole ? max(content.end, end) : content.end,
            attributes: attributes,
            stamp: nil, note: note, isTorn: !isPrefix || !hasFinalHole)
    }

    /// Whether the file still has all that was read. Then it has at most grown, and the copy is a true state of it.
    private func has(_ spool: SegmentSpool, _ comparison: inout ContentComparison) async throws -> Bool {
        var tail: [Segment] = []
        for run in spool.runs { tail.append(try await run.settled()) }
        var reader = SegmentReader(spool.spooled, tail: tail)
        while case let segments = try await reader.next(ManifestRecord.segmentsMax), !segments.isEmpty {
            for segment in segments {
                guard await comparison.data(upTo: segment.fileOffset, thenAt: segment.range.upperBound).isEmpty,
                    await comparison.has(segment)
                else { return false }
            }
        }
        return true
    }

    private struct Content {
        var spool: SegmentSpool
        /// Behind the last byte that was read.
        var end: Int64 = 0
        /// There was less than the size said.
        var endsEarly = false
    }

    private func content(
        of file: any AttributedSourceFile, at path: SystemPath, into spool: SegmentSpool, _ breaks: FileBreak
    ) async throws -> Content {
        var cutting = FileCutter(cutter, path: path)
        var content = Content(spool: spool, end: spool.savedEnd)
        let skipped = spool.bytes
        if skipped > 0 {
            progress.update {
                $0.bytes += skipped
                $0.securedBytes += skipped
            }
        }
        // Some file systems give every file the size 0, and what is in it only to those who read.
        let ranges = file.stamp.size == 0 ? [0..<Int64.max] : try await file.dataRanges()
        for range in ranges where !content.endsEarly {
            var offset = max(range.lowerBound, content.end)
            while offset < range.upperBound {
                let count = Int(min(range.upperBound - offset, Int64(Self.readSize)))
                let isShort = count < Self.shortRangeMax
                let head = isShort ? [] : cutting.rest
                let bytes = try await file.read(at: offset, count: count, behind: head)
                let read = bytes.count - head.count
                if read == 0 {
                    content.endsEarly = file.stamp.size > 0
                    break
                }
                if isShort { cutting.append(bytes, at: offset) } else { cutting.take(bytes, at: offset) }
                offset += Int64(read)
                content.end = max(content.end, offset)
                self.count(read)
                let cuts = cutting.cuts(isEnd: false)
                for cut in cuts { try await submit(cut, into: &content.spool.runs) }
                if !cuts.isEmpty { try await content.spool.trim() }
                guard breaks.isDue() else { continue }
                try await content.spool.save()
                try await breaks.take()
            }
        }
        for cut in cutting.cuts(isEnd: true) { try await submit(cut, into: &content.spool.runs) }
        return content
    }

    func submit(_ cut: FileCutter.Cut, into runs: inout [PendingSegment]) async throws {
        let slot = try await stage.submit(cut.plaintext, source: cut.source, purpose: .data)
        var offset = 0
        for run in cut.runs {
            let start = cut.plaintext.startIndex + offset
            let digest =
                cut.runs.count == 1
                ? nil : cut.plaintext[start..<start + run.length].withUnsafeBytes { SHA256.tree($0) }
            runs.append(
                PendingSegment(
                    fileOffset: run.offset, length: run.length, slot: slot, chunkOffset: offset,
                    digest: digest))
            offset += run.length
        }
    }

    func count(_ bytes: Int) {
        progress.update {
            $0.bytes += Int64(bytes)
            $0.readBytes += Int64(bytes)
        }
    }
}
