import QuloudNATS
import QuloudTestKit
import Synchronization
import Testing

@Suite(.timeLimit(.minutes(10))) struct BrokerRoutesTests {
    private final class Alternatives: Sendable {
        let urls = Mutex<[String]>([])
    }

    private func closedURL() throws -> String { "nats://127.0.0.1:\(try NATSServerProcess.freePort())" }

    @Test func aConnectionMovesToAnAddressThatItLearntLater() async throws {
        let binary = try #require(NATSServers.all.first)
        let (old, new) = (try await NATSServerProcess.start(binary), try await NATSServerProcess.start(binary))
        let alternatives = Alternatives()
        var settings = NATSSettings(urls: [await old.url], reconnectWait: .milliseconds(50))
        settings.routes = BrokerRoutes { alternatives.urls.withLock { $0 } }
        let connection = try await NATSConnection.connect(settings)
        let subscription = try await connection.subscribe("news")
        let events = connection.events()
        let urls = [try closedURL(), await new.url]
        alternatives.urls.withLock { $0 = urls }
        await old.stop()
        for await event in events where event == .reconnected { break }
        try await connection.publish("news", payload: [1])
        #expect(try await subscription.next(until: nil)?.payload == [1])
        await connection.close()
        await new.stop()
    }

    @Test func theErrorIsTheBrokersOrThatOfTheConfiguredAddress() async throws {
        let (configured, other) = (try closedURL(), try closedURL())
        var settings = NATSSettings(urls: [configured])
        settings.routes = BrokerRoutes { [other, configured, "nats://127.0.0.1:0"] }
        let error = await failure { try await NATSConnection.connect(settings) }
        #expect(error?.kind == .connectionRefused)
        #expect(error?.subject == configured)
        #expect(error?.detail == "also tried \(other)")

        let binary = try #require(NATSServers.all.first)
        let server = try await NATSServerProcess.start(binary, extra: "authorization { token: secret }")
        let url = await server.url
        settings.routes = BrokerRoutes { [url, other] }
        #expect(await refusal(settings) == .authorizationViolation)
        await server.stop()
    }

    @Test func anIPv6AddressIsExpectedInTheCertificateWithoutBrackets() {
        #expect(BrokerAddress.certificateName(of: ["tls://[::1]", "tls://[::1]:4333"]) == "::1")
        #expect(BrokerAddress.certificateName(of: ["tls://[::1]", "tls://nas.example"]) == nil)
        #expect(BrokerAddress.certificateName(of: ["tls://nas.example"]) == nil)
    }
}
