import QuloudCore
import QuloudSharing
import Synchronization

/// Puts, lists and drops this owner's tables.
package struct TableOwner: Sendable {
    package static let log = "bfv-tables"

    private let me: Participant

    package init(_ me: Participant) { self.me = me }

    /// In order of their names.
    package func all() async throws -> [(name: String, record: TableRecord)] {
        var newest: [String: TableEntry] = [:]
        try await me.store.each(in: Self.log) { (entry: TableEntry) in newest[entry.name.folded] = entry }
        return newest.sorted { $0.key < $1.key }.compactMap { _, entry in entry.record.map { (entry.name, $0) } }
    }

    package func table(called name: String) async throws -> (name: String, record: TableRecord) {
        guard let found = try await all().first(where: { $0.name.folded == name.folded }) else {
            throw Self.unknown(name)
        }
        return found
    }

    /// An earlier version is deleted only when the new one has all its copies.
    package func put(_ name: String, _ table: PlainTable, at evaluators: [NodeID]) async throws
        -> (record: TableRecord, isProtected: Bool)
    {
        if let complaint = name.nameComplaint { throw Failure(.usage, "the table's name \(complaint)") }
        try await TableQuery(me).requireWilling(evaluators)
        let keys = try await KeyKeeper(me).keys(.table)
        let amounts = table.amountsByCategory
        let plan = SlotPlan(counts: amounts.map(\.count))
        return try await me.memory.tables.withLock {
            let parts = Mutex<[ByteRange]>([])
            let stored = try await me.files.store(name.folded) { [me] in
                let (block, end) = parts.withLock { ($0.count - 1, $0.last.map { $0.offset + $0.count } ?? 0) }
                guard block < plan.blocks else { return nil }
                let bytes =
                    block < 0
                    ? keys.relinearisation.bytes
                    : try await me.bfv.encrypt(plan.plaintexts(ofBlock: block, amounts), with: keys).encoded
                parts.withLock { $0.append(ByteRange(offset: end, count: bytes.count)) }
                return bytes
            }
            var record = TableRecord()
            (record.shape, record.putAt, record.key, record.evaluators) = (
                table.shape, me.time.now, keys.hash, evaluators
            )
            (record.version, record.parts) = (stored.version, parts.withLock { $0 })
            record.counts = amounts.map(\.count)
            record = try await share(name, record)
            guard stored.isProtected else { return (record, false) }
            _ = try await me.files.remove(name.folded, keeping: record.version)
            return (record, true)
        }
    }

    /// The table, shared again if its share was ended by hand.
    func readable(_ name: String) async throws -> (name: String, record: TableRecord) {
        try await me.memory.tables.withLock {
            let (name, record) = try await table(called: name)
            return (name, try await me.files.isShared(record.share) ? record : try await share(name, record))
        }
    }

    /// Also deletes what an interrupted `put` or `drop` has left.
    package func drop(_ name: String) async throws {
        try await me.memory.tables.withLock {
            let isKnown = try await all().contains { $0.name.folded == name.folded }
            if isKnown { try await note(TableEntry(name, nil)) }
            guard try await me.files.remove(name.folded, keeping: nil) > 0 || isKnown else { throw Self.unknown(name) }
        }
    }

    private func share(_ name: String, _ record: TableRecord) async throws -> TableRecord {
        var record = record
        (record.share, record.code) = try await me.files.share(record.version, of: name)
        try await note(TableEntry(name, record))
        return record
    }

    private func note(_ entry: TableEntry) async throws {
        try await me.store.append([(entry.record == nil ? "drop" : "table", entry.encoded)], to: Self.log)
        try await me.store.upload(Self.log)
    }

    private static func unknown(_ name: String) -> Failure {
        Failure(.notFound, "there is no table \(name)", hint: "run `quloud table list` to list the tables")
    }
}
