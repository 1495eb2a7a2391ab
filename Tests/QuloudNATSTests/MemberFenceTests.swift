import Foundation
import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Testing

@testable import QuloudNATS

/// What the broker lets a member do to others' things, role by role.
/// docs/spec/protocol/permissions.md has the same lines.
@Suite(.timeLimit(.minutes(10))) struct MemberFenceTests {
    struct Line: Sendable {
        let what: String
        /// One of them is enough for it. `{me}` and `{other}` stand for members; `<` before a subject for listening to it.
        let subjects: [String]
        let roles: Set<MemberRole>
        init(_ what: String, _ subjects: [String], _ roles: Set<MemberRole> = []) {
            (self.what, self.subjects, self.roles) = (what, subjects, roles)
        }
    }

    static let lines = [
        Line("publish sealed chunks as itself", ["quloud.v2.data.{me}.box.chunk"], [.own]),
        Line("publish or replace another's sealed chunks", ["quloud.v2.data.{other}.box.chunk"]),
        Line(
            "fetch its own sealed chunks", ["$JS.API.DIRECT.GET.QULOUD_DATA.quloud.v2.data.{me}.box.chunk"],
            [.own, .hold]),
        Line(
            "fetch others' sealed chunks", ["$JS.API.DIRECT.GET.QULOUD_DATA.quloud.v2.data.{other}.box.chunk"], [.hold]),
        Line(
            "order chunks to be kept, as itself",
            ["quloud.v2.store.node.{other}.{me}.chunk", "quloud.v2.store.any.3.{me}.chunk"], [.own]),
        Line(
            "order in another's name",
            ["quloud.v2.store.node.{me}.{other}.chunk", "quloud.v2.store.any.3.{other}.chunk"]),
        Line("send receipts as itself", ["quloud.v2.ack.{other}.box.{me}"], [.hold]),
        Line(
            "send receipts as another holder", ["quloud.v2.ack.{me}.box.{other}", "quloud.v2.ack.{other}.box.{other}"]),
        Line(
            "ask a node, as itself, to renew or delete",
            ["quloud.v2.node.{other}.{me}.renew", "quloud.v2.node.{other}.{me}.release"], [.own]),
        Line(
            "ask a node, as itself, for proofs and chunks",
            ["quloud.v2.node.{other}.{me}.prove", "quloud.v2.node.{other}.{me}.retrieve"], [.own, .audit]),
        Line("ask in another's name", ["quloud.v2.node.{me}.{other}.prove", "quloud.v2.all.{other}.announce"]),
        Line("ask everybody who is there, as itself", ["quloud.v2.all.{me}.announce"], [.own, .audit]),
        Line("hear questions to itself", ["<quloud.v2.node.{me}.*.*"], [.hold, .witness]),
        Line(
            "hear questions to another node", ["<quloud.v2.node.{other}.*.*", "<quloud.v2.node.*.*.*", "<quloud.v2.>"]),
        Line("hear questions to everybody", ["<quloud.v2.all.*.announce"], [.hold]),
        Line(
            "hear chunks, orders or receipts on the wire",
            ["<quloud.v2.data.>", "<quloud.v2.store.>", "<quloud.v2.ack.>", "<>"]),
        Line("hear answers to another", ["<_INBOX.quloud.{other}.>", "<_INBOX.>", "<_INBOX.quloud.>"]),
        Line("answer others", ["_INBOX.quloud.{other}.1"], [.hold, .witness]),
        Line(
            "take orders meant for itself",
            ["$JS.API.CONSUMER.MSG.NEXT.QULOUD_TICKETS.node-{me}", "$JS.ACK.QULOUD_TICKETS.node-{me}.1.1.1.1.1"],
            [.hold]),
        Line(
            "take or settle orders meant for another",
            [
                "$JS.API.CONSUMER.MSG.NEXT.QULOUD_TICKETS.node-{other}",
                "$JS.ACK.QULOUD_TICKETS.node-{other}.1.1.1.1.1", "$JS.ACK.a.b.QULOUD_TICKETS.node-{other}.1.1.1.1.1",
            ]),
        Line(
            "take or settle orders for whoever comes first",
            ["$JS.API.CONSUMER.MSG.NEXT.QULOUD_TICKETS.lane-0", "$JS.ACK.QULOUD_TICKETS.lane-0.1.1.1.1.1"], [.hold]),
        Line(
            "take its own receipts, and free its own chunks",
            ["$JS.API.CONSUMER.MSG.NEXT.QULOUD_ACKS.box-{me}", "$JS.ACK.QULOUD_DATA.free-{me}.1.1.1.1.1"], [.own]),
        Line(
            "take another's receipts, or free its chunks",
            [
                "$JS.API.CONSUMER.MSG.NEXT.QULOUD_ACKS.box-{other}", "$JS.ACK.QULOUD_ACKS.box-{other}.1.1.1.1.1",
                "$JS.API.CONSUMER.MSG.NEXT.QULOUD_DATA.free-{other}", "$JS.ACK.QULOUD_DATA.free-{other}.1.1.1.1.1",
            ]),
        Line(
            "make a queue of its own for others' things",
            [
                "$JS.API.CONSUMER.CREATE.QULOUD_ACKS.mine.quloud.v2.ack.{other}.*.*",
                "$JS.API.CONSUMER.CREATE.QULOUD_ACKS.box-{me}.quloud.v2.ack.{other}.*.*",
                "$JS.API.CONSUMER.CREATE.QULOUD_TICKETS.node-{me}.quloud.v2.store.node.{other}.*.*",
                "$JS.API.CONSUMER.CREATE.QULOUD_DATA.mine",
                "$JS.API.CONSUMER.CREATE.QULOUD_DATA", "$JS.API.CONSUMER.DURABLE.CREATE.QULOUD_ACKS.mine",
            ]),
        Line(
            "change, inspect or delete another's queue",
            [
                "$JS.API.CONSUMER.CREATE.QULOUD_ACKS.box-{other}.quloud.v2.ack.{me}.*.*",
                "$JS.API.CONSUMER.INFO.QULOUD_ACKS.box-{other}",
                "$JS.API.CONSUMER.DELETE.QULOUD_ACKS.box-{other}", "$JS.API.CONSUMER.DELETE.QULOUD_DATA.free-{other}",
                "$JS.API.CONSUMER.DELETE.QULOUD_TICKETS.node-{other}", "$JS.API.CONSUMER.DELETE.QULOUD_TICKETS.lane-0",
                "$JS.API.CONSUMER.LEADER.STEPDOWN.QULOUD_ACKS.box-{other}",
                "$JS.API.CONSUMER.PAUSE.QULOUD_ACKS.box-{other}",
                "$JS.API.CONSUMER.UNPIN.QULOUD_ACKS.box-{other}", "$JS.API.CONSUMER.RESET.QULOUD_ACKS.box-{other}",
            ]),
        Line(
            "list queues or streams",
            [
                "$JS.API.CONSUMER.NAMES.QULOUD_ACKS", "$JS.API.CONSUMER.LIST.QULOUD_ACKS", "$JS.API.STREAM.NAMES",
                "$JS.API.STREAM.LIST",
            ]),
        Line(
            "make, change, purge or delete streams",
            [
                "$JS.API.STREAM.CREATE.MINE", "$JS.API.STREAM.UPDATE.QULOUD_DATA", "$JS.API.STREAM.PURGE.QULOUD_ACKS",
                "$JS.API.STREAM.DELETE.QULOUD_DATA", "$JS.API.STREAM.MSG.DELETE.QULOUD_DATA",
                "$JS.API.STREAM.TEMPLATE.CREATE.a",
            ]),
        Line(
            "read messages by number, or copy a stream",
            [
                "$JS.API.STREAM.MSG.GET.QULOUD_ACKS", "$JS.API.DIRECT.GET.QULOUD_ACKS",
                "$JS.API.DIRECT.GET.QULOUD_DATA",
                "$JS.API.DIRECT.GET.QULOUD_TICKETS.quloud.v2.store.node.{other}.{me}.chunk",
                "$JS.API.STREAM.SNAPSHOT.QULOUD_ACKS",
                "$JS.API.STREAM.RESTORE.QULOUD_ACKS", "$JS.SNAPSHOT.RESTORE.QULOUD_ACKS.a",
            ]),
        Line(
            "move streams between servers",
            [
                "$JS.API.STREAM.PEER.REMOVE.QULOUD_DATA", "$JS.API.STREAM.LEADER.STEPDOWN.QULOUD_DATA",
                "$JS.API.META.LEADER.STEPDOWN",
                "$JS.API.SERVER.REMOVE", "$JS.API.ACCOUNT.PURGE.a", "$JS.API.ACCOUNT.STREAM.MOVE.a.b",
            ]),
        Line(
            "watch or steer the server",
            ["<$SYS.>", "<$JS.EVENT.>", "$SYS.REQ.SERVER.PING", "$SYS.REQ.SERVER.RELOAD", "$JS.FC.a.b"]),
        Line("speak to whoever lets guests in", ["quloud.v2.join"]),
        Line(
            "ask whoever runs the broker who is in the fabric, as itself", ["quloud.v2.host.{me}.ask"],
            Set(MemberRole.allCases)),
        Line("tell whoever runs the broker something in another's name", ["quloud.v2.host.{other}.ask"]),
    ]

    static func token(_ number: UInt8) throws -> NodeID { NodeID(try Ed25519.KeyPair.test(number).publicKey) }

    /// Tries every subject as a member with one role, and as a guest.
    @Test(arguments: NATSServers.all) func everySubjectIsTried(_ binary: String) async throws {
        let folder = try TestFolder()
        var config = BrokerConfig(directory: folder.path + "/broker")
        config.serverPath = binary
        config.members = try MemberRole.allCases.enumerated().map { index, role in
            let login = try Ed25519.KeyPair.test(100 + UInt8(index))
            return .init(
                key: NKeySeed.publicText(login.publicKey),
                permissions: .member(try Self.token(10 + UInt8(index)), [role]))
        }
        let broker = EmbeddedBroker(config)
        try await broker.start()
        let port = await broker.listeningPort
        for (index, role) in MemberRole.allCases.enumerated() {
            let me = try Self.token(10 + UInt8(index))
            let allowed = try allowed(port, try Ed25519.KeyPair.test(100 + UInt8(index)), me)
            for line in Self.lines {
                let open = line.subjects.filter { allowed.contains($0) }
                #expect(open == (line.roles.contains(role) ? line.subjects : []), "\(role): \(line.what)")
            }
        }
        let none = try allowed(port, nil, try Self.token(99))
        #expect(none.isEmpty, "a guest may: \(none.sorted())")
        await broker.stop()
    }

    @Test(arguments: NATSServers.all) func strangersAreFencedInTheirOwnAccount(_ binary: String) async throws {
        let folder = try TestFolder()
        let (friend, stranger) = (try Ed25519.KeyPair.test(100), try Ed25519.KeyPair.test(101))
        let (me, roles) = (try Self.token(10), Set([MemberRole.own, .hold]))
        var config = BrokerConfig(directory: folder.path + "/broker")
        config.serverPath = binary
        config.members = [.init(key: NKeySeed.publicText(friend.publicKey), permissions: .member(me, roles))]
        config.strangers = .init(password: "secret")
        let broker = EmbeddedBroker(config)
        try await broker.start()
        // A key that a member has too must not make the server reject the list.
        let logins = [stranger, friend].map {
            BrokerConfig.Member(key: NKeySeed.publicText($0.publicKey), permissions: .stranger(me, roles))
        }
        try await broker.admit(strangers: logins, linkPasswords: ["link"])
        let port = await broker.listeningPort
        let wanted = Set(Self.lines.filter { !$0.roles.isDisjoint(with: roles) }.flatMap(\.subjects))
        for login in [friend, stranger] { #expect(try allowed(port, login, me) == wanted) }

        let members = try await NATSConnection.connect(await broker.settings)
        let heard = try await members.subscribe("quloud.v2.>")
        _ = try await JetStream(members).accountInfo()
        let line = try PlainClient(port: port, login: stranger)
        for kind in QuestionKind.allCases {
            #expect(
                try line.isTaken("PUB \(FabricSubjects.question(kind, to: me, from: me)) 1\r\n?\r\n")
                    == kind.isForStrangers)
        }
        try await members.publish("quloud.v2.end")
        #expect(try await heard.next(until: nil)?.subject == "quloud.v2.end", "nothing crosses the accounts")

        let system = try await NATSConnection.connect(await broker.settings(in: .system))
        // Another test's client may still be dialling this port.
        let clients = try await ServerClient.newest(64, over: system)
        #expect(clients.contains { $0.account == "strangers" && $0.authorizedUser == logins[0].key }, "\(clients)")
        try await broker.admit(strangers: [], linkPasswords: [])
        #expect((try? line.isTaken("")) != true, "an expelled stranger is cut off")
        await members.close()
        await system.close()
        await broker.stop()
    }

    /// Those subjects that the server does not refuse.
    /// - Parameter login: nil for a guest.
    private func allowed(_ port: UInt16, _ login: Ed25519.KeyPair?, _ me: NodeID) throws -> Set<String> {
        let other = try Self.token(77)
        let line = try PlainClient(port: port, login: login)
        return try Set(Self.lines.flatMap(\.subjects)).filter { subject in
            let real = subject.replacing("{me}", with: me.token).replacing("{other}", with: other.token)
            // Nothing that the server could make sense of.
            return try real.hasPrefix("<")
                ? line.isTaken("SUB \(real.dropFirst()) 1\r\nUNSUB 1\r\n") : line.isTaken("PUB \(real) 1\r\n?\r\n")
        }
    }

    /// The table of the document, line by line.
    @Test func theThreatModelSaysWhatIsTried() throws {
        func mark(_ line: Line, _ role: MemberRole) -> String { line.roles.contains(role) ? "yes" : "no" }
        let table = Self.lines.map { line in
            "| \(line.what) | " + MemberRole.allCases.map { mark(line, $0) }.joined(separator: " | ") + " |"
        }
        let text = try String(contentsOfFile: Checkout.path("docs/spec/protocol/permissions.md"), encoding: .utf8)
        for line in table { #expect(text.contains(line), "docs/spec/protocol/permissions.md lacks:\n\(line)") }
    }

    /// Permissions do not make a subject true: the server itself can be had to publish to it.
    @Test(arguments: NATSServers.all) func anOrderThatTheServerWasMadeToPublishIsNobodys(_ binary: String) async throws
    {
        let bench = try await FabricBench(binary)
        let (victim, thief) = (bench.owner.member, try Self.token(9))
        let holder = bench.holders[0]
        let forged = FabricSubjects.ticket(.numbered(5), to: .node(holder.member), from: victim)
        // Even one that the victim signed, for another queue.
        let signed = MemberSignature.sign([1, 2, 3], for: "elsewhere", by: bench.owner.identity)
        let own = FabricSubjects.data(.numbered(5), in: Postbox(thief, .numbered(1)))
        _ = try await bench.owner.link.jetStream.publish(own, payload: signed)
        try await bench.owner.connection.publish("$JS.API.DIRECT.GET.QULOUD_DATA.\(own)", reply: forged)
        let taken = try await holder.tickets(from: .node(holder.member), limit: 1, wait: .seconds(10))
        #expect(taken.count == 1 && taken.allSatisfy { $0.sender == nil })
        try await holder.settle(taken, .done)
        try await bench.owner.publish([Ticket(address: .node(holder.member), chunk: .numbered(6), request: [7])])
        let genuine = try await holder.tickets(from: .node(holder.member), limit: 1, wait: .seconds(10))
        #expect(genuine.map(\.sender) == [victim] && genuine.map(\.payload) == [[7]])
        await bench.close()
    }
}
