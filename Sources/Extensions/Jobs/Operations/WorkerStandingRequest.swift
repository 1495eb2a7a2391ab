import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudServices
import QuloudSharing

/// Looks up the worker of a proof, which itself shows only that it was approved at the time.
package struct WorkerStandingRequest: Operation {
    package static let name = "worker-standing"
    package static let fabricNeed = FabricNeed.never

    package struct Report: Codable, Sendable, Equatable {
        /// nil if this node cannot tell.
        package let standing: WorkerStanding?
    }

    private let proof: String

    package init(_ proof: JobProof) { self.proof = proof.text }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> Report {
        let context = try node.owner().context
        let attested = try JobProof(parsing: Array(proof.utf8)).attested
        let record = attested.record.value
        let isOwn = record.order.value.owner == context.keys.contact.card(of: "").card.signingKey
        switch try await WorkerBook(context).workers[record.order.value.worker]?.entry {
        // Also under another card, which may be this owner's from before a new recovery phrase.
        case .revoked?: return Report(standing: .revoked)
        case .approved(let worker)? where isOwn:
            let coverage = try? attested.quote.appraise(as: worker, for: AttestedRecord.purpose(attested.record))
            return Report(standing: coverage != nil && worker.runtime == record.runtime ? .approved : .superseded)
        default: return Report(standing: nil)
        }
    }
}
