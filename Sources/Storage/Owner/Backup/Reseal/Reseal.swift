import QuloudCore
import QuloudCrypto

package struct ResealResult: Sendable, Equatable {
    package var snapshots = 0
    package var chunks = 0
    /// Chunks that neither this machine nor any holder gave back: they stay what they were.
    package var missing = 0
    package init() {}

    package mutating func add(_ other: ResealResult) {
        snapshots += other.snapshots
        chunks += other.chunks
        missing += other.missing
    }
}

/// Moves what was sealed in earlier epochs of a vault into its newest: one snapshot after the other, the safest and newest first. Each can be restored
/// at any moment: its new manifest takes the place of the old one when all of it is placed. What was moved before an interruption is not moved
/// again. The old chunks go with the next pruning.
package struct Reseal: Sendable {
    private let context: OwnerContext
    private let tree: any SourceTree

    /// How the chunks of a snapshot are to lie.
    private let settings: @Sendable (Snapshot) -> OwnerSettings

    package init(
        _ context: OwnerContext, tree: any SourceTree, settings: (@Sendable (Snapshot) -> OwnerSettings)? = nil
    ) {
        self.context = context
        self.tree = tree
        self.settings = settings ?? { _ in context.settings }
    }

    /// - Parameter others: moves what is in no snapshot. The move is not over before it has returned.
    /// - Throws: `VaultError` when there is no such vault, or something would be less safe; `BackupError.unplaced`, `HistoryError`.
    package func run(_ name: String, others: () async throws -> ResealResult = { ResealResult() }) async throws
        -> ResealResult
    {
        let ring = try await context.vaults.all()
        guard let newest = ring.current(name) else { throw VaultError.unknown(name) }
        let earlier = ring.epochs(of: name).subtracting([newest.id])
        // What a snapshot needs that nobody has read yet is not known: it would be taken for moved.
        try await LearnSnapshots(context).run()
        let unlearnt = try await context.catalog.unlearnt().count
        guard unlearnt == 0 else { throw VaultError.unlearnt(unlearnt) }
        try await HistoryGuard(context).check()
        let vault = try await context.vaults.keys(of: newest.id)
        var result = ResealResult()
        // What several sets share lies as the first of them wants it.
        let snapshots = try await context.catalog.allSnapshots().reversed()
        for snapshot in snapshots.sorted(by: { strength(of: $0) > strength(of: $1) }) {
            guard try await isOf(earlier, snapshot) else { continue }
            let moved = try await move(snapshot, from: earlier, to: vault)
            result.snapshots += 1
            result.chunks += moved.chunks
            result.missing += moved.missing
        }
        try await mendCache(earlier)
        result.add(try await others())
        try await context.vaults.noteMoved(name)
        return result
    }

    private func strength(of snapshot: Snapshot) -> Int {
        snapshot.notes.reach.includesMembers ? settings(snapshot).spare : -1
    }

    /// The new chunks go where the snapshot does.
    private func context(for snapshot: Snapshot) -> OwnerContext {
        var settings = settings(snapshot)
        settings.reach = snapshot.notes.reach
        return context.with(settings)
    }

    private func isOf(_ epochs: Set<EpochID>, _ snapshot: Snapshot) async throws -> Bool {
        if epochs.contains(snapshot.manifest.epoch) { return true }
        let reader = ManifestReader(context)
        for part in try await reader.root(of: snapshot).parts {
            if part.contains(where: { epochs.contains($0.epoch) }) { return true }
            let records = try await reader.records(in: part)
            if records.contains(where: { $0.segments.contains { epochs.contains($0.chunk.epoch) } }) { return true }
        }
        return false
    }

    private func move(
        _ snapshot: Snapshot, from earlier: Set<EpochID>, to vault: VaultKeys
    ) async throws -> ChunkMover.Counts {
        let context = context(for: snapshot)
        let run = try await PlacingRun(context, vault: vault)
        let mover = ChunkMover(context, tree: tree, from: earlier, stage: run.stage)
        let writer = HistoryWriter(context)
        let ((moved, draft), _) = try await run.placing {
            let manifest = ManifestWriter(stage: run.stage, catalog: context.catalog)
            try await ManifestReader(context).records(of: snapshot) { records in
                var items: [ManifestWriter.Item] = []
                for record in records { items.append(try await mover.item(for: record)) }
                try await manifest.add(items)
                if await manifest.backlog > 8192 { try await manifest.catchUp() }
            }
            let root = try await ManifestReader(context).root(of: snapshot)
            let moved = snapshot.led(by: try await manifest.finish(naming: root.databases, annex: root.annex))
            return (moved, try await writer.draft(.reseal(moved.id, manifest: moved.manifest), through: run.stage))
        }
        try await mover.noteSuccessors()
        if try await !staysAsSafe(snapshot, as: moved, leaving: earlier) {
            // A move that was interrupted left chunks on fewer nodes than wanted.
            _ = try await Heal(context, tree: tree) { _ in }.run()
            guard try await staysAsSafe(snapshot, as: moved, leaving: earlier) else { throw VaultError.lessSafe }
        }
        let written = try await writer.finish(draft)
        try await HeadKeeper(context).spread(written.head)
        return await mover.counts
    }

    /// Whether each new chunk outlives as many losses as the old one does, or as many as are wanted.
    private func staysAsSafe(_ snapshot: Snapshot, as moved: Snapshot, leaving earlier: Set<EpochID>) async throws
        -> Bool
    {
        let (reader, wanted) = (ManifestReader(context), settings(snapshot).spare)
        for part in try await reader.root(of: snapshot).parts {
            for old in try await context.catalog.chunks(reader.chunks(in: part)).values {
                guard let new = try await context.catalog.successor(of: old.id, outside: earlier) else { continue }
                if snapshot.notes.reach.includesMembers, new.spareNow < min(old.spareNow, wanted) { return false }
            }
        }
        return try await spare(ofManifest: moved) >= min(spare(ofManifest: snapshot), wanted)
    }

    private func spare(ofManifest snapshot: Snapshot) async throws -> Int {
        let refs = try await [snapshot.manifest] + ManifestReader(context).root(of: snapshot).chunks
        return try await context.catalog.chunks(refs.map(\.id)).values.map(\.spareNow).min() ?? 0
    }

    /// What is remembered of files leads to the new chunks, or the next backup would read all of them.
    private func mendCache(_ earlier: Set<EpochID>) async throws {
        for try await directories in context.catalog.directoryPages(of: 256) {
            for directory in directories {
                for try await files in context.catalog.filePages(in: directory) {
                    // Long entries come one at a time, since each may take much memory.
                    for some in [files.filter { !$0.isContinued }] + files.filter(\.isContinued).map({ [$0] }) {
                        var mended = try await mended(some, in: directory, earlier)
                        for index in mended.indices {
                            mended[index].pages = try await context.catalog.pages(of: mended[index].name, in: directory)
                        }
                        guard !mended.isEmpty else { continue }
                        try await context.catalog.apply([
                            CacheChange(directory: directory, changed: mended, removed: [])
                        ])
                    }
                }
            }
        }
    }

    private func mended(
        _ files: [CachedFile], in directory: SystemPath, _ earlier: Set<EpochID>
    ) async throws -> [CachedFile] {
        var contents: [(file: CachedFile, segments: [Segment])] = []
        for file in files {
            contents.append((file, try await CachedSegments(of: file, in: directory, context.catalog).all() ?? []))
        }
        let old = Set(contents.flatMap(\.segments).map(\.chunk).filter { earlier.contains($0.epoch) }.map(\.id))
        guard !old.isEmpty else { return [] }
        var refs: [ChunkID: ChunkRef] = [:]
        for chunk in old { refs[chunk] = try await context.catalog.successor(of: chunk, outside: earlier)?.ref }
        return contents.compactMap { file, segments in
            let moved = segments.map { segment in
                refs[segment.chunk.id].map(segment.moved) ?? segment
            }
            guard moved != segments else { return nil }
            var mended = CachedFile(name: file.name, stamp: file.stamp, content: FileContent.encode(moved))
            mended.database = file.database
            return mended
        }
    }
}

extension ChunkCatalog {
    /// What a chunk was sealed anew as, after however many moves. One that was interrupted may have ended in an epoch that is earlier by now.
    func successor(of chunk: ChunkID, outside earlier: Set<EpochID>) async throws(CatalogError) -> CatalogChunk? {
        var (next, seen) = (try await chunks([chunk])[chunk]?.successor, Set([chunk]))
        while let id = next, seen.insert(id).inserted, let found = try await chunks([id])[id] {
            if !earlier.contains(found.epoch) { return found }
            next = found.successor
        }
        return nil
    }
}

extension Segment {
    /// The same bytes in a chunk that was sealed anew.
    func moved(to chunk: ChunkRef) -> Segment {
        Segment(fileOffset: fileOffset, length: length, chunk: chunk, chunkOffset: chunkOffset, digest: digest)
    }
}
