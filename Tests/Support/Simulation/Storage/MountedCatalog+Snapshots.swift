import QuloudCore
import QuloudCrypto
import QuloudTestKit

extension MountedCatalog: SnapshotCatalog {
    func advance(
        to head: HeadRecord, after previous: HeadMark?, adding: [Snapshot], forgetting: Set<SnapshotID>, ring: [UInt8]?,
        custody: CustodyAddition?, at moment: Timestamp
    ) async throws(CatalogError) -> Bool {
        let inner = inner
        if !isDead() { watch.signs(head, try await inner.history()) }
        return try await write(false) { () async throws(CatalogError) in
            try await inner.advance(
                to: head, after: previous, adding: adding, forgetting: forgetting, ring: ring, custody: custody,
                at: moment)
        }
    }
    func forgotten() async throws(CatalogError) -> [ForgottenSnapshot] {
        try await look()
        return try await inner.forgotten()
    }
    func remember(forgotten: [ForgottenSnapshot]) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.remember(forgotten: forgotten) }
    }
    func allSnapshots() async throws(CatalogError) -> [Snapshot] {
        try await look()
        return try await inner.allSnapshots()
    }
    func head() async throws(CatalogError) -> HeadRecord? {
        try await look()
        return try await inner.head()
    }
    func history() async throws(CatalogError) -> [HeadMark] {
        try await look()
        return try await inner.history()
    }
    func replace(
        snapshots: [Snapshot], unlearnt: Set<SnapshotID>, head: HeadRecord, history: [HeadMark],
        custody: CustodyAddition?
    ) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in
            try await inner.replace(
                snapshots: snapshots, unlearnt: unlearnt, head: head, history: history, custody: custody)
        }
    }
    func ring() async throws(CatalogError) -> [UInt8]? {
        try await look()
        return try await inner.ring()
    }
    func keepRing(_ sealed: [UInt8]) async throws(CatalogError) {
        let inner = inner
        watch.keepsRing(sealed)
        try await write { () async throws(CatalogError) in try await inner.keepRing(sealed) }
    }
    func unlearnt() async throws(CatalogError) -> Set<SnapshotID> {
        try await look()
        return try await inner.unlearnt()
    }
    func noteLearnt(_ snapshot: SnapshotID) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.noteLearnt(snapshot) }
    }
    func noteHead(
        _ sequence: UInt64, keptBy keepers: Set<NodeID>, notBy others: Set<NodeID>
    ) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in
            try await inner.noteHead(sequence, keptBy: keepers, notBy: others)
        }
    }
    func countingHeads() async throws(CatalogError) -> [NodeID: UInt64] {
        try await look()
        return try await inner.countingHeads()
    }
    func acknowledgedHeads() async throws(CatalogError) -> [NodeID: UInt64] {
        try await look()
        return try await inner.acknowledgedHeads()
    }
    func add(_ mailbox: MailboxRecord) async throws(CatalogError) {
        let inner = inner
        watch.opens(mailbox)
        try await write { () async throws(CatalogError) in try await inner.add(mailbox) }
    }
    func mailboxes() async throws(CatalogError) -> [MailboxRecord] {
        try await look()
        return try await inner.mailboxes()
    }
    func note(_ audit: AuditNote) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.note(audit) }
    }
    func lastAudit() async throws(CatalogError) -> AuditNote? {
        try await look()
        return try await inner.lastAudit()
    }
    func note(_ drill: DrillNote) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.note(drill) }
    }
    func drills() async throws(CatalogError) -> [DrillNote] {
        try await look()
        return try await inner.drills()
    }
    func note(_ drill: DatabaseDrillNote) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.note(drill) }
    }
    func databaseDrills() async throws(CatalogError) -> [DatabaseDrillNote] {
        try await look()
        return try await inner.databaseDrills()
    }
    func forgetDrills(of databases: [SystemPath]) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.forgetDrills(of: databases) }
    }
}
