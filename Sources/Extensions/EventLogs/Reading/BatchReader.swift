import QuloudCore
import QuloudOwner
import QuloudZstd

/// Gets the events of batches: from the spool as long as it has them, else from holders. What is not what the custody log speaks of is never
/// handed on.
struct BatchReader: Sendable {
    private let spool: any LogSpool
    private let fetcher: ChunkFetcher

    init(_ context: OwnerContext, _ spool: any LogSpool) { (self.spool, fetcher) = (spool, ChunkFetcher(context)) }

    /// As the spool keeps a batch.
    static func packed(_ batch: EventBatch) throws -> [UInt8] { try Zstd.compress(batch.encoded, level: 3) }

    static func unpacked(_ bytes: [UInt8]) throws -> [UInt8] {
        try Zstd.decompress(bytes, sizeMax: EventBatch.sizeMax)
    }

    /// - Throws: `LogError.damaged` when what is there is wrong and nobody has it right, `ChunkUnavailable` when nobody has it.
    func open(_ batch: SpooledBatch) async throws -> EventBatch {
        switch try await local(batch.entry) {
        case .whole(let content): return content
        case .damaged where batch.entry.chunks.isEmpty:
            throw LogError.damaged(LogDamage(of: batch.entry, .batch(.spool)))
        case .damaged, .missing:
            let content = try await remote(batch.entry)
            // After a recovery nothing is known yet of what is in it.
            if batch.seen.bits.isEmpty, let log = try? LogName(batch.entry.name) {
                try await spool.note(content.seen, of: batch.entry.number, in: log)
            }
            return content
        }
    }

    enum Local: Sendable {
        case missing
        case whole(EventBatch)
        /// As far as it can be read.
        case damaged(EventBatch?)
    }

    func local(_ entry: LogBatch) async throws -> Local {
        guard let log = try? LogName(entry.name), let bytes = try await spool.content(of: entry.number, in: log) else {
            return .missing
        }
        let content = try? EventBatch(encoded: Self.unpacked(bytes))
        if let content, content.isMeant(by: entry) { return .whole(content) }
        return .damaged(content)
    }

    /// From wherever it is; `nil` when nobody has it whole.
    func any(_ entry: LogBatch) async throws -> EventBatch? {
        if case .whole(let content) = try await local(entry) { return content }
        return entry.chunks.isEmpty ? nil : try? await remote(entry)
    }

    func remote(_ entry: LogBatch) async throws -> EventBatch {
        var bytes: [UInt8] = []
        for chunk in entry.chunks { bytes += try await fetcher.open(chunk).bytes }
        guard let content = try? EventBatch(encoded: bytes), content.isMeant(by: entry) else {
            throw LogError.damaged(LogDamage(of: entry, .batch(.holders)))
        }
        return content
    }
}
