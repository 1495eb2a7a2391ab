import QuloudCore
import QuloudCrypto

/// Takes entries out of snapshots, one snapshot after the other. Files that shared a chunk with them are packed again, so
/// that the next prune releases every byte of them.
package actor Rewrite {
    private struct Place: Hashable {
        let chunk: ChunkID
        let range: Range<Int>
        let epoch: EpochID
        let audience: Audience
    }

    /// Snapshots that may share a bundle; see `OwnBundles`.
    private struct Audience: Hashable {
        let reach: Reach
        let series: Series?

        init(_ snapshot: Snapshot) {
            reach = snapshot.notes.reach
            series = reach.includesMembers ? nil : snapshot.series
        }
    }

    private let context: OwnerContext
    private let survey: RewriteSurvey
    private let plain: PlainChunks
    /// So that all snapshots share the new bundles.
    private var repacked: [Place: PendingSegment] = [:]

    package init(_ context: OwnerContext, tree: any SourceTree, after survey: RewriteSurvey) {
        (self.context, self.survey, plain) = (context, survey, PlainChunks(context, tree: tree))
    }

    /// The roots that a snapshot would keep.
    package nonisolated func roots(of snapshot: Snapshot) async throws -> [TreePath] {
        var kept = Set(snapshot.roots)
        try await ManifestReader(context).records(of: snapshot, around: snapshot.roots) { records in
            for record in records {
                guard let path = record.path, kept.contains(path), survey.removes(record, from: snapshot) else {
                    continue
                }
                kept.remove(path)
            }
        }
        return snapshot.roots.filter(kept.contains)
    }

    /// Makes the next backup read again what lies in a shared chunk. It comes first: a backup must not bring such a chunk back.
    package func forgetCached() async throws {
        guard !survey.shared.isEmpty else { return }
        for try await directories in context.catalog.directoryPages(of: 256) {
            for directory in directories {
                for try await files in context.catalog.filePages(in: directory) {
                    var stale: [[UInt8]] = []
                    for file in files where try await isInSharedChunk(file, in: directory) { stale.append(file.name) }
                    guard !stale.isEmpty else { continue }
                    try await context.catalog.apply([CacheChange(directory: directory, changed: [], removed: stale)])
                }
            }
        }
    }

    private func isInSharedChunk(_ file: CachedFile, in directory: SystemPath) async throws -> Bool {
        var parts = CachedSegments(of: file, in: directory, context.catalog)
        while let segments = try await parts.next() {
            if segments.contains(where: { survey.shared.contains($0.chunk.id) }) { return true }
        }
        return false
    }

    /// - Parameter settings: how the snapshot's chunks are to lie.
    package func run(_ finding: RewriteSurvey.Finding, keeping roots: [TreePath], with settings: OwnerSettings)
        async throws
    {
        var settings = settings
        settings.reach = finding.snapshot.notes.reach
        let (context, snapshot) = (context.with(settings), finding.snapshot)
        let name = try await context.vaults.all().epochs.first { $0.id == snapshot.manifest.epoch }?.name
        let run = try await PlacingRun(context, vault: try await context.vaults.current(name ?? KeyRing.usual))
        let writer = HistoryWriter(context)
        let (draft, _) = try await run.placing {
            let (manifest, removed) = try await self.write(finding, through: run.stage)
            return try await writer.draft(
                .rewrite(snapshot.id, manifest: manifest, roots: roots, removed), through: run.stage)
        }
        try await HeadKeeper(context).spread(writer.finish(draft).head)
    }

    private func write(_ finding: RewriteSurvey.Finding, through stage: SealingStage) async throws -> (
        ChunkRef, RemovedEntries
    ) {
        let (snapshot, reader) = (finding.snapshot, ManifestReader(context))
        let manifest = ManifestWriter(stage: stage, catalog: context.catalog)
        let bundle = BundleBuilder(
            rule: BundleRule(key: stage.vault.chunking, sizes: context.settings.chunkSizes), stage: stage)
        var filter = RecordFilter(finding)
        let root = try await reader.root(of: snapshot)
        var path = SystemPath()
        for part in root.parts {
            try Task.checkCancellation()
            var items: [ManifestWriter.Item] = []
            for record in try await reader.records(in: part).flatMap({
                filter.take($0, isRemoved: survey.removes($0, from: snapshot))
            }) {
                path = record.path.map(snapshot.base.appending) ?? path
                var segments: [PendingSegment] = []
                for segment in record.segments {
                    segments.append(
                        try await pending(segment, of: path, into: bundle, stage.vault.epoch, Audience(snapshot)))
                }
                switch record {
                case .file(let name, let attributes, let size, _):
                    items.append(.init(content: .file(name, attributes, size: size, segments, cache: nil)))
                case .more: items.append(.init(content: .more(segments)))
                default: items.append(.init(content: .record(record)))
                }
            }
            try await manifest.add(items)
            guard await manifest.backlog > 8192 else { continue }
            try await bundle.close()
            try await manifest.catchUp()
        }
        try await bundle.close()
        func stays(_ path: TreePath) -> Bool { !survey.removes(snapshot.base.appending(path), from: snapshot) }
        var annex = ManifestAnnex()
        (annex.users, annex.groups) = (root.annex.users, root.annex.groups)
        for problem in root.annex.problems where stays(problem.path) { annex.add(problem) }
        // The record must name nothing that is removed, and would mislead without it.
        if root.annex.exclusions?.skipped.allSatisfy(stays) == true { annex.exclusions = root.annex.exclusions }
        return (
            try await manifest.finish(naming: root.databases.filter { stays($0.path) }, annex: annex), filter.removed
        )
    }

    private func pending(
        _ segment: Segment, of path: SystemPath, into bundle: BundleBuilder, _ epoch: EpochID, _ audience: Audience
    )
        async throws -> PendingSegment
    {
        guard survey.shared.contains(segment.chunk.id) else { return PendingSegment(segment) }
        let place = Place(
            chunk: segment.chunk.id, range: segment.chunkOffset..<segment.chunkOffset + segment.length, epoch: epoch,
            audience: audience)
        if repacked[place] == nil {
            let bytes = Array(try await plain.open(segment.chunk).dropFirst(segment.chunkOffset).prefix(segment.length))
            guard SHA256.tree(bytes) == segment.digest else { throw ManifestError.damaged }
            repacked[place] = try await bundle.add(bytes, digest: segment.digest, path: path, lifespan: .long)
        }
        guard let new = repacked[place] else { throw ManifestError.damaged }
        return PendingSegment(
            fileOffset: segment.fileOffset, length: new.length, slot: new.slot, chunkOffset: new.chunkOffset,
            digest: new.digest)
    }
}

