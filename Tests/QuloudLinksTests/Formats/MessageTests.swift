import FoundationEssentials
import QuloudCore
import QuloudCrypto
import QuloudLinks
import QuloudTestKit
import Testing

/// The vectors were computed without this code, so a failure is no reason to write them again.
@Suite struct MessageTests {
    private let keys: NodeKeys
    private let hello: LinkHello
    private let offer: PunchOffer
    private let vectors: [String: String]

    init() throws {
        keys = try NodeKeys(secret: SecretBytes(copying: [UInt8](32..<64)))
        hello = LinkHello(incarnation: 0x0102_0304_0506_0708, serves: true, addresses: try Fixture.addresses())
        offer = PunchOffer(try ["2001:db8::1", "192.0.2.7"].map { try endpoint($0, port: 40000) })
        let files = ["links", "link-connections", "link-streams"].map {
            Checkout.path("Tests/QuloudCoreTests/Vectors/\($0).txt")
        }
        let text = try files.map { try String(contentsOfFile: $0, encoding: .utf8) }.joined()
        var vectors: [String: String] = [:]
        for line in text.split(separator: "\n") where line.first != "#" {
            let words = line.split(separator: " ")
            vectors[String(words[0])] = String(words[2])
        }
        self.vectors = vectors
    }

    private func vector(_ name: String) throws -> [UInt8] {
        let digits = try #require(vectors[name])
        return try #require(Hex.decode(digits))
    }

    /// The messages whose every byte is parsed.
    private var structured: [(name: String, message: LinkMessage)] {
        let request = ChunkRequest(chunk: .numbered(1), mailbox: .numbered(2), source: .ownerOrRelay, relay: .slower)
        return [
            ("hello", .hello(hello)), ("ping", .ping), ("pong", .pong), ("cancel", .cancel), ("get", .get(request)),
            ("directions_unknown", .directions(.unknown)), ("directions_relay", .directions(.relay)),
            ("directions_holders", .directions(.holders([.numbered(1), .numbered(2)]))),
            ("introduce", .introduce(.numbered(1), offer)), ("introduced", .introduced(.numbered(1), offer)),
            ("feature", .feature(.stream)),
            ("stream", .stream(StreamRequest(mailbox: .numbered(2), chunks: [.numbered(1), .numbered(3)]))),
        ]
    }

    @Test func framesMatchTheirVectors() throws {
        var messages = structured
        messages.append(("question", .question(.retrieve, [1, 2, 3])))
        messages.append(("answer", .answer([1, 2, 3])))
        for (name, message) in messages {
            let frame = message.frame(id: name == "hello" ? 0 : 7)
            let expected = try vector("frame_\(name)")
            #expect(frame.fragments == [expected], "\(name)")
            #expect(try LinkMessage.parse(frame) == message, "\(name)")
        }
    }

    @Test func aFrameWithMissingOrExtraBytesIsRefused() {
        for (name, message) in structured {
            let frame = message.frame(id: 1)
            var bodies: [[UInt8]] = frame.body.indices.map { Array(frame.body.prefix($0)) }
            bodies.append(frame.body + [0])
            for body in bodies {
                let changed = LinkFrame(kind: frame.kind, id: 1, body: body)
                #expect(throws: WireError.self, "\(name)") { try LinkMessage.parse(changed) }
            }
        }
    }

