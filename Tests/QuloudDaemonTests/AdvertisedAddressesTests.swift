import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon
@testable import QuloudMembership
@testable import QuloudReachability

@Suite struct AdvertisedAddressesTests {
    private static let found = ["203.0.113.7:4222", "192.168.1.20:4222", "[2001:db8::1]:4222"]

    private func list(
        listen: String, publicHost: String = "", mapsPorts: Bool = false,
        found: [String] = AdvertisedAddressesTests.found
    ) -> [String] {
        var configuration = Configuration()
        configuration.broker.listen = listen
        configuration.broker.publicHost = publicHost
        configuration.links.mapsPorts = mapsPorts
        return Reachability.list(configuration, port: 4222, found: found) { "attic" }
    }

    @Test func thePublicHostComesFirst() {
        #expect(list(listen: "0.0.0.0:4222") == Self.found)
        #expect(list(listen: "[::]:4222", publicHost: "hub.example:14222") == ["hub.example:14222"] + Self.found)
        #expect(
            list(listen: "0.0.0.0:0", publicHost: "2001:db8::2", found: []) == ["[2001:db8::2]:4222", "attic:4222"])
    }

    @Test func addressesOnWhichTheBrokerDoesNotListenAreLeftOut() {
        #expect(list(listen: "127.0.0.1:0", publicHost: "hub.example") == ["hub.example:4222"])
        #expect(list(listen: "10.0.0.1:4222") == ["10.0.0.1:4222"])
        #expect(list(listen: "10.0.0.1:4222", mapsPorts: true) == ["203.0.113.7:4222", "10.0.0.1:4222"])
        #expect(list(listen: "10.0.0.1:4222", mapsPorts: true, found: ["192.168.1.20:4222"]) == ["10.0.0.1:4222"])
    }
}
