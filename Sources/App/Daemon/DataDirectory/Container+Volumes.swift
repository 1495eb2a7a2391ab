import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudSystem
import Synchronization

extension Container {
    /// The node's folders without links. Every status needs them, and resolving one may wake its disk.
    private static let realFolders = Mutex<[String: String]>([:])

    /// Engines name a container after its id.
    static func isGenerated(name: String) -> Bool { name.utf8.count == 12 && name.allSatisfy(\.isHexDigit) }

    /// The node's folders that end with the container; nil if there are none.
    static func foldersOutsideVolumes(_ configuration: Configuration) -> [String]? {
        guard isHere else { return nil }
        let directory = configuration.directory
        let blobs = directory.blobs(configuration.holder)
        var folders = [directory.path] + (blobs.hasPrefix(directory.path + "/") ? [] : [blobs])
        if Environment.all()["QULOUD_CONFIG"] == nil { folders.append("/etc/quloud") }
        let outside = folders.filter { !isOnVolume(rememberingRealPath(of: $0)) }
        return outside.isEmpty ? nil : outside
    }

    /// Whether what is in this folder would be lost with the container.
    package static func wouldLose(_ folder: String) -> Bool { isHere && !isOnVolume(realPath(of: folder) ?? folder) }

    @Sendable static func restoreAdvice(for target: RawText, hasFailed: Bool) -> String? {
        guard target == "/" else {
            let text = "\(target) is not on a volume: replacing the container deletes what was restored there"
            return wouldLose(target.text) ? text : nil
        }
        return isHere && hasFailed ? "to restore a mounted folder in place, mount it without :ro" : nil
    }

    private static func rememberingRealPath(of folder: String) -> String {
        let path = realFolders.withLock { $0[folder] } ?? realPath(of: folder)
        realFolders.withLock { $0[folder] = path }
        return path ?? folder
    }

    private static func realPath(of folder: String) -> String? {
        let resolved = realpath(folder, nil)
        defer { free(resolved) }
        return resolved.map { String(cString: $0) }
    }

    /// - Parameter path: without links.
    private static func isOnVolume(_ path: String) -> Bool {
        guard let mount = MountTable.mount(holding: Array(path.utf8)) else { return true }
        return !mount.folder.isEmpty && mount.source != "tmpfs"
    }
}
