import Glibc
import QuloudCore
import QuloudCrypto
import QuloudSystem
import Synchronization

/// Copies of the heads that an index keeps, a file each, for when the index is lost: a head is all that leads from an owner's words to
/// its chunks, and its owner may be lost, too. The index decides; the copies are only looked at by `recall`.
package final class SavedHeads: HeadStore {
    private let heads: any HeadStore
    private let folder: SystemPath
    private let pool: BlockingPool
    private let saves = Atomic(0)
    /// Files whose heads the index has let go are removed once for so many that are written.
    private static let savesPerSweep = 256
    private static let sizeMax = 1 << 20

    /// - Parameter runner: see `BlockingPool`.
    package init(_ heads: any HeadStore, in folder: String, runner: BlockingPool.Runner? = nil) {
        self.heads = heads
        self.folder = Array(folder.utf8)
        pool = BlockingPool(label: "quloud.heads", width: 1, runner: runner)
    }

    package func head(for key: HeadKey) async throws(ChunkIndexError) -> [UInt8]? { try await heads.head(for: key) }

    /// Of these there are no copies.
    package func earlierHeads(for key: HeadKey) async throws(ChunkIndexError) -> [[UInt8]] {
        try await heads.earlierHeads(for: key)
    }

    package func keep(
        _ record: [UInt8], for key: HeadKey, vouchedBy holdings: [Voucher], replacing old: [UInt8]?,
        at moment: Timestamp
    ) async throws(ChunkIndexError) -> Bool {
        guard try await heads.keep(record, for: key, vouchedBy: holdings, replacing: old, at: moment) else {
            return false
        }
        let saved = SavedHead(vouchers: holdings, record: record)
        do {
            try await pool.run { [folder] in
                mkdir(folder.map { CChar(bitPattern: $0) } + [0], 0o700)
                try AtomicFile.write(saved.bytes, to: Self.path(key, in: folder), permissions: 0o600)
            }
        } catch {
            throw .failed("cannot save a catalog head: \(error)")
        }
        if saves.add(1, ordering: .relaxed).newValue % Self.savesPerSweep == 0 { try await sweep() }
        return true
    }

    /// Brings back heads that the index does not have, if a holding that vouches for them is here.
    package func recall() async throws(ChunkIndexError) {
        for case (let key, let saved?) in await all() where try await heads.head(for: key) == nil {
            _ = try await heads.keep(
                saved.record, for: key, vouchedBy: saved.vouchers, replacing: nil, at: SystemTime().now)
        }
    }

    /// Those that are whole.
    package func saved() async -> [SavedHead] { await all().compactMap(\.1) }

    /// The paths of the files that could not bring a head back.
    package func damagedFiles() async -> [String] {
        await all().filter { $0.1 == nil }.map { String(decoding: Self.path($0.0, in: folder), as: UTF8.self) }
    }

    private func sweep() async throws(ChunkIndexError) {
        for (key, _) in await all() where try await heads.head(for: key) == nil {
            await pool.run { [folder] in _ = try? AtomicFile.remove(Self.path(key, in: folder)) }
        }
    }

    /// With nil for a file that is damaged.
    private func all() async -> [(HeadKey, SavedHead?)] {
        await pool.run { [folder] in
            guard let directory = try? FileDescriptor.open(folder, O_RDONLY | O_DIRECTORY),
                let names = try? directory.names()
            else { return [] }
            return names.compactMap { name in
                guard let key = HeadKey(hex: String(decoding: name, as: UTF8.self)) else { return nil }
                let bytes = try? AtomicFile.read(Self.path(key, in: folder), sizeMax: Self.sizeMax)
                guard let saved = bytes.flatMap(SavedHead.init), (try? CatalogHead.verified(saved.record))?.key == key
                else {
                    return (key, nil)
                }
                return (key, saved)
            }
        }
    }

    private static func path(_ key: HeadKey, in folder: SystemPath) -> SystemPath {
        folder + [UInt8(ascii: "/")] + Array(key.description.utf8)
    }
}
