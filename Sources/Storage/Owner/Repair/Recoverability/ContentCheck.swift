import QuloudCore

/// Finds out before a download whether it would fail for a reason that is known already.
///
/// The catalog only names the suspects. A few of them are fetched, because their holders may have come back.
struct ContentCheck {
    /// Chunks that are missing for the same reason.
    private struct Group: Hashable {
        let count: CopyCount
        let nodes: Set<NodeID>
    }

    private let context: OwnerContext
    private let counter: CopyCounter
    private let fetcher: ChunkFetcher
    private var waiting: [(chunk: ChunkRef, path: TreePath)] = []
    private var fetched: [Group: Int] = [:]

    private static let page = 512
    private static let fetchesPerGroup = 4

    /// nil if every chunk is within reach, which saves the walk.
    init?(_ context: OwnerContext) async throws {
        let summary = try await context.catalog.summary()
        var holders = HolderStates(summary, in: context)
        let all = summary.byNode + summary.stores.map(\.holder)
        holders.offline.formUnion(all.map(\.node.id).filter { !context.destinations[$0].mayRead })
        let hasUnusable = all.contains {
            $0.replicas.suspect > 0 || $0.replicas.counting > 0 && holders.offline.contains($0.node.id)
        }
        guard hasUnusable || summary.chunksWithoutReplica > 0 else { return nil }
        self.context = context
        counter = CopyCounter(context, holders: holders)
        fetcher = ChunkFetcher(context)
    }

    mutating func add(_ segments: [Segment], of path: TreePath) async throws {
        waiting += segments.map { ($0.chunk, path) }
        if waiting.count >= Self.page { try await finish() }
    }

    mutating func finish() async throws {
        defer { waiting = [] }
        let counts = try await counter.counts(of: waiting.map(\.chunk.id))
        let suspects = waiting.filter { counts[$0.chunk.id]?.isRestorable != true }
        guard !suspects.isEmpty else { return }
        let replicas = try await context.catalog.replicas(of: Array(Set(suspects.map(\.chunk.id))))
        for (chunk, path) in suspects {
            let group = Group(
                count: counts[chunk.id] ?? CopyCount(), nodes: Set(replicas[chunk.id, default: []].map(\.node)))
            guard fetched[group, default: 0] < Self.fetchesPerGroup else { continue }
            fetched[group, default: 0] += 1
            do { _ = try await fetcher.open(chunk) } catch let error as ChunkUnavailable {
                let name = PathText.text(Array(path.bytes.split(separator: UInt8(ascii: "/")).last ?? []))
                throw Failure(.failed, "\(name): \(error.failure.message)", hint: error.failure.hint)
            }
        }
    }
}

extension SnapshotBrowser {
    /// Throws if the catalog knows that some content of a file or folder is lost or out of reach, and it still is.
    /// - Parameter range: the bytes of each file that are wanted.
    package func requireContent(of top: TreePath, in snapshot: Snapshot, within range: Range<Int64>) async throws {
        guard var check = try await ContentCheck(context) else { return }
        let index = try await manifest(of: snapshot)
        var cursor = ManifestCursor(index, at: try await index.first { $0 >= top })
        while let found = try await cursor.nextEntry(), top.contains(found.entry.path) {
            try Task.checkCancellation()
            guard found.entry.kind == .file else { continue }
            var segments = SegmentCursor(found, in: index)
            while let some = try await segments.next() {
                try await check.add(some.filter { $0.range.overlaps(range) }, of: found.entry.path)
            }
        }
        try await check.finish()
    }
}
