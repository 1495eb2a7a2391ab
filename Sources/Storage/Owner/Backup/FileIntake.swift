import QuloudCore
import QuloudCrypto

/// What was read of one file.
struct TakenFile: Sendable {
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
    /// What an earlier backup has read of the file as it was listed.
    var earlier: [Segment] = []
    let isDue: @Sendable () -> Bool
    /// Gets the runs since the last break, at their places among all runs, and the stamp that they belong to.
    let take: @Sendable (ArraySlice<PendingSegment>, FileStamp?) async throws -> Void
}

/// Reads files for a backup, so that content and attributes are those of one moment, or the change is told.
struct FileIntake: Sendable {
    /// Bytes read of a large file at a time: what the cutter leaves over is copied once for each.
    static let readSize = 2 << 20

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
            of: file, at: path, after: file.stamp == entry.stamp ? breaks.earlier : [], breaks)
        let now = try await file.currentStamp()
        // Some file systems state sizes that were never true.
        let size = content.endsEarly ? content.end : max(content.end, file.stamp.size)
        guard now != file.stamp else {
            return TakenFile(runs: content.runs, size: size, attributes: attributes, stamp: file.stamp, note: note)
        }
        var comparison = ContentComparison(file)
        // A new link or attribute moves only the change time.
        let isUnwritten =
            (now.size, now.modifiedSeconds, now.modifiedNanoseconds)
            == (file.stamp.size, file.stamp.modifiedSeconds, file.stamp.modifiedNanoseconds)
        let mayBeWhole = now.size > file.stamp.size || isUnwritten
        let isPrefix = mayBeWhole && !content.endsEarly ? try await has(content.runs, &comparison) : false
        // What was cut off while it was read is not made up for with zeros.
        let end = min(size, now.size)
        let hasFinalHole = await comparison.data(from: content.end, upTo: end).isEmpty
        return TakenFile(
            runs: content.runs, size: hasFinalHole ? max(content.end, end) : content.end, attributes: attributes,
            stamp: nil, note: note, isTorn: !isPrefix || !hasFinalHole)
    }

    /// Whether the file still has all that was read. Then it has at most grown, and the copy is a true state of it.
    private func has(_ runs: [PendingSegment], _ comparison: inout ContentComparison) async throws -> Bool {
        for run in runs {
            let segment = try await run.settled()
            guard await comparison.data(upTo: segment.fileOffset, thenAt: segment.range.upperBound).isEmpty,
                await comparison.has(segment)
            else { return false }
        }
        return true
    }

    private struct Content {
        var runs: [PendingSegment] = []
        /// Behind the last byte that was read.
        var end: Int64 = 0
        /// There was less than the size said.
        var endsEarly = false
    }

    private func content(
        of file: any AttributedSourceFile, at path: SystemPath, after earlier: [Segment], _ breaks: FileBreak
    ) async throws -> Content {
        var cutting = FileCutter(cutter, path: path)
        var content = Content(runs: earlier.map(PendingSegment.init), end: earlier.last?.range.upperBound ?? 0)
        var saved = earlier.count
        let skipped = earlier.reduce(0) { $0 + Int64($1.length) }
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
                let rest = cutting.rest
                let bytes = try await file.read(at: offset, count: count, behind: rest)
                let read = bytes.count - rest.count
                if read == 0 {
                    content.endsEarly = file.stamp.size > 0
                    break
                }
                cutting.take(bytes, at: offset)
                offset += Int64(read)
                content.end = max(content.end, offset)
                self.count(read)
                for cut in cutting.cuts(isEnd: false) { try await submit(cut, into: &content.runs) }
                guard breaks.isDue() else { continue }
                try await breaks.take(content.runs[saved...], file.stamp)
                saved = content.runs.count
            }
        }
        for cut in cutting.cuts(isEnd: true) { try await submit(cut, into: &content.runs) }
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
