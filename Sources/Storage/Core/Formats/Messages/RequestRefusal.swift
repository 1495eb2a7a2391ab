import QuloudCrypto

/// `request_refusal`: a node's signed answer to a member's request that exceeds a limit. It spares the sender a
/// timeout, and says nothing about any chunk. Releases before 0.5 neither send nor read it.
package enum RequestRefusal {
    package static let domain = "quloud/v1/request_refusal"

    package static func signed(by keys: NodeKeys, request: Bytes32) -> [UInt8] {
        var writer = WireWriter(.requestRefusal)
        writer.put(keys.id)
        return SignedAnswer.signed(writer.bytes, domain: domain, request: request, by: keys.identity)
    }

    /// Checks that the bytes are this node's refusal of the request with this hash.
    package static func verify(_ bytes: [UInt8], from node: NodeID, request: Bytes32) throws(MessageError) {
        do {
            var reader = try WireReader(bytes, expecting: .requestRefusal)
            guard try reader.id(NodeID.self) == node else { throw MessageError.misdirected }
            try SignedAnswer.finish(&reader, of: bytes, domain: domain, request: request, by: node)
        } catch { throw MessageError(error) }
    }

    /// The prefix, the node and the signature.
    package static let size = MessageKind.prefixCount + Bytes32.count + 64
}
