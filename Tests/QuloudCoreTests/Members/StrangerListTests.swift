import QuloudCrypto
import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudHolder

@Suite struct StrangerListTests {
    private struct Door {
        var list = StrangerList()
        var policy = DoorPolicy()
        var now = Fixture.now

        init() { policy.isOpen = true }

        @discardableResult
        mutating func join(_ node: UInt64, seat: UInt64? = nil, bits: Int? = 24) throws -> Bool {
            try list.join(pass(node), seat: NodeID.numbered(seat ?? node).value, workBits: bits, by: policy, at: now)
        }
    }

    private static func pass(_ number: UInt64) -> StrangerPass {
        StrangerPass(node: .numbered(number), login: NodeID.numbered(number + 100).value)
    }

    @Test func aNewStrangerNeedsEnoughWork() throws {
        var door = Door()
        #expect(try [nil, 23, 24].map { try door.join(1, bits: $0) } == [false, false, true])
    }

    @Test(arguments: [StrangerRefusal.closed, .full, .busy])
    func aLimitKeepsOutAllButThoseWhoRecover(refusal: StrangerRefusal) throws {
        var door = Door()
        try door.join(1)
        door.policy.isOpen = refusal != .closed
        if refusal == .full { door.policy.strangersMax = 1 }
        if refusal == .busy { door.policy.joinsPerHour = 1 }
        #expect(throws: refusal) { try door.join(2) }
        #expect(try door.join(2, seat: 1, bits: nil))
        #expect(door.list.logins(members: []).map(\.pass) == [Self.pass(2)], "the lost machine is locked out")
    }

    @Test(arguments: [true, false]) func aPardonOfEitherIDAdmitsOnceThroughAClosedDoor(bySeat: Bool) throws {
        var door = Door()
        try door.join(1, seat: 2)
        let id = bySeat ? door.list.strangers[0].seat : NodeID.numbered(1).value
        door.list.remove(.numbered(1), isExpelled: true)
        door.policy.isOpen = false
        door.list.pardon(id)
        var recovered = StrangerList()
        _ = recovered.resume(expelling: door.list.expelled, pardoning: door.list.pardoned)
        for list in [door.list, recovered] {
            door.list = list
            #expect(throws: StrangerRefusal.closed) { try door.join(3) }
            #expect(try door.join(1, seat: 2, bits: nil))
            #expect(door.list.expelled.isEmpty && door.list.pardoned.isEmpty)
            door.list.remove(.numbered(1), isExpelled: true)
            #expect(throws: StrangerRefusal.expelled) { try door.join(1, seat: 2) }
        }
    }

    @Test func oneSeatCannotReloadTheBrokerWithoutEnd() throws {
        var door = Door()
        for node: UInt64 in 1...7 { try door.join(node, seat: 1) }
        #expect(throws: StrangerRefusal.busy) { try door.join(8, seat: 1) }
        door.now = door.now.advanced(by: .seconds(3600))
        #expect(try door.join(8, seat: 1))
    }

