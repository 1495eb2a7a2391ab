import Glibc
import QuloudSystem

/// What is different in Quloud's container image.
package enum Container {
    /// The image has this file. The engines' own markers are also found where a container is used like a machine.
    package static let isHere = FileAccess.exists("/etc/quloud-image")

    /// Engines name a container after its id.
    static func isGenerated(name: String) -> Bool { name.utf8.count == 12 && name.allSatisfy(\.isHexDigit) }

    /// The node's folders that end with the container; nil if there are none.
    static func foldersOutsideVolumes(_ configuration: Configuration) -> [String]? {
        guard isHere else { return nil }
        let directory = DataDirectory(path: configuration.node.dataDirectory)
        let blobs = directory.blobs(configuration.holder)
        var folders = [directory.path] + (blobs.hasPrefix(directory.path + "/") ? [] : [blobs])
        if Environment.all()["QULOUD_CONFIG"] == nil { folders.append("/etc/quloud") }
        let outside = folders.filter { !isOnVolume($0) }
        return outside.isEmpty ? nil : outside
    }

    /// Whether what is in this folder would be lost with the container.
    package static func wouldLose(_ folder: String) -> Bool { isHere && !isOnVolume(folder) }

    private static func isOnVolume(_ folder: String) -> Bool {
        let resolved = realpath(folder, nil)
        defer { free(resolved) }
        let path = resolved.map { String(cString: $0) } ?? folder
        guard let mount = MountTable.mount(holding: Array(path.utf8)) else { return true }
        return !mount.folder.isEmpty && mount.source != "tmpfs"
    }
}
