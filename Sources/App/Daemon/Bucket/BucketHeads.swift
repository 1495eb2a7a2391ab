import Glibc
import QuloudCore
import QuloudFiles
import QuloudSystem
import Synchronization

/// Mirrors the files of `SavedHeads` in the bucket. Without a catalog head, chunks that outlive the holder's machine
/// would be of no use to an owner who has lost the same machine.
final class BucketHeads: HeadStore {
    private let saved: SavedHeads
    private let folder: String
    private let medium: any StoreMedium
    private let gate: BucketGate
    private let unsent = Mutex<Set<HeadKey>>([])
    /// One upload at a time, so that an older head cannot overtake a newer one.
    private let turn = AsyncLock()

    init(_ index: any HeadStore, in folder: String, medium: any StoreMedium, gate: BucketGate) {
        saved = SavedHeads(index, in: folder)
        (self.folder, self.medium, self.gate) = (folder, medium, gate)
    }

    func head(for key: HeadKey) async throws(ChunkIndexError) -> [UInt8]? { try await saved.head(for: key) }

    func earlierHeads(for key: HeadKey) async throws(ChunkIndexError) -> [[UInt8]] {
        try await saved.earlierHeads(for: key)
    }

    func keep(
        _ record: [UInt8], for key: HeadKey, vouchedBy holdings: [Voucher], replacing old: [UInt8]?,
        at moment: Timestamp
    ) async throws(ChunkIndexError) -> Bool {
        guard try await saved.keep(record, for: key, vouchedBy: holdings, replacing: old, at: moment) else {
            return false
        }
        unsent.withLock { _ = $0.insert(key) }
        // The head is on disk. The gate reports a failed upload, and the upkeep repeats it.
        _ = try? await SystemTime().limit(.seconds(3)) { try await self.upload() }
        return true
    }

    /// Schedules all heads for upload: an earlier process may have left some unsent.
    func markAll() async throws {
        let keys = try await localKeys()
        unsent.withLock { $0.formUnion(keys) }
    }

    func upload() async throws {
        try await turn.lock()
        defer { turn.unlock() }
        while let key = unsent.withLock({ $0.popFirst() }) {
            do {
                try await gate.using(toWrite: true) { _ in
                    let bytes = try await DataDirectory.files.run {
                        try AtomicFile.read(self.path(key), sizeMax: 1 << 20)
                    }
                    if let bytes { try await medium.write(bytes, as: "heads/\(key)") }
                }
            } catch {
                unsent.withLock { _ = $0.insert(key) }
                throw error
            }
        }
    }

    /// Downloads the heads that have no file here. `SavedHeads` verifies them before the index gets them.
    func recall() async throws {
        let local = try await localKeys()
        let remote = try await medium.names(in: "heads").compactMap { HeadKey(hex: $0) }
        for key in remote where !local.contains(key) {
            guard let bytes = try await medium.read("heads/\(key)") else { continue }
            try await DataDirectory.files.run { try AtomicFile.write(bytes, to: self.path(key), permissions: 0o600) }
        }
        try await saved.recall()
    }

    private func path(_ key: HeadKey) -> SystemPath { Array("\(folder)/\(key)".utf8) }

    private func localKeys() async throws -> Set<HeadKey> {
        try await DataDirectory.files.run { [folder] in
            mkdir(folder, 0o700)
            let names = try FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY).names()
            return Set(names.compactMap { HeadKey(hex: String(decoding: $0, as: UTF8.self)) })
        }
    }
}
