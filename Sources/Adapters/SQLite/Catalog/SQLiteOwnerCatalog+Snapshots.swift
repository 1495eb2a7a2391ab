package import QuloudCore

extension SQLiteOwnerCatalog: SnapshotCatalog {
    package func advance(
        to head: HeadRecord, after previous: HeadMark?, adding: [Snapshot], forgetting: Set<SnapshotID>, ring: [UInt8]?,
        custody: CustodyAddition?, at moment: Timestamp
    ) throws(CatalogError) -> Bool {
        var before = listed.take()
        let isNewest: Bool = try write { (database) throws(DatabaseError) in
            let newest = try Self.head(database)
            guard newest == head || newest?.mark == previous else { return false }
            if let ring { try Self.keepRing(ring, database) }
            if let custody { try Self.append(custody, database) }
            for snapshot in adding { try Self.insert(snapshot, database) }
            if !adding.isEmpty { try Self.settle(database) }
            for id in forgetting {
                try database.run(
                    "UPDATE snapshots SET forgotten_at = ? WHERE id = ? AND forgotten_at IS NULL", .time(moment),
                    .id(id))
            }
            try database.run(
                "DELETE FROM snapshots WHERE forgotten_at < ?", .time(moment.advanced(by: .zero - Limits.leaseMax)))
            try Self.keep(head, database)
            return true
        }
        if isNewest, before?.head == previous, forgetting.isEmpty, var snapshots = before.take()?.snapshots {
            snapshots.addInHistoryOrder(adding)
            listed = (head.mark, snapshots)
        }
        return isNewest
    }

    /// What is there now is no backup's that goes on.
    private static func settle(_ database: Database) throws(DatabaseError) {
        try database.run("UPDATE totals SET settled = \(ChunkNumbers.last)")
    }

    package func replace(
        snapshots: [Snapshot], unlearnt: Set<SnapshotID>, head: HeadRecord, history: [HeadMark],
        custody: CustodyAddition?
    ) throws(CatalogError) {
        listed = nil
        try write { (database) throws(DatabaseError) in
            try database.run("DELETE FROM snapshots WHERE forgotten_at IS NULL")
            for snapshot in snapshots { try Self.insert(snapshot, database) }
            try Self.settle(database)
            try database.run("UPDATE snapshots SET is_learnt = 1")
            for id in unlearnt { try database.run("UPDATE snapshots SET is_learnt = 0 WHERE id = ?", .id(id)) }
            try database.run("DELETE FROM history")
            try database.run("DELETE FROM head_keepers")
            for mark in history { try Self.remember(mark, database) }
            if let custody { try Self.begin(with: custody, database) }
            try Self.keep(head, database)
        }
    }

    package func ring() throws(CatalogError) -> [UInt8]? {
        try first("SELECT sealed FROM ring") { $0.bytes(0) }
    }

