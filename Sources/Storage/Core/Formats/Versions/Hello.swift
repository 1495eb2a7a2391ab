import QuloudCrypto

/// `hello`: a node's answer to a `hello_request`, in which an owner and a holder tell each other their versions. Both
/// messages keep this layout in every version of the protocol, so that nodes which cannot work together can say so.
package struct Hello: Sendable, Equatable {
    package static let domain = "quloud/v1/hello"

    package let node: NodeID
    package let profile: NodeProfile

    package init(node: NodeID, profile: NodeProfile) { (self.node, self.profile) = (node, profile) }

    package func signed(by identity: Ed25519.KeyPair, request: Bytes32) -> [UInt8] {
        var writer = WireWriter(.hello)
        writer.put(node)
        profile.write(to: &writer)
        return SignedAnswer.signed(writer.bytes, domain: Self.domain, request: request, by: identity)
    }

    package static func verified(_ bytes: [UInt8], from node: NodeID, request: Bytes32) throws(MessageError) -> Hello {
        do {
            var reader = try WireReader(bytes, expecting: .hello)
            let hello = Hello(node: try reader.id(), profile: try NodeProfile(from: &reader))
            guard hello.node == node else { throw MessageError.misdirected }
            try SignedAnswer.finish(&reader, of: bytes, domain: domain, request: request, by: node)
            return hello
        } catch { throw MessageError(error) }
    }
}

/// `hello_request`: the asker's own profile.
package struct HelloRequest: Sendable, Equatable {
    package let context: RequestContext
    package let profile: NodeProfile

    package init(context: RequestContext, profile: NodeProfile) { (self.context, self.profile) = (context, profile) }

    package var encoded: [UInt8] {
        var writer = WireWriter(.helloRequest)
        context.write(to: &writer)
        profile.write(to: &writer)
        return writer.bytes
    }

    package static func parse(_ bytes: [UInt8]) throws(MessageError) -> HelloRequest {
        do {
            var reader = try WireReader(bytes, expecting: .helloRequest)
            let request = HelloRequest(
                context: try RequestContext(from: &reader), profile: try NodeProfile(from: &reader))
            try reader.finish()
            return request
        } catch { throw MessageError(error) }
    }
}
