import QuloudCore
import QuloudJobs
import QuloudPresentation

extension Route {
    /// Attested jobs.
    static let jobs: [Route] = [
        .get("attested-jobs") { call in
            try await call.report(JobsRequest(collects: call.request.text("collect") == "true"))
        },
        .post("proofs/verify", bodyMax: 2 * JobProof.sizeMax) { call in
            struct Body: Decodable { let proof: String, card: String? }
            let body = try call.body(Body.self)
            let card = try body.card.map { try ContactCard(text: $0) }
            let proof = try JobProof(parsing: Array(body.proof.utf8))
            var proven = try proof.check(owner: card)
            // The result says so if this node cannot tell.
            proven.workerStanding = try? await call.perform(WorkerStandingRequest(proof)).standing
            return .outcome(proven, proven.text(.current), proven.doubt?.failure)
        },
    ]
}
