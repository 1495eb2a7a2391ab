import QuloudCore
import QuloudSystem
import Synchronization

/// One attempt to connect to a node and verify it.
final class Dial: Sendable {
    private let endpoint: Endpoint
    private let node: NodeID?
    private let context: TLSContext
    private let poller: Poller
    private let isCancelled = Atomic(false)

    init(_ endpoint: Endpoint, expecting node: NodeID?, context: TLSContext) throws(LinkError) {
        self.endpoint = endpoint
        self.node = node
        self.context = context
        poller = try LinkError.catching(with: endpoint) { () throws(Errno) -> Poller in try Poller() }
    }

    static func cancelled(_ endpoint: Endpoint) -> LinkError {
        LinkError(.closed, "dialling \(endpoint) was cancelled")
    }

    func cancel() {
        isCancelled.store(true, ordering: .releasing)
        poller.wake()
    }

    /// Blocks.
    func link() -> Result<TLSLink, LinkError> {
        do throws(LinkError) {
            let (stream, peer) = try verifiedStream()
            return .success(try TLSLink(stream, peer: peer))
        } catch {
            return .failure(error)
        }
    }

    /// Blocks. In TLS 1.3 the server shows its certificate first, so a wrong one never learns who dialled.
    func verifiedStream() throws(LinkError) -> (stream: TLSStream, peer: NodeID) {
        let timeout = context.settings.dialTimeout
        let deadline = ContinuousClock.now + timeout
        let socket = try LinkError.catching(with: endpoint) { () throws(Errno) -> TCPSocket in
            try TCPSocket.connecting(to: endpoint, context.settings)
        }
        let stream = try TLSStream(socket, remote: endpoint, as: .dialler, context: context) { [node] shown in
            node == nil || node == shown
        }
        while !isCancelled.load(ordering: .acquiring) {
            if let peer = try stream.advanceHandshake() { return (stream, peer) }
            guard ContinuousClock.now < deadline else {
                throw LinkError(.silent, "\(endpoint) did not respond within \(timeout.components.seconds) s")
            }
            _ = try LinkError.catching(with: endpoint) { () throws(Errno) -> [Readiness] in
                try poller.wait(for: [(socket, Readiness(read: true, write: stream.hasOutput))], until: deadline)
            }
        }
        throw Dial.cancelled(endpoint)
    }
}