/// Drops the records of removed entries. A removed file's content passes to the first of its other names.
private struct RecordFilter {
    private(set) var removed: RemovedEntries
    private let renamed: Set<TreePath>
    private var waiting: [TreePath: [ManifestRecord]] = [:]
    private var successors: [TreePath: TreePath] = [:]
    /// The removed file that further content belongs to.
    private var dropping: TreePath?

    init(_ finding: RewriteSurvey.Finding) { (removed, renamed) = (finding.removed, finding.renamed) }

    mutating func take(_ record: ManifestRecord, isRemoved: Bool) -> [ManifestRecord] {
        if let path = record.path { dropping = isRemoved ? path : nil }
        if let dropping {
            if renamed.contains(dropping) { waiting[dropping, default: []].append(record) }
            return []
        }
        guard case .hardLink(let path, let original) = record, renamed.contains(original) else { return [record] }
        if let successor = successors[original] { return [.hardLink(path, original: successor)] }
        guard let records = waiting.removeValue(forKey: original),
            case .file(_, let attributes, let size, let segments)? = records.first
        else { return [] }
        successors[original] = path
        (removed.files, removed.bytes) = (removed.files - 1, removed.bytes - size)
        return [.file(path, attributes, size: size, segments)] + records.dropFirst()
    }
}
