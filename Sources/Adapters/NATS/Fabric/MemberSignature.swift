import QuloudCore
import QuloudCrypto

/// A member's word that a ticket or a question is its own, for the subject that it was published to. The broker's permissions do not prove
/// that: whoever may have the server send something names the subject that it is sent to.
enum MemberSignature {
    private static let domain = "quloud/v2/member"
    /// Bytes that it adds: the member's id and the signature.
    static let count = Bytes32.count + Ed25519.signatureCount

    static func sign(_ message: [UInt8], for subject: String, by member: Ed25519.KeyPair) -> [UInt8] {
        message + member.publicKey.bytes + member.sign(transcript(message, subject))
    }

    /// The message without the signature, and who signed it; the whole of it, and nobody, when the signature is another's, or for another subject, or when the server took the message out
    /// of a stream for somebody.
    static func open(_ message: NATSMessage) -> (content: [UInt8], sender: NodeID?) {
        let bytes = message.payload
        let content = Array(bytes.dropLast(count))
        let names = ["Nats-Stream", "Nats-Subject", "Nats-Sequence"]
        guard bytes.count >= count, let member = Bytes32(bytes.suffix(count).prefix(Bytes32.count)),
            let token = FabricSubjects.token(of: message.subject), NodeID(member).token == token,
            names.allSatisfy({ message.header($0) == nil }),
            Ed25519.verify(
                signature: Array(bytes.suffix(Ed25519.signatureCount)), message: transcript(content, message.subject),
                publicKey: member)
        else { return (bytes, nil) }
        return (content, NodeID(member))
    }

    private static func transcript(_ message: [UInt8], _ subject: String) -> [UInt8] {
        LengthPrefix.join([domain, subject, SHA256.hash(message)])
    }
}
