import QuloudCore
import QuloudCrypto
import QuloudSystem

/// Makes links over TCP and TLS 1.3. Each side shows a self-signed certificate of its node key, and the other side
/// checks that key and nothing else.
package final class TLSCarrier: LinkCarrier {
    let context: TLSContext

    package convenience init(identity: Ed25519.KeyPair) throws(Failure) {
        try self.init(identity: identity, settings: TLSSettings())
    }

    init(identity: Ed25519.KeyPair, settings: TLSSettings) throws(Failure) {
        context = try TLSContext(identity: identity, settings: settings)
    }

    package func resolve(_ name: String) async -> [IPAddress] {
        await AddressLookup.addresses(of: name, within: context.settings.lookupTimeout)
    }

    package func dial(_ endpoint: Endpoint, expecting node: NodeID?) async throws(LinkError) -> any Link {
        guard !Task.isCancelled else { throw Dial.cancelled(endpoint) }
        let outcome = Handoff<Result<TLSLink, LinkError>>()
        let dial = try Dial(endpoint, expecting: node, context: context)
        do throws(Errno) {
            try SystemThread.start { outcome.give(dial.link()) }
        } catch {
            throw LinkError(error, with: endpoint)
        }
        guard let result = await outcome.value() else {
            // A link that is made all the same closes when `outcome` is released.
            dial.cancel()
            throw Dial.cancelled(endpoint)
        }
        return try result.get()
    }
}
