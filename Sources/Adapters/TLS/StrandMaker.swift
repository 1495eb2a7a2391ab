import QuloudCore
import QuloudCrypto
import QuloudSystem

/// Agrees on further connections with a link's peer, and makes them in the way that the first one was made. It dials
/// only the address of that one.
final class StrandMaker {
    private struct Place: Sendable {
        let permit: StrandRegistry.Permit
        /// On a punched link.
        let reserved: (socket: TCPSocket, port: UInt16)?
        var port: UInt16 { reserved?.port ?? 0 }
    }

    private let first: TLSStream
    private let peer: NodeID
    private let isPunched: Bool
    private let control: LinkControl
    private var asked: (token: Bytes32, places: [Place])?
    /// When to stop waiting for the peer.
    private(set) var deadline: ContinuousClock.Instant?

    init(beside first: TLSStream, to peer: NodeID, isPunched: Bool, _ control: LinkControl) {
        self.first = first
        self.peer = peer
        self.isPunched = isPunched
        self.control = control
    }

    private var registry: StrandRegistry { first.context.strands }
    private var dials: Bool { isPunched || first.role == .dialler }

    /// The request to send, unless one is open or the budget is used up.
    func ask() -> CarrierMessage? {
        guard asked == nil else { return nil }
        let token = RandomSource.bytes32()
        let places = prepare(CarrierMessage.portsMax, token)
        guard !places.isEmpty else { return nil }
        asked = (token, places)
        return .widen(token: token, ports: places.map(\.port))
    }

    func answer(_ token: Bytes32, ports: [UInt16]) -> CarrierMessage {
        let places = prepare(ports.count, token)
        dial(from: places, to: ports, token)
        return .agree(token: token, ports: places.map(\.port))
    }

    func noteAgreement(_ token: Bytes32, ports: [UInt16]) {
        guard asked?.token == token, let places = asked.take()?.places else { return }
        dial(from: places, to: ports, token)
    }

    func stopWaiting() {
        asked = nil
        deadline = nil
        registry.stopExpecting(for: control)
    }

    private func prepare(_ count: Int, _ token: Bytes32) -> [Place] {
        deadline = .now + first.context.settings.dialTimeout * 2
        return registry.permits(count, for: peer).compactMap { permit in
            if !dials { registry.expect(.init(peer: peer, token: token, permit: permit, link: control)) }
            guard isPunched else { return Place(permit: permit, reserved: nil) }
            return (try? TCPSocket.reserving()).map { Place(permit: permit, reserved: $0) }
        }
    }

    /// A connection that fails leaves the link as it was.
    private func dial(from places: [Place], to ports: [UInt16], _ token: Bytes32) {
        guard dials, let own = SocketAddress.own(of: first.socket.number)?.endpoint else { return }
        for (place, port) in zip(places, ports) where isPunched == (port != 0) {
            let target = isPunched ? Endpoint(first.remote.ip, port: port) : first.remote
            let source = isPunched ? Endpoint(own.ip, port: place.port) : nil
            guard let dial = try? Dial(target, from: source, expecting: peer, context: first.context) else { return }
            try? SystemThread.start { [control, role = first.role] in
                if let stream = try? dial.strand(as: role, joining: token) { control.add(stream, place.permit) }
            }
        }
    }
}
