import QuloudCore
import QuloudCrypto
import QuloudMembership
import QuloudServices
import QuloudTestKit
import Testing

@Suite struct ClusterServiceTests {
    private let keys: FabricKeys
    private let time = ManualTime()
    private let entropy = SeededEntropy(seed: 1)
    private let coHosts: [CoHost]

    init() throws {
        keys = try FabricKeys(secret: SecretBytes(copying: [UInt8](repeating: 3, count: 32)))
        coHosts = try (1...5).map { (number: UInt8) in
            let address = try #require(CoHostAddress(host: "10.0.0.\(number)", port: 4222, routePort: 4224))
            return CoHost(NodeID(SHA256.hash([number])), at: address)
        }
    }

    private var pair: [CoHost] { Array(coHosts.prefix(2)) }

    private func members(gathered number: UInt64? = nil) -> MemberList {
        MemberList(
            coHosts.map { Member(name: $0.address.host, node: $0.node, login: $0.node.value, joined: time.now) },
            number: 20, gathering: number.map { .init(since: time.now, number: $0) })
    }

    private func services(_ list: MemberList) -> (HubService, ClusterService) {
        let host = FabricHost(
            node: NodeID(SHA256.hash([0])), name: "hub", signing: keys.signing, address: "hub:4222",
            channel: JoinChannel(authority: Bytes32()))
        let hub = HubService(host, book: .init(list), time: time, save: { _ in }, admit: { _, _ in })
        let cluster = ClusterService(
            CoHostList(), of: hub, keys: keys, time: time, entropy: entropy,
            verify: { try ClusterPlan.verified($0, by: host.signing.publicKey) }, save: { _ in })
        return (hub, cluster)
    }

    @discardableResult
    private func offer(_ coHost: CoHost, to cluster: ClusterService, plan: [UInt8] = []) async throws -> HostAssignment
    {
        let replyKey = try SealedBox.KeyPair(seed: SecretBytes(random: 32))
        var offer = HostOffer(coHost.address, replyKey: replyKey.publicKey)
        offer.plan = plan
        let response = try #require(try await cluster.answer(offer.encoded, from: coHost.node))
        return try HostAssignment.verified(response, by: keys.signing.publicKey, for: replyKey)
    }

    private func earlierPlan(_ number: UInt64, by signer: Ed25519.KeyPair? = nil) -> [UInt8] {
        ClusterPlan(
            rosterNumber: number, issued: time.now.advanced(by: .seconds(-60)), generation: entropy.bytes32(),
            coHosts: pair
        ).signed(by: signer ?? keys.signing)
    }

    @Test(arguments: [1, 5]) func twoHostsAndTooManyAreRefused(count: Int) async throws {
        let (_, cluster) = services(members())
        await #expect(throws: Failure.self) { try await cluster.choose(Array(coHosts.prefix(count))) }
        #expect(await cluster.list == CoHostList())
    }

    @Test func onlyChosenCoHostsGetCredentials() async throws {
        let (hub, cluster) = services(members())
        try await cluster.choose(pair)
        #expect(try await offer(coHosts[2], to: cluster).credentials == nil)
        let first = try #require(try await offer(coHosts[0], to: cluster).credentials)
        let second = try #require(try await offer(coHosts[1], to: cluster).credentials)
        #expect(first.route.authority == second.route.authority && first.route.authority != first.broker.authority)
        #expect(try first.broker.key != second.broker.key && first.broker.key != keys.brokerKey())
        #expect(hub.friends.roster?.addresses == ["hub:4222", "hub:4222", "10.0.0.1:4222", "10.0.0.2:4222"])
    }

    @Test func aFormerCoHostCannotJoinTheRoutes() async throws {
        let (_, cluster) = services(members())
        try await cluster.choose(Array(coHosts.prefix(3)))
        let former = try #require(try await offer(coHosts[2], to: cluster).credentials)
        try await cluster.choose(pair)
        let current = try #require(try await offer(coHosts[0], to: cluster).credentials)
        #expect(current.route.authority != former.route.authority)
    }

