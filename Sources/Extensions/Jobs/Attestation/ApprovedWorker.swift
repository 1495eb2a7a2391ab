import QuloudCore
import QuloudCrypto
import QuloudSharing

/// A worker as the owner approved it.
package struct ApprovedWorker: WireValue {
    static let statesMax = 4

    package var node: NodeID
    /// What the owner calls it.
    package var name: String
    /// The signing key of its contact card.
    package var key: Bytes32
    /// A point on P-256.
    package var attestationKey: [UInt8]
    /// A certificate from a trusted maker says that the TPM is one.
    package var isVerified: Bool
    /// The newest last.
    package var states: [BootState]
    package var runtime: Bytes32

    /// Two people who read the same words to each other mean the same node, card and attestation key.
    package static func words(node: NodeID, key: Bytes32, attestationKey: [UInt8]) -> [String] {
        SHA256.hash(parts: "quloud/v1/worker", node.value, key, attestationKey).withUnsafeBytes {
            RecoveryWords.naming($0, count: 6)
        }
    }

    var selection: PCRSelection { PCRSelection(mask: states.reduce(0) { $0 | $1.selection.mask }) }

    package func write(to writer: inout WireWriter) {
        writer.put(node)
        writer.put(short: name.plain(sizeMax: 64).utf8)
        writer.put(key)
        writer.put(raw: attestationKey)
        writer.put(isVerified)
        writer.put(list: states)
        writer.put(runtime)
    }
}

extension ApprovedWorker {
    package init(from reader: inout WireReader) throws {
        self.init(
            node: try reader.id(), name: try reader.text(), key: try reader.value(),
            attestationKey: try reader.raw(P256.count),
            isVerified: try reader.flag(), states: try reader.list(countMax: Self.statesMax),
            runtime: try reader.value())
    }
}