    @Test func valuesOutOfRangeAreRefused() {
        func zeros(_ count: Int) -> [UInt8] { [UInt8](repeating: 0, count: count) }
        let oversized = LinkMessage.question(.prove, zeros(Limits.messageSizeMax + 1)).frame(id: 1)
        let tooMany: [UInt8] = (1...65).flatMap { ChunkID.numbered($0).value.bytes }
        let frames: [LinkFrame] = [
            LinkFrame(kind: 1, id: 0, body: zeros(8) + [2, 0]), LinkFrame(kind: 6, id: 1, body: zeros(64) + [4, 0]),
            LinkFrame(kind: 6, id: 1, body: zeros(64) + [0, 3]), LinkFrame(kind: 8, id: 1, body: [3]),
            LinkFrame(kind: 8, id: 1, body: [2, 9] + zeros(288)), oversized,
            LinkFrame(kind: 14, id: 1, body: zeros(33)), LinkFrame(kind: 14, id: 1, body: zeros(32) + [2] + zeros(64)),
            LinkFrame(kind: 14, id: 1, body: zeros(32) + [65] + tooMany),
        ]
        for frame in frames { #expect(throws: WireError.self) { try LinkMessage.parse(frame) } }
    }

    @Test func framesAndRequestsOfLaterVersionsAreSkipped() throws {
        #expect(try LinkMessage.parse(LinkFrame(kind: 99, id: 1, body: [1, 2, 3])) == nil)
        #expect(try LinkMessage.parse(LinkFrame(kind: 5, id: 1, body: [2, 0x7A, 0x7A, 1])) == nil)
        #expect(try LinkMessage.parse(LinkFrame(kind: 13, id: 0, body: [2, 0x7A, 0x7A])) == nil)
    }

    @Test func theAddressExchangeMatchesItsVectors() throws {
        let context = RequestContext(
            node: keys.id, returnAddress: ReturnAddress("_INBOX.a"), nonce: [UInt8](repeating: 0x5A, count: 16),
            issued: Fixture.now, expires: Fixture.now.advanced(by: .seconds(300)))
        let request = LinkRequest(context: context, hello: hello)
        let (asked, told) = (try vector("link_request"), try vector("link_response"))
        #expect(request.encoded == asked)
        #expect(try LinkRequest.parse(asked) == request)

        let response = LinkResponse(node: keys.id, addresses: hello.addresses)
        #expect(response.signed(by: keys.identity, request: SHA256.hash(asked)) == told)
        #expect(try LinkResponse.verified(told, from: keys.id, request: SHA256.hash(asked)) == response)
    }

    @Test func aPunchMatchesItsVectors() throws {
        let request = PunchRequest(context: try LinkRequest.parse(vector("link_request")).context, offer: offer)
        let (asked, told) = (try vector("punch_request"), try vector("punch_response"))
        #expect(request.encoded == asked)
        #expect(try PunchRequest.parse(asked) == request)

        let chosen = PunchOffer([offer.endpoints[0]])
        #expect(PunchResponse.signed(chosen, by: keys.identity, request: SHA256.hash(asked)) == told)
        #expect(try PunchResponse.verified(told, from: keys.id, request: SHA256.hash(asked)) == chosen)
    }

    @Test func aResponseIsBoundToItsNodeRequestAndBytes() throws {
        let (hash, told) = (SHA256.hash(try vector("link_request")), try vector("link_response"))
        #expect(throws: MessageError.misdirected) { try LinkResponse.verified(told, from: .numbered(1), request: hash) }
        #expect(throws: MessageError.badSignature) {
            try LinkResponse.verified(told, from: keys.id, request: Bytes32())
        }
        for index in told.indices {
            var flipped = told
            flipped[index] ^= 1
            let changed = flipped
            #expect(throws: MessageError.self) { try LinkResponse.verified(changed, from: keys.id, request: hash) }
        }
    }

    @Test func theAddressBookMatchesItsVector() throws {
        var (rescuer, relayed) = (AddressBook.Entry(), AddressBook.Entry())
        rescuer.addresses = hello.addresses
        rescuer.worked = try endpoint("192.0.2.7")
        rescuer.linkedOn = 20_833
        rescuer.isRescuer = true
        relayed.isRelayed = true
        var book = AddressBook()
        book.peers = [.numbered(2): relayed, .numbered(1): rescuer]
        book.guests = [.numbered(3): Fixture.now]

        let bytes = try vector("address_book")
        #expect(book.encoded == bytes)
        #expect(try AddressBook(encoded: bytes) == book)
        #expect(book.rescuers == [NodeID.numbered(1)])
    }

    @Test func aTornOrNewerAddressBookIsRefused() throws {
        let bytes = try vector("address_book")
        for count in bytes.indices {
            #expect(throws: WireError.self) { try AddressBook(encoded: Array(bytes.prefix(count))) }
        }
        var newer = bytes
        newer[4] = 2
        let changed = newer
        #expect(throws: WireError.newerVersion(2)) { try AddressBook(encoded: changed) }
    }
}