    @Test func aSeatKeepsOneQuotaThroughItsRecoveries() throws {
        var door = Door()
        for node: UInt64 in [1, 2, 3, 2] { try door.join(node, seat: 1) }
        try door.join(4)
        let group = [1, 2, 3].map(NodeID.numbered).sorted()
        for id in group { #expect(door.list.quotaGroup(of: id, members: []) == group) }
        #expect(door.list.quotaGroup(of: .numbered(4), members: []) == [.numbered(4)])
        #expect(door.list.quotaGroup(of: .numbered(5), members: []).isEmpty)
    }

    @Test func aNewQuotaCostsAJoin() throws {
        var door = Door()
        door.policy.strangersMax = 1
        for node in 1...UInt64(StrangerList.idsMax) {
            door.now = door.now.advanced(by: .seconds(3600))
            try door.join(node, seat: 1)
        }
        #expect(try !door.join(99, seat: 1, bits: nil))
        #expect(try door.join(99, seat: 1))
        #expect(door.list.logins(members: []).map(\.pass) == [Self.pass(99)])
        #expect(door.list.quotaGroup(of: .numbered(99), members: []) == [.numbered(99)])
    }

    @Test func aMembersAliasesShareAQuotaThatDoesNotNameIt() throws {
        var door = Door()
        for alias: UInt64 in [11, 12] { try door.list.enrol(Self.pass(alias), of: .numbered(1), at: door.now) }
        let group = door.list.quotaGroup(of: .numbered(12), members: [.numbered(1)])
        #expect(Set(group) == [.numbered(11), .numbered(12)])
        #expect(door.list.quotaGroup(of: .numbered(1), members: [.numbered(1)]).isEmpty)
    }

    @Test func aRecoveredHostExpelsAgainAndTakesNewJoins() throws {
        var lost = Door()
        try lost.join(1)
        lost.list.remove(.numbered(1), isExpelled: true)
        var door = Door()
        for node: UInt64 in 1...2 { try door.join(node) }
        try door.list.enrol(Self.pass(11), of: .numbered(1), at: door.now)
        #expect(door.list.resume(expelling: lost.list.expelled) == [.numbered(11)])
        #expect(door.list.logins(members: []).map(\.pass) == [Self.pass(2)])
        #expect(throws: StrangerRefusal.expelled) { try door.join(3, seat: 1) }
        door.policy.joinsPerHour = 1
        #expect(try door.join(4))
    }

    @Test func theExpelledReturnNeitherByNodeNorByPhrase() throws {
        var door = Door()
        try door.join(1)
        try door.list.enrol(Self.pass(11), of: .numbered(1), at: door.now)
        door.list.remove(.numbered(1), isExpelled: true)
        #expect(door.list.logins(members: []).isEmpty)
        #expect(throws: StrangerRefusal.expelled) { try door.join(1, seat: 2) }
        #expect(throws: StrangerRefusal.expelled) { try door.join(2, seat: 1) }
    }

    @Test func aNewPhraseTakesTheSeatFromTheOld() throws {
        var door = Door()
        try door.join(1)
        door.policy.isOpen = false
        #expect(try door.list.note(.numbered(1), seat: NodeID.numbered(9).value, at: door.now))
        #expect(throws: StrangerRefusal.closed) { try door.join(2, seat: 1) }
        #expect(try door.join(2, seat: 9))
    }

    @Test func nobodyIsOfferedItsOwnDiskOrAFriends() throws {
        var door = Door()
        for node: UInt64 in 1...2 { try door.join(node) }
        // 3 and 4 are members, and 5 was one.
        for node: UInt64 in 1...5 { try door.list.enrol(Self.pass(node + 10), of: .numbered(node), at: door.now) }
        func holders(for asker: UInt64) -> Set<NodeID> {
            Set(door.list.holders(for: .numbered(asker), members: [.numbered(3), .numbered(4)]))
        }
        #expect(holders(for: 1) == [.numbered(12), .numbered(13), .numbered(14)])
        #expect(holders(for: 13) == [.numbered(11), .numbered(12)])
    }

    @Test func workIsForOneNodeAndOneChallenge() async throws {
        let work = try await ProofOfWork.solve(SHA256.hash([1]), bits: 12, for: NodeID(SHA256.hash([2])))
        #expect(work.nonce == 2411, "the example in docs/spec/protocol/strangers.md")
        #expect(work.bits(for: .numbered(2)) < 12)
        #expect(ProofOfWork(challenge: SHA256.hash([3]), nonce: work.nonce).bits(for: NodeID(SHA256.hash([2]))) < 12)
    }

    @Test func noByteOfAJoinCanBeChanged() throws {
        let bytes = try StrangerRequest.joining([1], as: Fixture.node(), seat: SHA256.hash([1]), .none)
        _ = try StrangerRequest(verifying: bytes, in: [1])
        #expect(throws: MessageError.badSignature) { try StrangerRequest(verifying: bytes, in: [2]) }
        for index in bytes.indices {
            var changed = bytes
            changed[index] ^= 1
            #expect(throws: MessageError.self) { try StrangerRequest(verifying: changed, in: [1]) }
        }
    }

    @Test(arguments: ["hub.example:4222", "[2001:db8::1]:4222"]) func aLinkIsReadAsItWasPasted(address: String) {
        let link = OpenLink(address: address, authority: SHA256.hash([1]), secret: SecretBytes(random: 32), number: 0)
        for text in ["\(link)", "<\(link)>", " \(link).\r\n", "\"\(link)/\""] { #expect(OpenLink(text) == link) }
        #expect(OpenLink(String("\(link)".dropLast())) == nil)
    }

    @Test func aStrangerHasFewHeadKeys() {
        let budget = HeadBudget()
        let keys = (0...HeadBudget.keysMax).map { HeadKey(SHA256.hash([UInt8($0)])) }
        #expect(keys.filter { budget.allows($0, from: .numbered(1), at: .zero) } == keys.dropLast())
        #expect(budget.allows(keys[0], from: .numbered(1), at: .zero))
        #expect(budget.allows(keys[HeadBudget.keysMax], from: .numbered(2), at: .zero))
    }
}
