import Glibc
import QuloudCore
import QuloudSystem

/// Tells the file system in a store's place from an empty mount point, and from another disk on the same mount point.
///
/// | file system | id |
/// |---|---|
/// | ext4, btrfs, ZFS | from `statvfs`, which derives it from the UUID |
/// | XFS, exFAT, FAT, NTFS | the UUID in udev's database; `statvfs` gives the device number, which the next disk reuses |
/// | those without udev | the attachment of the device, which lasts until it is unplugged |
/// | FUSE, NFS, SMB | the mount, which lasts until it is unmounted (Linux 6.8 and later) |
enum FileSystemID {
    /// Blocks. If `place` is gone, the nearest folder above it stands in.
    static func at(_ place: String) throws(Errno) -> String? {
        guard let folder = try DiskMedium.directory(place) else {
            guard let slash = place.lastIndex(of: "/"), place != "/" else { return nil }
            return try at(slash == place.startIndex ? "/" : String(place[..<slash]))
        }
        guard let mount = BlockDisk.mount(holding: place), let id = try id(of: folder, on: mount) else { return nil }
        // A bind mount shares its file system with the folder that it hides.
        return "\(id) on \(String(decoding: mount.folder, as: UTF8.self))/"
    }

    private static func id(of folder: FileDescriptor, on mount: MountTable.Mount) throws(Errno) -> String? {
        if [.ext4, .btrfs, .zfs].contains(try FileSystemKind(of: folder)) {
            let id = try folder.fileSystemID()
            if id != 0 { return "fsid \(String(id, radix: 16))" }
        }
        if let uuid = uuid(ofDevice: try folder.status().device) { return "uuid \(uuid)" }
        guard let boot = lines(of: "/proc/sys/kernel/random/boot_id").first else { return nil }
        if let attachment = BlockDisk.attachment(of: mount.source) {
            return "boot \(boot) \(mount.source) \(attachment)"
        }
        return folder.uniqueMountID().map { "boot \(boot) mount \($0)" }
    }

    private static func uuid(ofDevice device: UInt64) -> String? {
        let (major, minor) = FileStatus.numbers(ofDevice: device)
        return UdevRecord(ofDevice: "\(major):\(minor)").volume.uuid
    }

    private static func lines(of path: String) -> [Substring] {
        let bytes = try? FileDescriptor.open(Array(path.utf8), O_RDONLY).readToEnd(sizeMax: 1 << 16)
        return String(decoding: bytes ?? [], as: UTF8.self).split(separator: "\n")
    }
}
