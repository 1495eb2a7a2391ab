import QuloudCore
import QuloudCrypto
import QuloudServices

/// Why a job, an approval or a proof failed.
package struct JobError: Error, Codable, Sendable, Equatable {
    /// The list is closed, and the names are stable.
    package enum Name: String, Codable, Sendable, CaseIterable {
        // Something is false.
        case signatureInvalid = "SignatureInvalid"
        case evidenceMalformed = "EvidenceMalformed"
        case notAQuote = "NotAQuote"
        case nonceMismatch = "NonceMismatch"
        case pcrDigestMismatch = "PCRDigestMismatch"
        case activationFailed = "ActivationFailed"
        case policyNotInLog = "PolicyNotInLog"
        case grantsTooFew = "GrantsTooFew"
        case datasetMismatch = "DatasetMismatch"
        case modelMismatch = "ModelMismatch"
        case runtimeMismatch = "RuntimeMismatch"
        case questionMismatch = "QuestionMismatch"
        case passagesMismatch = "PassagesMismatch"
        case answerMismatch = "AnswerMismatch"
        // Refused.
        case notEntitled = "NotEntitled"
        case entitlementEnded = "EntitlementEnded"
        case orderExpired = "OrderExpired"
        case orderReplayed = "OrderReplayed"
        case workerNotApproved = "WorkerNotApproved"
        case pcrSelectionTooSmall = "PCRSelectionTooSmall"
        case measurementNotAllowed = "MeasurementNotAllowed"
        case tpmUnverified = "TPMUnverified"
        // Undecided.
        case versionUnknown = "VersionUnknown"
        case openingMissing = "OpeningMissing"
        case notWitnessed = "NotWitnessed"
        case rerunDiffers = "RerunDiffers"
        // Could not run.
        case keyDelayed = "KeyDelayed"
        case trusteesAway = "TrusteesAway"
        case noWorker = "NoWorker"
        case tpmUnavailable = "TPMUnavailable"
        case sandboxUnavailable = "SandboxUnavailable"
        case limitExceeded = "LimitExceeded"
        case runtimeFailed = "RuntimeFailed"
    }

    package let name: Name
    /// Never has text of the vault, the question or the answer.
    package let detail: String
    package let expected: String?
    package let found: String?

    /// Texts are cut to what a message carries.
    package init(_ name: Name, _ detail: String, expected: String? = nil, found: String? = nil) {
        (self.name, self.detail) = (name, detail.plain(sizeMax: 255))
        (self.expected, self.found) = (expected?.plain(sizeMax: 255), found?.plain(sizeMax: 255))
    }

    /// Throws unless both digests are the same.
    static func require(_ found: Bytes32, is expected: Bytes32, or name: Name, _ detail: String) throws(JobError) {
        guard found == expected else { throw JobError(name, detail, expected: expected.hex, found: found.hex) }
    }

    /// Another worker may well succeed.
    var isOfWorker: Bool { ![.notEntitled, .entitlementEnded, .keyDelayed, .trusteesAway].contains(name) }
}

extension JobError: ExplainedError {
    package var failure: Failure {
        let values = [expected.map { "expected \($0)" }, found.map { "found \($0)" }].compactMap(\.self)
        let text = "\(name.rawValue): \(detail)" + (values.isEmpty ? "" : " (\(values.joined(separator: ", ")))")
        return Failure(name.isVerdict ? .failed : .partly, text, hint: name.hint)
    }
}

extension JobError.Name {
    /// Something is false or refused, rather than undecided or unable to run.
    package var isVerdict: Bool {
        switch self {
        case .versionUnknown, .openingMissing, .notWitnessed, .rerunDiffers, .keyDelayed, .trusteesAway, .noWorker,
            .tpmUnavailable, .sandboxUnavailable, .limitExceeded, .runtimeFailed:
            false
        default: true
        }
    }

    fileprivate var hint: String {
        switch self {
        case .signatureInvalid, .evidenceMalformed, .notAQuote, .pcrDigestMismatch, .grantsTooFew, .questionMismatch,
            .passagesMismatch, .answerMismatch:
            "do not rely on this result; run the job again, and tell the vault's owner if it happens again"
        case .nonceMismatch, .orderExpired, .orderReplayed:
            "run the job again, and check the clocks if it happens again"
        case .activationFailed: "do not approve this worker: its attestation key is not protected by its TPM"
        case .policyNotInLog: "the policy may have just changed; run the job again once the trustees have the new one"
        case .datasetMismatch: "the vault's owner should run `quloud audit`, and check that the snapshots still exist"
        case .modelMismatch: "run the job again; if the model has changed, the owner must run `quloud job allow` again"
        case .runtimeMismatch, .measurementNotAllowed, .pcrSelectionTooSmall:
            "if the worker was updated on purpose, the vault's owner must run `quloud worker approve` again"
        case .notEntitled:
            "send the card from `quloud contact` to the vault's owner, who runs `quloud job allow` and "
                + "`quloud vault entitle --jobs-only`"
        case .entitlementEnded: "ask the vault's owner for a new entitlement"
        case .workerNotApproved: "the vault's owner chooses workers with `quloud worker approve` and `quloud job allow`"
        case .tpmUnverified:
            "add the TPM maker's certificates to [attestation] ca_files, or accept this TPM with --unverified-tpm"
        case .versionUnknown: "upgrade quloud"
        case .openingMissing: "ask for a proof that discloses the question and the answer"
        case .notWitnessed: "the owner's node must run while a trustee with `[holder] witness = true` is online"
        case .rerunDiffers:
            "results are equal only for one build on one kind of processor, so this is no evidence of fraud"
        case .keyDelayed: "run the job again then"
        case .trusteesAway: "try again when the trustees are online; `quloud friends` shows who is"
        case .noWorker: "start the worker's node, and check it with `quloud doctor`"
        case .tpmUnavailable, .sandboxUnavailable, .runtimeFailed: "run `quloud doctor` where the model runs"
        case .limitExceeded: "try again later, or ask the vault's owner to raise the limits with `quloud job allow`"
        }
    }
}

package typealias JobOutcome<Report: Codable & Sendable & Equatable> = NamedOutcome<Report, JobError>
