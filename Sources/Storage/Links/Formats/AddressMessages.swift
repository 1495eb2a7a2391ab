import QuloudCore
import QuloudCrypto

/// `link_request`: tells a member over the relay where this node accepts links, and asks for the same.
package struct LinkRequest: Sendable, Equatable {
    package let context: RequestContext
    package let hello: LinkHello

    package init(context: RequestContext, hello: LinkHello) { (self.context, self.hello) = (context, hello) }

    package var encoded: [UInt8] {
        var writer = WireWriter(.linkRequest)
        context.write(to: &writer)
        hello.write(to: &writer)
        return writer.bytes
    }

    package static func parse(_ bytes: [UInt8]) throws(MessageError) -> LinkRequest {
        do {
            var reader = try WireReader(bytes, expecting: .linkRequest)
            let request = LinkRequest(
                context: try RequestContext(from: &reader), hello: try LinkHello(from: &reader))
            try reader.finish()
            return request
        } catch { throw MessageError(error) }
    }
}

/// `link_response`: a node's signed addresses.
package struct LinkResponse: Sendable, Equatable {
    package static let domain = "quloud/v1/link_response"

    package let node: NodeID
    package let addresses: [LinkAddress]

    package init(node: NodeID, addresses: [LinkAddress]) { (self.node, self.addresses) = (node, addresses) }

    package func signed(by identity: Ed25519.KeyPair, request: Bytes32) -> [UInt8] {
        var writer = WireWriter(.linkResponse)
        writer.put(node)
        writer.put(addresses: addresses)
        return SignedAnswer.signed(writer.bytes, domain: Self.domain, request: request, by: identity)
    }

    package static func verified(
        _ bytes: [UInt8], from node: NodeID, request: Bytes32
    ) throws(MessageError) -> LinkResponse {
        do {
            var reader = try WireReader(bytes, expecting: .linkResponse)
            let response = LinkResponse(node: try reader.id(), addresses: try reader.addresses())
            guard response.node == node else { throw MessageError.misdirected }
            try SignedAnswer.finish(&reader, of: bytes, domain: domain, request: request, by: node)
            return response
        } catch { throw MessageError(error) }
    }
}
