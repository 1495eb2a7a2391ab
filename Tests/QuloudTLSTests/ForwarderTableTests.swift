import QuloudCore
import Testing

@testable import QuloudTLS

@Suite(.timeLimit(.minutes(10)))
struct ForwarderTableTests {
    /// A forwarder with room for three connections, in front of a server that says nothing.
    private struct Port {
        let dropped = Latest<[Occupant.Standing?]>([])
        private let next = Latest(Occupant.Standing.unknown)
        private let closers = Latest<[@Sendable () -> Void]>([])
        private let server: TCPSocket
        private let endpoint: Endpoint
        private let forwarder: Forwarder

        init(isLAN: Bool = false) throws {
            let any = Endpoint(try #require(IPAddress(literal: "127.0.0.1")), port: 0)
            let inner = try TCPSocket.listening(on: any, TLSSettings())
            server = inner.socket
            let free = Forwarder.Meter(allowance: { nil }, pay: { _ in })
            var handlers = Forwarder.Handlers()
            handlers.connectionsMax = { 3 }
            handlers.isMetered = { _ in !isLAN }
            handlers.dropped = { [dropped] occupant in dropped.update { $0.append(occupant?.standing) } }
            handlers.pass = { [next, closers] _, close in
                let standing = next.value
                closers.update { $0.append(close) }
                return Forwarder.Pass(up: free, down: free) { standing }
            }
            var opened: (Endpoint, Forwarder)?
            for port in (UInt16(20_000)..<30_000).shuffled().prefix(50) where opened == nil {
                let forwarder = try? Forwarder(
                    host: "127.0.0.1", port: port, to: inner.endpoint, up: free, down: free, handlers: handlers)
                opened = forwarder.map { (Endpoint(any.ip, port: port), $0) }
            }
            (endpoint, forwarder) = try #require(opened)
        }

        func dial() throws -> PlainConnection { try PlainConnection(to: endpoint) }

        /// Returns once it is in the table.
        func enter(as standing: Occupant.Standing) async throws -> PlainConnection {
            let count = closers.value.count
            next.set(standing)
            let connection = try dial()
            try await closers.wait { $0.count > count }
            return connection
        }

        func end(_ index: Int) { closers.value[index]() }
    }

    @Test func aFullTableDropsTheUnprovedFirstAndThenStrangers() async throws {
        let port = try Port()
        var all: [PlainConnection] = []
        for standing in [Occupant.Standing.member, .stranger, .guest, .member] {
            all.append(try await port.enter(as: standing))
        }
        try await all[2].waitUntilClosed()
        #expect(!all[1].isClosed)
        all.append(try await port.enter(as: .member))
        try await all[1].waitUntilClosed()
        try await port.dial().waitUntilClosed()
        try await port.dropped.wait { $0.count == 3 }
        #expect(port.dropped.value == [.guest, .stranger, nil])
        #expect(all.map(\.isClosed) == [false, true, true, false, false])
    }

    @Test func theLANGetsInBesideMembersButCannotPileUpWithoutALogin() async throws {
        let port = try Port(isLAN: true)
        var all: [PlainConnection] = []
        for standing in [Occupant.Standing.member, .member, .member, .guest, .guest] {
            all.append(try await port.enter(as: standing))
        }
        try await all[3].waitUntilClosed()
        #expect(all.map(\.isClosed) == [false, false, false, true, false])
    }

    @Test func theNodeCanEndAConnection() async throws {
        let port = try Port()
        let connection = try await port.enter(as: .guest)
        port.end(0)
        try await connection.waitUntilClosed()
        #expect(port.dropped.value.isEmpty)
    }

    @Test func aFloodDisplacesItselfEvenFromManyAddressesOfOneHousehold() {
        let sources = ["192.0.2.1", "2001:db8::1", "2001:db8::2", "2001:db8:0:1::1"]
        let table = sources.map { Occupant(from: IPAddress(literal: $0), .unknown) }
        #expect(Occupant.displaced(in: table) == 1)
        #expect(Occupant.displaced(in: [table[0], table[1], table[3]]) == 0)
    }
}
