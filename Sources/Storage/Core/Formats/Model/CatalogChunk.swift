import QuloudCrypto

/// Where a piece of plaintext came from: the owner can read it again there as long as the file is unchanged.
package struct SourcePart: Sendable, Equatable {
    package let path: SystemPath
    package let offset: Int64
    package let length: Int
    package init(path: SystemPath, offset: Int64, length: Int) {
        self.path = path
        self.offset = offset
        self.length = length
    }
}

package enum ChunkPurpose: UInt8, Sendable {
    /// Content of files.
    case data = 0
    /// Manifests and lists of snapshots.
    case metadata = 1
}

/// Of which chunk something is a piece, and the how manieth.
package struct PiecePlace: Sendable, Equatable {
    package let chunk: ChunkID
    package let number: Int
    package init(_ number: Int, of chunk: ChunkID) { (self.chunk, self.number) = (chunk, number) }
}

/// A chunk as the owner's catalog knows it. One that lies in pieces has no replicas of its own: each piece is a chunk like any other, and has one.
package struct CatalogChunk: Sendable, Equatable {
    package let id: ChunkID
    /// What it was sealed in.
    package let epoch: EpochID
    /// `nil` after a recovery, until the content was seen again.
    package var fingerprint: Fingerprint?
    /// Opens the sealed chunk.
    package let contentKey: Bytes32
    package let plainSize: Int
    package let sealedSize: Int
    package let purpose: ChunkPurpose
    /// How it was sealed; `nil` after a recovery, until the content was seen again.
    package var recipe: SealingRecipe?
    /// How many replicas it is to have, or pieces that have one.
    package var quorum: Int
    /// Replicas that count, see `ReplicaState.counts`, or pieces with one.
    package var liveReplicas: Int
    /// Own stores with a copy that counts. Those that count towards the quorum are among `liveReplicas` too.
    package var storeCopies = 0
    /// `nil` where each replica is all of it.
    package var pieces: PieceCounts?
    /// What it is a piece of.
    package var piece: PiecePlace?
    package let createdAt: Timestamp
    /// The same plaintext in a newer epoch, if it was sealed anew.
    package var successor: ChunkID?
    /// Where replicas may be added. A piece has the reach of its chunk.
    package var reach = Reach.everywhere

    /// Nodes that can be counted on have enough to bring it back.
    package var isThere: Bool { spareNow >= 0 || storeCopies > 0 }
    /// The members owe nothing of a chunk that does not go to them: it counts only once no copy is left.
    package var isBelowQuorum: Bool { reach.includesMembers ? liveReplicas < quorum : !isThere }
    /// So many of its nodes may be lost as it lies now.
    package var spareNow: Int { liveReplicas - (pieces?.needed ?? 1) }

    package var handle: ChunkHandle { ChunkHandle(id, in: epoch) }
    package var ref: ChunkRef {
        ChunkRef(id: id, epoch: epoch, contentKey: contentKey, plainSize: plainSize, sealedSize: sealedSize)
    }

    package init(
        id: ChunkID, epoch: EpochID, fingerprint: Fingerprint?, contentKey: Bytes32, plainSize: Int,
        sealedSize: Int,
        purpose: ChunkPurpose, recipe: SealingRecipe? = nil, quorum: Int, liveReplicas: Int = 0, createdAt: Timestamp
    ) {
        self.id = id
        self.epoch = epoch
        self.fingerprint = fingerprint
        self.contentKey = contentKey
        self.plainSize = plainSize
        self.sealedSize = sealedSize
        self.purpose = purpose
        self.recipe = recipe
        self.quorum = quorum
        self.liveReplicas = liveReplicas
        self.createdAt = createdAt
    }
}
