import QuloudCore
import QuloudCrypto
import QuloudEventLogs
import QuloudSQLite
import QuloudSystem

/// The spool of event logs in an SQLite database of its own: who appends waits for no backup.
package actor SQLiteLogSpool {
    private nonisolated let executor: any SerialExecutor
    package nonisolated var unownedExecutor: UnownedSerialExecutor { executor.asUnownedSerialExecutor() }
    private var database: Database?

    private init(_ executor: any SerialExecutor) { self.executor = executor }

    /// Opens the spool at `path`, or makes it, readable by its owner alone.
    /// - Parameter executor: runs everything that it does, which blocks.
    package static func open(
        at path: String, options: Database.Options = .init(),
        executor: any SerialExecutor = SerialQueueExecutor(label: "quloud.log-spool")
    ) async throws(CatalogError) -> SQLiteLogSpool {
        let spool = SQLiteLogSpool(executor)
        try await spool.start(path, options)
        return spool
    }

    private func start(_ path: String, _ options: Database.Options) throws(CatalogError) {
        do throws(DatabaseError) {
            database = try Database.open(at: path, schema: .logSpool, options: options)
        } catch {
            throw CatalogError(error)
        }
    }

    /// Closes the database; every later call fails. Closing twice succeeds.
    package func close() throws(CatalogError) {
        guard let database else { return }
        self.database = nil
        do throws(DatabaseError) { try database.close() } catch { throw CatalogError(error) }
    }

    func read<Value>(_ body: (Database) throws(DatabaseError) -> Value) throws(CatalogError) -> Value {
        guard let database else { throw CatalogError(.failed, "the event log spool is closed") }
        do throws(DatabaseError) { return try body(database) } catch { throw CatalogError(error) }
    }

    func write<Value>(_ body: (Database) throws(DatabaseError) -> Value) throws(CatalogError) -> Value {
        try read { (database) throws(DatabaseError) in
            try database.transaction { () throws(DatabaseError) in try body(database) }
        }
    }
}

extension SQLiteLogSpool: LogSpool {
    package func append(_ parts: [LogPart], at moment: Timestamp) throws(CatalogError) -> [ClosedRange<UInt64>] {
        try write { (database) throws(DatabaseError) in
            var ranges: [ClosedRange<UInt64>] = []
            for part in parts { ranges.append(try database.append(part, at: moment)) }
            try database.run("DELETE FROM appends WHERE at < ?", .time(moment.advanced(by: .seconds(-86_400))))
            return ranges
        }
    }

    package func logs() throws(CatalogError) -> [SpooledLog] {
        try read { (database) throws(DatabaseError) in
            try database.rows(LogRow.select + " ORDER BY name") { (row) throws(DatabaseError) in try LogRow(row).log }
        }
    }

    package func log(_ name: LogName) throws(CatalogError) -> SpooledLog? {
        try read { (database) throws(DatabaseError) in try database.log(name)?.log }
    }

    package func waiting(
        in log: LogName, after number: UInt64, bytes: Int
    ) throws(CatalogError) -> [WaitingEvent]? {
        try read { (database) throws(DatabaseError) in
            guard let row = try database.log(log) else { return [] }
            guard number >= row.log.batched else { return nil }
            var (events, room, after): ([WaitingEvent], Int, UInt64) = ([], bytes, number)
            while room > 0 {
                let more = try database.waiting(in: row.key, after: after, limit: 256)
                guard let last = more.last else { break }
                after = last.event.number
                for event in more where room > 0 {
                    events.append(event)
                    room -= event.event.text.count
                }
            }
            return events
        }
    }

