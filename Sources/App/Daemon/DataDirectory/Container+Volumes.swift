import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudSystem

extension Container {
    /// Engines name a container after its id.
    static func isGenerated(name: String) -> Bool { name.utf8.count == 12 && name.allSatisfy(\.isHexDigit) }

    /// The node's folders that end with the container; nil if there are none.
    static func foldersOutsideVolumes(_ configuration: Configuration) -> [String]? {
        guard isHere else { return nil }
        let directory = configuration.directory
        let blobs = directory.blobs(configuration.holder)
        var folders = [directory.path] + (blobs.hasPrefix(directory.path + "/") ? [] : [blobs])
        if Environment.all()["QULOUD_CONFIG"] == nil { folders.append("/etc/quloud") }
        let outside = folders.filter { !isOnVolume($0) }
        return outside.isEmpty ? nil : outside
    }

    /// Whether what is in this folder would be lost with the container.
    package static func wouldLose(_ folder: String) -> Bool { isHere && !isOnVolume(folder) }

    @Sendable static func restoreAdvice(for target: RawText, hasFailed: Bool) -> String? {
        guard target == "/" else {
            let text = "\(target) is not on a volume: replacing the container deletes what was restored there"
            return wouldLose(target.text) ? text : nil
        }
        return isHere && hasFailed ? "to restore a mounted folder in place, mount it without :ro" : nil
    }

    private static func isOnVolume(_ folder: String) -> Bool {
        let resolved = realpath(folder, nil)
        defer { free(resolved) }
        let path = resolved.map { String(cString: $0) } ?? folder
        guard let mount = MountTable.mount(holding: Array(path.utf8)) else { return true }
        return !mount.folder.isEmpty && mount.source != "tmpfs"
    }
}
