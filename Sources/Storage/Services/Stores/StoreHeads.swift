import QuloudCore
import Synchronization

/// The catalog heads in an own store: a file each, which is never rewritten. The index has no part in it, so the store
/// alone leads to its data.
package final class StoreHeads: HeadStore {
    private struct File: Sendable {
        let name: String
        /// 0 for the one file that a holder keeps for a key.
        let sequence: UInt64
        /// Days since 1970.
        let day: Int64
    }

    private let medium: any StoreMedium
    private let note: @Sendable (String) async -> Void
    private let newest = Mutex<(name: String, record: [UInt8])?>(nil)
    private let written = Mutex<Set<String>>([])
    private let damaged = Mutex<UInt64>(0)
    /// The damaged files that are still there, with their sequence numbers.
    private let damagedFiles = Mutex<[String: UInt64]>([:])
    private let turn = AsyncLock()
    /// Called for a head that another machine has written since this one last looked.
    let onNews = Latest<@Sendable () async -> Void>({})
    /// Called when a head does not fit. The owner gets no answer then, which would not tell it why.
    let onFull = Latest<@Sendable () -> Void>({})
    private static let folder = "heads"
    private static let earlierMax = 64

    /// - Parameter note: hears of each damaged file once.
    package init(on medium: any StoreMedium, note: @escaping @Sendable (String) async -> Void = { _ in }) {
        (self.medium, self.note) = (medium, note)
    }

    package func head(for key: HeadKey) async throws(ChunkIndexError) -> [UInt8]? {
        for file in try await files(of: key) {
            let known = newest.withLock { $0 }
            if let known, known.name == file.name, file.sequence > 0 { return known.record }
            guard let record = try await record(in: file, of: key) else { continue }
            newest.withLock { $0 = (file.name, record) }
            if known?.record != record, !written.withLock({ $0.contains(file.name) }) { await onNews.value() }
            return record
        }
        return nil
    }

    package func earlierHeads(for key: HeadKey) async throws(ChunkIndexError) -> [[UInt8]] {
        var records: [[UInt8]] = []
        for file in try await files(of: key).dropFirst().prefix(Self.earlierMax) {
            if let record = try await record(in: file, of: key) { records.append(record) }
        }
        return records
    }

    package func keep(
        _ record: [UInt8], for key: HeadKey, vouchedBy holdings: [Voucher], replacing old: [UInt8]?,
        at moment: Timestamp
    ) async throws(ChunkIndexError) -> Bool {
        guard let head = try? CatalogHead.verified(record), (try? await turn.lock()) != nil else { return false }
        defer { turn.unlock() }
        guard try await self.head(for: key) == old else { return false }
        if old == record { return true }
        let name = "\(key).\(head.sequence).\(moment.seconds / 86_400)"
        written.withLock { $0 = [name] }
        do {
            try await medium.write(SavedHead(vouchers: [], record: record).bytes, as: "\(Self.folder)/\(name)")
        } catch {
            if error.kind == .full { onFull.value() }
            throw .failed(error.description)
        }
        newest.withLock { $0 = (name, record) }
        damagedFiles.withLock { $0[name] = nil }
        await removeDamaged(of: key, upTo: head.sequence)
        // What is left over goes with the next head.
        for file in Self.surplus(among: try await files(of: key), at: moment) {
            try? await medium.remove("\(Self.folder)/\(file.name)")
        }
        return true
    }

    /// The highest sequence number of a file that was found damaged; 0 if there was none.
    var newestDamaged: UInt64 { damaged.withLock { $0 } }

    /// The sequence number of the newest head that can be read now, whatever was read or written before.
    func readAgain(_ key: HeadKey) async throws -> UInt64 {
        try await turn.lock()
        defer { turn.unlock() }
        for file in try await files(of: key) where try await record(in: file, of: key) != nil {
            newest.withLock { if $0?.name != file.name { $0 = nil } }
            return file.sequence
        }
        newest.withLock { $0 = nil }
        return 0
    }

    /// Reads every head, and removes the damaged ones that a readable one supersedes.
    func checkAll(_ key: HeadKey) async throws {
        try await turn.lock()
        defer { turn.unlock() }
        var readable: UInt64 = 0
        for file in try await files(of: key) where (try? await record(in: file, of: key)) != nil {
            readable = max(readable, file.sequence)
        }
        if readable > 0 { await removeDamaged(of: key, upTo: readable) }
    }

    /// Nothing can mend them, and they would raise the alarm again after every restart.
    private func removeDamaged(of key: HeadKey, upTo sequence: UInt64) async {
        for (name, number) in damagedFiles.withLock({ $0 }).sorted(by: <)
        where number <= sequence && name.hasPrefix(key.description) {
            guard (try? await medium.remove("\(Self.folder)/\(name)")) != nil else { continue }
            damagedFiles.withLock { $0[name] = nil }
        }
    }

    /// The two newest stay, and the last of each recent day.
    private static func surplus(among files: [File], at moment: Timestamp) -> [File] {
        let oldest = moment.advanced(by: .zero - Limits.earlierHeadsFor).seconds / 86_400
        return zip(files.dropFirst(), files.dropFirst(2)).filter { $1.day == $0.day || $1.day < oldest }.map(\.1)
    }

    /// The newest first.
    private func files(of key: HeadKey) async throws(ChunkIndexError) -> [File] {
        let names: [String]
        do { names = try await medium.names(in: Self.folder) } catch { throw .failed(error.description) }
        let files = names.compactMap { name -> File? in
            let parts = name.split(separator: ".", omittingEmptySubsequences: false)
            guard parts.first.map(String.init) == key.description else { return nil }
            if parts.count == 1 { return File(name: name, sequence: 0, day: 0) }
            guard parts.count == 3, let sequence = UInt64(parts[1]), let day = Int64(parts[2]) else { return nil }
            return File(name: name, sequence: sequence, day: day)
        }
        return files.sorted { ($0.sequence, $0.day) > ($1.sequence, $1.day) }
    }

    private func record(in file: File, of key: HeadKey) async throws(ChunkIndexError) -> [UInt8]? {
        var bytes: [UInt8] = []
        do {
            // A newer head may have displaced it since the listing.
            guard let found = try await medium.read("\(Self.folder)/\(file.name)") else { return nil }
            bytes = found
        } catch {
            guard error.kind == .tooLarge else { throw .failed(error.description) }
        }
        if let record = SavedHead(bytes)?.record, let head = try? CatalogHead.verified(record),
            head.key == key, file.sequence == 0 || file.sequence == head.sequence
        {
            damagedFiles.withLock { $0[file.name] = nil }
            return record
        }
        damaged.withLock { $0 = max($0, file.sequence) }
        let isNews = damagedFiles.withLock { $0.updateValue(file.sequence, forKey: file.name) == nil }
        if isNews { await note("the file of catalog head \(file.sequence) is damaged; using the one before it") }
        return nil
    }
}
