import QuloudCore
import QuloudCrypto

/// Decides whether an owner can approve what a worker says of itself: pure. Credential activation comes afterwards.
package struct ApprovalRule: Sendable {
    package var selection = PCRSelection.usual
    /// The certificates of trusted makers of TPMs, in PEM.
    package var authorities: [UInt8] = []
    package var acceptsUnverified = false

    package init() {}

    package func check(
        _ said: WorkerDescription, of node: NodeID, called name: String, nonce: Bytes32
    ) throws(JobError) -> (worker: ApprovedWorker, registers: [Int: Bytes32]) {
        let (endorsement, attestation) = (try TPMKey(said.tpm.endorsementKey), try TPMKey(said.tpm.attestationKey))
        guard attestation.isForAttestation, endorsement.isForEndorsement else {
            throw JobError(.activationFailed, "the worker's keys are not restricted keys that are fixed to a TPM")
        }
        let isVerified = Certificates.certifiedModulus(of: said.tpm.certificate, by: authorities) == endorsement.key
        guard isVerified || acceptsUnverified else {
            throw JobError(
                .tpmUnverified,
                said.tpm.certificate.isEmpty
                    ? "the TPM has no certificate" : "no trusted authority has certified the TPM's endorsement key")
        }
        let purpose = WorkerDescription.purpose(nonce: nonce, node: node, card: said.card, runtime: said.runtime)
        let registers = try said.quote.registers(by: attestation.key, for: purpose)
        guard let state = BootState(selection, of: registers) else {
            throw JobError(.pcrSelectionTooSmall, "the quote leaves out PCRs", expected: selection.description)
        }
        let worker = ApprovedWorker(
            node: node, name: name.plain(sizeMax: 64), key: said.card.signingKey, attestationKey: attestation.key,
            isVerified: isVerified, states: [state], runtime: said.runtime)
        return (worker, registers.filter { selection.numbers.contains($0.key) })
    }
}
