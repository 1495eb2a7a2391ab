import QuloudCore
import QuloudCrypto
import QuloudSharing

/// `room_request`: a step, signed with the sender's card and sealed to the node that is asked.
package struct StepRequest: Signable {
    package static let domain = "quloud/v1/room_request"

    package let context: RequestContext
    package let sender: ContactCard
    /// The X25519 key that the answer is sealed to.
    package let replyKey: Bytes32
    package let step: Blob

    package init(_ step: some Step, from sender: ContactCard, replyKey: Bytes32, _ context: RequestContext) {
        (self.context, self.sender, self.replyKey, self.step) = (context, sender, replyKey, Blob(step.encoded))
    }

    package func write(to writer: inout WireWriter) { writer.put(all: context, sender, replyKey, step) }

    package init(from reader: inout WireReader) throws {
        (context, sender) = (try reader.value(), try reader.value())
        (replyKey, step) = (try reader.value(), try reader.value())
    }

    package func sealed(as kind: QuestionKind, to node: NodeID, by keys: ContactKeys) throws -> [UInt8] {
        WireWriter(.roomRequest).bytes
            + (try HPKE.seal(Signed(self, by: keys).encoded, to: X25519.key(of: node.value), info: Self.info(kind)))
    }

    package init(opening bytes: [UInt8], as kind: QuestionKind, at node: NodeKeys) throws(MessageError) {
        let signed: Signed<StepRequest>
        do {
            let sealed = Array(bytes[try WireReader(bytes, expecting: .roomRequest).position...])
            let plain = try HPKE.open(sealed, with: X25519.KeyPair(of: node.identity), info: Self.info(kind))
            signed = try Signed(encoded: plain.withUnsafeBytes { Array($0) })
        } catch {
            throw MessageError(error)
        }
        guard signed.isSigned(by: signed.value.sender.signingKey) else { throw .badSignature }
        self = signed.value
    }

    private static func info(_ kind: QuestionKind) -> [UInt8] { proofContext(domain, kind.rawValue) }
}

/// `room_response`: sealed to the request's reply key, and signed by the node.
package enum StepAnswer: WireValue {
    private static let domain = "quloud/v1/room_response"

    case reply(Blob)
    case refused(RoomError)
    /// The node is working on it, and the same step asked again gets the result.
    case pending

    package init(_ value: some WireValue) { self = .reply(Blob(value.encoded)) }

    package func write(to writer: inout WireWriter) {
        switch self {
        case .reply(let value): writer.put(code: 0, value)
        case .refused(let error): writer.put(code: 1, error)
        case .pending: writer.put(code: 2)
        }
    }

    package init(from reader: inout WireReader) throws {
        switch try reader.integer(UInt8.self) {
        case 0: self = .reply(try reader.value())
        case 1: self = .refused(try reader.value())
        case 2: self = .pending
        case let code: throw WireError.newerVersion(code)
        }
    }

    /// - Parameter request: the hash of the request, as it was sent.
    package func sealed(to replyKey: Bytes32, request: Bytes32, by node: NodeKeys) throws -> [UInt8] {
        var writer = WireWriter(.roomResponse)
        writer.put(long: try HPKE.seal(encoded, to: replyKey, info: proofContext(Self.domain, request)))
        return SignedAnswer.signed(writer.bytes, domain: Self.domain, request: request, by: node.identity)
    }

    package init(opening bytes: [UInt8], with replyKey: X25519.KeyPair, request: Bytes32, from node: NodeID) throws {
        var reader = try WireReader(bytes, expecting: .roomResponse)
        let sealed = try reader.long(limit: Limits.messageSizeMax)
        try SignedAnswer.finish(&reader, of: bytes, domain: Self.domain, request: request, by: node)
        let plain = try HPKE.open(sealed, with: replyKey, info: proofContext(Self.domain, request))
        try self.init(encoded: plain.withUnsafeBytes { Array($0) })
    }
}
