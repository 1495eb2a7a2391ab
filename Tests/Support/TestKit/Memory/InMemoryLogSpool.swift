package import QuloudCore
import QuloudEventLogs
import Synchronization

/// The twin of the spool of event logs.
package final class InMemoryLogSpool: LogSpool {
    private struct Batch {
        var batch: SpooledBatch
        var content: [UInt8]?
        var isRecorded: Bool
    }
    private struct Log {
        var known: SpooledLog
        var waiting: [WaitingEvent] = []
        /// In order.
        var batches: [Batch] = []

        var shown: SpooledLog {
            var shown = known
            shown.waitingBytes = waiting.reduce(0) { $0 + $1.event.text.count }
            shown.waitsSince = waiting.first?.event.receivedAt
            return shown
        }

        mutating func wait(_ events: [LogEvent]) {
            waiting = []
            known.last = known.batched
            for event in events { put(event.text, receivedAt: event.receivedAt, happenedAt: event.happenedAt) }
        }

        /// False when one is another here.
        mutating func learn(_ learnt: [SpooledBatch]) -> Bool {
            for batch in learnt {
                if let place = batches.firstIndex(where: { $0.batch.entry.number == batch.entry.number }) {
                    guard batches[place].batch.entry.root == batch.entry.root else { return false }
                    batches[place].isRecorded = true
                    batches[place].batch.entry = batch.entry
                    continue
                }
                batches.append(Batch(batch: batch, isRecorded: true))
                batches.sort { $0.batch.entry.number < $1.batch.entry.number }
                guard batch.entry.number > known.batches else { continue }
                known.batches = batch.entry.number
                known.batched = batch.entry.events.upperBound
                wait(waiting.map(\.event))
            }
            return true
        }

        mutating func put(_ text: [UInt8], receivedAt: Timestamp, happenedAt: Timestamp) {
            known.last += 1
            let event = LogEvent(number: known.last, receivedAt: receivedAt, happenedAt: happenedAt, text: text)
            waiting.append(WaitingEvent(event, leaf: event.leaf))
        }
    }
    private struct State {
        var logs: [LogName: Log] = [:]
        var appends: [UInt64: (numbers: ClosedRange<UInt64>, at: Timestamp)] = [:]
    }
    private static let contradiction = CatalogError(.damaged, "a batch is another one here than in the custody log")
    private let state = Mutex(State())

    package init() {}

    package func append(_ parts: [LogPart], at moment: Timestamp) async throws(CatalogError) -> [ClosedRange<UInt64>] {
        state.withLock { state in
            parts.map { part in
                if let known = state.appends[part.key], moment.since(known.at) <= .seconds(86_400) {
                    return known.numbers
                }
                var log = state.logs[part.log] ?? Log(known: SpooledLog(part.log))
                let first = log.known.last + 1
                for text in part.texts { log.put(text.bytes, receivedAt: moment, happenedAt: text.time ?? moment) }
                state.logs[part.log] = log
                state.appends[part.key] = (first...log.known.last, moment)
                return first...log.known.last
            }
        }
    }

    package func logs() async throws(CatalogError) -> [SpooledLog] {
        state.withLock { $0.logs.values.map(\.shown).sorted { $0.name < $1.name } }
    }

    package func log(_ name: LogName) async throws(CatalogError) -> SpooledLog? {
        state.withLock { $0.logs[name]?.shown }
    }

    package func waiting(
        in log: LogName, after number: UInt64, bytes: Int
    ) async throws(CatalogError) -> [WaitingEvent]? {
        state.withLock { state in
            guard let log = state.logs[log] else { return [] }
            guard number >= log.known.batched else { return nil }
            var room = bytes
            return Array(
                log.waiting.filter { $0.event.number > number }.prefix { event in
                    defer { room -= event.event.text.count }
                    return room > 0
                })
        }
    }

    package func close(_ batch: SpooledBatch, content: [UInt8]) async throws(CatalogError) {
        let follows = state.withLock { state -> Bool in
            guard let name = try? LogName(batch.entry.name), var log = state.logs[name],
                log.known.batches < batch.entry.number
            else { return true }
            guard batch.entry.number == log.known.batches + 1,
                batch.entry.events.lowerBound == log.known.batched + 1,
                batch.entry.events.upperBound <= log.known.last
            else { return false }
            log.waiting.removeAll { batch.entry.events.contains($0.event.number) }
            (log.known.batches, log.known.batched) = (batch.entry.number, batch.entry.events.upperBound)
            log.batches.append(Batch(batch: batch, content: content, isRecorded: false))
            state.logs[name] = log
            return true
        }
        guard follows else { throw CatalogError(.failed, "the batch does not follow") }
    }

    package func batches(
        for query: LogQuery, after event: UInt64, limit: Int
    ) async throws(CatalogError) -> FoundBatches {
        state.withLock { state in
            var found = FoundBatches()
            guard let log = state.logs[query.log] else { return found }
            for batch in log.batches.map(\.batch) where batch.entry.events.upperBound > event && query.mayWant(batch) {
                found.batches.append(batch)
                found.upTo = batch.entry.events.upperBound
                if found.batches.count == limit { return found }
            }
            found.upTo = max(event, log.known.batched)
            return found
        }
    }

    package func batch(with event: UInt64, in log: LogName) async throws(CatalogError) -> SpooledBatch? {
        state.withLock { $0.logs[log]?.batches.first { $0.batch.entry.events.contains(event) }?.batch }
    }

    package func content(of batch: UInt64, in log: LogName) async throws(CatalogError) -> [UInt8]? {
        state.withLock { $0.logs[log]?.batches.first { $0.batch.entry.number == batch }?.content }
    }

    package func unrecorded(limit: Int) async throws(CatalogError) -> [SpooledBatch] {
        state.withLock { state in
            let all = state.logs.values.flatMap(\.batches).filter { !$0.isRecorded }.map(\.batch)
            return Array(
                all.sorted { ($0.entry.name, $0.entry.number) < ($1.entry.name, $1.entry.number) }.prefix(limit))
        }
    }

    package func note(placed batches: [LogBatch]) async throws(CatalogError) {
        for batch in batches { change(batch.name, batch.number) { $0.batch.entry = batch } }
    }

    package func learn(
        _ batches: [SpooledBatch], of name: LogName, upTo index: UInt64
    ) async throws(CatalogError) {
        let fits = state.withLock { state -> Bool in
            var log = state.logs[name] ?? Log(known: SpooledLog(name))
            guard log.learn(batches) else { return false }
            log.known.learnt = max(log.known.learnt, index)
            state.logs[name] = log
            return true
        }
        guard fits else { throw Self.contradiction }
    }

    package func doubt(_ log: LogName) async throws(CatalogError) {
        state.withLock { state in
            guard var known = state.logs[log] else { return }
            (known.known.learnt, known.known.trimmedBefore) = (0, 0)
            for place in known.batches.indices { known.batches[place].isRecorded = false }
            state.logs[log] = known
        }
    }

    package func restart(_ restart: LogRestart) async throws(CatalogError) -> Bool {
        try state.withLock { (state) throws(CatalogError) in
            let (log, batch) = (restart.name, restart.batch)
            var known = state.logs[log] ?? Log(known: SpooledLog(log))
            guard let events = restart.events(in: known.known, waiting: known.waiting) else { return false }
            known.batches.removeAll { !$0.isRecorded && $0.batch.entry.number >= batch }
            known.known.batches = min(known.known.batches, batch - 1)
            let last = known.batches.last?.batch.entry.events.upperBound ?? max(known.known.trimmedBefore, 1) - 1
            known.known.batched = min(known.known.batched, last)
            guard known.learn(restart.learnt) else { throw Self.contradiction }
            known.wait(events)
            state.logs[log] = known
            return true
        }
    }

    package func adopt(_ events: [LogEvent], in log: LogName) async throws(CatalogError) {
        state.withLock { state in
            var known = state.logs[log] ?? Log(known: SpooledLog(log))
            for event in events { known.put(event.text, receivedAt: event.receivedAt, happenedAt: event.happenedAt) }
            state.logs[log] = known
        }
    }

    package func note(_ seen: SeenValues, of batch: UInt64, in log: LogName) async throws(CatalogError) {
        change(log.text, batch) { $0.batch.seen = seen }
    }

    private func change(_ log: String, _ number: UInt64, _ change: (inout Batch) -> Void) {
        state.withLock { state in
            guard let name = try? LogName(log),
                let place = state.logs[name]?.batches.firstIndex(where: { $0.batch.entry.number == number }),
                var batch = state.logs[name]?.batches[place]
            else { return }
            change(&batch)
            state.logs[name]?.batches[place] = batch
        }
    }

    package func shrink(to bytes: Int, closedBefore moment: Timestamp) async throws(CatalogError) {
        state.withLock { state in
            let kept = state.logs.flatMap { name, log in
                log.batches.indices.filter { log.batches[$0].content != nil && log.batches[$0].isRecorded }
                    .map { (name: name, place: $0, batch: log.batches[$0]) }
            }.sorted { $0.batch.batch.closedAt < $1.batch.batch.closedAt }
            var size = kept.reduce(0) { $0 + ($1.batch.content?.count ?? 0) }
            for item in kept {
                guard size > bytes || item.batch.batch.closedAt < moment else { return }
                state.logs[item.name]?.batches[item.place].content = nil
                size -= item.batch.content?.count ?? 0
            }
        }
    }

    package func trim(_ log: LogName, before event: UInt64) async throws(CatalogError) {
        state.withLock { state in
            guard var known = state.logs[log] else { return }
            known.batches.removeAll { $0.isRecorded && $0.batch.entry.events.upperBound < event }
            known.known.trimmedBefore = max(known.known.trimmedBefore, event)
            state.logs[log] = known
        }
    }
}
