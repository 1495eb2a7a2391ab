import QuloudCrypto

/// A node's word on which head it keeps for an owner: the answer to `head_put` and to `head_get`.
///
/// The head itself is in it. That is its owner's own signature: a node may keep to itself what it has, and cannot make up that
/// the history went on elsewhere.
package struct HeadHeld: Sendable, Equatable {
    package static let domain = "quloud/v1/head_held"

    package let node: NodeID
    /// The node's clock as it answered.
    package let time: Timestamp
    /// The head as its owner signed it; empty for none.
    package let head: [UInt8]
    /// Heads that it kept before, if they were asked for.
    package let earlier: [[UInt8]]

    package init(node: NodeID, time: Timestamp, head: [UInt8], earlier: [[UInt8]] = []) {
        self.node = node
        self.time = time
        self.head = head
        self.earlier = Array(earlier.prefix(Limits.earlierHeadsMax))
    }

    package func signed(by identity: Ed25519.KeyPair, request: Bytes32) -> [UInt8] {
        var writer = WireWriter(.headHeld, capacity: 256 + head.count)
        writer.put(node)
        writer.put(time)
        writer.put(long: head)
        writer.put(UInt8(earlier.count))
        for head in earlier { writer.put(long: head) }
        return SignedAnswer.signed(writer.bytes, domain: Self.domain, request: request, by: identity)
    }

    /// `node` is `nil` when the answer may come from any.
    package static func verified(
        _ bytes: [UInt8], from node: NodeID?, request: Bytes32
    ) throws(MessageError) -> HeadHeld {
        do {
            var reader = try WireReader(bytes, expecting: .headHeld)
            let signer = try reader.id(NodeID.self)
            guard node == nil || signer == node else { throw MessageError.misdirected }
            let time = try reader.timestamp()
            let head = try reader.long(limit: Limits.headSizeMax)
            let count = Int(try reader.integer(UInt8.self))
            guard count <= Limits.earlierHeadsMax else { throw MessageError.oversized }
            var earlier: [[UInt8]] = []
            for _ in 0..<count { earlier.append(try reader.long(limit: Limits.headSizeMax)) }
            try SignedAnswer.finish(&reader, of: bytes, domain: domain, request: request, by: signer)
            return HeadHeld(node: signer, time: time, head: head, earlier: earlier)
        } catch { throw MessageError(error) }
    }
}
