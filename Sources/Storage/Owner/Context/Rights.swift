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
            .wrongKey, "this catalog lacks the keys of one of its vaults",
            hint: "stop the node and run quloud recover: the newest history brings them back")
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
            Failure(.notFound, "there is no vault \(name)", hint: "quloud key list shows them")
        case .badName:
            Failure(
                .usage, "the name of a vault has 1 to 64 bytes, and no control characters", hint: "choose another one")
        case .tooMany:
            Failure(
                .failed, "this owner has as many keys as there can be",
                hint: "use a vault for many backups, not one for each")
        case .lessSafe:
            Failure(
                .partly, "a snapshot would outlive fewer lost holders than now: it keeps its old chunks",
                hint:
                    "start all holders, or choose pieces that fit and run quloud key rotate; then run this again"
            )
        case .unlearnt(let count):
            Failure(
                .partly, "nobody knows yet which chunks \(count) of the snapshots need: nothing was moved",
                hint: "start the holders that keep their manifests, then run it again; or forget these snapshots")
        }
    }
}
