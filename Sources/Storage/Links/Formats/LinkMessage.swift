import QuloudCore

/// What a frame on a link says.
package enum LinkMessage: Sendable, Equatable {
    /// The first frame from each side, and again when its addresses change.
    case hello(LinkHello)
    case ping, pong
    /// The response to the request with this id is no longer wanted.
    case cancel
    case question(QuestionKind, [UInt8])
    /// A holder with a ticket asks the owner for the chunk.
    case get(ChunkRequest)
    /// The answer to a question, or the chunk that was asked for.
    case answer([UInt8])
    case directions(ChunkDirections)
    /// A signed `TakeoverNotice`.
    case notice([UInt8])
    /// Asks the receiver to pass an offer on to this member, and its answer back.
    case introduce(NodeID, PunchOffer)
    /// This member's offer, passed on.
    case introduced(NodeID, PunchOffer)
    case feature(LinkFeature)
    /// Stands for a `get` of each chunk.
    case stream(StreamRequest)

    private enum Kind: UInt8 {
        case hello = 1
        case ping, pong, cancel, question, get, answer, directions, notice, introduce, introduced
        // 12 is the carrier's.
        case feature = 13
        case stream
    }

    package func frame(id: UInt32) -> LinkFrame {
        var writer = WireWriter()
        let kind: Kind
        switch self {
        case .answer(let bytes): return LinkFrame(kind: Kind.answer.rawValue, id: id, body: bytes)
        case .notice(let bytes): return LinkFrame(kind: Kind.notice.rawValue, id: id, body: bytes)
        case .ping: kind = .ping
        case .pong: kind = .pong
        case .cancel: kind = .cancel
        case .hello(let hello):
            kind = .hello
            hello.write(to: &writer)
        case .question(let question, let request):
            kind = .question
            writer.put(short: question.rawValue.utf8)
            writer.put(raw: request)
        case .get(let request):
            kind = .get
            request.write(to: &writer)
        case .feature(let feature):
            kind = .feature
            writer.put(short: feature.rawValue.utf8)
        case .stream(let request):
            kind = .stream
            request.write(to: &writer)
        case .directions(let directions):
            kind = .directions
            directions.write(to: &writer)
        case .introduce(let node, let offer), .introduced(let node, let offer):
            kind = if case .introduce = self { .introduce } else { .introduced }
            writer.put(node)
            offer.write(to: &writer)
        }
        return LinkFrame(kind: kind.rawValue, id: id, body: writer.take())
    }

    /// nil for a frame, a question or a feature of a later version, which is skipped.
    package static func parse(_ frame: LinkFrame) throws(WireError) -> LinkMessage? {
        var reader = WireReader(frame.body)
        let message: LinkMessage
        switch Kind(rawValue: frame.kind) {
        case nil: return nil
        case .answer: return .answer(frame.body)
        case .notice:
            guard frame.body.count <= TakeoverNotice.sizeMax else { throw .outOfRange("size of a notice") }
            return .notice(frame.body)
        case .ping: message = .ping
        case .pong: message = .pong
        case .cancel: message = .cancel
        case .hello: message = .hello(try LinkHello(from: &reader))
        case .get: message = .get(try ChunkRequest(from: &reader))
        case .stream: message = .stream(try StreamRequest(from: &reader))
        case .feature:
            let name = String(decoding: try reader.short(), as: UTF8.self)
            guard let feature = LinkFeature(rawValue: name) else { return nil }
            message = .feature(feature)
        case .directions: message = .directions(try ChunkDirections(from: &reader))
        case .introduce: message = .introduce(try reader.id(), try PunchOffer(from: &reader))
        case .introduced: message = .introduced(try reader.id(), try PunchOffer(from: &reader))
        case .question:
            let name = String(decoding: try reader.short(), as: UTF8.self)
            guard reader.remaining <= Limits.messageSizeMax else { throw .outOfRange("size of a request") }
            guard let kind = QuestionKind(rawValue: name) else { return nil }
            message = .question(kind, try reader.raw(reader.remaining))
        }
        try reader.finish()
        return message
    }
}

package struct LinkHello: Sendable, Equatable {
    /// Drawn by each process. A command may run beside the daemon of the same node, with links of its own.
    package let incarnation: UInt64
    /// The process is a holder, and answers questions.
    package let serves: Bool
    package let addresses: [LinkAddress]

    package init(incarnation: UInt64, serves: Bool, addresses: [LinkAddress]) {
        (self.incarnation, self.serves, self.addresses) = (incarnation, serves, addresses)
    }

    func write(to writer: inout WireWriter) {
        writer.put(incarnation)
        writer.put(UInt8(serves ? 1 : 0))
        writer.put(addresses: addresses)
    }

    init(from reader: inout WireReader) throws(WireError) {
        let (incarnation, serves) = (try reader.integer(UInt64.self), try reader.integer(UInt8.self))
        guard serves <= 1 else { throw .outOfRange("role") }
        self.init(incarnation: incarnation, serves: serves == 1, addresses: try reader.addresses())
    }
}

extension ReturnAddress {
    /// Of every request that a node sends over a link. The receiver derives it from the handshake, so a request is
    /// worth nothing on another node's link or on the relay.
    package static func link(of node: NodeID) -> ReturnAddress { ReturnAddress("link.\(node)") }
}
