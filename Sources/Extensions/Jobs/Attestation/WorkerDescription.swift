import QuloudCore
import QuloudCrypto
import QuloudSharing

/// What identifies a TPM, as it gives it.
package struct TPMIdentity: WireValue {
    package static let certificateMax = 8192

    /// Both are a `TPM2B_PUBLIC`.
    package var endorsementKey: [UInt8]
    package var attestationKey: [UInt8]
    /// Of the endorsement key, in DER, followed by any intermediate ones; empty if the TPM has none.
    package var certificate: [UInt8]

    package init(endorsementKey: [UInt8], attestationKey: [UInt8], certificate: [UInt8]) {
        (self.endorsementKey, self.attestationKey, self.certificate) = (endorsementKey, attestationKey, certificate)
    }

    package func write(to writer: inout WireWriter) {
        for part in [endorsementKey, attestationKey, certificate] { writer.put(long: part) }
    }

    package init(from reader: inout WireReader) throws {
        self.init(
            endorsementKey: try reader.long(limit: 1024), attestationKey: try reader.long(limit: 1024),
            certificate: try reader.long(limit: Self.certificateMax))
    }
}

/// What a worker tells an owner who wants to approve it.
package struct WorkerDescription: WireValue {
    package var card: ContactCard
    package var tpm: TPMIdentity
    package var runtime: Bytes32
    /// For `purpose`.
    package var quote: Quote

    package static func purpose(nonce: Bytes32, node: NodeID, card: ContactCard, runtime: Bytes32) -> Bytes32 {
        SHA256.hash(parts: "quloud/v1/worker-description", nonce, node.value, card.signingKey, runtime)
    }

    package func write(to writer: inout WireWriter) {
        card.write(to: &writer)
        writer.put(value: tpm)
        writer.put(runtime)
        writer.put(value: quote)
    }
}

extension WorkerDescription {
    package init(from reader: inout WireReader) throws {
        self.init(
            card: try ContactCard(from: &reader), tpm: try reader.value(), runtime: try reader.value(),
            quote: try reader.value())
    }
}
