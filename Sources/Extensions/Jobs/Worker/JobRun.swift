import QuloudCore
import QuloudCrypto
import QuloudRuntime
import QuloudSearch
import QuloudServices
import QuloudSharing
import QuloudSystem

/// One job at a worker, from its order to its record. The keys and the text end with `run`.
struct JobRun: Sendable {
    let order: Signed<JobOrder>
    let terms: VerifiedTerms
    let worker: ApprovedWorker
    let tools: Worker.Tools

    private var line: any JobLine { tools.line }

    /// - Parameter question: shows the permit to the requester, and returns the question, sealed to the job's key.
    func run(question: (JobPermit) async throws -> [UInt8]) async throws -> (AttestedRecord, sealedAnswer: [UInt8]) {
        let startedAt = line.time.now
        try ReleaseRule.requireCurrent(order.value, now: startedAt)
        let runtime = try await tools.sandbox.runtimeDigest()
        try JobError.require(
            runtime, is: worker.runtime, or: .runtimeMismatch,
            "the runtime on worker \(worker.name) is not the approved one")
        let jobKeys = try X25519.KeyPair.generate()
        let (permit, secret) = try await obtainKey(for: jobKeys)
        // The vault is looked for while the requester checks the permit.
        async let opened = tools.openVault(terms.trust, secret)
        let asked = try open(await question(permit), with: jobKeys)
        let files = try await opened
        let result = try await Inference(files: files, policy: terms.policy, sandbox: tools.sandbox, time: line.time)
            .run(asked) { error in
                tools.logger.tell(
                    .workFailed, "could not cache the model",
                    [.work: .string("caching a model"), .error: .string("\(error)")])
            }
        try JobError.require(
            await tools.sandbox.runtimeDigest(), is: runtime, or: .runtimeMismatch, "the runtime changed during the job"
        )

        let answer = Opening(result.answer, salt: line.entropy.bytes32())
        let note = PassageNote(
            salt: line.entropy.bytes32(),
            files: result.passages.map { String(decoding: $0.path.utf8.suffix(PassageNote.pathMax), as: UTF8.self) })
        let record = JobRecord(
            order: order, permit: permit, snapshots: files.roots, model: result.model, runtime: runtime,
            parameters: terms.policy.parameters, startedAt: startedAt, finishedAt: line.time.now,
            modelMilliseconds: UInt32(clamping: result.modelTime.wholeMilliseconds),
            skippedFiles: UInt32(clamping: result.skippedFiles), passages: result.commitment(salt: note.salt),
            answer: answer.commitment(.answer),
            ownerNote: try HPKE.seal(note.encoded, to: terms.trust.owner.sealingKey, info: order.value.info(.passages)))
        let signed = Signed(record, by: line.keys)
        let quote = try await tools.attester.quote(worker.selection, for: AttestedRecord.purpose(signed))
        return (
            AttestedRecord(record: signed, quote: quote),
            try HPKE.seal(answer.encoded, to: order.value.replyKey, info: order.value.info(.answer))
        )
    }

    private func obtainKey(for jobKeys: X25519.KeyPair) async throws -> (JobPermit, SecretBytes) {
        let needed = terms.trust.needed
        let challenges = try await line.ask(terms.trust.trustees, .challenge) {
            $0.values.compactMap(\.nonce).count >= needed
        }
        let nonces = challenges.compactMapValues(\.nonce).sorted { $0.key < $1.key }
        guard nonces.count >= needed else { throw shortage(challenges, willing: nonces.count) }

        let purpose = JobEvidence.purpose(order.value, jobKey: jobKeys.publicKey, nonces: nonces.map(\.value))
        let evidence = JobEvidence(
            jobKey: jobKeys.publicKey, nonces: nonces.map(\.value),
            quote: try await tools.attester.quote(worker.selection, for: purpose))
        let answers = try await line.ask(nonces.map(\.key), .release(order, evidence)) {
            contributions(in: $0, evidence).count >= needed
        }
        let given = contributions(in: answers, evidence)
        guard given.count >= needed else { throw shortage(answers, willing: given.count) }
        guard let secret = terms.deed.secret(from: given.mapValues(\.sealed), to: jobKeys, request: evidence.digest)
        else {
            throw JobError(.grantsTooFew, "too few trustees gave a valid part of the vault's current key")
        }
        return (JobPermit(evidence: evidence, grants: given.sorted { $0.key < $1.key }.map(\.value.grant)), secret)
    }

    /// A grant that would spoil the proof counts for nothing.
    private func contributions(in answers: [NodeID: JobAnswer], _ evidence: JobEvidence) -> [NodeID: (
        sealed: [UInt8], grant: Signed<JobGrant>
    )] {
        var given: [NodeID: (sealed: [UInt8], grant: Signed<JobGrant>)] = [:]
        for case (let node, .contribution(let sealed, let grant)) in answers {
            let wanted = JobGrant(
                trustee: node, order: order.value.digest, evidence: evidence.digest, jobKey: evidence.jobKey,
                at: grant.value.at)
            if grant.value == wanted, (try? grant.require(by: node.value, "")) != nil { given[node] = (sealed, grant) }
        }
        return given
    }

    private func shortage(_ answers: [NodeID: JobAnswer], willing: Int) -> JobError {
        for case (_, .refused(let error)) in answers.sorted(by: { $0.key < $1.key }) { return error }
        return JobError(
            .trusteesAway, "too few trustees answered the worker", expected: "\(terms.trust.needed)",
            found: "\(willing)")
    }

    private func open(_ sealed: [UInt8], with jobKeys: X25519.KeyPair) throws(JobError) -> String {
        guard let bytes = try? HPKE.open(sealed, with: jobKeys, info: order.value.info(.question)),
            let opening = try? Opening(encoded: bytes.withUnsafeBytes { Array($0) })
        else { throw JobError(.questionMismatch, "the question is not sealed to this job's key") }
        try JobError.require(
            opening.commitment(.question), is: order.value.question, or: .questionMismatch,
            "this is not the question of the order")
        return opening.text
    }
}

extension JobAnswer {
    fileprivate var nonce: Bytes32? { if case .nonce(let nonce) = self { nonce } else { nil } }
}
