import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudServices
import QuloudTestKit
import QuloudTestTraits
import Synchronization
import Testing

@Suite(.virtualTime) struct HubServiceTests {
    private final class Broker: Sendable {
        private struct State {
            var book = HostRecord()
            var isDoorOpen = false
            var logins: [Bytes32] = []
        }
        private let state = Mutex(State())
        var book: HostRecord { state.withLock { $0.book } }
        var isDoorOpen: Bool { state.withLock { $0.isDoorOpen } }
        var logins: [Bytes32] { state.withLock { $0.logins } }
        func keep(_ book: HostRecord) { state.withLock { $0.book = book } }
        func admit(_ logins: [Bytes32], _ isOpen: Bool) {
            state.withLock { ($0.logins, $0.isDoorOpen) = (logins, isOpen) }
        }
    }

    private struct Line: DoorLine {
        let hub: HubService
        func ask(_ message: [UInt8]) async throws(FabricError) -> [UInt8] {
            guard let answer = try? await hub.answer(message) else { throw FabricError(.timeout, "silence") }
            return answer
        }
    }

    /// Ends the timers of invitations with the test.
    private final class Clocks: Sendable {
        let all = Mutex<[ManualTime]>([])
        deinit { for time in all.withLock({ $0 }) { time.end() } }
    }

    private static let channel = JoinChannel(authority: SHA256.hash([1]))
    private let clocks = Clocks()
    private let fabric: Ed25519.KeyPair

    init() throws { fabric = try Ed25519.KeyPair(seed: SecretBytes(copying: [UInt8](repeating: 3, count: 32))) }

    private func hub(_ broker: Broker, _ time: ManualTime = ManualTime(), node: NodeID? = nil) -> HubService {
        clocks.all.withLock { $0.append(time) }
        return HubService(
            FabricHost(
                node: node ?? NodeID(SHA256.hash([2])), name: "attic", signing: fabric, address: "hub:4222",
                channel: Self.channel), book: broker.book, time: time
        ) {
            broker.keep($0)
        } admit: { members, isOpen in
            broker.admit(members.map(\.login), isOpen)
        }
    }

    private func join(_ hub: HubService, _ invitation: Invitation, seed: UInt8) async throws -> Welcome {
        let keys = try NodeKeys(secret: SecretBytes(copying: [UInt8](repeating: seed, count: 32)))
        return try await Guest(invitation.code, over: Self.channel, as: keys, login: SHA256.hash([seed]))
            .join(over: Line(hub: hub))
    }

    @Test func anotherChangeDoesNotShutTheDoorOnAGuest() async throws {
        let broker = Broker()
        let hub = hub(broker)
        _ = try await join(hub, try await hub.invite("garden", isTicket: true, within: .seconds(600)), seed: 1)
        try await hub.rename("garden", to: "shed")
        #expect(broker.isDoorOpen)
    }

    @Test func aFullRosterTakesOnlyReplacements() async throws {
        let broker = Broker()
        let members = (1..<Roster.membersMax).map {
            Member(name: "m\($0)", node: .numbered(UInt64($0)), login: Bytes32(), joined: Timestamp(milliseconds: 0))
        }
        broker.keep(HostRecord(MemberList(members)))
        let hub = hub(broker)
        _ = try await hub.invite("last", isTicket: true, within: .seconds(600))
        await #expect(throws: Failure.self) { try await hub.invite("more", isTicket: true, within: .seconds(600)) }
        _ = try await hub.invite("m1", isTicket: true, within: .seconds(600), replacing: true)
    }

