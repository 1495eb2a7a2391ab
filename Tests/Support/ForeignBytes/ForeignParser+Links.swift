import QuloudCore
import QuloudCrypto
import QuloudDiscovery
import QuloudLinks
import QuloudTLS

extension ForeignParser {
    /// What arrives on a direct link, and the addresses that lead to one.
    static let links: [ForeignParser] = [
        linkFrames, linkFragments, linkMessage, linkRequest, linkResponse, addressBook, ipLiteral, lanRecord,
        rosterAddresses, punchRequest, punchResponse, punchAnswer, carrierMessage,
    ]

    private static let linkHello: LinkHello = {
        let ips: [IPAddress] = ["192.0.2.7", "2001:db8::1"].compactMap { IPAddress(literal: $0) }
        var addresses: [LinkAddress] = ips.map { LinkAddress.endpoint(Endpoint($0, port: 4223)) }
        addresses.append(.name("garden.example", port: 14223))
        return LinkHello(incarnation: 7, serves: true, addresses: addresses)
    }()

    private static let sampleFrames: [LinkFrame] = {
        let node = NodeID(ForeignKeys.requestHash)
        let request = ChunkRequest(
            chunk: ForeignKeys.chunk, mailbox: MailboxID(ForeignKeys.requestHash), source: .any, relay: .slower)
        let stream = StreamRequest(mailbox: request.mailbox, chunks: [request.chunk, ChunkID(Bytes32())])
        let messages: [LinkMessage] = [
            .hello(linkHello), .ping, .pong, .cancel, .question(.retrieve, [1, 2, 3]), .get(request), .answer([1, 2]),
            .directions(.unknown), .directions(.relay), .directions(.holders([node, node])),
            .introduce(node, punchOffer), .introduced(node, punchOffer), .feature(.stream), .stream(stream),
        ]
        return messages.map { $0.frame(id: 7) }
    }()

    /// The bytes of a link, all at once and in small parts.
    private static let linkFrames = ForeignParser("link-frames") {
        var bytes: [UInt8] = []
        for frame in sampleFrames { _ = frame.appendFragment(at: 0, to: &bytes) }
        return [bytes]
    } parse: { bytes in
        let whole = try? assemble(bytes, in: max(1, bytes.count))
        let cut = try? assemble(bytes, in: 1 + bytes.count % 23)
        guard whole == cut else { return .broken("the frames depend on where the bytes are cut") }
        return whole == nil ? .refused : .taken
    }

    /// Fragments are longer than the fuzzer's inputs, so the input is only their headers, and the bodies are filled in.
    private static let linkFragments = ForeignParser("link-fragments") {
        var writer = WireWriter()
        for size: UInt32 in [40_000, 5, 40_000, 0, 40_000] {
            writer.put(UInt8(7))
            writer.put(UInt32(1))
            writer.put(size)
        }
        return [writer.bytes]
    } parse: { bytes in
        var (reader, assembler) = (WireReader(Array(bytes.prefix(16 * LinkFrame.headerCount))), FrameAssembler())
        var largeSoFar = 0
        while reader.remaining > 0 {
            let header = try reader.raw(LinkFrame.headerCount)
            let size: Int = header.suffix(4).reduce(0) { $0 << 8 | Int($1) }
            let isLarge = size > LinkFrame.fragmentMax
            let before = isLarge ? largeSoFar : 0
            let count = max(0, min(size - before, LinkFrame.fragmentMax))
            let fragment = header + [UInt8](repeating: 0, count: count)
            let frames: [LinkFrame] = try fragment.withUnsafeBytes { try assembler.take($0) }
            let expected: [Int] = before + count == size ? [size] : []
            guard size <= LinkFrame.bodyMax, frames.map(\.body.count) == expected else {
                return .broken("a frame is too large, or has another size than its header")
            }
            if isLarge { largeSoFar = frames.isEmpty ? before + count : 0 }
        }
        return .taken
    }

    /// The kind of a frame, then its body.
    private static let linkMessage = ForeignParser("link-message") {
        sampleFrames.map { frame -> [UInt8] in [frame.kind] + frame.body }
    } parse: { bytes in
        guard let kind = bytes.first else { return .refused }
        let frame = LinkFrame(kind: kind, id: 7, body: Array(bytes.dropFirst()))
        guard let message = try LinkMessage.parse(frame) else { return .refused }
        return .promise(message.frame(id: 7) == frame, "its value has another encoding")
    }

    private static let linkRequest = ForeignParser("link-request") {
        [LinkRequest(context: ForeignKeys.context(for: try ForeignKeys.all().node.id), hello: linkHello).encoded]
    } parse: { bytes in
        let request = try LinkRequest.parse(bytes)
        return .promise(isSafeToDial(request.hello.addresses) && request.encoded == bytes, "a bad address or encoding")
    }

    /// The input is a response without its signature; it gets the node's id, and one.
    private static let linkResponse = ForeignParser("link-response") {
        let node = try ForeignKeys.all().node
        let response = LinkResponse(node: node.id, addresses: linkHello.addresses)
        return [Array(response.signed(by: node.identity, request: ForeignKeys.requestHash).dropLast(64))]
    } parse: { bytes in
        let (node, hash) = (try ForeignKeys.all().node, ForeignKeys.requestHash)
        _ = try? LinkResponse.verified(bytes, from: node.id, request: hash)
        guard let body = bytes.putting(node.id.value.bytes, at: MessageKind.prefixCount) else { return .refused }
        let message = SignedAnswer.signed(body, domain: LinkResponse.domain, request: hash, by: node.identity)
        let response = try LinkResponse.verified(message, from: node.id, request: hash)
        return .canonical(response.signed(by: node.identity, request: hash), message)
    }

