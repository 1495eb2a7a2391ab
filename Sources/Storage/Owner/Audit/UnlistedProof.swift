import QuloudCore

/// Challenges nodes for copies that the catalog does not list, and records those that they prove.
struct UnlistedProof: Sendable {
    struct Claim: Sendable {
        let node: KnownNode
        let chunks: [CatalogChunk]
    }

    private let context: OwnerContext
    private let resealer: SourceResealer

    init(_ context: OwnerContext, _ resealer: SourceResealer) { (self.context, self.resealer) = (context, resealer) }

    /// Asks all at once. Returns how many copies each node proved; a node that proved none is absent.
    func record(_ claims: [Claim]) async throws -> [NodeID: Int] {
        var challenges: [Challenge] = []
        for claim in claims { challenges.append(try await Challenge(context, node: claim.node, chunks: claim.chunks)) }
        let prepared = try await challenges.prepared(by: resealer).challenges
        let reception = Reception(context)
        let proved = Array(try await prepared.concurrently { try await Self.proved(by: $0, reception) }.joined())
        guard !proved.isEmpty else { return [:] }
        try await context.catalog.record(proved.map(\.copy))
        let trashed = Dictionary(grouping: proved.filter(\.isTrashed).map(\.copy.replica), by: \.node)
        // If this fails, the hourly renewal finds them by their short leases.
        for (node, replicas) in trashed.sorted(by: { $0.key < $1.key }) {
            _ = try await RenewLeases(context).renew(replicas, at: node)
        }
        return proved.reduce(into: [:]) { $0[$1.copy.node.id, default: 0] += 1 }
    }

    private struct Proved: Sendable {
        let copy: AcceptedReplica
        let isTrashed: Bool
    }

    private static func proved(by challenge: Challenge, _ reception: Reception) async throws -> [Proved] {
        guard case .answers(let answers, let expires) = try await challenge.ask() else { return [] }
        return challenge.chunks.compactMap { chunk in
            guard case .proof(_, let standing)? = answers[chunk.id],
                challenge.evidence(chunk.id, answers[chunk.id], expires: expires) == .proof
            else { return nil }
            var copy = AcceptedReplica(chunk.id, at: challenge.node, until: standing.endsAt, reception)
            copy.replica.state = .valid
            return Proved(copy: copy, isTrashed: standing.trashedUntil != nil)
        }
    }
}
