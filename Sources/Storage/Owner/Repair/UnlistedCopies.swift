import QuloudCore
import QuloudCrypto

/// Nodes may have copies that no row tells of: somebody brought them on a disk. Anybody may say so, and keep the chunks from being
/// healed: only what is proved counts, and empty words cost little time.
struct UnlistedCopies {
    private let context: OwnerContext
    private let proof: UnlistedProof
    /// Questions after which a node proved nothing of what it had said.
    private var disappointments = 0

    /// Then nobody is asked any more: what is there all the same is placed once too often.
    static let disappointmentsMax = 3
    /// Node ids are free.
    private static let nodesMax = 32

    init(_ context: OwnerContext, _ resealer: SourceResealer) {
        self.context = context
        proof = UnlistedProof(context, resealer)
    }

    /// Records those of these chunks, and of their missing pieces.
    mutating func learn(_ page: [CatalogChunk]) async throws {
        let pieces = try await context.catalog.pieces(of: page.map(\.id))
        func missing(of chunk: CatalogChunk) -> [CatalogChunk] {
            pieces[chunk.id].map { $0.filter { $0.liveReplicas == 0 } } ?? [chunk]
        }
        let lost = Set(page.filter { !$0.isThere }.flatMap(missing).map(\.id))
        for some in page.flatMap(missing).pages(of: Locator.pageSize) {
            guard disappointments < Self.disappointmentsMax else { return }
            let claims = try await claims(to: some, lost: lost)
            if try await proof.record(claims).count < claims.count { disappointments += 1 }
        }
    }

    /// Node by node; those first that say they have most.
    /// - Parameter lost: these cannot be placed again, so a copy in the trash is taken back.
    private func claims(to chunks: [CatalogChunk], lost: Set<ChunkID>) async throws -> [ProofBatch] {
        let known = try await context.catalog.replicas(of: chunks.map(\.id))
        let locator = Locator(context)
        let found = try await locator.find(
            chunks.map(\.handle), answers: context.destinations.table.expectedAnswers,
            within: locator.patience(for: chunks.count))
        let news = found.receipts.values.joined().filter { signed in
            let receipt = signed.receipt
            return (!receipt.isOfTrash || lost.contains(receipt.chunk)) && receipt.agreementKey.isUsable
                && !known[receipt.chunk, default: []].contains { $0.node == receipt.node }
        }
        let reception = Reception(context)
        let byNode = Dictionary(grouping: news.map { AcceptedReplica($0, reception) }, by: \.node.id)
        return byNode.values.sorted { $0.count > $1.count }.prefix(Self.nodesMax).map { claimed in
            let ids = Set(claimed.map(\.replica.chunk))
            return ProofBatch(node: claimed[0].node, chunks: chunks.filter { ids.contains($0.id) })
        }
    }
}
