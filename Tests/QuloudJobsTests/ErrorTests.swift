import QuloudCore
import QuloudCrypto
import QuloudTestKit
import QuloudWorker
import Testing

@testable import QuloudJobs
@testable import QuloudOwner
@testable import QuloudSharing

/// The closed list: each error has a cause, which leads to it and to no other.
@Suite(.timeLimit(.minutes(10))) struct ErrorTests {
    @Test(
        .enabled(if: SoftwareTPM.isInstalled && ScriptRuntime.isPossible, "needs swtpm and bubblewrap"),
        arguments: JobError.Name.allCases)
    func everyErrorCanOccur(_ name: JobError.Name) async throws {
        #expect(try await Office.with { try await provoke(name, in: $0) } == name)
        let failure = JobError(name, "").failure
        #expect(failure.hint?.isEmpty == false && failure.kind == (name.isVerdict ? .failed : .partly))
    }

    private func provoke(_ name: JobError.Name, in office: Office) async throws -> JobError.Name? {
        let work = office.benches[0]
        func attempting(_ edit: (inout Attempt) -> Void) async throws -> JobError.Name? {
            var attempt = try await Attempt(office)
            edit(&attempt)
            return try await attempt.refusal()
        }
        func checking(_ edit: (inout JobProof) throws -> Void) async throws -> JobError.Name? {
            var proof = try await office.ask()
            try edit(&proof)
            return try await failure { try proof.check() }
        }
        func rerunning(_ proof: JobProof) async throws -> JobError.Name? {
            try await failure {
                try await Rerun(proof).run(
                    on: office.papers.value, in: work.sandbox, as: office.ada.contact, office.time)
            }
        }
        func asking() async throws -> JobError.Name? { try await failure { try await office.ask(only: "work") } }

        switch name {
        case .signatureInvalid: return try await attempting { $0.order.value.replyKey = Bytes32() }
        case .evidenceMalformed: return try await attempting { $0.forge { $0.removeLast() } }
        case .notAQuote: return try await attempting { $0.forge { $0[5] = 0x17 } }
        case .nonceMismatch: return try await attempting { $0.evidence.nonces = [] }
        case .pcrDigestMismatch: return try await attempting { $0.evidence.quote.values[0] = SHA256.hash([]) }
        case .pcrSelectionTooSmall: return try await attempting { $0.quote(PCRSelection(mask: 1)) }
        case .policyNotInLog:
            let other = try await office.publish(workers: []).terms
            try await office.publish()
            return try await checking { $0.terms.proof = other.proof }
        case .grantsTooFew: return try await checking { $0 = try office.forged($0) { $0.permit.grants = [] } }
        case .questionMismatch: return try await checking { $0.question?.text += "?" }
        case .answerMismatch: return try await checking { $0.answer?.text += "!" }
        case .orderExpired: return try await Attempt(office) { $0.expires = office.time.now }.refusal()
        case .orderReplayed:
            let first = try await Attempt(office)
            _ = try await first.refusal()
            return try await Attempt(office) { $0 = first.order.value }.refusal()
        case .notEntitled: return try await failure { try await office.ask(as: office.eve) }
        case .versionUnknown: return try await failure { try JobProof(parsing: Array("quloud job proof 2\n".utf8)) }
        case .notWitnessed:
            try await office.publish(isWitnessed: false)
            return try await office.ask().check().doubt?.name
        case .openingMissing:
            var proof = try await office.ask()
            #expect(try await rerunning(proof) == nil)
            proof.question = nil
            return try await rerunning(proof)
        case .passagesMismatch:
            let proof = try await office.ask()
            office.papers.change { $0.contents["/lease.txt"]?[0] ^= 0x20 }
            return try await rerunning(proof)
        case .rerunDiffers:
            let proof = try await office.ask()
            work.sandbox.greeting.value = "Well: "
            return try await rerunning(proof)
        case .activationFailed, .tpmUnverified:
            return try await SoftwareTPM.with { tpm in
                let attester = ChangedTPM(tpm.tools) { if name == .activationFailed { $0.attestationKey[7] &= ~1 } }
                return try await failure { try await office.approve(attester) }
            }
        case .sandboxUnavailable:
            let limits = Bubblewrap.Limits(timeout: .seconds(300), memoryMax: 0, outputMax: 100)
            return try await failure {
                try await Bubblewrap.required().run(["/usr/bin/true"], runtime: "/nonexistent", limits)
            }
        case .limitExceeded: return try await failure { try await ScriptRuntime.answer("print('x' * 100_000)") }
        case .runtimeFailed: return try await failure { try await ScriptRuntime.answer("exit(1)") }

        // These change the office, in which Mia then asks.
        case .datasetMismatch:
            let damage = ChunkUnavailable(
                chunk: ChunkID(Bytes32()), attempts: ["attic sent corrupt data"], metDamage: true)
            office.papers.change { $0.failure = damage }
        case .modelMismatch: office.papers.change { $0.contents["/small.gguf"]?[9] ^= 1 }
        case .runtimeMismatch: work.sandbox.runtime.value = Bytes32()
        case .entitlementEnded: try await office.publish { $0[0].until = office.time.now }
        case .workerNotApproved: try await office.publish(workers: [office.benches[1].approved])
        case .measurementNotAllowed: work.tpm.extend(7)
        case .keyDelayed: try await office.publish { $0[0].delay = .seconds(86_400) }
        case .trusteesAway: office.down.value = Set(office.desks.dropFirst().map(\.keys.id))
        case .noWorker: office.kill(work.node)
        case .tpmUnavailable:
            office.start(work, attester: TPMTools("swtpm:path=/nonexistent", enrolment: "/nonexistent"))
        }
        return try await asking()
    }
}
