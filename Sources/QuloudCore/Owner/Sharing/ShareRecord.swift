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

extension CustodyCatalog {
    /// Those that the log tells of, or will, the oldest first.
    /// - Throws: `CatalogError`, `CustodyError`.
    package func shares() async throws -> [Share] {
        var entries: [CustodyEntry] = []
        for id in try await subjects(of: .shareMade) where try await lastLeaf(of: .shareEnded, about: id) == nil {
            if let leaf = try await lastLeaf(of: .shareMade, about: id) { entries.append(try leaf.entry()) }
        }
        let waiting = try await proposals(limit: .max).map(\.entry)
        let ended = Set(waiting.filter { $0.kind == .shareEnded }.map(\.subject))
        return (entries + waiting).compactMap { entry in
            guard case .shareMade(let record) = entry.fact, !ended.contains(record.id) else { return nil }
            return Share(record: record, madeAt: entry.at)
        }.sorted { ($0.madeAt, $0.record.epoch) < ($1.madeAt, $1.record.epoch) }
    }
}
