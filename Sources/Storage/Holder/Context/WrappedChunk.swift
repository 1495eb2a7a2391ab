import QuloudCore
import QuloudCrypto

/// A chunk in the form in which it is stored, before it has a place.
package struct WrappedChunk: Sendable {
    let blob: ArraySlice<UInt8>
    /// Its place is still to be set.
    private let holding: Holding

    /// - Parameter leaseUntil: for the index, if it differs from the terms'.
    package init(
        _ sealed: some ByteView, chunk: ChunkID, terms: HoldingTerms, leaseUntil: Timestamp? = nil,
        storedAt: Timestamp? = nil, guardedUntil: Timestamp?, by keys: NodeKeys
    ) throws {
        blob = try StoredBlob.wrapAligned(sealed, chunk: chunk, terms: terms, keys: keys)
        holding = Holding(
            key: keys.holdingKey(chunk: chunk, ownershipKey: terms.ownershipKey), chunk: chunk, size: terms.size,
            storedSize: blob.count,
            sealedTerms: RowTerms.seal(terms, of: chunk, by: keys),
            groupTag: keys.groupTag(terms.group), leaseUntil: leaseUntil ?? terms.leaseUntil,
            storedAt: storedAt ?? terms.storedAt, guardedUntil: guardedUntil, memberTag: keys.memberTag(terms.member))
    }

    package func write(to writer: PackWriter, for member: NodeID) async throws(BlobStoreError) -> Holding {
        var written = holding
        written.place = try await writer.add(blob, for: member)
        return written
    }
}