    @Test func membersComeAndGo() async throws {
        let broker = Broker()
        let hub = hub(broker)
        let invitation = try await hub.invite("garden", isTicket: false, within: .seconds(600))
        #expect(broker.isDoorOpen && broker.book.invitations == [invitation])
        let waiting = Task { try await hub.guest(of: invitation.code.number) }
        #expect(try await join(hub, invitation, seed: 5).name == "garden")
        guard case .joined(let member) = try await waiting.value else { return #expect(Bool(false), "nobody came") }
        #expect(member.name == "garden" && broker.logins == [SHA256.hash([5])])
        #expect(broker.book.list.members == [member] && broker.book.invitations.isEmpty)
        await #expect(throws: Failure.self) { try await hub.invite("garden", isTicket: false, within: .seconds(600)) }
        try await hub.rename("garden", to: "shed")
        #expect(await hub.members.map(\.name) == ["shed"])
        _ = try await hub.remove("shed")
        #expect(broker.logins.isEmpty && broker.book.list.members.isEmpty)
    }

    /// A node that joins again keeps one place; what was open before a restart still is.
    @Test func whatIsInTheBookOutlivesTheProcess() async throws {
        let broker = Broker()
        let first = try await hub(broker).invite("one", isTicket: true, within: .seconds(600))
        let again = hub(broker)
        #expect(try await join(again, first, seed: 5).name == "one")
        let second = try await again.invite("two", isTicket: true, within: .seconds(600))
        #expect(try await join(again, second, seed: 5).name == "two")
        #expect(broker.book.list.members.map(\.name) == ["two"])
    }

    @Test func whoIsInvitedAgainHasANewCode() async throws {
        let broker = Broker()
        let hub = hub(broker)
        let first = try await hub.invite("one", isTicket: false, within: .seconds(600))
        _ = try await hub.invite("one", isTicket: false, within: .seconds(600))
        #expect(broker.book.invitations.count == 1)
        await #expect(throws: (any Error).self) { try await join(hub, first, seed: 5) }
    }

    /// The machine that ran the broker is lost: its successor knows nobody, and they come back with what they were told.
    @Test func aBrokerMadeAnewLearnsItsMembersFromThem() async throws {
        let (old, time) = (Broker(), ManualTime())
        let first = hub(old, time)
        for (name, seed) in [("garden", UInt8(5)), ("shed", 6), ("thief", 7)] {
            _ = try await join(first, try await first.invite(name, isTicket: true, within: .seconds(60)), seed: seed)
        }
        let early = try await first.answer([], from: .numbered(9))
        _ = try await first.remove("thief")
        let late = try await first.answer(early, from: .numbered(9))
        #expect(old.book.list.members.count == 2 && early != late)

        let broker = Broker()
        broker.keep(.init(MemberList(gathering: .init(since: time.now.advanced(by: .seconds(1))))))
        let new = hub(broker, time)
        try await new.reload()
        #expect(broker.isDoorOpen)
        // Whoever was let go comes first, with an old list.
        #expect(try await new.answer(early) != nil && broker.logins.count == 3)
        #expect(try await new.answer(late) != nil && broker.logins.count == 2)
        #expect(await new.members.map(\.name) == ["garden", "shed"])
        #expect(try await new.answer(early) == JoinRefusal.notInvited.encoded && broker.logins.count == 2)
        // Nobody makes a list up.
        let forged = Roster(
            number: 99, issued: time.now, host: NodeID(SHA256.hash([2])), hostName: "", addresses: [],
            members: [])
        let stranger = try Ed25519.KeyPair(seed: SecretBytes(copying: [UInt8](repeating: 9, count: 32)))
        await #expect(throws: MessageError.badSignature) { try await new.answer(forged.signed(by: stranger)) }
    }

    @Test(arguments: [29, 30]) func aRecoveredHostHearsGuestsForThirtyDays(days: Int) async throws {
        let (broker, time) = (Broker(), ManualTime())
        broker.keep(.init(MemberList(gathering: .init(since: time.now))))
        time.advance(by: .seconds(days * 86_400))
        try await hub(broker, time).reload()
        #expect(broker.isDoorOpen == (days < 30))
    }

    @Test func aRunningHostNoticesTheEndOfThoseDays() async {
        let time = TestTime()
        let start = time.uptime
        #expect(await !MemberList().awaitEndOfGathering(time))
        #expect(await MemberList(gathering: .init(since: time.now)).awaitEndOfGathering(time))
        #expect((time.uptime - start).components.seconds / 86_400 == 30)
    }

    @Test func aBrokerThatLostNothingTakesNobodyBack() async throws {
        let (broker, time) = (Broker(), ManualTime())
        let hub = hub(broker, time)
        _ = try await join(hub, try await hub.invite("one", isTicket: true, within: .seconds(60)), seed: 5)
        let known = try await hub.answer([], from: .numbered(9))
        _ = try await hub.remove("one")
        #expect(try await hub.answer(known) == JoinRefusal.notInvited.encoded && broker.logins.isEmpty)
    }

    @Test func membersHearWhereTheBrokerGoes() async throws {
        let broker = Broker()
        let hub = hub(broker)
        _ = try await join(hub, try await hub.invite("one", isTicket: true, within: .seconds(60)), seed: 5)
        try await hub.announce(move: "attic:4222")
        #expect(await hub.move?.informed.isEmpty == true)
        let member = try #require(await hub.members.first).node
        let roster = try Roster.verified(try await hub.answer([], from: member), by: fabric.publicKey)
        #expect(roster.addresses == ["attic:4222", "hub:4222"] && roster.names.values.sorted() == ["attic", "one"])
        #expect(await hub.move?.informed.count == 1)
        // An invitation changes nothing that they know.
        _ = try await hub.invite("two", isTicket: true, within: .seconds(60))
        #expect(await hub.move?.informed.count == 1)
        try await hub.announce(move: "hub:4222")
        #expect(await hub.move == nil)
    }

    @Test func furtherAddressesAreNoMove() async throws {
        let hub = hub(Broker())
        let before = try #require(hub.friends.roster)
        var changes = hub.friends.current.changes().makeAsyncIterator()
        await hub.advertise(["hub:4222", "lan:4222"])
        _ = await changes.next()
        let after = try Roster.verified(await hub.roster, by: fabric.publicKey)
        #expect(after.number == before.number && after.issued > before.issued)
        #expect(BrokerAddresses(listed: after.addresses) == BrokerAddresses(main: "hub:4222", others: ["lan:4222"]))
        // An address that vanishes for a moment changes nothing that members see.
        await hub.advertise(["hub:4222"], former: ["hub:4222", "lan:4222"])
        #expect(hub.friends.roster == after)

        try await hub.announce(move: "new:4222")
        #expect(await hub.invitationAddress == "new:4222")
        #expect(await hub.move?.address == "new:4222")
        await hub.advertise(["hub:4222", "new:4222"])
        #expect(await hub.move == nil)
        #expect(BrokerAddresses(listed: hub.friends.roster?.addresses ?? [])?.announced == "new:4222")
    }

    @Test func whoGoesIsLetGo() async throws {
        let (broker, time) = (Broker(), ManualTime())
        let hub = hub(broker, time)
        _ = try await join(hub, try await hub.invite("one", isTicket: true, within: .seconds(60)), seed: 5)
        let member = try #require(await hub.members.first).node
        #expect(try await !hub.answer(Farewell.encoded, from: member).isEmpty)
        #expect(await hub.members.isEmpty && broker.book.list.members.isEmpty)
        // Its login ends once it has heard that.
        for _ in 0..<100 where !broker.logins.isEmpty {
            time.advance(by: .seconds(1))
            try await TestTime.pause(for: .milliseconds(10))
        }
        #expect(broker.logins.isEmpty)
    }

    /// The machine that was thought lost is back, and members tell each of the two what the other said.
    @Test func twoBrokersFromTheSameWordsHearOfEachOther() async throws {
        let time = ManualTime()
        let old = hub(Broker(), time)
        _ = try await join(old, try await old.invite("one", isTicket: true, within: .seconds(60)), seed: 5)
        let before = try await old.answer([], from: .numbered(9))
        let broker = Broker()
        broker.keep(.init(MemberList(gathering: .init(since: time.now.advanced(by: .seconds(1))))))
        let new = hub(broker, time, node: .numbered(77))
        _ = try await new.answer(before, from: .numbered(9))
        #expect(await new.rival == nil, "that was before")
        time.advance(by: .seconds(2))
        _ = try await new.invite("two", isTicket: true, within: .seconds(60))
        try await new.announce(move: "cellar:4222")
        _ = try await old.answer(try await new.answer([], from: .numbered(9)), from: .numbered(9))
        #expect(await old.rival?.addresses.first == "cellar:4222")
        try await old.announce(move: nil)
        _ = try await new.answer(try await old.answer([], from: .numbered(9)), from: .numbered(9))
        #expect(await new.rival != nil)
    }
}
