/// What an owner knows of a share: an entry of the custody log, so that the recovery words bring it back.
package struct ShareRecord: Hashable, Sendable {
    /// Its keys; also what it is called by.
    package let epoch: EpochID
    /// For whom it is, as the owner says.
    package let name: String
    /// All of it was sealed anew, so that nobody reads any of it once it has ended.
    package let isResealed: Bool
    package let snapshot: SnapshotID
    /// A chunk with the `Snapshot` that is shared.
    package let start: ChunkRef
    package let files: UInt64
    package let bytes: UInt64

    package var id: String { epoch.hex }

    package init(
        epoch: EpochID, name: String, isResealed: Bool, snapshot: SnapshotID, start: ChunkRef, files: UInt64,
        bytes: UInt64
    ) {
        self.epoch = epoch
        self.name = name.plain(sizeMax: Self.nameMax)
        self.isResealed = isResealed
        self.snapshot = snapshot
        self.start = start
        self.files = files
        self.bytes = bytes
    }

    /// Bytes.
    package static let nameMax = 64
}

/// A share that was not ended.
package struct Share: Sendable, Equatable {
    package let record: ShareRecord
    package let madeAt: Timestamp
}
