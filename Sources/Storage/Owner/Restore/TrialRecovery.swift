import QuloudCore

/// Runs `Recover` in a rehearsal's context, and then judges what it brought back.
///
/// That a recovery returns proves little: it falls back to older heads, and goes on without chunks that it cannot find.
/// So the result is held against what the real catalog counts on. A gap that the real catalog knows of has an alarm of
/// its own, and is no failure here.
package struct TrialRecovery: Sendable {
    /// What the real catalog says of the destination.
    package struct Claim: Sendable {
        /// The newest head that it has acknowledged.
        package var head: UInt64 = 0
        /// The snapshots of that head; empty if they are not known.
        package var snapshots: Set<SnapshotID> = []
        /// The holders that are online; empty for a store.
        package var holders: Set<NodeID> = []
        /// What the last rehearsal could not fetch. The next sample would probably miss it.
        package var suspect: ChunkHandle?
        /// Those of the chunks that it should be able to return.
        package let counted: @Sendable ([ChunkID]) async throws -> Set<ChunkID>

        package init(counted: @escaping @Sendable ([ChunkID]) async throws -> Set<ChunkID>) { self.counted = counted }
    }

    /// Why the destination does not pass.
    package struct Shortcoming: Error, Sendable {
        package let text: String
        package var chunk: ChunkID?

        package init(_ text: String) { self.text = text }
    }

    package struct Result: Sendable {
        package var head: UInt64
        package var snapshots: Int
        package var chunks: Int
        /// Of the sample.
        package var files = 0
        package var bytes: Int64 = 0
    }

    /// The light form's limits, for all snapshots together. At a store, a part costs up to three requests and a chunk
    /// two. The chunks are more than one request may name.
    private static let partsMax = 1500
    private static let chunksMax = 600
    /// Both forms restore ranges of so many files, from so many of the newest snapshots.
    private static let filesMax = 32
    private static let snapshotsMax = 32

    private let context: OwnerContext
    private let claim: Claim
    private let observer: Observer
    private var isLight: Bool { context.settings.rehearsal == .light }

    package init(_ context: OwnerContext, against claim: Claim, observer: @escaping Observer) {
        self.context = context
        self.claim = claim
        self.observer = observer
    }

    /// - Throws: `Shortcoming`, and whatever a recovery throws.
    package func run() async throws -> Result {
        let recovered = try await Recover(context, observer: observer, members: { [claim] in claim.holders }).run()
        try requireNewest(recovered)
        let newest = Array(recovered.snapshots.complete.newestOfEach.inHistoryOrder.suffix(Self.snapshotsMax))
        let share = max(newest.count, 1)
        let sample = ManifestSample(
            partsMax: Self.partsMax / share, chunksMax: Self.chunksMax / share, draw: context.entropy.unit())
        let learner = ChunkLearner(context, holders: claim.holders)
        // A recovery only warns of what it cannot read. Reading it again shows the chunk and the cause.
        let unlearnt = try await context.catalog.unlearnt()
        for snapshot in isLight ? newest : recovered.snapshots.filter({ unlearnt.contains($0.id) }) {
            try await reading("the file list of snapshot \(snapshot.id.short)") {
                try await learner.learn(snapshot, sample: isLight ? sample : nil)
            }
        }
        try await reading("the custody log") { try await LearnCustody(context, learner).run() }
        try await reading("the files that the settings name") { _ = try await FileKeeper(context).saved() }
        try await requireCountedChunks()
        var result = Result(
            head: recovered.headSequence, snapshots: recovered.snapshots.count,
            chunks: recovered.chunks + (isLight ? await learner.counts.known : 0))
        for snapshot in newest {
            try await reading("the file list of snapshot \(snapshot.id.short)") {
                try await restore(Self.filesMax / share, of: snapshot, sample, into: &result)
            }
        }
        if let suspect = claim.suspect {
            try await reading("what the last rehearsal could not read") {
                _ = try await ChunkFetcher(context).fromHolders(suspect)
            }
        }
        return result
    }

    private func requireNewest(_ recovered: RecoverResult) throws(Shortcoming) {
        guard recovered.headSequence >= claim.head else {
            throw Shortcoming(
                "the recovery ended at catalog head \(recovered.headSequence) instead of \(claim.head), "
                    + "without the latest changes")
        }
        let lacking = claim.snapshots.subtracting(recovered.snapshots.map(\.id))
        guard recovered.headSequence > claim.head || lacking.isEmpty else {
            throw Shortcoming("the recovered list lacks \(Wording.count(lacking.count, "snapshot"))")
        }
    }

    private func reading(_ subject: String, _ work: () async throws -> Void) async throws {
        do { try await work() } catch let error as ChunkUnavailable {
            guard try await !claim.counted([error.chunk]).isEmpty else { return }
            var shortcoming = Shortcoming("cannot read \(subject): \(error.failure.message)")
            shortcoming.chunk = error.chunk
            throw shortcoming
        } catch  where error is ManifestError || error is SealError {
            throw Shortcoming("cannot read \(subject): \(Failure(explaining: error).message)")
        }
    }

    private func requireCountedChunks() async throws {
        var missing = 0
        var first: ChunkID?
        var position: ChunkID?
        repeat {
            try Task.checkCancellation()
            let page = try await context.catalog.chunksBelowQuorum(after: position, limit: 4096)
            let counted = try await claim.counted(page.filter { !$0.isThere }.map(\.id))
            missing += counted.count
            first = first ?? counted.min()
            position = page.last?.id
        } while position != nil
        guard missing > 0 else { return }
        var shortcoming = Shortcoming(
            "the recovery did not find \(Wording.count(missing, "chunk")) that the catalog lists there")
        shortcoming.chunk = first
        throw shortcoming
    }

    /// As a drill does with large files, but without reading this machine's files.
    private func restore(_ count: Int, of snapshot: Snapshot, _ sample: ManifestSample, into result: inout Result)
        async throws
    {
        let reader = ManifestReader(context)
        var drawn = DrillSample(count: count, besides: [])
        // A part may go on with a file of the part before it, so only neighbours can be read as one.
        var isInOrder = true
        let parts = try await reader.root(of: snapshot).parts
        let chosen = sample.choose(among: parts)
        for part in chosen {
            try Task.checkCancellation()
            let records = try await reader.records(in: part)
            for record in isInOrder ? records[...] : records.drop(while: { $0.path == nil }) {
                drawn.note(record, context.entropy)
            }
            isInOrder = chosen.count == parts.count
        }
        for file in drawn.finish(context.entropy) {
            let counted = try await claim.counted(file.segments.items.map(\.chunk.id))
            let segments = file.segments.items.filter { counted.contains($0.chunk.id) }.prefix(2)
            guard !segments.isEmpty else { continue }
            // The text reaches the journal, which names no files.
            try await reading("a file of snapshot \(snapshot.id.short)") {
                for segment in segments {
                    result.bytes += Int64(try await ChunkFetcher(context).content(of: segment).count)
                }
                result.files += 1
            }
        }
    }
}
