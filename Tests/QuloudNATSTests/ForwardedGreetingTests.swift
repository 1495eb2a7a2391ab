import QuloudCore
import QuloudNATS
import QuloudTLS
import QuloudTestKit
import Testing

@Suite(.timeLimit(.minutes(10)))
struct ForwardedGreetingTests {
    @Test func onlyTheClientsAddressChanges() {
        func line(_ client: String, _ more: String = "") -> [UInt8] {
            Array("INFO {\"host\":\"127.0.0.1\",\"client_ip\":\"\(client)\"\(more)} \r\n".utf8)
        }
        let forwarded = BrokerConfig.greeting(line("127.0.0.1"), for: "2001:db8::7", port: 40000)
        #expect(forwarded == line("2001:db8::7", ",\"client_port\":40000"))
        let other: [UInt8] = Array("-ERR 'maximum connections exceeded'\r\n".utf8)
        #expect(BrokerConfig.greeting(other, for: "203.0.113.7", port: 40000) == other)
    }

    /// Right after the login, a current server repeats its greeting, with the forwarder's address for the client's.
    @Test(arguments: NATSServers.all)
    func aClientKnowsItsAddressBehindTheForwarder(_ binary: String) async throws {
        let server = try await NATSServerProcess.start(binary)
        let inner = Endpoint(try #require(IPAddress(literal: "127.0.0.1")), port: await server.port)
        let port = try NATSServerProcess.freePort()
        let free = Forwarder.Meter(allowance: { nil }, pay: { _ in })
        var handlers = Forwarder.Handlers()
        handlers.greeting = { BrokerConfig.greeting($0, for: "203.0.113.7", port: $1.port) }
        let forwarder = try Forwarder(
            host: "127.0.0.1", port: port, to: inner, up: free, down: free, handlers: handlers)
        defer { forwarder.close() }
        var addresses: Set<String?> = []
        for _ in 0..<200 {
            let connection = try await NATSConnection.connect(NATSSettings(urls: ["nats://127.0.0.1:\(port)"]))
            try await connection.flush()
            addresses.insert(connection.clientIP)
            await connection.close()
        }
        #expect(addresses == ["203.0.113.7"])
        await server.stop()
    }
}
