import QuloudCore
import QuloudCrypto

/// Keeps the `SavedFiles` that the next catalog head is to name.
///
/// The catalog has them sealed, so the same bytes go into every draft and their chunk is uploaded once. Since
/// `listChunks` includes it, prune, repair, stores and export treat it as they treat the snapshot list.
package struct FileKeeper: Sendable {
    private struct Record: Observation {
        static let kind = ObservationKind.savedFiles
        /// Empty for no files.
        let sealed: [UInt8]
        let since: Timestamp

        init(sealed: [UInt8], since: Timestamp) { (self.sealed, self.since) = (sealed, since) }

        init(from reader: inout WireReader) throws(WireError) {
            sealed = try reader.long(limit: SealedChunk.plainSizeMax)
            since = try reader.timestamp()
        }

        func write(to writer: inout WireWriter) {
            writer.put(long: sealed)
            writer.put(since)
        }
    }

    private let context: OwnerContext
    /// A change of the recovery phrase may be interrupted, so each phrase has a record of its own.
    private var subject: String { context.keys.headKey.value.hex }

    package init(_ context: OwnerContext) { self.context = context }

    /// What the catalog's head names: what a recovery gets.
    /// - Throws: `ChunkUnavailable`; `CryptoError` or `WireError` if the chunk holds anything else.
    package func saved() async throws -> SavedFiles { try open(await sealedInHead()) }

    /// What the next head will name. Nil after a recovery, until that is known without asking anybody.
    package func proposed() async throws -> SavedFiles? {
        if let record = try await record() { return try open(record.sealed) }
        return try await reference() == nil ? SavedFiles() : nil
    }

    /// Has the next head name these. Does nothing while a recovery awaits sources, which may have newer ones.
    package func propose(_ files: SavedFiles) async throws {
        guard try await context.catalog.awaitedSources().isEmpty, try await proposed() != files else { return }
        try await keep(files)
        for other in try await context.observed(Record.self).keys where other != subject {
            try await context.catalog.keep(nil, as: Record.kind, of: other)
        }
    }

    /// Seals the same files again, so that the next head uploads them wherever it uploads its list.
    package func renew() async throws {
        let files = try await earlier()
        if !files.contents.isEmpty { try await keep(files) }
    }

    /// Since when the head has lacked the proposed files; nil if it has them.
    package func unsavedSince() async throws -> Timestamp? {
        guard let record = try await record() else { return nil }
        let named = try await reference()?.id
        guard !record.sealed.isEmpty else { return named == nil ? nil : record.since }
        let fingerprint = context.keys.own.fingerprint(of: record.sealed.withUnsafeBytes { SHA256.tree($0) })
        let chunk = try await context.catalog.chunks(with: [fingerprint])[fingerprint]
        return named != nil && chunk?.id == named ? nil : record.since
    }

    /// The content of the chunk for a new head; empty for none. Without a proposal, that of the last head goes on.
    func sealedForNextHead() async throws -> [UInt8] {
        if let record = try await record() { return record.sealed }
        return try await readable { try await sealedInHead() } ?? []
    }

    /// Seals the files for the owner's next keys. The record under the old ones stays valid until those are replaced.
    func handOver(to next: OwnerContext) async throws {
        let files = try await readable { try open(await sealedForNextHead()) }
        try await FileKeeper(next).keep(files ?? SavedFiles())
    }

    /// The same as `proposed`, but fetches them if need be. Empty if they cannot be had.
    package func earlier() async throws -> SavedFiles {
        try await readable { try open(await sealedForNextHead()) } ?? SavedFiles()
    }

    /// Nil for a chunk that is lost or malformed. A recovery has reported it, and a head that went on naming it would
    /// never reach a store.
    private func readable<Value>(_ read: () async throws -> Value) async throws -> Value? {
        do { return try await read() } catch {
            let isLost = error is ChunkUnavailable || error is SealError || error is CryptoError || error is WireError
            guard isLost else { throw error }
            return nil
        }
    }

    private func keep(_ files: SavedFiles) async throws {
        let sealed = files.contents.isEmpty ? [] : try context.keys.seal(files)
        try await context.keep(Record(sealed: sealed, since: context.time.now), of: subject)
    }

    private func record() async throws -> Record? { try await context.observed(Record.self)[subject] }

    private func open(_ sealed: [UInt8]) throws -> SavedFiles {
        sealed.isEmpty ? SavedFiles() : try context.keys.openFiles(sealed)
    }

    private func sealedInHead() async throws -> [UInt8] {
        guard let reference = try await reference() else { return [] }
        return try await ChunkFetcher(context).bytes(reference)
    }

    private func reference() async throws -> ChunkRef? {
        guard let head = try await context.catalog.head() else { return nil }
        return try context.keys.content(of: head).files
    }
}
