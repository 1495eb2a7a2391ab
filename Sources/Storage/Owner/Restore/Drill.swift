import QuloudCore
import QuloudCrypto

/// What a drill found.
package struct DrillResult: Sendable, Equatable {
    package var files = 0
    package var bytes: Int64 = 0
    /// Those of the files that are unchanged on this machine, and were compared byte by byte.
    package var compared = 0
    /// That did not come back, or not as they are.
    package var failed: [TreePath] = []
    /// That came back, but have other content on this machine although their size and times are unchanged.
    package var differing: [TreePath] = []
    /// From the beginning until the first file was whole.
    package var firstFile: Duration?
}

/// Restores files drawn at random as after the loss of this machine: list of files and content come from holders, whatever is kept here.
/// Nothing is written: what arrives is compared with the files that are there.
package struct Drill: Sendable {
    /// Of larger files only some ranges are fetched: a drill is to cost little, so that it is done often.
    private let wholeSizeMax: Int64

    private let context: OwnerContext
    private let tree: any SourceTree
    private let observer: Observer

    package init(
        _ context: OwnerContext, tree: any SourceTree, wholeSizeMax: Int64 = 256 << 20, observer: @escaping Observer
    ) {
        self.wholeSizeMax = wholeSizeMax
        var settings = context.settings
        settings.usesKeptChunks = false
        self.context = context.with(settings)
        self.tree = tree
        self.observer = observer
    }

    /// Takes `count` files at random, and those that earlier drills found fault with. Checks that dumps are complete.
    package func run(_ snapshot: Snapshot, files count: Int) async throws -> DrillResult {
        let start = context.time.uptime
        var record = try await context.observed(DrillRecord.self, of: snapshot.series) ?? DrillRecord()
        var sample = DrillSample(count: count, besides: Set((record.failed + record.differing).prefix(Self.retriedMax)))
        var ends = DumpEnds(of: snapshot)
        try await ManifestReader(context).records(of: snapshot) { records in
            for record in records {
                sample.note(record, context.entropy)
                ends.note(record)
            }
        }
        let files = sample.finish(context.entropy)
        let time = context.time
        let target = ComparingTree(tree, base: snapshot.base) { time.uptime - start }
        let whole = files.filter { $0.size <= wholeSizeMax }.map(\.path)
        if !whole.isEmpty {
            _ = try await Restore(context, target: target, observer: observer).run(snapshot, select: whole)
        }
        for file in files where file.size > wholeSizeMax { try await restoreRanges(of: file, into: target) }
        let outcome = target.outcome
        var result = DrillResult(
            files: outcome.whole.count, bytes: outcome.bytes, compared: outcome.compared,
            failed: files.map(\.path).filter { !outcome.whole.contains($0) }, firstFile: outcome.firstFile)
        for file in files where outcome.differing.contains(file.path) { try await judge(file, of: snapshot, &result) }
        for dump in ends.dumps where !result.failed.contains(dump.path) {
            guard let problem = try await problem(of: dump) else { continue }
            guard !dump.mayBeEdited else {
                observer(.note(Note(.backupDoubtful, subject: dump.path.description, problem)))
                continue
            }
            if outcome.whole.contains(dump.path) { result.files -= 1 }
            result.failed.append(dump.path)
            observer(.note(Note(.fileUnrestored, subject: dump.path.description, problem)))
        }
        (record.failed, record.differing) = (result.failed, result.differing)
        try await context.keep(record, of: snapshot.series)
        return result
    }

    /// An outage fails every file of a drill, and must not make each later drill longer.
    private static let retriedMax = 100

    private func content(of segment: Segment) async throws -> [UInt8] {
        try await ChunkFetcher(context).content(of: segment)
    }

    /// A dump that was cut off comes back exactly as it was saved, and may load without an error.
    private func problem(of dump: DumpEnds.Dump) async throws -> String? {
        do {
            if !dump.isOfServer {
                guard let first = dump.first, DumpFormat.isStart(try await content(of: first)) else { return nil }
            }
            var end: [UInt8] = []
            for segment in dump.last.reversed() where end.count < DumpFormat.endSize {
                end = try await content(of: segment) + end
            }
            guard !DumpFormat.isEnd(end) else { return nil }
            return
                "this dump is incomplete: it lacks its program's closing comment; dump the database and back up again"
        } catch  where error is ChunkUnavailable || error is ManifestError || error is SealError {
            return Failure(explaining: error).message
        }
    }

    private func restoreRanges(of file: DrillSample.File, into target: ComparingTree) async throws {
        let compared = await target.makeFile(file.path, size: file.size, continuing: nil)
        do {
            for segment in file.segments.items {
                let bytes = try await content(of: segment)
                try await compared.write(bytes, from: 0, count: bytes.count, at: segment.fileOffset)
            }
            _ = try await compared.finish(size: file.size, attributes: file.attributes)
        } catch  where error is ChunkUnavailable || error is ManifestError || error is SealError {
            observer(.note(Note(.fileUnrestored, subject: file.path.description, Failure(explaining: error).message)))
        }
    }

    /// For a file that differs under the same size and mtime. Programs set an mtime back, but none can set a ctime.
    private func judge(_ file: DrillSample.File, of snapshot: Snapshot, _ result: inout DrillResult) async throws {
        let (folder, name) = (snapshot.base.appending(file.path.parent), Array(file.path.name))
        guard let cached = try await context.catalog.cached([name], in: folder)[name],
            cached.database == nil, let local = try? await tree.open(snapshot.base.appending(file.path)),
            local.stamp.promisesContent(of: cached.stamp)
        else { return }
        var parts = CachedSegments(of: cached, in: folder, context.catalog)
        var unmatched = file.segments.items
        var segments = file.size > wholeSizeMax ? file.segments.items : []
        while let part = try await parts.next() {
            unmatched.removeAll { part.contains(where: $0.hasContent) }
            if file.size <= wholeSizeMax { segments += part }
        }
        guard parts.isComplete, unmatched.isEmpty else { return }
        let comparison = ContentComparison(local)
        for segment in segments where await !comparison.has(segment) {
            return result.differing.append(file.path)
        }
        // The file is as it was saved, so what came back is wrong.
        result.files -= 1
        result.failed.append(file.path)
        observer(
            .note(
                Note(.fileUnrestored, subject: file.path.description, "the restored data differs from the saved file")))
    }
}
