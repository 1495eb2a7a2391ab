import QuloudCore
import QuloudCrypto
import QuloudSystem

/// Makes links over TCP and TLS 1.3. Each side shows a self-signed certificate of its node key, and the other side
/// checks that key and nothing else.
package final class TLSCarrier: LinkCarrier, HolePuncher {
    let context: TLSContext
    private let node: NodeID

    package convenience init(identity: Ed25519.KeyPair) throws(Failure) {
        try self.init(identity: identity, settings: TLSSettings())
    }

    init(identity: Ed25519.KeyPair, settings: TLSSettings) throws(Failure) {
        context = try TLSContext(identity: identity, settings: settings)
        node = NodeID(identity.publicKey)
    }

    package func resolve(_ name: String) async -> [IPAddress] {
        await AddressLookup.addresses(of: name, within: context.settings.lookupTimeout)
    }

    package func dial(_ endpoint: Endpoint, expecting node: NodeID?) async throws(LinkError) -> any Link {
        try await Dial(endpoint, expecting: node, context: context).run { (dial) throws(LinkError) in try dial.link() }
    }

    package func reservePort() throws(LinkError) -> any PunchPort {
        do throws(Errno) { return try ReservedPort(of: node, context) } catch {
            throw LinkError(.closed, "cannot reserve a port: \(error)")
        }
    }
}