    private static let punchOffer = PunchOffer(
        ["2001:db8::1", "192.0.2.7"].compactMap { IPAddress(literal: $0) }.map { Endpoint($0, port: 40000) })

    private static let punchRequest = ForeignParser("punch-request") {
        [PunchRequest(context: ForeignKeys.context(for: try ForeignKeys.all().node.id), offer: punchOffer).encoded]
    } parse: { bytes in
        let request = try PunchRequest.parse(bytes)
        let target = PunchRule.pair(punchOffer, with: request.offer, on: OwnNetwork())?.other
        return .promise(target?.ip.scope ?? .global == .global && request.encoded == bytes, "a bad address or encoding")
    }

    /// The input is a response without its signature.
    private static let punchResponse = ForeignParser("punch-response") {
        let identity = try ForeignKeys.all().node.identity
        return [Array(PunchResponse.signed(punchOffer, by: identity, request: ForeignKeys.requestHash).dropLast(64))]
    } parse: { bytes in
        let (node, hash) = (try ForeignKeys.all().node, ForeignKeys.requestHash)
        let message = SignedAnswer.signed(bytes, domain: PunchResponse.domain, request: hash, by: node.identity)
        let offer = try PunchResponse.verified(message, from: node.id, request: hash)
        return .canonical(PunchResponse.signed(offer, by: node.identity, request: hash), message)
    }

    /// The answer to an introduction.
    private static let punchAnswer = ForeignParser("punch-offer") {
        [punchOffer.encoded, PunchOffer([]).encoded]
    } parse: { bytes in
        .canonical(try PunchOffer(encoded: bytes).encoded, bytes)
    }

    private static let carrierMessage = ForeignParser("carrier-message") {
        let token = ForeignKeys.requestHash
        let messages: [CarrierMessage] = [
            .mark(1), .echo(mark: 1, arrival: 2), .widen(token: token, ports: [40000, 40001]),
            .agree(token: token, ports: [0]), .join(token: token), .stripe(5, [1, 2, 3]), .leave,
        ]
        return messages.map(\.frame.body)
    } parse: { bytes in
        guard let message = try CarrierMessage.parse(bytes) else { return .refused }
        return .canonical(message.frame.body, bytes)
    }

    private static let addressBook = ForeignParser("address-book") {
        var entry = AddressBook.Entry()
        entry.addresses = linkHello.addresses
        entry.worked = IPAddress(literal: "192.0.2.7").map { Endpoint($0, port: 4223) }
        var book = AddressBook()
        book.peers[NodeID(ForeignKeys.requestHash)] = entry
        book.guests[NodeID(Bytes32())] = ForeignKeys.now
        return [book.encoded]
    } parse: { bytes in
        let book = try AddressBook(encoded: bytes)
        let again = try? AddressBook(encoded: book.encoded)
        return .promise(again == book, "a book that does not read back")
    }

    private static let ipLiteral = ForeignParser("ip-literal") {
        ["192.0.2.7", "2001:db8::1", "[fd00:0:0:1:2:3:4:5]", "::ffff:10.0.0.1"].map { Array($0.utf8) }
    } parse: { bytes in
        guard let address = IPAddress(literal: String(decoding: bytes, as: UTF8.self)) else { return .refused }
        _ = address.scope
        return .promise(IPAddress(literal: address.description) == address, "an address that does not read back")
    }

    /// The texts of an mDNS record, one to a line.
    private static let lanRecord = ForeignParser("lan-record") {
        [Array("v=1\nnode=0123456789abcdef".utf8)]
    } parse: { bytes in
        let texts: [[UInt8]] = bytes.split(separator: 0x0A, omittingEmptySubsequences: false).map { Array($0) }
        guard let record = LinkRecord(texts: texts) else { return .refused }
        return .promise(Hex.decode(record.tag)?.count == 8, "a tag that is not 16 digits")
    }

    /// The address list of a roster, one to a line.
    private static let rosterAddresses = ForeignParser("roster-addresses") {
        ["a:1", "b:1\na:1", "a:1\na:1\nc:1", "b:1\na:1\na:1\nc:1\nd:1"].map { Array($0.utf8) }
    } parse: { bytes in
        let listed: [String] = bytes.split(separator: 0x0A).map { String(decoding: $0, as: UTF8.self) }
        guard let addresses = BrokerAddresses(listed: listed) else { return .refused }
        return .promise(BrokerAddresses(listed: addresses.listed) == addresses, "a list that does not read back")
    }

    private static func assemble(_ bytes: [UInt8], in partSize: Int) throws -> [LinkFrame] {
        var assembler = FrameAssembler()
        var frames: [LinkFrame] = []
        for start in stride(from: 0, to: bytes.count, by: partSize) {
            let part: ArraySlice<UInt8> = bytes[start..<min(bytes.count, start + partSize)]
            let completed: [LinkFrame] = try part.withUnsafeBytes { try assembler.take($0) }
            frames += completed
        }
        return frames
    }

    private static func isSafeToDial(_ addresses: [LinkAddress]) -> Bool {
        var told: [Endpoint] = []
        for case .endpoint(let endpoint) in addresses { told.append(endpoint) }
        let plan = DialPlan.order(told, worked: nil, own: OwnNetwork(), allowsLoopback: false)
        return plan.count <= DialPlan.endpointsMax
            && plan.allSatisfy { $0.port != 0 && $0.ip.scope != .loopback && $0.ip.scope != .unusable }
    }
}
