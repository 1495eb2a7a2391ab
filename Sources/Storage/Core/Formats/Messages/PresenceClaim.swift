import QuloudCrypto

/// A process's word that it serves as a node: the answer to a presence request, signed with the node's key for this one
/// question. An old one proves nothing.
package struct PresenceClaim: Sendable, Equatable {
    package static let domain = "quloud/v1/presence"

    package let node: NodeID
    /// Drawn by each process when it starts.
    package let incarnation: Bytes32
    /// Since when it serves; `nil` while it is finding out whether it may.
    package let since: Timestamp?

    package init(node: NodeID, incarnation: Bytes32, since: Timestamp?) {
        self.node = node
        self.incarnation = incarnation
        self.since = since
    }

    /// `request` is the hash of the whole request message that this answers.
    package func signed(by identity: Ed25519.KeyPair, request: Bytes32) -> [UInt8] {
        var writer = WireWriter(.presence, capacity: 160)
        writer.put(node)
        writer.put(incarnation)
        writer.put(UInt8(since == nil ? 0 : 1))
        writer.put(since ?? Timestamp(seconds: 0))
        return SignedAnswer.signed(writer.bytes, domain: Self.domain, request: request, by: identity)
    }

    package static func verified(
        _ bytes: [UInt8], from node: NodeID, request: Bytes32
    ) throws(MessageError) -> PresenceClaim {
        do {
            var reader = try WireReader(bytes, expecting: .presence)
            guard try reader.id(NodeID.self) == node else { throw MessageError.misdirected }
            let incarnation = try reader.bytes32()
            let serves = try reader.integer(UInt8.self)
            let since = try reader.timestamp()
            guard serves == 1 || (serves == 0 && since == Timestamp(seconds: 0)) else { throw MessageError.malformed }
            try SignedAnswer.finish(&reader, of: bytes, domain: domain, request: request, by: node)
            return PresenceClaim(node: node, incarnation: incarnation, since: serves == 1 ? since : nil)
        } catch { throw MessageError(error) }
    }
}
