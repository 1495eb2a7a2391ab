import QuloudCrypto

/// A mailbox of this owner: its key follows from the root secret and `number`.
package struct MailboxRecord: Sendable, Equatable {
    package let id: MailboxID
    package let number: UInt64
    package let createdAt: Timestamp
    package init(id: MailboxID, number: UInt64, createdAt: Timestamp) {
        self.id = id
        self.number = number
        self.createdAt = createdAt
    }
}

/// The newest catalog head that this owner signed.
package struct HeadRecord: Sendable, Equatable {
    package let sequence: UInt64
    /// The signed head as holders keep it.
    package let bytes: [UInt8]
    package init(sequence: UInt64, bytes: [UInt8]) {
        self.sequence = sequence
        self.bytes = bytes
    }
    package var mark: HeadMark { HeadMark(sequence: sequence, hash: SHA256.hash(bytes)) }
}

/// What `status` says of the last audit.
package struct AuditNote: Sendable, Equatable {
    package var finishedAt: Timestamp
    package var challenged: Int
    package var valid: Int
    package var suspect: Int
    package var lost: Int
    package init(finishedAt: Timestamp, challenged: Int, valid: Int, suspect: Int, lost: Int) {
        self.finishedAt = finishedAt
        self.challenged = challenged
        self.valid = valid
        self.suspect = suspect
        self.lost = lost
    }
}

/// The last drill of a backup set.
package struct DrillNote: Sendable, Equatable {
    /// Empty for the snapshots without one.
    package var set: String
    package var finishedAt: Timestamp
    package var files: Int
    package var bytes: Int64
    /// Files that did not come back as they were.
    package var failed: Int
    /// Milliseconds until the first file was there.
    package var firstFile: Int64

    package init(set: String, finishedAt: Timestamp, files: Int, bytes: Int64, failed: Int, firstFile: Int64) {
        self.set = set
        self.finishedAt = finishedAt
        self.files = files
        self.bytes = bytes
        self.failed = failed
        self.firstFile = firstFile
    }
}

/// What came of the last drill of a database.
package struct DatabaseDrillNote: Sendable, Equatable {
    /// Where it lies on its machine.
    package let path: SystemPath
    package let finishedAt: Timestamp
    /// Why it did not come back, in words; empty when it did.
    package let problem: String

    package init(path: SystemPath, finishedAt: Timestamp, problem: String) {
        (self.path, self.finishedAt, self.problem) = (path, finishedAt, problem)
    }
}

/// A snapshot that is no part of the history any more.
package struct ForgottenSnapshot: Sendable, Equatable {
    package let snapshot: Snapshot
    package let at: Timestamp
    package init(_ snapshot: Snapshot, at: Timestamp) {
        self.snapshot = snapshot
        self.at = at
    }
}

package protocol SnapshotCatalog: Sendable {
    /// Makes a head the newest of the history, with the snapshots that come and go by it, in one transaction; those that go are
    /// remembered as forgotten. False, and nothing changed, unless `previous` is the newest still: somebody else wrote history.
    /// - Parameters:
    ///   - ring: the sealed key ring, where it changes with the head.
    ///   - custody: what comes into the custody log with it.
    func advance(
        to head: HeadRecord, after previous: HeadMark?, adding: [Snapshot], forgetting: Set<SnapshotID>, ring: [UInt8]?,
        custody: CustodyAddition?, at moment: Timestamp
    ) async throws(CatalogError) -> Bool
    /// Snapshots that were forgotten, in order of their numbers. After a lease's longest time nobody remembers them.
    func forgotten() async throws(CatalogError) -> [ForgottenSnapshot]
    /// Adds forgotten snapshots of an earlier catalog. Those that it knows, forgotten or not, stay as they are.
    func remember(forgotten: [ForgottenSnapshot]) async throws(CatalogError)
    /// With the partial ones, `inHistoryOrder`.
    func allSnapshots() async throws(CatalogError) -> [Snapshot]
    func head() async throws(CatalogError) -> HeadRecord?
    /// Every head of this owner's history, the newest included; in order.
    func history() async throws(CatalogError) -> [HeadMark]
    /// Replaces snapshots, head and history by what a recovery found; the head becomes part of the history. What is forgotten
    /// stays so, unless it is among the snapshots.
    /// - Parameters:
    ///   - unlearnt: those of the snapshots whose chunks are not all known.
    ///   - custody: the log that takes the place of this one, with its last entries. Those before them are missing, but for the first ones that
    ///     are known. `nil` where this log stays.
    func replace(
        snapshots: [Snapshot], unlearnt: Set<SnapshotID>, head: HeadRecord, history: [HeadMark],
        custody: CustodyAddition?
    ) async throws(CatalogError)
    /// The owner's `KeyRing`, sealed; `nil` until there is one.
    func ring() async throws(CatalogError) -> [UInt8]?
    func keepRing(_ sealed: [UInt8]) async throws(CatalogError)
    func unlearnt() async throws(CatalogError) -> Set<SnapshotID>
    /// From now on the chunks of this snapshot are all known.
    func noteLearnt(_ snapshot: SnapshotID) async throws(CatalogError)
    /// Notes what nodes said of the head with this number: which keep it, and which do not.
    /// Answers may come late, so what is noted of a newer head stays.
    func noteHead(_ sequence: UInt64, keptBy keepers: Set<NodeID>, notBy others: Set<NodeID>) async throws(CatalogError)
    /// The number of the head that each node said last that it keeps.
    func acknowledgedHeads() async throws(CatalogError) -> [NodeID: UInt64]
    /// The same for the nodes that have counting replicas, without extra stores.
    func countingHeads() async throws(CatalogError) -> [NodeID: UInt64]
    func add(_ mailbox: MailboxRecord) async throws(CatalogError)
    /// Newest first.
    func mailboxes() async throws(CatalogError) -> [MailboxRecord]
    func note(_ audit: AuditNote) async throws(CatalogError)
    func lastAudit() async throws(CatalogError) -> AuditNote?
    /// Replaces the last one of the same set.
    func note(_ drill: DrillNote) async throws(CatalogError)
    /// Of each set, in order of their names.
    func drills() async throws(CatalogError) -> [DrillNote]
    /// Replaces the last one of the same database.
    func note(_ drill: DatabaseDrillNote) async throws(CatalogError)
    /// In order of their paths.
    func databaseDrills() async throws(CatalogError) -> [DatabaseDrillNote]
    /// Those of databases that nobody backs up any more.
    func forgetDrills(of databases: [SystemPath]) async throws(CatalogError)
}

extension SnapshotCatalog {
    /// Those of finished backups. Only they count for retention, schedules and status.
    package func snapshots() async throws(CatalogError) -> [Snapshot] { try await allSnapshots().complete }

    /// The nodes that said last that they keep the newest head, and have counting replicas.
    package func headKeepers() async throws(CatalogError) -> Set<NodeID> {
        let kept = try await countingHeads()
        let newest = try await head()?.sequence
        return Set(kept.filter { $0.value == newest }.keys)
    }

    /// The same where key ring and custody log stay as they are.
    package func advance(
        to head: HeadRecord, after previous: HeadMark?, adding: [Snapshot], forgetting: Set<SnapshotID>,
        at moment: Timestamp
    ) async throws(CatalogError) -> Bool {
        try await advance(
            to: head, after: previous, adding: adding, forgetting: forgetting, ring: nil, custody: nil, at: moment)
    }
}
