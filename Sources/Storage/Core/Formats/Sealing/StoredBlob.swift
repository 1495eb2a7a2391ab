import QuloudCrypto

package enum BlobError: Error, Sendable, Equatable {
    case damaged
    case newerFormat
}

/// The node layer: a sealed chunk under the node's own key, with a header that tells all, so that the index can be rebuilt
/// from the blobs. A stolen disk shows neither content nor ownership.
///
/// Layout: `QLBL`, version, three zero bytes, chunk id, holding key, length of the sealed terms (2 bytes), sealed terms;
/// then nonce and ciphertext of the sealed chunk, with chunk id and `O` as associated data. Version 1 lacks the holding
/// key, which is the name of its file.
package enum StoredBlob {
    private static let magic: [UInt8] = Array("QLBL".utf8)
    private static let version: UInt8 = 2

    private static let fixedCount = 4 + 4 + 32 + 32 + 2

    package static let sizeMax = size(forSealed: Limits.sealedChunkSizeMax)

    /// The size of a blob that is written today. Those of version 1 are shorter.
    package static func size(forSealed size: Int) -> Int {
        fixedCount + HoldingTerms.sealedCount + AEAD.nonceCount + size + AEAD.tagCount
    }

    package static func wrap(
        _ sealed: some ByteView, chunk: ChunkID, terms: HoldingTerms, keys: NodeKeys
    ) throws(CryptoError) -> [UInt8] {
        Array(try wrapAligned(sealed, chunk: chunk, terms: terms, keys: keys))
    }

    /// The same, beginning at a block boundary in memory, so that a disk can take it without another copy.
    package static func wrapAligned(
        _ sealed: some ByteView, chunk: ChunkID, terms: HoldingTerms, keys: NodeKeys
    ) throws(CryptoError) -> ArraySlice<UInt8> {
        let key = keys.holdingKey(chunk: chunk, ownershipKey: terms.ownershipKey)
        let sealedTerms = try terms.sealed(by: keys, key: key)
        var header = WireWriter(capacity: fixedCount + sealedTerms.count)
        header.put(raw: magic + [version, 0, 0, 0])
        header.put(chunk)
        header.put(key)
        header.put(sealedTerms.count, as: UInt16.self)
        header.put(raw: sealedTerms)

        let block = BlobPlace.alignment
        var bytes: [UInt8] = []
        bytes.reserveCapacity(block + size(forSealed: sealed.withRawBytes { $0.count }))
        let start = bytes.withUnsafeBufferPointer { -Int(bitPattern: $0.baseAddress) & (block - 1) }
        bytes += [UInt8](repeating: 0, count: start)
        bytes += header.bytes
        try keys.seal(sealed, appendingTo: &bytes, associatedData: chunk.value.bytes + terms.ownershipKey.encoded.bytes)

        return bytes[start...]
    }

    package struct Header: Sendable {
        package let chunk: ChunkID
        /// Nil in version 1.
        package let key: HoldingKey?
        package let sealedTerms: [UInt8]
        fileprivate let payloadStart: Int

        /// The size of the whole blob.
        package func size(_ terms: HoldingTerms) -> Int { payloadStart + AEAD.nonceCount + terms.size + AEAD.tagCount }

        /// Nil unless the header is intact and this node's.
        package func terms(in pack: PackID, by keys: NodeKeys) -> HoldingTerms? {
            let key = key ?? HoldingKey(pack.value)
            guard let terms = try? HoldingTerms.open(sealedTerms[...], by: keys, key: key),
                keys.holdingKey(chunk: chunk, ownershipKey: terms.ownershipKey) == key
            else { return nil }
            return terms
        }
    }

    package static func begins(_ bytes: ArraySlice<UInt8>) -> Bool { bytes.starts(with: magic) }

    package static func header(of blob: [UInt8]) throws(BlobError) -> Header {
        do {
            var reader = WireReader(blob)
            guard try reader.raw(4) == magic else { throw BlobError.damaged }
            let written = try reader.integer(UInt32.self)
            guard written == 1 << 24 || written == UInt32(version) << 24 else { throw BlobError.newerFormat }
            let chunk = try reader.id(ChunkID.self)
            let key = written == 1 << 24 ? nil : try reader.id(HoldingKey.self)
            let count = Int(try reader.integer(UInt16.self))
            let terms = try reader.raw(count)
            return Header(chunk: chunk, key: key, sealedTerms: terms, payloadStart: reader.position)
        } catch { throw error as? BlobError ?? .damaged }
    }

    /// The sealed chunk in a blob; `.damaged` when a single bit is wrong anywhere.
    package static func unwrap(
        _ blob: [UInt8], expecting chunk: ChunkID, ownershipKey: Point, keys: NodeKeys
    ) throws(BlobError) -> [UInt8] {
        let header = try header(of: blob)
        let key = keys.holdingKey(chunk: chunk, ownershipKey: ownershipKey)
        guard header.chunk == chunk, header.key ?? key == key else { throw .damaged }
        // The terms are needed only when the index is rebuilt: it would be too late to notice then.
        _ = try HoldingTerms.open(header.sealedTerms[...], by: keys, key: key)
        do {
            return try keys.open(
                blob[header.payloadStart...], associatedData: chunk.value.bytes + ownershipKey.encoded.bytes)
        } catch { throw .damaged }
    }
}