    @Test func aLoneCoHostRests() async throws {
        let (hub, cluster) = services(members())
        try await cluster.choose(pair)
        _ = try await hub.remove("10.0.0.2")
        await #expect(throws: MessageError.foreign) { try await offer(coHosts[1], to: cluster) }
        try await cluster.followMembers()
        #expect(await cluster.plan.name == nil)
        #expect(await cluster.list.chosen == [coHosts[0]])
        #expect(hub.friends.roster?.addresses == ["hub:4222"])
    }

    @Test func aRecoveredHostTakesOnlyItsLastPlan() async throws {
        let (_, cluster) = services(members(gathered: 9))
        try await offer(coHosts[0], to: cluster, plan: earlierPlan(8))
        try await offer(coHosts[0], to: cluster, plan: earlierPlan(9, by: .init(seed: SecretBytes(random: 32))))
        #expect(await cluster.list.chosen.isEmpty)
        try await offer(coHosts[0], to: cluster, plan: earlierPlan(9))
        var list = await cluster.list
        #expect(list.chosen == pair)
        list.follow(members(gathered: 10), entropy: entropy)
        #expect(list.chosen.isEmpty)
        try await cluster.choose([])
        try await offer(coHosts[0], to: cluster, plan: earlierPlan(9))
        #expect(await cluster.list.chosen.isEmpty)
    }

    @Test func anAssignmentAnswersOneOffer() throws {
        let bytes = try HostAssignment(plan: [], credentials: nil).signed(by: keys.signing, for: entropy.bytes32())
        #expect(throws: MessageError.replayed) {
            try HostAssignment.verified(bytes, by: keys.signing.publicKey, for: .init(seed: SecretBytes(random: 32)))
        }
    }

    @Test(arguments: ["", "a,IP:10.0.0.1", "a\"}", "user@host", "0.0.0.0", "224.0.0.1", "fe80::1", "ä"])
    func oddAddressesAreRefused(host: String) {
        #expect(CoHostAddress(host: host, port: 4222, routePort: 4224) == nil)
    }

    @Test func coHostsKeepTheirPlaceInAFullRoster() {
        let addresses = coHosts.prefix(4).map(\.address.broker)
        let listed = BrokerAddresses(announced: "a:1", main: "b:1", others: ["c:1", "d:1"], coHosts: addresses).listed
        #expect(listed == ["a:1", "b:1", "b:1", "c:1"] + addresses)
    }

    @Test func aSilentReplicaDoesNotCount() {
        func health(_ silences: [Duration?]) -> ClusterHealth {
            ClusterHealth(streams: [zip(coHosts, silences).map { .init(server: $0.node.token, silence: $1) }])
        }
        let degraded = health([.zero, .seconds(1), .seconds(60)])
        #expect(degraded.isWorking && degraded.replicas == 2 && degraded.state(of: coHosts[2].node) == .offline)
        #expect(!health([.zero, nil, .seconds(60)]).isWorking && !health([]).isWorking)
    }

    @Test func aTakeoverIsBoundToItsSignerAndNetwork() throws {
        let (former, successor) = (entropy.bytes32(), NodeID(keys.signing.publicKey))
        let notice = TakeoverNotice(
            formerKey: former, formerNumber: 4, fabricKey: entropy.bytes32(), authority: entropy.bytes32(),
            addresses: ["attic:4222"])
        let bytes = notice.signed(by: keys.signing)
        #expect(try TakeoverNotice.verified(bytes, from: successor, continuing: former) == notice)
        #expect(throws: MessageError.badSignature) {
            try TakeoverNotice.verified(bytes, from: coHosts[0].node, continuing: former)
        }
        #expect(throws: MessageError.foreign) {
            try TakeoverNotice.verified(bytes, from: successor, continuing: Bytes32())
        }
    }
}
