import QuloudCore
import QuloudCrypto
import QuloudEventLogs
import QuloudSQLite

/// A log with the number that stands for it in other tables.
struct LogRow {
    let key: Int64
    var log: SpooledLog

    static let select = """
        SELECT key, name, last, batched, batches, trimmed_before, waiting_bytes, learnt,
            (SELECT received_at FROM events WHERE log = logs.key ORDER BY number LIMIT 1) FROM logs
        """

    init(_ row: Row) throws(DatabaseError) {
        guard let name = try? LogName(row.text(1)) else { throw row.malformed(1) }
        key = row.integer(0)
        log = SpooledLog(name)
        log.last = try row.number(2)
        log.batched = try row.number(3)
        log.batches = try row.number(4)
        log.trimmedBefore = try row.number(5)
        log.waitingBytes = row.int(6)
        log.learnt = try row.number(7)
        log.waitsSince = row.optionalTime(8)
        guard log.batched <= log.last else { throw row.malformed(3) }
    }
}

enum BatchRow {
    static let select = """
        SELECT name, number, first, batches.last, earliest, latest, root, closed_at, chunks, seen FROM batches
        """
    /// The key of a batch by the name of its log and its number: the first two parameters, or the last two behind another one.
    static let key = "(SELECT key FROM batches WHERE log = (SELECT key FROM logs WHERE name = ?1) AND number = ?2)"
    static let keyLast = "(SELECT key FROM batches WHERE log = (SELECT key FROM logs WHERE name = ?2) AND number = ?3)"

    static func batch(_ row: Row) throws(DatabaseError) -> SpooledBatch {
        let (first, last): (UInt64, UInt64) = (try row.number(2), try row.number(3))
        guard first <= last, row.time(4) <= row.time(5) else { throw row.malformed(2) }
        guard let chunks = try? ChunkRef.decode(row.bytes(8)) else { throw row.malformed(8) }
        return SpooledBatch(
            entry: LogBatch(
                name: row.text(0), number: try row.number(1), events: first...last, times: row.time(4)...row.time(5),
                root: try row.bytes32(6), chunks: chunks),
            seen: SeenValues(bits: row.bytes(9)), closedAt: row.time(7))
    }
}

extension Value {
    /// One of those that count something.
    static func number(_ number: UInt64) -> Value { .integer(Int64(clamping: number)) }
}

extension Database {
    func log(_ name: LogName) throws(DatabaseError) -> LogRow? { try log(named: name.text) }

    func log(named name: String) throws(DatabaseError) -> LogRow? {
        try first(LogRow.select + " WHERE name = ?", .text(name)) { (row) throws(DatabaseError) in try LogRow(row) }
    }

    func makeLog(_ name: LogName) throws(DatabaseError) -> LogRow {
        if let row = try log(name) { return row }
        try run("INSERT INTO logs (name) VALUES (?)", .text(name.text))
        guard let row = try log(name) else { throw DatabaseError(.failed, "cannot create log \(name)") }
        return row
    }

    func append(_ part: LogPart, at moment: Timestamp) throws(DatabaseError) -> ClosedRange<UInt64> {
        let known = try first("SELECT first, last FROM appends WHERE key = ?", .bits(part.key)) {
            (row) throws(DatabaseError) in
            (first: try row.number(0, as: UInt64.self), last: try row.number(1, as: UInt64.self))
        }
        if let known, known.first <= known.last { return known.first...known.last }
        let row = try makeLog(part.log)
        let first = row.log.last + 1
        let last = row.log.last + UInt64(part.texts.count)
        // `add` gives them their numbers.
        let events = part.texts.map {
            LogEvent(number: 0, receivedAt: moment, happenedAt: $0.time ?? moment, text: $0.bytes)
        }
        try add(events, to: row.key)
        try run(
            "INSERT INTO appends VALUES (?, ?, ?, ?)", .bits(part.key), .number(first), .number(last), .time(moment))
        return first...max(first, last)
    }

