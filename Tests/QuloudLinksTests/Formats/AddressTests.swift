import QuloudCore
import Testing

@Suite struct AddressTests {
    private static let scopes: [(IPAddress.Scope, [String])] = [
        (.loopback, ["127.0.0.1", "127.255.255.254", "::1", "::ffff:127.0.0.1"]),
        (.unusable, ["0.0.0.0", "0.1.2.3", "169.254.1.1", "224.0.0.251", "240.0.0.1", "255.255.255.255"]),
        (.unusable, ["::", "fe80::1", "ff02::fb", "::ffff:169.254.1.1", "::127.0.0.1", "64:ff9b::7f00:1"]),
        (.privateNetwork, ["10.0.0.1", "172.16.0.1", "172.31.255.254", "192.168.1.1", "fc00::1", "fd12::1"]),
        (.shared, ["100.64.0.1", "100.127.255.254"]),
        (.global, ["100.63.255.255", "100.128.0.0", "172.15.0.1", "172.32.0.1", "223.255.255.1", "2001:db8::1"]),
    ]

    @Test func addressesHaveTheirScopes() throws {
        for (scope, texts) in Self.scopes {
            for text in texts { #expect(try ip(text).scope == scope, "\(text)") }
        }
    }

    @Test func anAddressHasOneSpelling() throws {
        let spellings: [String: String] = [
            "2001:0DB8:0:0:0:0:0:1": "2001:db8::1", "2001:db8:0:1:1:1:1:1": "2001:db8:0:1:1:1:1:1",
            "2001:0:0:1:0:0:0:1": "2001:0:0:1::1", "2001:db8:0:0:1:0:0:1": "2001:db8::1:0:0:1",
            "0:0:0:0:0:0:0:0": "::", "fd00:0:0:0:0:0:0:0": "fd00::", "[::1]": "::1", "::ffff:192.0.2.7": "192.0.2.7",
        ]
        for (typed, shown) in spellings { #expect(try ip(typed).description == shown) }
        #expect(try endpoint("2001:db8::1").description == "[2001:db8::1]:4223")
    }

    @Test func otherTextsAndLengthsAreNoAddresses() {
        for text in ["", "1.2.3", "1.2.3.256", "010.0.0.1", "1.2.3.4:5", "1::2::3", "fe80::1%eth0", "a.example"] {
            #expect(IPAddress(literal: text) == nil, "\(text)")
        }
        for count in [0, 3, 5, 15, 17] { #expect(IPAddress(bytes: [UInt8](repeating: 1, count: count)) == nil) }
    }

    @Test func onlyPrivateAndIPv6SubnetsAreLocal() throws {
        let own = OwnNetwork(subnets: [
            OwnNetwork.Subnet(try ip("192.168.4.9"), prefixLength: 22),
            OwnNetwork.Subnet(try ip("203.0.113.9"), prefixLength: 24),
            OwnNetwork.Subnet(try ip("2001:db8:0:1::9"), prefixLength: 64),
        ])
        for text in ["192.168.4.1", "192.168.7.255", "2001:db8:0:1:ffff::1"] {
            #expect(own.isLocal(try ip(text)), "\(text)")
        }
        for text in ["192.168.3.255", "192.168.8.0", "203.0.113.10", "2001:db8:0:2::9", "10.0.0.1"] {
            #expect(own.isLocal(try ip(text)) == false, "\(text)")
        }
    }

    @Test func aLongListIsCutWhenWrittenAndRefusedWhenRead() throws {
        let many = (1...20).map { LinkAddress.name("a.example", port: UInt16($0)) }
        var writer = WireWriter()
        writer.put(addresses: many)
        #expect(try read(writer.bytes) == Array(many.prefix(LinkAddress.countMax)))

        var longer = writer.bytes
        longer[0] += 1
        longer += [1, 1, 0x61, 0, 1]
        #expect(throws: WireError.self) { try read(longer) }
    }

    @Test func malformedAddressesAreRefused() {
        let mapped: [UInt8] = [UInt8](repeating: 0, count: 10) + [0xFF, 0xFF, 127, 0, 0, 1]
        let hosts: [(kind: UInt8, host: [UInt8])] = [
            (0, [1, 2, 3]), (0, mapped), (1, []), (1, Array("a b".utf8)), (1, Array("a\u{1B}[2J".utf8)),
            (1, [0x61, 0]),
            (2, [1, 2, 3, 4]),
        ]
        for (kind, host) in hosts {
            var writer = WireWriter()
            writer.put(raw: [1, kind])
            writer.put(short: host)
            writer.put(UInt16(4223))
            let bytes = writer.bytes
            #expect(throws: WireError.self, "\(host)") { try read(bytes) }
        }
    }

    private func read(_ bytes: [UInt8]) throws -> [LinkAddress] {
        var reader = WireReader(bytes)
        return try reader.addresses()
    }
}
