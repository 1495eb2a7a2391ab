import QuloudCore
import QuloudCrypto
import QuloudSystem
import Synchronization

/// Counts what happens to a store's place without touching its disk: this process's calls, and the changes that the
/// kernel reports.
final class DiskActivity: Sendable {
    private struct Watch {
        let folders: FolderWatch
        let devices: [UInt64?]
    }

    private struct State {
        /// A command never asks for a stamp, and so needs no watch.
        var isWanted = false
        /// Nil after a change, since the path may then lead to other folders.
        var watch: Watch?
        var changes = 0
        var mountsReadAt = Duration.zero
    }

    private let folders: [SystemPath]
    private let store: SystemPath?
    private let watchdog: DiskWatchdog
    private let state = Mutex(State())

    private static let pool = BlockingPool(label: "quloud.disk.activity", width: 1)
    private static let mountsReadEvery: Duration = .seconds(10)

    /// - Parameter store: one of the folders, in which deleted packs and catalog heads count too.
    init(of folders: [SystemPath], store: SystemPath? = nil, under watchdog: DiskWatchdog) {
        self.store = store
        self.folders = folders
        self.watchdog = watchdog
    }

    /// As `SleepingDisk.activityStamp`. After a change, every stamp differs until `watch` has been called.
    func stamp() async -> Int {
        await Self.pool.run { [self] in countChanges() + watchdog.uses }
    }

    /// As `WatchedDisk.changeStamp`.
    func changeStamp() async -> Int {
        await Self.pool.run { [self] in countChanges() }
    }

    /// Call it before looking at the disk, so that no later change is missed. Blocks.
    func watch() {
        guard state.withLock({ $0.isWanted && $0.watch == nil }) else { return }
        let folders = FolderWatch(folders)
        if let store, FileAccess.exists(store.text) {
            for name in (0...UInt8.max).map({ Hex.encode([$0]) }) + ["heads"] {
                folders.watchDeletions(in: store + Array("/\(name)".utf8))
                watchdog.noteProgress(of: .look)
            }
        }
        let watch = Watch(folders: folders, devices: Self.devices(under: folders))
        state.withLock { $0.watch = $0.watch ?? watch }
    }

    private func countChanges() -> Int {
        let now = SystemTime().uptime
        return state.withLock { state in
            state.isWanted = true
            let readsMounts = now - state.mountsReadAt >= Self.mountsReadEvery
            if readsMounts { state.mountsReadAt = now }
            if let watch = state.watch, !watch.folders.hasChanged(readsMounts: readsMounts),
                watch.devices == Self.devices(under: watch.folders)
            {
                return state.changes
            }
            state.watch = nil
            state.changes += 1
            return state.changes
        }
    }

    /// A disk that is pulled out stays mounted.
    private static func devices(under folders: FolderWatch) -> [UInt64?] {
        folders.sources.map { BlockDisk.isAttached($0) ? BlockDisk.attachment(of: $0) ?? 0 : nil }
    }
}
