package import QuloudCore
import Synchronization

/// A node with a carrier, in a test that should not care which.
package protocol LinkTestNode: Sendable {
    var id: NodeID { get }
    var carrier: any LinkCarrier { get }
    /// Returns where to dial it.
    func listen(
        admits: @escaping @Sendable (NodeID) -> Bool, accepted: @escaping @Sendable (any Link) -> Void
    ) throws -> Endpoint
    func stopListening()
}

extension SimulatedCarrier: LinkTestNode {
    package var id: NodeID { node }
    package var carrier: any LinkCarrier { self }

    package func listen(
        admits: @escaping @Sendable (NodeID) -> Bool, accepted: @escaping @Sendable (any Link) -> Void
    ) -> Endpoint {
        listen(port: 4223, admits: admits, accepted: accepted)
        return Endpoint(address, port: 4223)
    }
}

/// Has a node listen, and collects what it is asked and what it accepts.
package final class LinkReception: Sendable {
    private final class Log: Sendable {
        let asked = Mutex<[NodeID]>([])
        let links = WorkQueue<any Link>()
    }

    package let node: any LinkTestNode
    package let endpoint: Endpoint
    private let log: Log

    package init(_ node: any LinkTestNode, admits: @escaping @Sendable (NodeID) -> Bool = { _ in true }) throws {
        let log = Log()
        self.node = node
        self.log = log
        endpoint = try node.listen(
            admits: { peer in
                log.asked.withLock { $0.append(peer) }
                return admits(peer)
            }, accepted: { link in log.links.put(link) })
    }

    deinit { node.stopListening() }

    /// The nodes that `admits` was asked about.
    package var asked: Set<NodeID> { log.asked.withLock { Set($0) } }

    /// Waits for the next link that it accepts.
    package func nextLink() async throws -> any Link {
        guard let link = await log.links.take().first else { throw CancellationError() }
        return link
    }

    /// Has another node dial it. Returns both ends, not started.
    package func link(from dialler: any LinkTestNode) async throws -> (near: any Link, far: any Link) {
        let near = try await dialler.carrier.dial(endpoint, expecting: node.id)
        return (near, try await nextLink())
    }
}

extension LinkFrame {
    /// A frame whose bytes depend on its id and their place, and that is cheap to make in a debug build.
    package static func sample(_ id: UInt32, size: Int) -> LinkFrame {
        // A prime period, so that a fragment in the wrong place shows.
        var body: [UInt8] = (0..<251).map { UInt8(truncatingIfNeeded: $0 + Int(id)) }
        while body.count < size { body = body + body }
        // The high bit avoids the kind that the carrier keeps for itself.
        return LinkFrame(kind: UInt8(truncatingIfNeeded: id) | 0x80, id: id, body: Array(body[..<size]))
    }
}
