import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Synchronization

@testable import QuloudTLS

/// A node with a TLS carrier that listens on loopback.
final class LoopbackNode: LinkTestNode {
    let id: NodeID
    let tls: TLSCarrier
    private let host: String
    private let listener = Mutex<TLSListener?>(nil)

    /// No timeout strikes on a busy machine, unless `edit` asks for it.
    init(host: String = "127.0.0.1", edit: (inout TLSSettings) -> Void = { _ in }) throws {
        var settings = TLSSettings()
        settings.dialTimeout = .seconds(3600)
        settings.lookupTimeout = .seconds(3600)
        settings.handshakeTimeout = .seconds(3600)
        settings.acknowledgementTimeout = .seconds(3600)
        edit(&settings)
        let identity = try Ed25519.KeyPair.generate()
        id = NodeID(identity.publicKey)
        tls = try TLSCarrier(identity: identity, settings: settings)
        self.host = host
    }

    var carrier: any LinkCarrier { tls }

    func listen(
        admits: @escaping @Sendable (NodeID) -> Bool, accepted: @escaping @Sendable (any Link) -> Void
    ) throws -> Endpoint {
        let made = try TLSListener(tls, host: host, port: 0)
        made.start(admits: admits, accepted: accepted)
        listener.withLock { $0 = made }
        return made.endpoint
    }

    func stopListening() { listener.withLock { $0?.close() } }
}

/// The kind of the error that a dial throws; nil if it makes a link.
func dialFailure(_ node: any LinkTestNode, _ endpoint: Endpoint, expecting peer: NodeID? = nil) async -> LinkError.Kind?
{
    do throws(LinkError) {
        _ = try await node.carrier.dial(endpoint, expecting: peer)
        return nil
    } catch {
        return error.kind
    }
}
