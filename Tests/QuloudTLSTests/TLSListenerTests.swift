import QuloudCore
import QuloudTestKit
import Testing

@testable import QuloudTLS

@Suite(.timeLimit(.minutes(10))) struct TLSListenerTests {
    /// Reserved for documentation. It is only bound, never dialled.
    static let missingAddress = "192.0.2.213"
    static var isAddressMissing: Bool {
        do {
            _ = try TLSListener.bind(host: missingAddress, port: 0, TLSSettings())
            return false
        } catch {
            return true
        }
    }

    @Test(.enabled(if: TLSListenerTests.isAddressMissing, "needs an address that this machine cannot bind"))
    func missingAddressIsBoundOnlyOnRequest() throws {
        let carrier = try LoopbackNode().tls
        let host = TLSListenerTests.missingAddress
        let refusal = #expect(throws: ListenError.self) { _ = try TLSListener(carrier, host: host, port: 0) }
        #expect(refusal?.lacksAddress == true)
        let listener = try TLSListener(carrier, host: host, port: 0, awaitsAddress: true)
        #expect(listener.endpoint.ip.description == host)
        #expect(listener.port != 0)
        #expect(!ListenError.portInUse(listener.endpoint).lacksAddress)
    }

    @Test func portIsInUseUntilClose() throws {
        let carrier = try LoopbackNode().tls
        let first = try TLSListener(carrier, host: "127.0.0.1", port: 0)
        first.start(admits: { _ in true }, accepted: { _ in })
        #expect(throws: ListenError.portInUse(first.endpoint)) {
            _ = try TLSListener(carrier, host: "127.0.0.1", port: first.port)
        }
        first.close()
        let second = try TLSListener(carrier, host: "127.0.0.1", port: first.port)
        #expect(second.endpoint == first.endpoint)
    }

    @Test func garbageIsDropped() async throws {
        let reception = try LinkReception(try LoopbackNode())
        let connection = try PlainConnection(to: reception.endpoint)
        try await connection.send(Array("GET / HTTP/1.1\r\n\r\n".utf8))
        try await connection.waitUntilClosed()
        #expect(reception.asked.isEmpty)
        _ = try await reception.link(from: try LoopbackNode())
    }

    @Test func longHandshakeIsDropped() async throws {
        let reception = try LinkReception(try LoopbackNode())
        let connection = try PlainConnection(to: reception.endpoint)
        // The start of a 16 KiB record, which OpenSSL would wait for.
        let header: [UInt8] = [22, 3, 1, 0x40, 0]
        try await connection.send(header + [UInt8](repeating: 1, count: TLSSettings().handshakeBytesMax))
        try await connection.waitUntilClosed()
        #expect(reception.asked.isEmpty)
    }

    @Test func idleConnectionIsDroppedAtItsDeadline() async throws {
        let reception = try LinkReception(try LoopbackNode { $0.handshakeTimeout = .milliseconds(50) })
        try await PlainConnection(to: reception.endpoint).waitUntilClosed()
        #expect(reception.asked.isEmpty)
    }

    @Test(arguments: [true, false])
    func idleConnectionsMakeRoomForAMember(_ isPerSource: Bool) async throws {
        let node = try LoopbackNode { settings in
            if isPerSource { settings.unverifiedPerSourceMax = 3 } else { settings.unverifiedMax = 3 }
        }
        let reception = try LinkReception(node)
        let idle = try (0..<5).map { _ in try PlainConnection(to: reception.endpoint) }
        let member = try LoopbackNode()
        let (_, far) = try await reception.link(from: member)
        #expect(far.peer == member.id)
        while idle.filter({ $0.isClosed }).count < 3 { try await Task.sleep(for: .milliseconds(5)) }
        let open = idle.filter { !$0.isClosed }
        #expect(open.count == 2)
        node.stopListening()
        for connection in open { try await connection.waitUntilClosed() }
        withExtendedLifetime(reception) {}
    }

    @Test func evictionCountsAnIPv6SubnetAsOneSource() throws {
        var settings = TLSSettings()
        settings.unverifiedPerSourceMax = 2
        settings.unverifiedMax = 4
        func evicted(_ unverified: [String], by newcomer: String) throws -> Int? {
            let address = try #require(AddressLookup.literal(newcomer))
            return settings.evicted(from: unverified.compactMap { AddressLookup.literal($0) }, by: address)
        }
        let three = ["192.0.2.1", "2001:db8::1", "2001:db8::2"]
        #expect(try evicted(three, by: "2001:db8::3") == 1)
        #expect(try evicted(three, by: "2001:db8:0:1::3") == nil)
        #expect(try evicted(three, by: "192.0.2.1") == nil)
        #expect(try evicted(three + ["192.0.2.2"], by: "192.0.2.3") == 0)
    }
}
