import QuloudCore
import QuloudDiscovery
import QuloudNetwork
import QuloudServices
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon
@testable import QuloudReachability

/// Nothing here calls `run`, so nothing is sent.
@Suite(.timeLimit(.minutes(10))) struct ReachabilityTests {
    private func ip(_ text: String) throws -> IPAddress { try #require(IPAddress(literal: text)) }

    private var host: Configuration {
        var configuration = Configuration()
        configuration.broker.listen = "0.0.0.0:4222"
        configuration.links.mapsPorts = true
        return configuration
    }

    private func home(_ configuration: Configuration) throws -> ReachabilityFacts {
        let (lan, ipv6, vpn, router) = try (ip("192.168.1.5"), ip("2001:db8::5"), ip("10.8.0.2"), ip("192.168.1.1"))
        var facts = ReachabilityFacts(configuration, linkPort: 4223, brokerPort: 4222)
        facts.interfaces = Interfaces(
            addresses: [.init(lan, lanPrefix: 24), .init(ipv6, lanPrefix: 64), .init(vpn, lanPrefix: nil)],
            gateway: Interfaces.Gateway(router: router, own: lan))
        facts.routerAddress = try ip("203.0.113.1")
        facts.seen = facts.routerAddress
        return facts
    }

    @Test(arguments: ["", "nas.local", "192.168.1.5"])
    func aContainerHasItsPortsForwardedToItsHost(publicHost: String) throws {
        var configuration = Configuration()
        (configuration.broker.listen, configuration.broker.publicHost) = ("0.0.0.0:4222", publicHost)
        var facts = ReachabilityFacts(configuration, linkPort: 4223, brokerPort: 4222)
        let own = try ip("172.17.0.2")
        facts.interfaces = Interfaces(
            addresses: [.init(own, lanPrefix: 16)], gateway: Interfaces.Gateway(router: try ip("172.17.0.1"), own: own))
        facts.isInContainer = true
        let invited = try #require(facts.advice.broker)
        let warning = try #require(facts.advice.warning(forBrokerAt: invited.host, port: 4222))
        let target = publicHost == "192.168.1.5" ? publicHost : "the machine that runs the container"
        #expect(warning.contains("forward TCP port 4222 on the router to \(target);"))
        #expect(warning.contains("172.17.0.2 is the container's own") == publicHost.isEmpty)
        #expect(facts.advice.remedy(forClosed: 4223, of: .links) == "forward TCP port 4223 on the router to \(target)")
    }

    @Test func aHostAtHomeNamesEveryWayIn() throws {
        var configuration = host
        (configuration.links.publicHost, configuration.broker.publicHost) = ("home.example:14223", "hub.example:14222")
        var facts = try home(configuration)
        #expect(facts.wishes.map(\.externalPort) == [14222, 14223])
        facts.mappings = [.init(.broker, port: 4222, externalPort: 14222), .init(.links, port: 4223, externalPort: 7)]
        let expected = [
            "home.example:14223", "hub.example:7", "192.168.1.5:4223", "10.8.0.2:4223", "[2001:db8::5]:4223",
            "203.0.113.1:7",
        ]
        #expect(facts.own.addresses.map(\.description) == expected)
        #expect(facts.own.subnets.count == 2)
        let ofBroker = ["203.0.113.1:14222", "192.168.1.5:4222", "[2001:db8::5]:4222"]
        #expect(facts.brokerEndpoints.map(\.description) == ofBroker)
        facts.routerAddress = try ip("100.64.0.9")
        #expect(facts.brokerEndpoints.map(\.description) == Array(ofBroker.dropFirst()))
    }

    @Test func aBrokerOnLoopbackKeepsEverythingThere() throws {
        var configuration = host
        configuration.broker.listen = "127.0.0.1:4222"
        let facts = try home(configuration)
        #expect(facts.own.addresses.map(\.description) == ["127.0.0.1:4223"])
        #expect(facts.brokerEndpoints.isEmpty && facts.wishes.isEmpty)
        #expect(!facts.mapsPorts && !facts.findsOnLAN)
    }

    @Test func aListenerOnAVPNIsNotPublished() throws {
        var configuration = host
        (configuration.links.listen, configuration.broker.listen) = ("10.8.0.2:4223", "10.8.0.2:4222")
        let facts = try home(configuration)
        #expect(facts.own.addresses.map(\.description) == ["10.8.0.2:4223"])
        #expect(facts.brokerEndpoints.map(\.description) == ["10.8.0.2:4222"])
        #expect(facts.wishes.isEmpty && facts.announcedPort == nil)
    }

    @Test func nothingIsMappedWithoutConsent() throws {
        var configuration = host
        configuration.links.mapsPorts = false
        #expect(try home(configuration).wishes.isEmpty)
    }

    @Test func theAddressThatTheBrokerSeesIsAnnouncedAndKept() async throws {
        let reachability = Reachability(of: .numbered(1), logger: .silent)
        reachability.configure(host, linkPort: 4223)
        var changes = reachability.changes().makeAsyncIterator()
        reachability.note(seenByBroker: "203.0.113.9")
        await changes.next()
        reachability.note(seenByBroker: nil)
        reachability.note(seenByBroker: "nonsense")
        #expect(reachability.own.addresses.last?.description == "203.0.113.9:4223")
    }

    @Test func onlyMembersOnTheLANAreFoundAndEachOnce() throws {
        let (member, late) = (NodeID.numbered(1), NodeID.numbered(2))
        let (own, neighbours) = (try home(host).own, LANNeighbours())
        neighbours.take([
            LinkSighting(LANNeighbours.record(of: member), address: [192, 168, 1, 7], port: 4223),
            LinkSighting(LANNeighbours.record(of: member), address: [203, 0, 113, 7], port: 4223),
            LinkSighting(LANNeighbours.record(of: late), address: [192, 168, 1, 8], port: 4223),
        ])
        #expect(neighbours.news(of: [member], on: own).map(\.endpoint.description) == ["192.168.1.7:4223"])
        #expect(neighbours.news(of: [member, late], on: own).map(\.node) == [late])
    }
}
