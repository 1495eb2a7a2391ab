import QuloudCore
import QuloudCrypto

/// The endpoints from which a node is about to dial, as the internet sees them: at most one for IPv4 and one for IPv6.
package struct PunchOffer: Sendable, Equatable {
    package let endpoints: [Endpoint]

    package init(_ endpoints: [Endpoint]) { self.endpoints = endpoints }

    package var encoded: [UInt8] {
        var writer = WireWriter()
        write(to: &writer)
        return writer.bytes
    }

    package init(encoded: [UInt8]) throws(WireError) {
        var reader = WireReader(encoded)
        try self.init(from: &reader)
        try reader.finish()
    }

    func write(to writer: inout WireWriter) { writer.put(addresses: endpoints.map { .endpoint($0) }) }

    init(from reader: inout WireReader) throws(WireError) {
        let addresses = try reader.addresses()
        endpoints = addresses.compactMap(\.endpoint)
        guard Set(endpoints.map(\.ip.isIPv6)).count == addresses.count else { throw .outOfRange("offered endpoints") }
    }
}

/// `punch_request`: asks a member over the relay to dial at the same time.
package struct PunchRequest: Sendable, Equatable {
    package let context: RequestContext
    package let offer: PunchOffer

    package init(context: RequestContext, offer: PunchOffer) { (self.context, self.offer) = (context, offer) }

    package var encoded: [UInt8] {
        var writer = WireWriter(.punchRequest)
        context.write(to: &writer)
        offer.write(to: &writer)
        return writer.bytes
    }

    package static func parse(_ bytes: [UInt8]) throws(MessageError) -> PunchRequest {
        do {
            var reader = try WireReader(bytes, expecting: .punchRequest)
            let context = try RequestContext(from: &reader)
            let offer = try PunchOffer(from: &reader)
            try reader.finish()
            return PunchRequest(context: context, offer: offer)
        } catch { throw MessageError(error) }
    }
}

/// `punch_response`: the endpoint from which the member dials, or none if it does not.
package enum PunchResponse {
    package static let domain = "quloud/v1/punch_response"

    package static func signed(_ offer: PunchOffer, by identity: Ed25519.KeyPair, request: Bytes32) -> [UInt8] {
        var writer = WireWriter(.punchResponse)
        offer.write(to: &writer)
        return SignedAnswer.signed(writer.bytes, domain: domain, request: request, by: identity)
    }

    package static func verified(_ bytes: [UInt8], from node: NodeID, request: Bytes32) throws(MessageError)
        -> PunchOffer
    {
        do {
            var reader = try WireReader(bytes, expecting: .punchResponse)
            let offer = try PunchOffer(from: &reader)
            try SignedAnswer.finish(&reader, of: bytes, domain: domain, request: request, by: node)
            return offer
        } catch { throw MessageError(error) }
    }
}

extension LinkAddress {
    var endpoint: Endpoint? { if case .endpoint(let endpoint) = self { endpoint } else { nil } }
}
