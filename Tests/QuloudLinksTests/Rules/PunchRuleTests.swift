import QuloudCore
import QuloudCrypto
import QuloudLinks
import QuloudTestKit
import Testing

@Suite struct PunchRuleTests {
    private func offer(_ addresses: String..., port: UInt16 = 40000) throws -> PunchOffer {
        PunchOffer(try addresses.map { try endpoint($0, port: port) })
    }

    @Test(arguments: [
        ("127.0.0.1", 40000), ("::1", 40000), ("192.168.1.7", 40000), ("100.64.0.1", 40000), ("169.254.1.1", 40000),
        ("224.0.0.1", 40000), ("0.0.0.0", 40000), ("fd00::1", 40000), ("2001:db8:1::9", 40000), ("203.0.113.2", 22),
    ])
    func onlyHighPortsBeyondTheLANAreDialled(address: String, port: Int) throws {
        let network = OwnNetwork(subnets: [.init(try ip("2001:db8:1::1"), prefixLength: 64)])
        let own = try offer("2001:db8:1::1", "203.0.113.1")
        #expect(PunchRule.pair(own, with: try offer(address, port: UInt16(port)), on: network) == nil)
    }

    @Test func ipv6IsChosenIfBothHaveIt() throws {
        let other = try offer("203.0.113.2", "2001:db8:2::1")
        let both = try offer("203.0.113.1", "2001:db8:1::1")
        #expect(PunchRule.pair(both, with: other, on: OwnNetwork())?.other == other.endpoints[1])
        #expect(PunchRule.pair(try offer("203.0.113.1"), with: other, on: OwnNetwork())?.other == other.endpoints[0])
    }

    @Test func othersTellANodeItsOutsideEndpoint() throws {
        let seen = try endpoint("203.0.113.1", port: 12000)
        #expect(PunchRule.offer(port: 40000, outside: seen, own: OwnNetwork()).endpoints == [seen])
        let unknown = PunchRule.offer(port: 40000, outside: try endpoint("192.168.1.7"), own: OwnNetwork())
        #expect(try PunchRule.passedOn(unknown, from: seen.ip) == offer("203.0.113.1"))
        #expect(PunchRule.passedOn(unknown, from: try ip("10.0.0.1")) == unknown)
    }

    @Test func noPeerCausesBurstsWithoutBounds() {
        var budget = PunchBudget()
        let ofOne = (0..<100).count { _ in budget.take(for: .numbered(1), at: .zero) }
        #expect(ofOne == PunchBudget.perPeer)
        budget.giveBack(for: .numbered(1))
        let ofOthers = (2..<200).count { budget.take(for: .numbered($0), at: .zero) }
        #expect(ofOne - 1 + ofOthers == PunchBudget.inAll)
        let isAllowedLater = budget.take(for: .numbered(1), at: PunchBudget.span)
        #expect(isAllowedLater)
    }

    @Test func anOfferHasOneEndpointOfEachFamily() throws {
        #expect(try Hex.encode(offer("192.0.2.7").encoded) == "010004c00002079c40")
        #expect(throws: WireError.self) { try PunchOffer(encoded: offer("192.0.2.7", "192.0.2.8").encoded) }
        #expect(throws: WireError.self) { try PunchOffer(encoded: [1, 1, 1, 0x61, 0x9C, 0x40]) }
    }

    @Test func aResponseIsBoundToItsNodeAndRequest() throws {
        let (keys, told, request) = (try Fixture.node(1), try offer("192.0.2.7"), SHA256.hash([UInt8]()))
        let bytes = PunchResponse.signed(told, by: keys.identity, request: request)
        #expect(try PunchResponse.verified(bytes, from: keys.id, request: request) == told)
        #expect(throws: MessageError.self) { try PunchResponse.verified(bytes, from: keys.id, request: Bytes32()) }
        #expect(throws: MessageError.self) {
            try PunchResponse.verified(bytes, from: Fixture.node(2).id, request: request)
        }
    }
}
