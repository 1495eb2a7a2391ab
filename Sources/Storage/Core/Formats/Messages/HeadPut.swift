import QuloudCrypto

/// The terms of a `head_put`: keep this head, also in the place of the one named.
///
/// A holder takes a head only in the place of one that it descends from. What a head's own `previous` does not show, the
/// owner says here: `replaced` is another head of its history, which it knows from its catalog. The head key signs that for
/// one node, one answer's address and one time, so that nobody else can push an owner's heads around.
package struct HeadPut: Sendable, Equatable {
    package static let domain = "quloud/v1/head_put"

    /// The signed head.
    package let head: [UInt8]
    /// The hash of the head that it may take the place of, besides the one before it; zeros for none.
    package let replaced: Bytes32
    let signature: [UInt8]

    private init(head: [UInt8], replaced: Bytes32, signature: [UInt8]) {
        self.head = head
        self.replaced = replaced
        self.signature = signature
    }

    package static func signed(
        _ head: [UInt8], replacing replaced: Bytes32, context: RequestContext, chunks: [ChunkID],
        by keys: Ed25519.KeyPair
    ) -> HeadPut {
        let transcript = transcript(head, replaced, context, chunks)
        return HeadPut(head: head, replaced: replaced, signature: keys.sign(transcript))
    }

    private static func transcript(
        _ head: [UInt8], _ replaced: Bytes32, _ context: RequestContext, _ chunks: [ChunkID]
    ) -> [UInt8] {
        var writer = WireWriter(capacity: 512 + head.count + chunks.count * 32)
        writer.put(short: domain.utf8)
        context.write(to: &writer)
        writer.put(long: head)
        writer.put(replaced)
        writer.put(chunks.count, as: UInt16.self)
        for chunk in chunks { writer.put(chunk) }
        return writer.bytes
    }

    /// The head, once it is sure that its owner asks for this, of this node.
    package func verified(in request: OwnershipRequest) throws(MessageError) -> CatalogHead {
        let head = try CatalogHead.verified(head)
        let signed = Self.transcript(self.head, replaced, request.context, request.chunks)
        guard Ed25519.verify(signature: signature, message: signed, publicKey: head.key.value) else {
            throw .badSignature
        }
        return head
    }

    func write(to writer: inout WireWriter) {
        writer.put(long: head, atMost: Limits.headSizeMax)
        writer.put(replaced)
        writer.put(raw: signature)
    }

    init(from reader: inout WireReader) throws(WireError) {
        self.init(
            head: try reader.long(limit: Limits.headSizeMax), replaced: try reader.bytes32(),
            signature: try reader.raw(64))
    }
}
