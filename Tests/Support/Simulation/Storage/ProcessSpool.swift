import QuloudCore
import QuloudEventLogs
import QuloudTestKit

/// The spool of event logs as one process has it: nothing gets through once it was killed.
struct ProcessSpool: LogSpool {
    let inner: InMemoryLogSpool
    let isDead: @Sendable () -> Bool

    private var living: InMemoryLogSpool {
        get throws(CatalogError) {
            guard !isDead() else { throw CatalogError(.failed, "the process was killed") }
            return inner
        }
    }

    func append(_ parts: [LogPart], at moment: Timestamp) async throws(CatalogError) -> [ClosedRange<UInt64>] {
        try await living.append(parts, at: moment)
    }
    func logs() async throws(CatalogError) -> [SpooledLog] { try await living.logs() }
    func log(_ name: LogName) async throws(CatalogError) -> SpooledLog? { try await living.log(name) }
    func waiting(
        in log: LogName, after number: UInt64, bytes: Int
    ) async throws(CatalogError) -> [WaitingEvent]? {
        try await living.waiting(in: log, after: number, bytes: bytes)
    }
    func close(_ batch: SpooledBatch, content: [UInt8]) async throws(CatalogError) {
        try await living.close(batch, content: content)
    }
    func batches(for query: LogQuery, after event: UInt64, limit: Int) async throws(CatalogError) -> FoundBatches {
        try await living.batches(for: query, after: event, limit: limit)
    }
    func batch(with event: UInt64, in log: LogName) async throws(CatalogError) -> SpooledBatch? {
        try await living.batch(with: event, in: log)
    }
    func content(of batch: UInt64, in log: LogName) async throws(CatalogError) -> [UInt8]? {
        try await living.content(of: batch, in: log)
    }
    func unrecorded(limit: Int) async throws(CatalogError) -> [SpooledBatch] {
        try await living.unrecorded(limit: limit)
    }
    func note(placed batches: [LogBatch]) async throws(CatalogError) { try await living.note(placed: batches) }
    func learn(_ batches: [SpooledBatch], of log: LogName, upTo index: UInt64) async throws(CatalogError) {
        try await living.learn(batches, of: log, upTo: index)
    }
    func doubt(_ log: LogName) async throws(CatalogError) { try await living.doubt(log) }
    func restart(_ restart: LogRestart) async throws(CatalogError) -> Bool { try await living.restart(restart) }
    func adopt(_ events: [LogEvent], in log: LogName) async throws(CatalogError) {
        try await living.adopt(events, in: log)
    }
    func note(_ seen: SeenValues, of batch: UInt64, in log: LogName) async throws(CatalogError) {
        try await living.note(seen, of: batch, in: log)
    }
    func shrink(to bytes: Int, closedBefore moment: Timestamp) async throws(CatalogError) {
        try await living.shrink(to: bytes, closedBefore: moment)
    }
    func trim(_ log: LogName, before event: UInt64) async throws(CatalogError) {
        try await living.trim(log, before: event)
    }
}
