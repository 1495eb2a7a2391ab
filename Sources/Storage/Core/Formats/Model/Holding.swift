/// One chunk that this node keeps for one owner, as its index knows it.
package struct Holding: Sendable, Equatable {
    package enum State: UInt8, Sendable, CaseIterable {
        case stored = 0
        case trashed = 1
        /// Its bytes are there, and wrong.
        case damaged = 2
        /// The store is the right one, and its bytes are not in it.
        case missing = 3

        /// Its bytes are here and right, as far as is known.
        package var isWhole: Bool { self == .stored || self == .trashed }
    }

    package let key: HoldingKey
    package let chunk: ChunkID
    /// Bytes of the sealed chunk.
    package let size: Int
    package var place: BlobPlace
    /// Bytes of the stored blob on disk; zero when it is missing.
    package var storedSize: Int
    /// Verifiers, mailbox and slot, as `RowTerms` seals them.
    package var sealedTerms: [UInt8]
    /// Keyed tag of the request's group, if it has one: two chunks of one group never lie on one node.
    package let groupTag: [UInt8]?
    /// Keyed tag of the member who asked for it, or renewed it last.
    package var memberTag: [UInt8]?
    package var leaseUntil: Timestamp
    package let storedAt: Timestamp
    package var state: State
    /// When a trashed holding is deleted for good.
    package var trashedUntil: Timestamp?
    /// Until then it is let go for nobody who asks.
    package var guardedUntil: Timestamp?

    /// The blocks of its pack that its blob takes up.
    package var extent: Range<Int64> {
        place.offset..<place.offset + Int64(BlobPlace.aligned(StoredBlob.size(forSealed: size)))
    }

    /// Its time in the trash has ended: nobody gets it any more, though it may lie there yet.
    package func isOver(at moment: Timestamp) -> Bool {
        state == .trashed && trashedUntil.map { $0 <= moment } ?? false
    }

    package init(
        key: HoldingKey, chunk: ChunkID, size: Int, storedSize: Int, sealedTerms: [UInt8], groupTag: [UInt8]?,
        leaseUntil: Timestamp, storedAt: Timestamp, state: State = .stored, trashedUntil: Timestamp? = nil,
        guardedUntil: Timestamp? = nil, memberTag: [UInt8]? = nil, place: BlobPlace? = nil
    ) {
        self.place = place ?? BlobPlace(alone: key)
        self.memberTag = memberTag
        self.key = key
        self.chunk = chunk
        self.size = size
        self.storedSize = storedSize
        self.sealedTerms = sealedTerms
        self.groupTag = groupTag
        self.leaseUntil = leaseUntil
        self.storedAt = storedAt
        self.state = state
        self.trashedUntil = trashedUntil
        self.guardedUntil = guardedUntil
    }
}
