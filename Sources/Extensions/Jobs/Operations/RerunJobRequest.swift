import QuloudCore
import QuloudCrypto
import QuloudOwner
import QuloudSearch
import QuloudServices
import QuloudSharing

/// `quloud job verify --rerun`: repeats the inference of a proof, for somebody who can read the vault.
package struct RerunJobRequest: Operation {
    package static let name = "rerun-job"
    package static let fabricNeed = FabricNeed.always

    private var proof: String

    package init(_ proof: JobProof) { self.proof = proof.text }

    /// Returns true, or why the result is not the same.
    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> JobOutcome<Bool> {
        guard let sandbox = try JobExtension.equipment(of: node).sandbox else {
            return .failed(
                JobError(.sandboxUnavailable, "a rerun needs llama.cpp on this machine: set [search] runtime"))
        }
        return try await JobOutcome {
            let rerun = try Rerun(JobProof(parsing: Array(proof.utf8)))
            let context = try node.owner().context
            guard let files = try await open(rerun.terms.trust, in: node).choosing(rerun.record.snapshots) else {
                throw JobError(
                    .datasetMismatch,
                    "the vault does not have the snapshots of the record; they may have been forgotten or re-encrypted since"
                )
            }
            try await rerun.run(on: files, in: sandbox, as: context.keys.contact, context.time)
            return true
        }
    }

    private func open(_ trust: VaultTrust, in node: NodeServices) async throws -> BrowsedVault {
        let owner = try node.owner()
        if owner.context.keys.contact.card(of: "").card.signingKey == trust.owner.signingKey,
            let own = try await BrowsedVault(own: trust.vault, of: owner.context, in: owner.browser)
        {
            return own
        }
        do {
            return try await node.extensions.required(SearchExtension.self).openShared(
                trust.vault, trust.owner.name, node
            ).1
        } catch let failure as Failure where failure.kind == .notFound {
            throw JobError(.notEntitled, "a rerun needs the vault's key, which no online trustee has for you")
        }
    }
}

/// Compares a proof with the same inference here.
struct Rerun: Sendable {
    let terms: VerifiedTerms
    let record: JobRecord
    private let question: String
    private let answer: String

    init(_ proof: JobProof) throws(JobError) {
        _ = try proof.check()
        guard let question = proof.question, let answer = proof.answer else {
            throw JobError(
                .openingMissing, "a rerun needs the question and the answer, and this proof hides one of them")
        }
        (terms, record, self.question, self.answer) = (
            try proof.terms.verified(), proof.attested.record.value, question.text, answer.text
        )
    }

    func run(on files: any VaultFiles, in sandbox: any Sandbox, as keys: ContactKeys, _ time: any TimeSource)
        async throws
    {
        var results: [Inference.Result] = []
        var obstacle: JobError?
        for edition in SearchEdition.allCases {
            let inference = Inference(
                files: files, policy: terms.policy, sandbox: sandbox, time: time, edition: edition)
            do {
                let result = try await inference.run(question, cacheFailed: nil)
                if hasSameInput(result, keys), result.answer == answer { return }
                results.append(result)
            } catch let error as JobError where error.name == .limitExceeded {
                obstacle = error
            }
        }
        if let same = results.first(where: { hasSameInput($0, keys) }) {
            let isSameRuntime = try await sandbox.runtimeDigest() == record.runtime
            throw JobError(
                .rerunDiffers,
                "the model answers differently here, with \(isSameRuntime ? "the same" : "another") runtime",
                expected: answer, found: same.answer)
        }
        throw obstacle ?? difference(inInputOf: results, keys)
    }

    private func hasSameInput(_ result: Inference.Result, _ keys: ContactKeys) -> Bool {
        guard result.skippedFiles == record.skippedFiles else { return false }
        // Only the owner has the salt.
        return record.note(for: keys).map { result.commitment(salt: $0.salt) == record.passages } ?? true
    }

    /// The worker is blamed only if this machine reads all that it did.
    private func difference(inInputOf results: [Inference.Result], _ keys: ContactKeys) -> JobError {
        guard let result = results.first(where: { $0.skippedFiles == record.skippedFiles }),
            let note = record.note(for: keys), !results.allSatisfy(\.hasUndecodedFiles)
        else {
            return JobError(
                .rerunDiffers,
                "this machine skips or decodes other files than the worker did; one of them may lack a converter",
                expected: "\(record.skippedFiles)", found: results.first.map { "\($0.skippedFiles)" })
        }
        return JobError(
            .passagesMismatch, "the worker gave the model other passages", expected: record.passages.hex,
            found: result.commitment(salt: note.salt).hex)
    }
}
