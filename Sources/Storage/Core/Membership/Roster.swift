import QuloudCrypto

/// Who uses a fabric's broker, in the words of the node that runs it. Every member keeps the newest one: it has the names of the others, and
/// a broker whose machine was lost learns from it whom it knew.
package struct Roster: Sendable, Equatable {
    /// Rises with every change, except that of the machine's own addresses, which only `issued` orders.
    package let number: UInt64
    package let issued: Timestamp
    /// The node that runs the broker, and what it is called.
    package let host: NodeID
    package let hostName: String
    /// Where the broker is reached: `host:port`, laid out as `BrokerAddresses` describes.
    package let addresses: [String]
    package let members: [Member]

    package static let membersMax = 1024
    package static let addressesMax = 8
    private static let domain = Array("quloud/v1/roster".utf8)

    package init(
        number: UInt64, issued: Timestamp, host: NodeID, hostName: String, addresses: [String], members: [Member]
    ) {
        self.number = number
        self.issued = issued
        self.host = host
        self.hostName = hostName
        self.addresses = addresses
        self.members = members
    }

    /// What people call the nodes.
    package var names: [NodeID: String] {
        Dictionary([(host, hostName)] + members.map { ($0.node, $0.name) }, uniquingKeysWith: { $1 })
    }

    package func signed(by fabric: Ed25519.KeyPair) -> [UInt8] {
        var writer = WireWriter(.roster, capacity: 256 + members.count * 128)
        writer.put(number)
        writer.put(issued)
        writer.put(host)
        writer.put(short: hostName.utf8)
        writer.put(UInt8(min(addresses.count, Self.addressesMax)))
        for address in addresses.prefix(Self.addressesMax) { writer.put(short: address.utf8) }
        writer.put(UInt16(min(members.count, Self.membersMax)))
        for member in members.prefix(Self.membersMax) { writer.put(member) }
        let body = writer.bytes
        return body + fabric.sign(Self.domain + body)
    }

    package static func verified(_ bytes: [UInt8], by fabric: Bytes32) throws(MessageError) -> Roster {
        do {
            var reader = try WireReader(bytes, expecting: .roster)
            let (number, issued): (UInt64, Timestamp) = (try reader.integer(), try reader.timestamp())
            let (host, hostName): (NodeID, String) = (try reader.id(), try reader.text())
            let addresses = try (0..<Int(reader.integer(UInt8.self))).map { _ in try reader.text() }
            let members = try (0..<Int(reader.integer(UInt16.self))).map { _ in try Member(from: &reader) }
            let body = bytes[..<reader.position]
            let signature = try reader.raw(Ed25519.signatureCount)
            try reader.finish()
            guard addresses.count <= addressesMax, members.count <= membersMax else { throw MessageError.oversized }
            guard Ed25519.verify(signature: signature, message: domain + body, publicKey: fabric) else {
                throw MessageError.badSignature
            }
            return Roster(
                number: number, issued: issued, host: host, hostName: hostName, addresses: addresses, members: members)
        } catch { throw MessageError(error) }
    }
}

extension WireWriter {
    fileprivate mutating func put(_ member: Member) {
        put(short: member.name.utf8)
        put(member.node)
        put(member.login)
        put(member.joined)
        put(MemberRole.bits(member.roles))
    }
}

extension Member {
    fileprivate init(from reader: inout WireReader) throws(WireError) {
        let (name, node, login) = (try reader.text(), try reader.id(NodeID.self), try reader.bytes32())
        let (joined, bits) = (try reader.timestamp(), try reader.integer(UInt8.self))
        self.init(name: name, node: node, login: login, joined: joined, roles: MemberRole.roles(in: bits))
    }
}
