import QuloudCore
import QuloudCrypto

/// Nodes may have copies that no row tells of: somebody brought them on a disk. Anybody may say so, and keep the chunks from being
/// healed: only what is proved counts, and empty words cost little time.
struct UnlistedCopies {
    private let context: OwnerContext
    private let resealer: SourceResealer
    /// Questions after which a node proved nothing of what it had said.
    private var disappointments = 0

    /// Then nobody is asked any more: what is there all the same is placed once too often.
    static let disappointmentsMax = 3
    /// Node ids are free.
    private static let nodesMax = 32

    init(_ context: OwnerContext, _ resealer: SourceResealer) { (self.context, self.resealer) = (context, resealer) }

    /// Records those of these chunks, and of their missing pieces.
    mutating func learn(_ page: [CatalogChunk]) async throws {
        let pieces = try await context.catalog.pieces(of: page.map(\.id))
        let all = page.flatMap { chunk in pieces[chunk.id].map { $0.filter { $0.liveReplicas == 0 } } ?? [chunk] }
        for start in stride(from: 0, to: all.count, by: ReceiptEnvelope.receiptsMax) {
            guard disappointments < Self.disappointmentsMax else { return }
            let some = Array(all[start...].prefix(ReceiptEnvelope.receiptsMax))
            let claims = try await claims(to: some)
            let proofs = try await Self.proofs(for: try await challenges(claims, some))
            if Set(proofs.map(\.node)).count < claims.count { disappointments += 1 }
            var proved = claims.joined().filter { proofs.contains($0.replica.id) }
            for index in proved.indices { proved[index].replica.state = .valid }
            if !proved.isEmpty { try await context.catalog.record(proved) }
        }
    }

    /// Node by node; those first that say they have most.
    private func claims(to chunks: [CatalogChunk]) async throws -> [[AcceptedReplica]] {
        let known = try await context.catalog.replicas(of: chunks.map(\.id))
        let locator = Locator(context)
        let found = try await locator.find(
            chunks.map(\.handle), answers: context.attendance.answering, within: locator.patience(for: chunks.count))
        let news = found.receipts.values.joined().filter { signed in
            let receipt = signed.receipt
            return !receipt.isOfTrash && receipt.agreementKey.isUsable
                && !known[receipt.chunk, default: []].contains { $0.node == receipt.node }
        }
        let reception = Reception(context)
        let claims = Dictionary(grouping: news.map { AcceptedReplica($0, reception) }, by: \.node.id)
        return Array(claims.values.sorted { $0.count > $1.count }.prefix(Self.nodesMax))
    }

    private func challenges(_ claims: [[AcceptedReplica]], _ chunks: [CatalogChunk]) async throws -> [Challenge] {
        var challenges: [Challenge] = []
        for claimed in claims {
            let ids = Set(claimed.map(\.replica.chunk))
            challenges.append(
                try await Challenge(context, node: claimed[0].node, chunks: chunks.filter { ids.contains($0.id) }))
        }
        return try await challenges.prepared(by: resealer).challenges
    }

    /// Asks all at once.
    private static func proofs(for challenges: [Challenge]) async throws -> Set<ReplicaID> {
        let proved = try await challenges.concurrently { challenge -> [ReplicaID] in
            guard case .answers(let answers, let expires) = try await challenge.ask() else { return [] }
            return answers.filter { challenge.evidence($0.key, $0.value, expires: expires) == .proof }
                .map { ReplicaID($0.key, at: challenge.node.id) }
        }
        return Set(proved.joined())
    }
}
