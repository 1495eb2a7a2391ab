import QuloudCore
import QuloudCrypto
import QuloudSearch

/// The worker's TPM.
package protocol Attester: Sendable {
    /// Makes the attestation key, and from then on lets owners see it. The same TPM always makes the same key.
    func enrol() async throws(JobError) -> TPMIdentity
    /// Fails before the enrolment.
    func identity() async throws(JobError) -> TPMIdentity
    func quote(_ selection: PCRSelection, for purpose: Bytes32) async throws(JobError) -> Quote
    /// Opens a credential, which works only in the TPM that has both keys.
    func activate(_ credential: [UInt8]) async throws(JobError) -> [UInt8]
}

/// Seals a secret so that only the TPM with this endorsement key and a key of this name can open it. Needs no TPM.
package protocol CredentialMaker: Sendable {
    func credential(_ secret: Bytes32, endorsementKey: [UInt8], name: [UInt8]) async throws(JobError) -> [UInt8]
}

/// A model in memory that nobody can change any more.
package protocol PinnedModel: Sendable {
    /// SHA-256 of the very bytes that `answer` runs.
    var digest: Bytes32 { get }
    /// - Throws: `JobError`, `ContextFull`.
    func answer(_ prompt: String, _ parameters: JobParameters) async throws -> String
    /// Keeps it on disk for later jobs.
    func cache() async throws
}

/// Runs programs without a network, and without the node's files.
package protocol Sandbox: Sendable {
    /// nil where documents cannot be read.
    var documents: (any DocumentReader)? { get }
    /// Starts the runtime without a model.
    func check() async throws(JobError)
    func runtimeDigest() async throws(JobError) -> Bytes32
    /// nil if it is not cached. A cached file with another digest is deleted, and an error.
    func cachedModel(_ digest: Bytes32) async throws(JobError) -> (any PinnedModel)?
    func load(_ file: VaultFile) async throws -> any PinnedModel
    /// A new index in memory.
    func openIndex() async throws -> any TextIndex
}
