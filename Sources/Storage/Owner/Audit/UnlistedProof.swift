import QuloudCore
import QuloudRuntime

/// Challenges nodes for copies that the catalog does not list, and records those that they prove.
struct UnlistedProof: Sendable {
    private let context: OwnerContext
    private let resealer: SourceResealer

    init(_ context: OwnerContext, _ resealer: SourceResealer) { (self.context, self.resealer) = (context, resealer) }

    /// Asks all at once. Returns how many copies each node proved; a node that proved none is absent.
    func record(_ claims: [ProofBatch]) async throws -> [NodeID: Int] {
        let challenges = try await claims.challenges(from: resealer, in: context).challenges
        // Anybody can claim to have chunks, so a wrong proof is not worth a search.
        let run = ProofRun(context: context, bisectionTime: .zero)
        let counts = Latest<[NodeID: Int]>([:])
        _ = try await claims.map(\.node).concurrently { node in
            try await run.run(challenges.filter { $0.node == node.id }) { response in
                let proved = try await context.record(proved: response.verdicts, at: node)
                if !proved.isEmpty { counts.update { $0[node.id, default: 0] += proved.count } }
                let trashed = Set(response.verdicts.filter(\.isTrashed).map(\.chunk.id))
                guard !trashed.isEmpty else { return }
                // If this fails, the hourly renewal finds them by their short leases.
                _ = try await RenewLeases(context).renew(proved.filter { trashed.contains($0.chunk) }, at: node.id)
            }
        }
        return counts.value
    }
}

extension OwnerContext {
    /// Adds the proved copies among the verdicts to the catalog, and returns them.
    func record(proved verdicts: [Challenge.Verdict], at node: KnownNode) async throws(CatalogError) -> [Replica] {
        let reception = Reception(self)
        let copies = verdicts.compactMap { verdict in
            verdict.standing.map { standing in
                var copy = AcceptedReplica(verdict.chunk.id, at: node, until: standing.endsAt, reception)
                copy.replica.state = .valid
                return copy
            }
        }
        if !copies.isEmpty { try await catalog.record(copies) }
        return copies.map(\.replica)
    }
}
