import QuloudCore

/// The snapshot list of one head, as far as the peers have it. A backup goes on to own stores while the peers are full
/// or away, so the newest list may be on a disk alone.
struct ListAtPeers: Sendable {
    private let context: OwnerContext
    /// The chunks of the list that no peer has.
    private let missing: [ChunkID]

    init(of head: HeadRecord, in context: OwnerContext) async throws {
        self.context = context
        guard !context.stores.isEmpty, !context.settings.isAlone else {
            missing = []
            return
        }
        let list = try await ChunkFetcher(context).knownListChunks(in: context.keys.content(of: head)).map(\.id)
        let peers = try await context.holdingNodes()
        let replicas = try await context.catalog.replicas(of: list)
        missing = list.filter { chunk in
            !replicas[chunk, default: []].contains { $0.state.counts && peers.contains($0.node) }
        }
    }

    var isComplete: Bool { missing.isEmpty }

    /// Uploads what is missing, into the space that holders grant beyond a quota. Peers that cannot take it are no error.
    func complete() async throws {
        guard !isComplete, try await !context.holdingNodes().isEmpty else { return }
        let chunks = try await context.catalog.chunks(missing).values.sorted { $0.id < $1.id }
        let run = try await UploadRun(
            context, to: [UploadTarget(peersOf: context)], for: .history, memoryMax: context.settings.memoryMax
        ) { _, _ in }
        do {
            _ = try await run.run {
                for chunk in chunks { try await run.upload(chunk.id, peers: [order(for: chunk)]) }
            }
        } catch  where error is any PeerError || error is FabricError {
            try Task.checkCancellation()
        }
    }

    private func order(for chunk: CatalogChunk) async throws -> Placer.Order {
        let kept = try await context.catalog.sealed(chunk.id)
        let sealed = if let kept { kept } else { try await ChunkFetcher(context).sealed(chunk.handle).bytes }
        let wanted = max(1, context.settings.headQuorum)
        return Placer.Order(sealed: sealed, chunk: chunk, news: nil, wanted: wanted, excluded: [])
    }
}
