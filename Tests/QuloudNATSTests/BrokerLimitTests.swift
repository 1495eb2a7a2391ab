import Glibc
import QuloudCore
import QuloudCrypto
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudNATS

/// A setting of the server that is in the way is named, rather than its consequence.
@Suite(.timeLimit(.minutes(10)))
struct BrokerLimitTests {
    @Test(arguments: NATSServers.all)
    func maxAckPendingIsNamed(_ binary: String) async throws {
        let folder = try TestFolder()
        let server = try await NATSServerProcess.start(
            binary, jetStream: false,
            extra: "jetstream { store_dir: \"\(folder.path)/store\", limits { max_ack_pending: 10000 } }",
            folder: folder)
        let owner = try await JetStreamRelay.connect(to: NATSSettings(urls: [await server.url]), as: .test(1))
        let error = try #require(await fabricFailure { try await owner.open(.numbered(1)) })
        #expect(error.kind == .unsuitable)
        #expect(error.description.contains("raise max_ack_pending") && error.description.contains("50000"), "\(error)")
        await owner.shutDown()
        await server.stop()
    }

    @Test(arguments: NATSServers.all)
    func maxSubscriptionsIsNamed(_ binary: String) async throws {
        let server = try await NATSServerProcess.start(binary, extra: "max_subscriptions: 4")
        let broker = NATSSettings(urls: [await server.url])
        let error = try #require(
            await fabricFailure { try await JetStreamRelay.connect(to: broker, as: .test(1)) })
        #expect(error.kind == .unsuitable && error.description.contains("raise max_subscriptions"), "\(error)")
        await server.stop()
    }

    @Test(arguments: NATSServers.all, [false, true])
    func maxConnectionsIsNamed(_ binary: String, _ usesTLS: Bool) async throws {
        let folder = try TestFolder()
        if usesTLS { try await TestCertificates.make(in: folder) }
        let server = try await NATSServerProcess.start(
            binary, extra: "max_connections: 1\n" + (usesTLS ? Self.tls(in: folder) : ""))
        let broker = NATSSettings(
            urls: ["\(usesTLS ? "tls" : "nats")://127.0.0.1:\(await server.port)"],
            tls: usesTLS ? NATSSettings.TLS(authorityFile: folder.path + "/ca.pem", serverName: "localhost") : nil)
        // The server may still be counting the probe that precedes the connection.
        var first: NATSConnection?
        while first == nil {
            try Task.checkCancellation()
            first = try? await NATSConnection.connect(broker)
        }
        let error = try #require(await failure { try await NATSConnection.connect(broker) })
        #expect(error.kind == .tooManyConnections, "\(error)")
        #expect(FabricError(error).description.contains("raise max_connections"))
        await first?.close()
        await server.stop()
    }

    /// nats-server has the setting since 2.10.4, so openssl stands in for it.
    @Test func handshakeFirstIsNamed() async throws {
        let folder = try TestFolder()
        try await TestCertificates.make(in: folder)
        let port = try NATSServerProcess.freePort()
        let log = open(folder.path + "/server.log", O_WRONLY | O_CREAT | O_CLOEXEC, 0o600)
        defer { close(log) }
        let server = try await ChildProcess.spawn(
            "/usr/bin/openssl",
            [
                "s_server", "-www", "-accept", "127.0.0.1:\(port)", "-cert", folder.path + "/server.pem", "-key",
                folder.path + "/server.key",
            ], output: log)
        defer { server.signal(SIGKILL) }
        let broker = NATSSettings(urls: ["tls://127.0.0.1:\(port)"], connectTimeout: .milliseconds(500))
        var error = await failure { try await NATSConnection.connect(broker) }
        // It may not be listening yet, or too slow for the probe.
        while error?.kind == .connectionRefused || error?.kind == .unreachable {
            try await Task.sleep(for: .milliseconds(50))
            error = await failure { try await NATSConnection.connect(broker) }
        }
        #expect(error?.kind == .tlsFirst)
        #expect(error?.hint.contains("handshake_first") == true)
    }

    private static func tls(in folder: TestFolder) -> String {
        "tls { cert_file: \"\(folder.path)/server.pem\", key_file: \"\(folder.path)/server.key\" }"
    }
}