    private func put(_ event: LogEvent, in log: Int64) throws(DatabaseError) {
        try run(
            "INSERT INTO events VALUES (?, ?, ?, ?, ?, ?)", .integer(log), .number(event.number),
            .time(event.receivedAt), .time(event.happenedAt), .blob(event.text), .bytes32(event.leaf))
    }

    func waiting(in log: Int64, after number: UInt64, limit: Int) throws(DatabaseError) -> [WaitingEvent] {
        try rows(
            """
            SELECT number, received_at, happened_at, text, leaf FROM events WHERE log = ? AND number > ?
            ORDER BY number LIMIT ?
            """, .integer(log), .number(number), .integer(limit)
        ) { (row) throws(DatabaseError) in
            WaitingEvent(
                LogEvent(
                    number: try row.number(0), receivedAt: row.time(1), happenedAt: row.time(2), text: row.bytes(3)),
                leaf: try row.bytes32(4))
        }
    }

    /// - Parameter kept: how many bytes of it are here.
    func insert(_ batch: SpooledBatch, in log: Int64, isRecorded: Bool, kept: Int) throws(DatabaseError) {
        let entry = batch.entry
        try run(
            """
            INSERT INTO batches (log, number, first, last, earliest, latest, root, closed_at, chunks, is_recorded, kept, seen)
            VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
            """, .integer(log), .number(entry.number), .number(entry.events.lowerBound),
            .number(entry.events.upperBound), .time(entry.times.lowerBound), .time(entry.times.upperBound),
            .bytes32(entry.root), .time(batch.closedAt), .blob(ChunkRef.encode(entry.chunks)),
            .integer(isRecorded ? 1 : 0), .integer(kept), .blob(batch.seen.bits))
    }

    /// What the custody log says of a batch.
    func learn(_ batch: SpooledBatch, in log: Int64) throws(DatabaseError) {
        let entry = batch.entry
        let known = try first(
            "SELECT root FROM batches WHERE log = ? AND number = ?", .integer(log), .number(entry.number)
        ) { (row) throws(DatabaseError) in try row.bytes32(0) }
        if let known {
            guard known == entry.root else {
                throw DatabaseError(
                    .damaged, "log \(entry.name): the local batch \(entry.number) does not match the custody log")
            }
            return try run(
                "UPDATE batches SET is_recorded = 1, chunks = ? WHERE log = ? AND number = ?",
                .blob(ChunkRef.encode(entry.chunks)), .integer(log), .number(entry.number))
        }
        try insert(batch, in: log, isRecorded: true, kept: 0)
        let newest = try first("SELECT batches FROM logs WHERE key = ?", .integer(log)) { $0.integer(0) } ?? 0
        guard Int64(clamping: entry.number) > newest else { return }
        // An old spool may have given these numbers to other events, which come behind them now.
        let waiting = try self.waiting(in: log, after: 0, limit: .max).map(\.event)
        try run(
            "UPDATE logs SET batches = ?, batched = ? WHERE key = ?", .number(entry.number),
            .number(entry.events.upperBound), .integer(log))
        try wait(waiting, in: log)
    }

    /// All that waits are these events now, with the numbers that come next.
    func wait(_ events: [LogEvent], in log: Int64) throws(DatabaseError) {
        try run("DELETE FROM events WHERE log = ?", .integer(log))
        try run("UPDATE logs SET last = batched, waiting_bytes = 0 WHERE key = ?", .integer(log))
        try add(events, to: log)
    }

    /// Behind all that waits, with the numbers that come next.
    func add(_ events: [LogEvent], to log: Int64) throws(DatabaseError) {
        var last =
            try first("SELECT last FROM logs WHERE key = ?", .integer(log)) { (row) throws(DatabaseError) in
                try row.number(0, as: UInt64.self)
            } ?? 0
        for event in events {
            last += 1
            try put(
                LogEvent(
                    number: last, receivedAt: event.receivedAt, happenedAt: event.happenedAt, text: event.text), in: log
            )
        }
        try run(
            "UPDATE logs SET last = ?, waiting_bytes = waiting_bytes + ? WHERE key = ?", .number(last),
            .integer(events.reduce(0) { $0 + $1.text.count }), .integer(log))
    }
}
