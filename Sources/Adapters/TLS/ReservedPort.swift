import QuloudCore
import QuloudSystem
import Synchronization

/// A port for TCP's simultaneous open. Nothing listens on it, so only the endpoint that is dialled can connect.
final class ReservedPort: PunchPort {
    let number: UInt16
    private let node: NodeID
    private let context: TLSContext
    /// They keep the port, here and at the router.
    private let held: Mutex<[TCPSocket]>

    init(of node: NodeID, _ context: TLSContext) throws(Errno) {
        let (socket, port) = try TCPSocket.reserving()
        number = port
        held = Mutex([socket])
        self.node = node
        self.context = context
    }

    func outside(seenBy broker: Endpoint) async -> Endpoint? {
        let dial = try? dial(broker, from: nil, expecting: nil)
        guard let heard = try? await dial?.run({ (dial) throws(LinkError) in try dial.greeting() }) else { return nil }
        held.withLock { $0.append(heard.socket) }
        return heard.greeting.client
    }

    func punch(to endpoint: Endpoint, from own: IPAddress?, expecting peer: NodeID) async throws(LinkError) -> any Link
    {
        defer { withExtendedLifetime(self) {} }
        // Both sides dial, but TLS needs a client and a server.
        let role: TLSStream.Role = node < peer ? .dialler : .listener
        return try await dial(endpoint, from: own, expecting: peer).run { (dial) throws(LinkError) in
            try dial.punchedLink(as: role)
        }
    }

    private func dial(_ endpoint: Endpoint, from own: IPAddress?, expecting peer: NodeID?) throws(LinkError) -> Dial {
        let source = Endpoint(own ?? .any(isIPv6: endpoint.ip.isIPv6), port: number)
        return try Dial(endpoint, from: source, expecting: peer, context: context)
    }
}
