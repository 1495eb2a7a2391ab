import QuloudCrypto

/// What a node signs under an answer: what kind of answer it is, the hash of the whole request that it answers, and the
/// hash of the answer's own bytes. Each begins with the node and its clock.
package enum SignedAnswer {
    /// The message: `body`, then the signature.
    package static func signed(
        _ body: [UInt8], domain: String, request: Bytes32, by identity: Ed25519.KeyPair
    ) -> [UInt8] {
        body + identity.sign(transcript(domain: domain, request: request, body: body))
    }

    /// Checks that what is left of the message is the node's signature under all that was read.
    package static func finish(
        _ reader: inout WireReader, of message: [UInt8], domain: String, request: Bytes32, by node: NodeID
    ) throws {
        let body = Array(message[..<reader.position])
        let signature = try reader.raw(64)
        try reader.finish()
        let signed = transcript(domain: domain, request: request, body: body)
        guard Ed25519.verify(signature: signature, message: signed, publicKey: node.value) else {
            throw MessageError.badSignature
        }
    }

    private static func transcript(domain: String, request: Bytes32, body: [UInt8]) -> [UInt8] {
        var writer = WireWriter(capacity: 128)
        writer.put(short: domain.utf8)
        writer.put(request)
        writer.put(SHA256.hash(body))
        return writer.bytes
    }
}
