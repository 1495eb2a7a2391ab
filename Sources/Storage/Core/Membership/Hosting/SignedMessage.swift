import QuloudCrypto

extension WireWriter {
    /// The message so far, followed by a signature over `domain` and all of it.
    func signed(by signer: Ed25519.KeyPair, domain: String) -> [UInt8] {
        bytes + signer.sign(Array(domain.utf8) + bytes)
    }
}

extension WireReader {
    /// Opens what `WireWriter.signed` wrote, without the signature.
    init(_ bytes: [UInt8], expecting kind: MessageKind, signedBy signer: Bytes32, domain: String) throws(MessageError) {
        let (body, signature) = (Array(bytes.dropLast(Ed25519.signatureCount)), bytes.suffix(Ed25519.signatureCount))
        do { try self.init(body, expecting: kind) } catch { throw MessageError(error) }
        guard Ed25519.verify(signature: Array(signature), message: Array(domain.utf8) + body, publicKey: signer) else {
            throw .badSignature
        }
    }
}
