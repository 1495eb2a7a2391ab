import QuloudCrypto

/// A place in the custody log that is not as it was written.
package enum CustodyPlace: Hashable, Sendable {
    /// The entry, at this byte if another copy tells; or what it is found by.
    case entry(UInt64, byte: Int?)
    /// It is gone.
    case gap(UInt64)
    /// The hash that was noted of an entry.
    case leafHash(UInt64)
    /// The hash that was noted of a full subtree.
    case subtree(MerkleNode)
    /// The hashes that new entries go on from, as the catalog has them.
    case frontier
    /// The owner's signed word, at this byte.
    case checkpoint(byte: Int)
    /// A pointer that does not follow the one before it.
    case pointer(name: String, version: UInt64)
}

package enum CustodyError: Error, Sendable, Hashable {
    case damaged(CustodyPlace)
    /// A recovery could not read all of it yet.
    case unlearnt
}

extension CustodyPlace: CustomStringConvertible {
    package var description: String {
        switch self {
        case .entry(let index, let byte):
            "entry \(index) is not what was written" + (byte.map { ", from byte \($0) on" } ?? "")
        case .gap(let index): "entry \(index) is not there"
        case .leafHash(let index): "the hash that was noted of entry \(index) is not its hash"
        case .subtree(let node):
            "the hash that was noted of entries \(node.index << node.level) to "
                + "\((node.index + 1) << node.level - 1) is not theirs"
        case .frontier: "the log does not have the root that the catalog notes of it"
        case .checkpoint(let byte): "the checkpoint is not what was signed, from byte \(byte) on"
        case .pointer(let name, let version): "pointer \(version) of \(name) does not follow the one before it"
        }
    }
}

extension CustodyError: ExplainedError {
    package var failure: Failure {
        switch self {
        case .damaged(let place):
            Failure(
                .loss, "the custody log is damaged: \(place)",
                hint: "stop this node and run quloud recover: what holders keep brings the log back")
        case .unlearnt:
            Failure(
                .partly, "some of the custody log could not be read since the recovery, and this needs all of it",
                hint:
                    "start the holders that keep it, then run quloud heal; if they are gone for good, quloud recover --without-list"
            )
        }
    }
}
