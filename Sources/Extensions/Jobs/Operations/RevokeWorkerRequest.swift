import QuloudCore
import QuloudMembership
import QuloudServices
import QuloudSharing

/// `quloud worker revoke`: removes a worker from every policy, and gives those vaults new keys. May be repeated.
package struct RevokeWorkerRequest: Operation {
    package static let name = "revoke-worker"
    package static let fabricNeed = FabricNeed.always

    /// The name under which it was approved, or the start of its id.
    package var worker: String

    package init(_ worker: String) { self.worker = worker }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> RevocationReport {
        try await JobExtension.changing(in: node) { owner, book in
            let nodes = Set(book.nodes(called: worker) + [node.friends.node(called: worker)].compactMap(\.self))
                .intersection(book.workers.keys)
            guard !nodes.isEmpty else {
                throw Failure(
                    .notFound, "no worker named \(worker) was approved",
                    hint: "run `quloud worker list` to see the workers")
            }
            var vaults: Set<String> = []
            for id in nodes.sorted() {
                vaults.formUnion(book.vaults(of: id))
                if case .revoked(_, let earlier)? = book.workers[id]?.entry { vaults.formUnion(earlier) }
                guard let name = book.approved(id)?.name else { continue }
                let entry = WorkerEntry.revoked(
                    name: name, vaults: Array(book.vaults(of: id).prefix(WorkerEntry.vaultsMax)))
                try await owner.propose([entry.fact(of: id)])
            }
            var report = RevocationReport(name: worker, trusts: [])
            for vault in vaults.sorted() {
                guard var policy = book.policies[vault] else { continue }
                let hadIt = policy.workers.contains { nodes.contains($0.node) }
                policy.workers.removeAll { nodes.contains($0.node) }
                let round = try await TrustService(owner).setJobPolicy(policy.encoded, of: vault, shutsOut: hadIt)
                report.trusts += round.map { [TrustReport(vault, $0, node)] } ?? []
            }
            try await owner.writeCustody()
            return report
        }
    }
}

package struct RevocationReport: Codable, Sendable, Equatable {
    package var name: String
    /// What the trustees of each of its vaults said.
    package var trusts: [TrustReport]
}