    package func keepRing(_ sealed: [UInt8]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in try Self.keepRing(sealed, database) }
    }

    private static func keepRing(_ sealed: [UInt8], _ database: Database) throws(DatabaseError) {
        try database.run("INSERT OR REPLACE INTO ring (only, sealed) VALUES (1, ?)", .blob(sealed))
    }

    package func unlearnt() throws(CatalogError) -> Set<SnapshotID> {
        Set(
            try rows("SELECT id FROM snapshots WHERE NOT is_learnt AND forgotten_at IS NULL") {
                (row) throws(DatabaseError) in
                try row.id(0)
            })
    }

    package func noteLearnt(_ snapshot: SnapshotID) throws(CatalogError) {
        try change("UPDATE snapshots SET is_learnt = 1 WHERE id = ?", .id(snapshot))
    }

    /// Inserts, or replaces by id. Whether its chunks are known stays as it is.
    private static func insert(_ snapshot: Snapshot, _ database: Database) throws(DatabaseError) {
        let isLearnt = try database.first("SELECT is_learnt FROM snapshots WHERE id = ?", .id(snapshot.id)) {
            $0.integer(0)
        }
        try database.run("DELETE FROM snapshots WHERE id = ?", .id(snapshot.id))
        try database.run(
            """
            INSERT INTO snapshots (id, number, created_at, label, host, base, manifest_id, manifest_key, manifest_size, files,
                directories, bytes, problems, manifest_epoch, is_learnt, backup_set, tags, is_pinned, manifest_sealed_size)
            VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
            """,
            .id(snapshot.id), .ordered(snapshot.number), .time(snapshot.createdAt), .text(snapshot.label),
            .text(snapshot.host),
            .blob(snapshot.base), .id(snapshot.manifest.id), .bytes32(snapshot.manifest.contentKey),
            .integer(snapshot.manifest.plainSize), .integer(snapshot.files), .integer(snapshot.directories),
            .integer(snapshot.bytes), .integer(snapshot.problems), .bits(snapshot.manifest.epoch.value),
            .integer(isLearnt ?? 1), .text(snapshot.notes.storedSet),
            .text(snapshot.notes.storedTags.joined(separator: "\n")),
            .integer(snapshot.notes.isPinned ? 1 : 0), .integer(snapshot.manifest.sealedSize))
        let key = database.lastInsertedKey
        for (position, root) in snapshot.roots.enumerated() {
            try database.run(
                "INSERT INTO snapshot_roots (snapshot, position, path) VALUES (?, ?, ?)", .integer(key),
                .integer(position), .blob(root.bytes))
        }
    }

    private static func keep(_ head: HeadRecord, _ database: Database) throws(DatabaseError) {
        try database.run(
            """
            INSERT INTO head (only, sequence, record) VALUES (1, ?, ?)
            ON CONFLICT (only) DO UPDATE SET sequence = excluded.sequence, record = excluded.record
            """, .bits(head.sequence), .blob(head.bytes))
        try remember(head.mark, database)
    }

    private static func remember(_ mark: HeadMark, _ database: Database) throws(DatabaseError) {
        try database.run(
            "INSERT OR IGNORE INTO history (sequence, hash) VALUES (?, ?)", .ordered(mark.sequence), .bytes32(mark.hash)
        )
    }

    package func history() throws(CatalogError) -> [HeadMark] {
        try rows("SELECT sequence, hash FROM history ORDER BY sequence, hash") {
            (row) throws(DatabaseError) in
            HeadMark(sequence: row.ordered(0), hash: try row.bytes32(1))
        }
    }

    package func noteHead(
        _ sequence: UInt64, keptBy keepers: Set<NodeID>, notBy others: Set<NodeID>
    ) throws(CatalogError) {
        let ahead = try acknowledgedHeads().filter { $0.value > sequence }.keys
        try write { (database) throws(DatabaseError) in
            for node in others.subtracting(ahead) {
                try database.run("DELETE FROM head_keepers WHERE node = ?", .id(node))
            }
            for node in keepers.subtracting(ahead) {
                try database.run(
                    """
                    INSERT INTO head_keepers (node, sequence) VALUES (?, ?)
                    ON CONFLICT (node) DO UPDATE SET sequence = excluded.sequence
                    """, .id(node), .bits(sequence))
            }
        }
    }

    package func countingHeads() throws(CatalogError) -> [NodeID: UInt64] {
        try dictionary(
            """
            SELECT k.node, k.sequence FROM head_keepers k
            JOIN nodes n ON n.id = k.node WHERE n.counting > 0 AND n.store <> 1
            """
        ) { (row) throws(DatabaseError) in (try row.id(0) as NodeID, row.bits(1)) }
    }

    package func acknowledgedHeads() throws(CatalogError) -> [NodeID: UInt64] {
        try dictionary("SELECT node, sequence FROM head_keepers") { (row) throws(DatabaseError) in
            (try row.id(0) as NodeID, row.bits(1))
        }
    }

    package func allSnapshots() throws(CatalogError) -> [Snapshot] {
        let mark = try head()?.mark
        if let listed, listed.head == mark { return listed.snapshots }
        let snapshots = try read { (database) throws(DatabaseError) in
            try Self.snapshots("forgotten_at IS NULL", database).map(\.snapshot).inHistoryOrder
        }
        listed = (mark, snapshots)
        return snapshots
    }

    package func forgotten() throws(CatalogError) -> [ForgottenSnapshot] {
        try read { (database) throws(DatabaseError) in
            try Self.snapshots("forgotten_at IS NOT NULL", database)
        }
    }

    package func remember(forgotten: [ForgottenSnapshot]) throws(CatalogError) {
        guard !forgotten.isEmpty else { return }
        try write { (database) throws(DatabaseError) in
            for one in forgotten {
                let isKnown = try database.first("SELECT 1 FROM snapshots WHERE id = ?", .id(one.snapshot.id)) { _ in
                    true
                }
                guard isKnown != true else { continue }
                try Self.insert(one.snapshot, database)
                try database.run(
                    "UPDATE snapshots SET forgotten_at = ? WHERE id = ?", .time(one.at), .id(one.snapshot.id))
            }
        }
    }

    private static func snapshots(
        _ condition: String, _ database: Database
    ) throws(DatabaseError) -> [ForgottenSnapshot] {
        try database.rows(
            """
            SELECT key, id, number, created_at, label, host, base, manifest_id, manifest_key, manifest_size, files,
                directories, bytes, problems, forgotten_at, manifest_epoch, backup_set, tags, is_pinned, manifest_sealed_size
            FROM snapshots WHERE \(condition) ORDER BY number, id
            """
        ) { (row) throws(DatabaseError) in
            let snapshot = Snapshot(
                id: try row.id(1), number: row.ordered(2), createdAt: row.time(3), label: row.text(4),
                host: row.text(5), base: row.bytes(6), roots: try Self.roots(of: row.integer(0), database),
                manifest: ChunkRef(
                    id: try row.id(7), epoch: EpochID(row.bits(15)), contentKey: try row.bytes32(8),
                    plainSize: row.int(9), sealedSize: row.int(19)),
                files: row.int(10), directories: row.int(11), bytes: row.integer(12), problems: row.int(13),
                notes: SnapshotNotes(
                    storedSet: row.text(16), tags: row.text(17).split(separator: "\n").map(String.init),
                    isPinned: row.int(18) != 0))
            return ForgottenSnapshot(snapshot, at: row.time(14))
        }
    }

    private static func roots(of snapshot: Int64, _ database: Database) throws(DatabaseError) -> [TreePath] {
        try database.rows(
            "SELECT path FROM snapshot_roots WHERE snapshot = ? ORDER BY position", .integer(snapshot)
        ) { (row) throws(DatabaseError) in
            guard let path = TreePath(row.bytes(0)) else { throw row.malformed(0) }
            return path
        }
    }

    package func head() throws(CatalogError) -> HeadRecord? {
        try read { (database) throws(DatabaseError) in try Self.head(database) }
    }

    private static func head(_ database: Database) throws(DatabaseError) -> HeadRecord? {
        try database.first("SELECT sequence, record FROM head") {
            HeadRecord(sequence: $0.bits(0), bytes: $0.bytes(1))
        }
    }

    package func add(_ mailbox: MailboxRecord) throws(CatalogError) {
        try change(
            """
            INSERT INTO mailboxes (id, number, created_at) VALUES (?, ?, ?)
            ON CONFLICT (id) DO UPDATE SET number = excluded.number, created_at = excluded.created_at
            """, .id(mailbox.id), .ordered(mailbox.number), .time(mailbox.createdAt))
    }

    package func mailboxes() throws(CatalogError) -> [MailboxRecord] {
        try rows("SELECT id, number, created_at FROM mailboxes ORDER BY created_at DESC, number DESC, id") {
            (row) throws(DatabaseError) in
            MailboxRecord(id: try row.id(0), number: row.ordered(1), createdAt: row.time(2))
        }
    }

    package func note(_ audit: AuditNote) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            try database.run("DELETE FROM last_audit")
            try database.run(
                "INSERT INTO last_audit (only, finished_at, challenged, valid, suspect, lost) VALUES (1, ?, ?, ?, ?, ?)",
                .time(audit.finishedAt), .integer(audit.challenged), .integer(audit.valid), .integer(audit.suspect),
                .integer(audit.lost))
        }
    }

    package func lastAudit() throws(CatalogError) -> AuditNote? {
        try first("SELECT finished_at, challenged, valid, suspect, lost FROM last_audit") { row in
            AuditNote(
                finishedAt: row.time(0), challenged: row.int(1), valid: row.int(2), suspect: row.int(3),
                lost: row.int(4))
        }
    }

    package func note(_ drill: DrillNote) throws(CatalogError) {
        try change(
            """
            INSERT OR REPLACE INTO drills (backup_set, finished_at, files, bytes, failed, first_file)
            VALUES (?, ?, ?, ?, ?, ?)
            """, .text(drill.set), .time(drill.finishedAt), .integer(drill.files), .integer(drill.bytes),
            .integer(drill.failed), .integer(drill.firstFile))
    }

    package func drills() throws(CatalogError) -> [DrillNote] {
        try rows(
            "SELECT backup_set, finished_at, files, bytes, failed, first_file FROM drills ORDER BY backup_set"
        ) { row in
            DrillNote(
                set: row.text(0), finishedAt: row.time(1), files: row.int(2), bytes: row.integer(3),
                failed: row.int(4), firstFile: row.integer(5))
        }
    }

    package func note(_ drill: DatabaseDrillNote) throws(CatalogError) {
        try change(
            "INSERT OR REPLACE INTO database_drills (path, finished_at, problem) VALUES (?, ?, ?)",
            .blob(drill.path), .time(drill.finishedAt), .text(drill.problem))
    }

    package func databaseDrills() throws(CatalogError) -> [DatabaseDrillNote] {
        try rows("SELECT path, finished_at, problem FROM database_drills ORDER BY path") { row in
            DatabaseDrillNote(path: row.bytes(0), finishedAt: row.time(1), problem: row.text(2))
        }
    }

    package func forgetDrills(of databases: [SystemPath]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            for path in databases { try database.run("DELETE FROM database_drills WHERE path = ?", .blob(path)) }
        }
    }
}
