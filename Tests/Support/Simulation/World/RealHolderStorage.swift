import QuloudCore
import QuloudCrypto
import QuloudDaemon
import QuloudFiles
import QuloudHolder
import QuloudSQLite
import QuloudSystem
import QuloudTestKit
import Synchronization

/// A holder's disk with a real index and real blobs on it, opened as the daemon does.
final class RealHolderStorage: HolderStorage {
    private struct Opened: Sendable {
        let life: Int
        let index: IndexOpening.Opened
        let blobs: FileBlobStore
    }
    private static let volume = "blobs"
    private let disk: RealDisk
    private let executor: SimulatedExecutor
    private let runner: BlockingPool.Runner
    private let time: any TimeSource
    private let draw: SharedDraw
    private let totalBytes: Int64
    private let opened = Mutex<Opened?>(nil)

    init(_ disk: RealDisk, in world: World) {
        self.disk = disk
        executor = SimulatedExecutor(world.scheduler)
        runner = world.blockingRunner
        time = NodeClock(world.scheduler)
        draw = world.plot
        totalBytes = world.profile.diskBytes
    }

    func open() async throws -> HolderStores {
        let (folder, life) = try disk.start()
        let directory = DataDirectory(path: folder)
        let executor = executor
        let opening = IndexOpening(
            directory: directory, time: time,
            openIndex: { try await SQLiteChunkIndex.open(at: $0, executor: executor) }, log: { _ in })
        let found = try await opening.open()
        let index = found.index
        do {
            let blobs = try await StoreOpening(
                directory: directory, blobs: "\(folder)/\(Self.volume)", runner: runner
            ).open(for: index)
            guard disk.isLife(life) else { throw Crashed() }
            let heads = SavedHeads(index, in: directory.heads, runner: runner)
            opened.withLock { $0 = Opened(life: life, index: found, blobs: blobs) }
            var medium = HolderMedium(
                blobs: SizedBlobs(wrapped: blobs, disk: disk, totalBytes: totalBytes), heads: heads)
            medium.recallHeads = { try await heads.recall() }
            return HolderStores(
                opened: opening.storeIndex(found), index: index, heads: heads, medium: medium, witnessing: index)
        } catch {
            try? await index.close()
            throw error
        }
    }

    func failSoon() { disk.failSoon() }
    func crash() {
        disk.crash()
        opened.withLock { $0 = nil }
    }
    func set(_ trouble: DiskTrouble) { disk.set(trouble) }
    func setAway(_ isAway: Bool) { disk.setAway(isAway ? Self.volume : nil) }
    var strayFiles: [String] { disk.strayFiles }
    func rot(_ holding: Holding) async {
        disk.flipBit(of: Self.path(holding.place.pack)) { draw, size in
            min(Int(holding.place.offset) + draw.index(StoredBlob.size(forSealed: holding.size)), size - 1)
        }
    }
    func wipe() {
        opened.withLock { $0 = nil }
        disk.wipe()
    }

    /// It is gone, or the kind of a page in it is none.
    func loseIndex() {
        if draw({ $0.chance(0.5) }) {
            disk.lose(["index.sqlite", "index.sqlite-wal"])
        } else {
            disk.flipBit(of: "index.sqlite") { draw, size in
                let page = draw.index(size / 4096)
                return page > 0 ? page * 4096 : min(100, size - 1)
            }
        }
    }
    func isDegraded() async -> Bool {
        guard let opened = opened.withLock({ $0 }) else { return false }
        guard await opened.index.index.takesChanges else { return disk.isLife(opened.life) }
        do throws(BlobStoreError) {
            _ = try await opened.blobs.room()
            return false
        } catch {
            return error.kind == .degraded && disk.isLife(opened.life)
        }
    }
    func isDurable(_ holding: Holding) -> Bool {
        (disk.isDurable(Self.path(holding.place.pack)) || survivesInPack(holding))
            && (disk.isDurable("index.sqlite-wal") || survivesInIndex(holding))
    }

    /// Another batch may be writing to the same pack.
    private func survivesInPack(_ holding: Holding) -> Bool {
        let path = Self.path(holding.place.pack)
        func blob(in pack: [UInt8]?) -> ArraySlice<UInt8>? {
            pack?.dropFirst(Int(holding.place.offset)).prefix(holding.storedSize)
        }
        guard let written = blob(in: disk.bytes(path)), written.count == holding.storedSize else { return false }
        return disk.extremes.allSatisfy { blob(in: $0.bytes(path)) == written }
    }

    /// What a transaction that failed left in the log may come or go, as long as the row is there either way.
    private func survivesInIndex(_ holding: Holding) -> Bool {
        disk.extremes.allSatisfy { tree in
            (try? tree.layingOut(["index.sqlite", "index.sqlite-wal"]) { folder in
                let database = try Database.open(at: folder + "/index.sqlite", schema: .chunkIndex)
                return try database.first("SELECT 1 FROM entries WHERE chunk = ?", .blob(holding.chunk.value.bytes)) {
                    _ in true
                }
            }) == true
        }
    }

    private static func path(_ pack: PackID) -> String {
        let digits = pack.description
        return "blobs/\(digits.prefix(2))/\(digits)"
    }
}

/// The real disk's room is not the same in every run: the profile's is told instead.
private struct SizedBlobs: WrappedStore {
    let wrapped: any BlobStore
    let disk: RealDisk
    let totalBytes: Int64

    func room() async throws(BlobStoreError) -> DiskRoom {
        _ = try await wrapped.room()
        return DiskRoom(freeBytes: max(0, totalBytes - disk.tree.fileBytes), totalBytes: totalBytes)
    }
}

extension DiskTree {
    fileprivate var fileBytes: Int64 {
        nodes.values.reduce(0) { sum, node in
            if case .file(let bytes) = node.content { sum + Int64(bytes.count) } else { sum }
        }
    }
}
