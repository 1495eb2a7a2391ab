import QuloudCore
import QuloudEventLogs
import QuloudSQLite
import QuloudStores
import QuloudTestKit

/// The spool of event logs: events that come, go into batches, and are let go of once holders have them.
struct LogSubject: CrashSubject {
    static let name = "logs"
    private static let now = Timestamp(seconds: 1_700_000_000)

    func open(_ folder: String) async throws -> SQLiteLogSpool {
        var options = Database.Options()
        options.checkpointPages = 10
        return try await SQLiteLogSpool.open(at: "\(folder)/logs", options: options)
    }

    func script() -> [CrashAction<SQLiteLogSpool>] {
        [
            append(1...3), append(4...4), close(1), append(5...9), close(2), record(1...2), append(10...11),
            trim(1, 1...4), close(3),
        ]
    }

    private typealias Action = CrashAction<SQLiteLogSpool>

    private func append(_ numbers: ClosedRange<UInt64>) -> Action {
        let values = numbers.map { ("event \($0)", [Array("{\"n\":\($0)}".utf8)] as [[UInt8]?]) }
        return Action(CrashChange(Dictionary(uniqueKeysWithValues: values), isAtomic: true)) { spool, _ in
            let texts = try numbers.map { try EventText("{\"n\":\($0)}".utf8) }
            let part = LogPart(log: try LogName("a"), key: numbers.lowerBound, texts: texts)
            let given = try await spool.append([part], at: Self.now)
            guard given == [numbers] else { throw Broken("events \(given) instead of \(numbers)") }
        }
    }

    /// All that waits.
    private func close(_ number: UInt64) -> Action {
        Action(CrashChange(["batch \(number)": [Array("there".utf8)]], isAtomic: true)) { spool, _ in
            let log = try LogName("a")
            guard let known = try await spool.log(log), known.batches + 1 == number,
                let events = try await spool.waiting(in: log, after: known.batched, bytes: .max), !events.isEmpty
            else { throw Broken("nothing waits") }
            let batch = EventBatch(log: log, number: number, events: events.map(\.event))
            try await spool.close(
                SpooledBatch(entry: batch.entry(), seen: batch.seen, closedAt: Self.now), content: batch.encoded)
        }
    }

    /// The custody log has them.
    private func record(_ numbers: ClosedRange<UInt64>) -> Action {
        Action(CrashChange([:])) { spool, _ in
            let batches = try await spool.unrecorded(limit: 9).filter { numbers.contains($0.entry.number) }
            try await spool.learn(batches, of: try LogName("a"), upTo: numbers.upperBound)
        }
    }

    /// The first batch is let go of.
    private func trim(_ batch: UInt64, _ numbers: ClosedRange<UInt64>) -> Action {
        let gone = (numbers.map { "event \($0)" } + ["batch \(batch)"]).map { ($0, [nil] as [[UInt8]?]) }
        return Action(CrashChange(Dictionary(uniqueKeysWithValues: gone), isAtomic: true)) { spool, _ in
            try await spool.trim(try LogName("a"), before: numbers.upperBound + 1)
        }
    }

    func recover(_ folder: String) async throws -> CrashLedger.Values {
        let (spool, log) = (try await open(folder), try LogName("a"))
        var found: CrashLedger.Values = [:]
        func add(_ event: LogEvent) throws {
            guard found.updateValue(event.text, forKey: "event \(event.number)") == nil else {
                throw Broken("event \(event.number) is there twice")
            }
        }
        let batches = try await spool.batches(for: LogQuery(log), after: 0, limit: .max)
        for batch in batches.batches {
            guard let content = try await spool.content(of: batch.entry.number, in: log) else {
                throw Broken("batch \(batch.entry.number) is empty")
            }
            let events = try EventBatch(encoded: content)
            guard events.isMeant(by: batch.entry) else { throw Broken("batch \(batch.entry.number) is another one") }
            for event in events.events { try add(event) }
            found["batch \(batch.entry.number)"] = Array("there".utf8)
        }
        for waiting in try await spool.waiting(in: log, after: batches.upTo, bytes: .max) ?? [] {
            guard waiting.event.leaf == waiting.leaf else { throw Broken("event \(waiting.event.number) was changed") }
            try add(waiting.event)
        }
        try await spool.close()
        return found
    }
}
