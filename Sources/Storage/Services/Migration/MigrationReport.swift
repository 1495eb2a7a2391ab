import QuloudCore

package struct MigrationReport: Codable, Sendable, Equatable {
    package struct Item: Codable, Sendable, Equatable {
        package enum State: String, Codable, Sendable { case planned, skipped, imported, failed }

        /// The snapshot's id or name in the source repository.
        package var source: String
        package var createdAt: Int64
        package var host: String
        /// "imported", "skipped" (imported earlier), "failed", or "planned" in a dry run.
        package var state: State
        /// The size of its files; nil if it was skipped or cannot be listed.
        package var bytes: Int64?
        /// "mount" or "extract".
        package var method: ImportRule.Method?
        /// Its id in Quloud, if this run imported it.
        package var snapshot: String?
        /// The bytes that it added to each copy, after deduplication and compression.
        package var newSealedBytes: Int64?
        /// Whether it has the number of copies that the set requires.
        package var isProtected: Bool?
        /// Why the import failed.
        package var problem: String?
    }

    /// "restic", "borg" or "quloud-0.1".
    package var program: String
    package var set: String
    package var isDry: Bool
    /// Imported snapshots are pinned, so no retention policy forgets them.
    package var isPinned: Bool
    /// Oldest first.
    package var snapshots: [Item] = []
    /// The most scratch space that one snapshot needs.
    package var scratchBytes: Int64 = 0
    /// Without pins: how many imported snapshots the set's policy will forget at its next backup.
    package var toBeForgotten: Int?
}
