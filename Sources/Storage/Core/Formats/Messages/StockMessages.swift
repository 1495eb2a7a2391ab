import QuloudCrypto

/// A question about the *stock*: everything that a node keeps for the member who asks, in order of chunk id. `stock_request`. Who asks, the
/// member's signature on the question says.
package struct StockRequest: Sendable, Equatable {
    package enum Wish: UInt8, Sendable, CaseIterable {
        /// To prove what is behind `after`, with sums of a new seed.
        case begin = 0
        /// To go on from there with the same sums.
        case goOn = 1
        /// The sums over all up to `after`.
        case sums = 2
        /// The ids of what is behind `after`.
        case names = 3
        /// The same, pack by pack, which spares the node a seek for each. Needs `Feature.packs`.
        case storedNames = 4
    }

    package let wish: Wish
    package let context: RequestContext
    package let seed: Bytes32
    /// `nil` for the beginning.
    package let after: ChunkID?

    package init(_ wish: Wish, context: RequestContext, seed: Bytes32, after: ChunkID?) {
        (self.wish, self.context, self.seed, self.after) = (wish, context, seed, after)
    }

    package var encoded: [UInt8] {
        var writer = WireWriter(.stockRequest, capacity: 256)
        context.write(to: &writer)
        writer.put(wish.rawValue)
        writer.put(seed)
        writer.put(after ?? ChunkID(Bytes32()))
        return writer.bytes
    }

    package static func parse(_ bytes: [UInt8]) throws(MessageError) -> StockRequest {
        do {
            var reader = try WireReader(bytes, expecting: .stockRequest)
            let context = try RequestContext(from: &reader)
            guard let wish = Wish(rawValue: try reader.integer(UInt8.self)) else { throw MessageError.malformed }
            let (seed, after) = (try reader.bytes32(), try reader.id(ChunkID.self))
            try reader.finish()
            return StockRequest(wish, context: context, seed: seed, after: after.value.isZero ? nil : after)
        } catch { throw MessageError(error) }
    }
}

/// What a node read of its stock for one question.
package struct StockWindow: Sendable, Equatable {
    /// A chunk that is not in the sums, and why.
    package struct Trouble: Sendable, Equatable {
        package let chunk: ChunkID
        package let answer: ProofAnswer
        package init(_ chunk: ChunkID, _ answer: ProofAnswer) { (self.chunk, self.answer) = (chunk, answer) }
    }

    /// The chunk that it ends with; `nil` while there was none at all.
    package var last: ChunkID?
    /// Nothing is behind it.
    package var isEnd = false
    /// Chunks in the sums, and their ids, exclusive-ored.
    package var count = 0
    package var digest = StockDigest()
    package var troubles: [Trouble] = []
    package static let troublesMax = 512
    package init() {}
}

/// Tells two sets of chunks apart that nobody chose. It proves nothing: the sums do.
package struct StockDigest: Sendable, Equatable {
    private(set) var bytes = [UInt8](repeating: 0, count: 32)
    package init() {}
    package mutating func add(_ chunk: ChunkID) {
        chunk.value.withUnsafeBytes { id in for index in bytes.indices { bytes[index] ^= id[index] } }
    }
    fileprivate init(from reader: inout WireReader) throws(WireError) { bytes = try reader.raw(32) }
}

/// `stock_response`, signed by the node.
package struct StockResponse: Sendable, Equatable {
    package enum Content: Sendable, Equatable {
        /// The node knows nothing of these sums, or came to another place: begin anew.
        case unknown
        case window(StockWindow)
        case sums(ProofSums)
        /// In order; `isAll` when nothing is behind them.
        case names([ChunkID], isAll: Bool)
    }
    package static let domain = "quloud/v1/stock_response"
    /// As many names as there are in each answer but the last.
    package static let namesMax = 4096

    package let node: NodeID
    package let time: Timestamp
    package let content: Content

    package init(node: NodeID, time: Timestamp, _ content: Content) {
        (self.node, self.time, self.content) = (node, time, content)
    }

    package func signed(by identity: Ed25519.KeyPair, request: Bytes32) -> [UInt8] {
        var writer = WireWriter(.stockResponse, capacity: 512)
        writer.put(node)
        writer.put(time)
        switch content {
        case .unknown: writer.put(UInt8(0))
        case .window(let window):
            writer.put(UInt8(1))
            window.write(to: &writer)
        case .sums(let sums):
            writer.put(UInt8(2))
            sums.write(to: &writer)
        case .names(let names, let isAll):
            writer.put(UInt8(3))
            writer.put(UInt8(isAll ? 1 : 0))
            writer.put(names.count, as: UInt16.self)
            for name in names { writer.put(name) }
        }
        return SignedAnswer.signed(writer.bytes, domain: Self.domain, request: request, by: identity)
    }

    package static func verified(
        _ bytes: [UInt8], from node: NodeID, request: Bytes32
    ) throws(MessageError) -> StockResponse {
        do {
            var reader = try WireReader(bytes, expecting: .stockResponse)
            guard try reader.id(NodeID.self) == node else { throw MessageError.misdirected }
            let time = try reader.timestamp()
            let content: Content
            switch try reader.integer(UInt8.self) {
            case 0: content = .unknown
            case 1: content = .window(try StockWindow(from: &reader))
            case 2: content = .sums(try ProofSums(from: &reader))
            case 3:
                let isAll = try reader.flag()
                var names: [ChunkID] = []
                for _ in 0..<(try reader.integer(UInt16.self)) { names.append(try reader.id()) }
                content = .names(names, isAll: isAll)
            default: throw MessageError.malformed
            }
            try SignedAnswer.finish(&reader, of: bytes, domain: domain, request: request, by: node)
            return StockResponse(node: node, time: time, content)
        } catch { throw MessageError(error) }
    }
}

extension StockWindow {
    package func write(to writer: inout WireWriter) {
        writer.put(last ?? ChunkID(Bytes32()))
        writer.put(UInt8(isEnd ? 1 : 0))
        writer.put(count, as: UInt32.self)
        writer.put(raw: digest.bytes)
        writer.put(troubles.count, as: UInt16.self)
        for trouble in troubles {
            writer.put(trouble.chunk)
            writer.put(trouble.answer.troubleCode)
        }
    }

    package init(from reader: inout WireReader) throws(WireError) {
        let last = try reader.id(ChunkID.self)
        self.last = last.value.isZero ? nil : last
        isEnd = try reader.flag()
        count = Int(try reader.integer(UInt32.self))
        digest = try StockDigest(from: &reader)
        let troubles = Int(try reader.integer(UInt16.self))
        guard troubles <= Self.troublesMax else { throw .outOfRange("chunks in trouble") }
        for _ in 0..<troubles {
            let chunk = try reader.id(ChunkID.self)
            guard let answer = ProofAnswer(troubleCode: try reader.integer()) else { throw .unknownFormat }
            self.troubles.append(Trouble(chunk, answer))
        }
    }
}

extension WireReader {
    fileprivate mutating func flag() throws(WireError) -> Bool {
        let value = try integer(UInt8.self)
        guard value <= 1 else { throw .outOfRange("a flag") }
        return value == 1
    }
}

extension ProofAnswer {
    /// As in `ProofResponse`.
    fileprivate var troubleCode: UInt8 {
        switch self {
        case .damaged: 2
        case .missing: 4
        case .proof, .unknown, .busy: 3
        }
    }

    fileprivate init?(troubleCode: UInt8) {
        switch troubleCode {
        case 2: self = .damaged
        case 3: self = .busy
        case 4: self = .missing
        default: return nil
        }
    }
}
