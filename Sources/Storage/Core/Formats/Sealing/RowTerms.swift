import QuloudCrypto

/// Seals a holding's terms for the index, which has millions of them.
///
/// The first part has the chunk's own two keys. The second is the same for all chunks of an upload, and is stored once
/// for them, so the sealing is deterministic: a keyed hash of the plaintext is both its tag and its nonce (SIV).
package enum RowTerms {
    /// The tag only has to show damage, since whoever can write the index can also delete the blobs.
    private static let ownTagCount = 4
    private static let sharedTagCount = 16
    private static let ownCount = ownTagCount + 64
    private static let count = ownCount + sharedTagCount + 69

    package static func seal(_ terms: HoldingTerms, of chunk: ChunkID, by keys: NodeKeys) -> [UInt8] {
        var shared = WireWriter()
        shared.put(terms.mailbox)
        shared.put(UInt8(clamping: terms.slot))
        shared.put(UInt32(clamping: terms.guardFor.components.seconds))
        shared.put(terms.member)
        let own = terms.retrievalKey.encoded.bytes + terms.ownershipKey.encoded.bytes
        return seal(own, ownTagCount, chunk.value, keys) + seal(shared.bytes, sharedTagCount, Bytes32(), keys)
    }

    /// Nil if they are damaged, or do not fit the rest of the row.
    package static func open(_ row: Holding, by keys: NodeKeys) -> HoldingTerms? {
        guard let terms = openUnchecked(row, keys),
            keys.holdingKey(chunk: row.chunk, ownershipKey: terms.ownershipKey) == row.key
        else { return nil }
        return terms
    }

    /// Rows from before format 4 have a copy of their blob's header, which shares nothing.
    package static func split(_ sealed: [UInt8]) -> (own: [UInt8], shared: [UInt8]) {
        sealed.count == count ? (Array(sealed[..<ownCount]), Array(sealed[ownCount...])) : (sealed, [])
    }

    /// The key of the holding with these terms, which the index therefore need not store.
    package static func key(of chunk: ChunkID, own: [UInt8], by keys: NodeKeys) -> HoldingKey? {
        guard own.count == ownCount, let opened = open(own, ownTagCount, chunk.value, keys) else { return nil }
        return Bytes32(opened.suffix(32)).map { keys.holdingKey(chunk: chunk, encodedKey: $0) }
    }

    private static func openUnchecked(_ row: Holding, _ keys: NodeKeys) -> HoldingTerms? {
        let parts = split(row.sealedTerms)
        guard !parts.shared.isEmpty else { return try? HoldingTerms.open(parts.own[...], by: keys, key: row.key) }
        guard let own = open(parts.own, ownTagCount, row.chunk.value, keys),
            let shared = open(parts.shared, sharedTagCount, Bytes32(), keys)
        else { return nil }
        return try? HoldingTerms(own: own, shared: shared, of: row)
    }

    private static func seal(_ plain: [UInt8], _ tagCount: Int, _ context: Bytes32, _ keys: NodeKeys) -> [UInt8] {
        let tag = tag(plain, tagCount, context, keys)
        return tag + masked(plain, tag, context, keys)
    }

    private static func open(_ sealed: [UInt8], _ tagCount: Int, _ context: Bytes32, _ keys: NodeKeys) -> [UInt8]? {
        let given = Array(sealed[..<tagCount])
        let plain = masked(Array(sealed[tagCount...]), given, context, keys)
        return tag(plain, tagCount, context, keys) == given ? plain : nil
    }

    private static func tag(_ plain: [UInt8], _ count: Int, _ context: Bytes32, _ keys: NodeKeys) -> [UInt8] {
        Array(BLAKE2b.hash([context, plain], key: keys.indexing, personal: "row-tag", count: 16).prefix(count))
    }

    private static func masked(_ bytes: [UInt8], _ tag: [UInt8], _ context: Bytes32, _ keys: NodeKeys) -> [UInt8] {
        var mask: [UInt8] = []
        while mask.count < bytes.count {
            let block = [UInt8(mask.count / 64)]
            mask += BLAKE2b.hash([context, tag, block], key: keys.indexing, personal: "row-mask", count: 64)
        }
        return zip(bytes, mask).map(^)
    }
}
