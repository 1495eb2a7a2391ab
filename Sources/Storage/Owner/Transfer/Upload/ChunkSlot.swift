import QuloudCore
import QuloudCrypto
import Synchronization

/// A sealed chunk as entries of the manifest need it.
package struct SealedPlace: Sendable {
    package let ref: ChunkRef
    /// SHA-256 of the whole plaintext.
    package let digest: Bytes32
    /// Of one that was cut into pieces a moment ago; the catalog knows of those of others.
    package var pieces: PieceList?
}

/// Where a chunk's reference appears once the chunk is sealed. Entries of the manifest wait for it.
package typealias ChunkSlot = Promise<SealedPlace>

extension Promise where Value == SealedPlace {
    /// Of a chunk that is sealed already. Whoever refers to a part of it knows the hash of that part.
    package convenience init(settled ref: ChunkRef) {
        self.init()
        fulfil(.success(SealedPlace(ref: ref, digest: Bytes32())))
    }
}
