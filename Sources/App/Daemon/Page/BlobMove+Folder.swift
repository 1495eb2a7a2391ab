import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudSystem

extension BlobMove {
    /// Makes the folder for the friends' data on a disk.
    static func folder(on disk: String, _ configuration: Configuration) async throws -> String {
        try await StoreCheck.requireMounted(disk)
        let kind = await DataDirectory.files.run { try? FileSystemKind.detect(at: Array(disk.utf8)) }
        if let reason = kind?.unsafeForIndex, !configuration.holder.allowUnsafeFilesystem {
            throw Failure(
                .usage, "the file system of \(disk) is not safe for other members' data: \(reason)",
                hint: "choose a disk with ext4, XFS, btrfs or ZFS")
        }
        return try await configuration.directory.helper(isDaemon: true).claim("quloud-friends", on: disk)
    }
}
