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
            "entry \(index) was modified" + (byte.map { ", starting at byte \($0)" } ?? "")
        case .gap(let index): "entry \(index) is missing"
        case .leafHash(let index): "the recorded hash of entry \(index) is wrong"
        case .subtree(let node):
            "the recorded hash of entries \(node.index << node.level) to \((node.index + 1) << node.level - 1) "
                + "is wrong"
        case .frontier: "its root hash does not match the one in the catalog"
        case .checkpoint(let byte): "the signed checkpoint was modified, starting at byte \(byte)"
        case .pointer(let name, let version):
            "version \(version) of pointer \(name) does not follow the previous version"
        }
    }
}

extension CustodyError: ExplainedError {
    package var failure: Failure {
        switch self {
        case .damaged(let place):
            Failure(
                .loss, "the custody log is damaged: \(place)",
                hint: "stop the node and run `quloud recover` to fetch the log from the holders")
        case .unlearnt:
            Failure(
                .partly, "this operation needs the whole custody log, and part of it has not been recovered yet",
                hint: "\(Wording.connectAll), then run `quloud repair`; if they are gone for good, run "
                    + "`quloud recover --without-list`")
        }
    }
}
