import QuloudCore

/// The chunks of a run that the catalog may not know yet, so that equal content is not sealed twice: pure.
struct RecentChunks: Sendable {
    /// More than wait for the journal.
    private static let sealedMax = 512

    private var slots: [Fingerprint: ChunkSlot] = [:]
    /// The oldest first.
    private var sealed: ArraySlice<Fingerprint> = []

    /// Returns the slot of an equal chunk. If there is none, the caller has to `finish` this one.
    mutating func claim(_ fingerprint: Fingerprint, for slot: ChunkSlot) -> ChunkSlot? {
        if let first = slots[fingerprint] { return first }
        slots[fingerprint] = slot
        return nil
    }

    mutating func finish(_ fingerprint: Fingerprint, isSealed: Bool) {
        guard isSealed else { return slots[fingerprint] = nil }
        sealed.append(fingerprint)
        if sealed.count > Self.sealedMax { slots[sealed.removeFirst()] = nil }
    }
}
