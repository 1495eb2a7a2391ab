import QuloudCore
import QuloudCrypto

/// The right to fetch some chunks. Whoever has it can neither challenge, renew nor let go of them.
package struct ReadRight: Sendable {
    private let vaults: [ChunkID: VaultKeys]
    /// Where nothing but the key of this one chunk is known.
    private let single: [ChunkID: ReadKey]

    init(_ vaults: [ChunkID: VaultKeys], single: [ChunkID: ReadKey] = [:]) {
        (self.vaults, self.single) = (vaults, single)
    }

    /// `r, R` of one of them.
    package func keys(of chunk: ChunkID) throws(CryptoError) -> ClaimKeys {
        if let key = single[chunk] { return try key.keys }
        guard let vault = vaults[chunk] else { throw .malformedKey }
        return try vault.retrievalKeys(of: chunk)
    }
}

/// The right to challenge, renew and let go of some chunks.
package struct ClaimRight: Sendable {
    private let owned: [ChunkID: Ownership]

    init(_ owned: [ChunkID: Ownership]) { self.owned = owned }

    /// `o, O` of one of them.
    package func keys(of chunk: ChunkID) throws(CryptoError) -> ClaimKeys {
        guard let ownership = owned[chunk] else { throw .malformedKey }
        return try ownership.keys(of: chunk)
    }
}

/// Something was sealed in an epoch of which the owner's key ring does not know.
package struct UnknownEpoch: Error, Sendable, Equatable {
    package let epoch: EpochID
}

extension UnknownEpoch: ExplainedError {
    package var failure: Failure {
        Failure(
            .wrongKey, "the catalog is missing the keys to one of its vaults",
            hint: "stop the node and run `quloud recover` to fetch the keys from the holders")
    }
}

package enum VaultError: Error, Sendable, Equatable {
    case unknown(String)
    case badName
    case tooMany
    /// Snapshots whose manifests nobody has given back since a recovery.
    case unlearnt(Int)
    /// What was sealed anew would outlive fewer lost nodes than what it is to replace.
    case lessSafe
}

extension VaultError: ExplainedError {
    package var failure: Failure {
        switch self {
        case .unknown(let name):
            Failure(.notFound, "there is no vault named \(name)", hint: "run `quloud key list` to see the vaults")
        case .badName:
            Failure(
                .usage, "a vault name must be 1 to 64 bytes long, without control characters",
                hint: "choose another name")
        case .tooMany:
            Failure(
                .failed,
                "cannot create new keys: the limit of \(Wording.number(KeyRing.epochsMax)) key epochs has "
                    + "been reached",
                hint: "reuse existing vaults; each new vault, key rotation and share takes one epoch")
        case .lessSafe:
            Failure(
                .partly, "a snapshot was not re-encrypted because that would reduce its redundancy",
                hint: "\(Wording.connectAll), or choose a `pieces` setting that suits them and run "
                    + "`quloud key rotate`; then try again")
        case .unlearnt(let count):
            Failure(
                .partly,
                "cannot re-encrypt: \(Wording.count(count, "snapshot has", "snapshots have")) not been fully "
                    + "recovered yet; nothing was changed",
                hint: "\(Wording.connectAll) and try again, or forget those snapshots")
        }
    }
}
