import QuloudCore
import QuloudTestKit
import Testing

@testable import QuloudNATS

@Suite(.timeLimit(.minutes(10))) struct RouteFenceTests {
    /// The former co-host still trusts the others, as one that wants to get in would.
    @Test(arguments: NATSServers.all) func aRouteNeedsACertificateOfTheCurrentAuthority(_ binary: String) async throws {
        let (current, former) = (try TestFolder(), try TestFolder())
        for folder in [current, former] { try await TestCertificates.make(in: folder) }
        let route = "127.0.0.1:\(try NATSServerProcess.freePort())"
        func start(_ name: String, showing folder: TestFolder) async throws -> EmbeddedBroker {
            var config = BrokerConfig(directory: "\(folder.path)/\(name)")
            config.serverPath = binary
            let tls = BrokerConfig.TLS(
                certificateFile: folder.path + "/server.pem", keyFile: folder.path + "/server.key",
                authorityFile: current.path + "/ca.pem")
            config.cluster = BrokerConfig.Cluster(name: "hosts", serverName: name, routes: [route], tls: tls)
            if name == "attic" { config.cluster?.listen = route }
            let broker = EmbeddedBroker(config)
            try await broker.start()
            return broker
        }
        let (attic, shed) = (try await start("attic", showing: current), try await start("shed", showing: former))
        let garden = try await start("garden", showing: current)
        while BrokerFiles.read(current.path + "/attic/broker.log", fromEnd: true)?.contains("TLS route handshake")
            != true
        {
            try await Task.sleep(for: .milliseconds(50))
        }

        let listener = try await NATSConnection.connect(await attic.settings)
        let heard = try await listener.subscribe("from.*")
        let senders = [
            ("shed", try await NATSConnection.connect(await shed.settings)),
            ("garden", try await NATSConnection.connect(await garden.settings)),
        ]
        let sending = Task {
            while true {
                for (name, sender) in senders { try await sender.publish("from.\(name)") }
                try await Task.sleep(for: .milliseconds(50))
            }
        }
        for _ in 0..<10 { #expect(try await heard.next(until: nil)?.subject == "from.garden") }
        sending.cancel()
        for connection in senders.map(\.1) + [listener] { await connection.close() }
        for broker in [attic, shed, garden] { await broker.stop() }
    }
}