    package func close(_ batch: SpooledBatch, content: [UInt8]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            let entry = batch.entry
            guard let row = try database.log(named: entry.name), row.log.batches < entry.number else { return }
            guard entry.number == row.log.batches + 1, entry.events.lowerBound == row.log.batched + 1,
                entry.events.upperBound <= row.log.last
            else { throw DatabaseError(.failed, "log \(entry.name): batch \(entry.number) is out of sequence") }
            let leaving = try database.first(
                "SELECT sum(length(text)) FROM events WHERE log = ? AND number <= ?", .integer(row.key),
                .number(entry.events.upperBound)
            ) { $0.integer(0) }
            try database.run(
                "DELETE FROM events WHERE log = ? AND number <= ?", .integer(row.key), .number(entry.events.upperBound))
            try database.run(
                "UPDATE logs SET batches = ?, batched = ?, waiting_bytes = waiting_bytes - ? WHERE key = ?",
                .number(entry.number), .number(entry.events.upperBound), .integer(leaving ?? 0), .integer(row.key))
            try database.insert(batch, in: row.key, isRecorded: false, kept: content.count)
            try database.run(
                "INSERT INTO contents VALUES (?, ?)", .integer(database.lastInsertedKey), .blob(content))
        }
    }

    package func batches(
        for query: LogQuery, after event: UInt64, limit: Int
    ) throws(CatalogError) -> FoundBatches {
        try read { (database) throws(DatabaseError) in
            var found = FoundBatches()
            guard let log = try database.log(query.log) else { return found }
            found.upTo = event
            while true {
                let some = try database.rows(
                    BatchRow.select + """
                         JOIN logs ON logs.key = log WHERE log = ? AND batches.last > ? AND latest >= ? AND earliest < ?
                        ORDER BY batches.last LIMIT 64
                        """, .integer(log.key), .number(found.upTo), .time(query.from ?? Timestamp(milliseconds: .min)),
                    .time(query.to ?? Timestamp(milliseconds: .max))
                ) { (row) throws(DatabaseError) in try BatchRow.batch(row) }
                for batch in some {
                    found.upTo = batch.entry.events.upperBound
                    if query.mayWant(batch) { found.batches.append(batch) }
                    if found.batches.count == limit { return found }
                }
                guard some.count == 64 else { break }
            }
            found.upTo = max(event, log.log.batched)
            return found
        }
    }

    package func batch(with event: UInt64, in log: LogName) throws(CatalogError) -> SpooledBatch? {
        try read { (database) throws(DatabaseError) in
            try database.first(
                BatchRow.select + """
                     JOIN logs ON logs.key = log WHERE log = (SELECT key FROM logs WHERE name = ?) AND batches.last >= ?
                    ORDER BY batches.last LIMIT 1
                    """, .text(log.text), .number(event)
            ) { (row) throws(DatabaseError) in try BatchRow.batch(row) }.flatMap {
                $0.entry.events.contains(event) ? $0 : nil
            }
        }
    }

    package func content(of batch: UInt64, in log: LogName) throws(CatalogError) -> [UInt8]? {
        try read { (database) throws(DatabaseError) in
            try database.first(
                "SELECT bytes FROM contents WHERE batch = \(BatchRow.key)", .text(log.text), .number(batch)
            ) { $0.bytes(0) }
        }
    }

    package func unrecorded(limit: Int) throws(CatalogError) -> [SpooledBatch] {
        try read { (database) throws(DatabaseError) in
            try database.rows(
                BatchRow.select + " JOIN logs ON logs.key = log WHERE NOT is_recorded ORDER BY log, number LIMIT ?",
                .integer(limit)
            ) { (row) throws(DatabaseError) in try BatchRow.batch(row) }
        }
    }

    package func note(placed batches: [LogBatch]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            for batch in batches {
                try database.run(
                    "UPDATE batches SET chunks = ? WHERE key = \(BatchRow.keyLast)",
                    .blob(ChunkRef.encode(batch.chunks)), .text(batch.name), .number(batch.number))
            }
        }
    }

    package func learn(
        _ batches: [SpooledBatch], of log: LogName, upTo index: UInt64
    ) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            let key = try database.makeLog(log).key
            for batch in batches { try database.learn(batch, in: key) }
            try database.run("UPDATE logs SET learnt = max(learnt, ?) WHERE key = ?", .number(index), .integer(key))
        }
    }

    package func doubt(_ log: LogName) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            guard let key = try database.log(log)?.key else { return }
            try database.run("UPDATE logs SET learnt = 0, trimmed_before = 0 WHERE key = ?", .integer(key))
            try database.run("UPDATE batches SET is_recorded = 0 WHERE log = ?", .integer(key))
        }
    }

    package func restart(_ restart: LogRestart) throws(CatalogError) -> Bool {
        try write { (database) throws(DatabaseError) in
            let row = try database.makeLog(restart.name)
            let (key, batch) = (row.key, restart.batch)
            let waiting = try database.waiting(in: key, after: row.log.batched, limit: .max)
            guard let events = restart.events(in: row.log, waiting: waiting) else { return false }
            let leaving = "FROM batches WHERE log = ? AND number >= ? AND NOT is_recorded"
            try database.run(
                "DELETE FROM contents WHERE batch IN (SELECT key \(leaving))", .integer(key), .number(batch))
            try database.run("DELETE \(leaving)", .integer(key), .number(batch))
            try database.run(
                """
                UPDATE logs SET batches = min(batches, ?2 - 1), batched = min(batched, coalesce(
                    (SELECT max(last) FROM batches WHERE log = ?1), max(trimmed_before - 1, 0))) WHERE key = ?1
                """, .integer(key), .number(batch))
            try database.wait([], in: key)
            for batch in restart.learnt { try database.learn(batch, in: key) }
            try database.add(events, to: key)
            return true
        }
    }

    package func adopt(_ events: [LogEvent], in log: LogName) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in try database.add(events, to: database.makeLog(log).key) }
    }

    package func note(_ seen: SeenValues, of batch: UInt64, in log: LogName) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            try database.run(
                "UPDATE batches SET seen = ? WHERE key = \(BatchRow.keyLast)", .blob(seen.bits), .text(log.text),
                .number(batch))
        }
    }

    package func shrink(to bytes: Int, closedBefore moment: Timestamp) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            var kept =
                try database.first(
                    "SELECT coalesce(sum(kept), 0) FROM batches WHERE kept > 0 AND is_recorded"
                ) { $0.int(0) } ?? 0
            while true {
                let oldest = try database.rows(
                    """
                    SELECT key, kept, closed_at FROM batches WHERE kept > 0 AND is_recorded
                    ORDER BY closed_at LIMIT 256
                    """
                ) { (key: $0.integer(0), kept: $0.int(1), closedAt: $0.time(2)) }
                guard !oldest.isEmpty else { return }
                for batch in oldest {
                    guard kept > bytes || batch.closedAt < moment else { return }
                    try database.run("DELETE FROM contents WHERE batch = ?", .integer(batch.key))
                    try database.run("UPDATE batches SET kept = 0 WHERE key = ?", .integer(batch.key))
                    kept -= batch.kept
                }
            }
        }
    }

    package func trim(_ log: LogName, before event: UInt64) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            try database.run(
                """
                DELETE FROM batches WHERE log = (SELECT key FROM logs WHERE name = ?) AND last < ? AND is_recorded
                """, .text(log.text), .number(event))
            try database.run(
                "UPDATE logs SET trimmed_before = max(trimmed_before, ?) WHERE name = ?", .number(event),
                .text(log.text))
        }
    }
}
