import QuloudCore
import QuloudCrypto
import QuloudSharing

/// What a valid proof shows.
package struct ProvenJob: Codable, Sendable, Equatable {
    package var job: String
    package var vault: String
    package var owner: String
    /// The verification words of the owner's contact card.
    package var ownerWords: [String]
    package var requester: String
    package var worker: String
    /// A trusted maker certified the worker's TPM.
    package var isTPMVerified: Bool
    package var grants: Int
    /// Trustees that cosigned the checkpoint of the owner's custody log.
    package var witnesses: Int
    package var model: String
    package var runtime: String
    /// The manifests of the snapshots that were searched.
    package var snapshots: [String]
    package var skippedFiles: Int
    /// By the worker's clock.
    package var finishedAt: Int64
    package var modelSeconds: Double
    /// nil where the proof hides it.
    package var question: String?
    package var answer: String?
    package var coverage: BootCoverage
    /// Only the owner's node knows it; nil elsewhere.
    package var workerStanding: WorkerStanding?
    /// The inference was repeated here, with the same result.
    package var isRerun = false

    /// What is left undecided although everything in the proof holds.
    package var doubt: JobError? {
        witnesses > 0 ? nil : JobError(.notWitnessed, "no trustee has cosigned the custody log that has the policy")
    }
}

/// What the owner thinks today of a proof's worker.
package enum WorkerStanding: String, Codable, Sendable {
    case approved, revoked
    /// It was approved again, with another TPM, boot state or runtime.
    case superseded
}

extension JobPermit {
    /// Requires that the worker's TPM vouches for the job's key, and that enough trustees gave their contributions to it.
    func check(for order: JobOrder, _ worker: ApprovedWorker, _ trust: VaultTrust) throws(JobError) {
        try evidence.appraise(as: worker, for: order)
        var trustees: Set<NodeID> = []
        for signed in grants {
            let grant = signed.value
            try signed.require(by: grant.trustee.value, "a grant is not signed by its trustee")
            if trust.trustees.contains(grant.trustee), grant.order == order.digest, grant.evidence == evidence.digest,
                grant.jobKey == evidence.jobKey
            {
                trustees.insert(grant.trustee)
            }
        }
        guard trustees.count >= trust.needed, trustees.count == grants.count else {
            throw JobError(
                .grantsTooFew, "too few grants are from the vault's trustees and for this job",
                expected: "\(max(trust.needed, grants.count))", found: "\(trustees.count)")
        }
    }
}

extension JobProof {
    /// Needs nothing but the proof.
    /// - Parameter owner: whose vault it has to be; nil for anybody's.
    package func check(owner: ContactCard? = nil) throws(JobError) -> ProvenJob {
        let (terms, record) = (try terms.verified(), attested.record.value)
        let (trust, order) = (terms.trust, record.order.value)
        if let owner {
            try JobError.require(
                trust.owner.signingKey, is: owner.signingKey, or: .signatureInvalid, "another owner signed the deed")
        }
        let worker = try ReleaseRule.worker(for: record.order, under: terms.deed)
        try attested.record.require(by: worker.key, "the record is not signed by the worker")
        let coverage = try attested.quote.appraise(as: worker, for: AttestedRecord.purpose(attested.record))
        try record.permit.check(for: order, worker, trust)
        try JobError.require(
            record.model, is: terms.policy.model, or: .modelMismatch,
            "the worker ran another model than the policy names")
        try JobError.require(
            record.runtime, is: worker.runtime, or: .runtimeMismatch,
            "the worker used another runtime than was approved")
        try JobError.require(
            record.parameters.digest, is: terms.policy.parameters.digest, or: .runtimeMismatch,
            "the worker used other parameters than the policy's")
        if let question {
            try JobError.require(
                question.commitment(.question), is: order.question, or: .questionMismatch,
                "this is not the question of the order")
        }
        if let answer {
            try JobError.require(
                answer.commitment(.answer), is: record.answer, or: .answerMismatch,
                "this is not the answer of the record")
        }
        return ProvenJob(
            job: order.id.hex, vault: trust.vault, owner: trust.owner.name, ownerWords: trust.owner.words,
            requester: terms.deed.name(of: order.requester), worker: worker.name, isTPMVerified: worker.isVerified,
            grants: record.permit.grants.count, witnesses: terms.cosigners.count, model: record.model.hex,
            runtime: record.runtime.hex, snapshots: record.snapshots.map(\.hex), skippedFiles: Int(record.skippedFiles),
            finishedAt: record.finishedAt.milliseconds, modelSeconds: Double(record.modelMilliseconds) / 1000,
            question: question?.text, answer: answer?.text, coverage: coverage)
    }
}

extension Deed {
    /// What the owner calls a person. The name in an order is the requester's own choice.
    func name(of person: ContactCard) -> String {
        entitlements.first { $0.key == person.signingKey }?.name ?? trust.owner.name
    }
}
