import QuloudCore
import QuloudCrypto

/// Examines a worker's TPM, and ties the attestation key to it.
struct WorkerApproval: Sendable {
    let line: any JobLine
    let rule: ApprovalRule
    let credentials: any CredentialMaker

    func run(_ node: NodeID, called name: String) async throws -> (worker: ApprovedWorker, registers: [Int: Bytes32]) {
        // The other steps have minutes, which nobody should wait for a node that is no worker.
        guard case .queue = try await ask(node, name, .queue) else { throw Self.unexpected }
        let nonce = line.entropy.bytes32()
        guard case .description(let said) = try await ask(node, name, .describe(nonce: nonce, rule.selection)) else {
            throw Self.unexpected
        }
        let result = try rule.check(said, of: node, called: name, nonce: nonce)

        let secret = line.entropy.bytes32()
        let credential = try await credentials.credential(
            secret, endorsementKey: said.tpm.endorsementKey, name: TPMKey(said.tpm.attestationKey).name)
        guard try await ask(node, name, .activate(credential: credential)) == .activated(secret.bytes) else {
            throw JobError(.activationFailed, "the TPM with the endorsement key does not have the attestation key")
        }
        return result
    }

    private func ask(_ node: NodeID, _ name: String, _ step: JobStep) async throws -> JobAnswer {
        guard let answer = try await line.ask(node, step) else {
            throw JobError(.noWorker, "\(name) does not answer as a worker: it is offline, or has no [worker] runtime")
        }
        if case .refused(let error) = answer { throw error }
        return answer
    }

    private static let unexpected = JobError(.evidenceMalformed, "the worker answered something else than was asked")
}
