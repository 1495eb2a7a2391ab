import Foundation
import QuloudTestKit
import Testing

@testable import QuloudConfiguration
@testable import QuloudDaemon

@Suite struct NetworkConfigurationTests {
    private func configuration(_ text: String) throws -> Configuration {
        try Configuration.resolve(
            file: ConfigurationFile(name: "f", directory: "/", bytes: Array(text.utf8)),
            paths: ConfigurationTests.paths)
    }

    private static let typed: [(String, String)] = [
        ("hub.example", "hub.example:4222"), ("hub.example:14222", "hub.example:14222"),
        ("192.0.2.1", "192.0.2.1:4222"), ("2001:db8::1", "[2001:db8::1]:4222"), ("::1", "[::1]:4222"),
        ("2001:db8::1:80", "[2001:db8::1:80]:4222"), ("[2001:db8::1]", "[2001:db8::1]:4222"),
        ("[2001:db8::1]:80", "[2001:db8::1]:80"),
    ]

    @Test(arguments: typed) func addressesAreReadAsTyped(text: String, expected: String) {
        #expect(HostAndPort(text, defaultPort: 4222)?.description == expected)
    }

    @Test(arguments: ["", "a b", "a:", "a:0", "a:65536", "tls://a", "a:b:1", "2001:db8::g", "[::1"])
    func malformedAddressesAreRefused(text: String) {
        #expect(HostAndPort(text, defaultPort: 4222) == nil)
    }

    @Test func aMalformedPublicHostDoesNotStopABrokerHost() throws {
        #expect(try configuration("broker.public_host = \"tls://a\"").warnings.count == 1)
        #expect(try configuration("broker.public_host = \"2001:db8::1\"").warnings.isEmpty)
        #expect(throws: ConfigurationError.self) { try configuration("links.public_host = \"tls://a\"") }
        #expect(throws: ConfigurationError.self) { try configuration("links.listen = \"4223\"") }
    }

    @Test func linkAddressesMustSuitOtherMachines() {
        #expect(ConfigurationCheck.linkListenAddress("14223")?.hasSuffix("\"0.0.0.0:14223\"") == true)
        #expect(ConfigurationCheck.linkListenAddress("any")?.hasSuffix("\"0.0.0.0:4223\"") == true)
        #expect(ConfigurationCheck.linkListenAddress("") == nil)
        for text in ["0.0.0.0", "0.0.0.0:4223", "::"] { #expect(ConfigurationCheck.linkPublicHost(text) != nil) }
        for text in ["", "192.0.2.1", "home.example:1"] { #expect(ConfigurationCheck.linkPublicHost(text) == nil) }
    }

    private static let brokers: [(String, Bool)] = [
        ("", true), ("broker.listen = \"0.0.0.0:4222\"", false), ("broker.listen = \"[::1]:0\"", true),
        ("fabric.broker = [\"tls://[::1]\", \"nats://localhost:1/\", \"nats://127.0.0.2\"]", true),
        ("fabric.broker = [\"nats://127.0.0.1\", \"nats://nas.example\"]", false),
    ]

    @Test(arguments: brokers) func theBrokerIsOnLoopbackIfAllItsAddressesAre(text: String, expected: Bool) throws {
        #expect(try configuration(text).isBrokerOnLoopback == expected)
    }

    @Test(arguments: ["0.0.0.0", "127.0.0.1"]) func aCommandOnTheBrokerHostKeepsItsLAN(host: String) async throws {
        try await withTemporaryFolder { folder in
            var daemon = try configuration("broker.listen = \"\(host):4222\"")
            daemon.node.dataDirectory = folder
            let files = DataDirectory(path: folder).broker
            try FileManager.default.createDirectory(atPath: files, withIntermediateDirectories: true)
            try "4222".write(toFile: files + "/broker.port", atomically: false, encoding: .utf8)
            var command = daemon
            try command.fabric.enterBroker(of: daemon)
            #expect(command.fabric.broker != .embedded && command.isBrokerOnLoopback == (host == "127.0.0.1"))
        }
    }

    @Test func aRecoveryKeepsOptOutsButOpensNoPort() throws {
        let old = try configuration(
            """
            [links]
            enabled = false
            lan_discovery = false
            map_ports = true
            listen = "0.0.0.0:1"
            public_host = "home.example"
            """)
        #expect(PortableSettings(old).values.map(\.key.path) == ["links.enabled", "links.lan_discovery"])
    }
}
