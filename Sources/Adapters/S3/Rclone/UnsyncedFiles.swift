/// The files that a server may have had only in memory. rclone cannot have it sync, and a power cut that falls into a
/// pause between requests goes unnoticed. It takes the last files before that pause, so a few of them are enough to tell.
struct UnsyncedFiles: Sendable {
    struct File: Sendable, Equatable {
        let key: String
        let size: Int
        /// The uptime at which it was confirmed.
        let writtenAt: Duration
    }

    /// No server starts again in less.
    private static let pause: Duration = .seconds(10)
    /// Twice as long as Linux keeps a write in memory.
    private static let syncedAfter: Duration = .seconds(60)
    private static let perPause = 8
    private static let countMax = 128

    private var files: [File] = []
    /// How many of them were written since the last pause.
    private var sincePause = 0

    mutating func add(_ file: File) {
        forget(file.key)
        if files.last.map({ file.writtenAt - $0.writtenAt >= Self.pause }) ?? true { sincePause = 0 }
        files.append(file)
        sincePause += 1
        if sincePause > Self.perPause { forget(files[files.count - sincePause].key) }
        if files.count > Self.countMax { forget(files[0].key) }
    }

    mutating func forget(_ key: String) {
        guard let index = files.firstIndex(where: { $0.key == key }) else { return }
        if index >= files.count - sincePause { sincePause -= 1 }
        files.remove(at: index)
    }

    /// Those that are on the server's disk by now, or lost.
    func due(at uptime: Duration) -> [File] { files.filter { uptime - $0.writtenAt >= Self.syncedAfter } }

    /// False if it has been deleted or replaced meanwhile.
    mutating func settle(_ file: File) -> Bool {
        guard files.contains(file) else { return false }
        forget(file.key)
        return true
    }
}
