import Glibc
import QuloudCore
import QuloudFiles
import QuloudPage
import QuloudSystem

/// The disks of this machine, for the disk picker.
enum MachineDisks {
    private static let pool = BlockingPool(label: "quloud.page.disks", width: 2)
    /// Network file systems are left out, because asking one may hang. Their paths can be typed.
    private static let types: Set<String> = [
        "ext2", "ext3", "ext4", "xfs", "btrfs", "zfs", "f2fs", "bcachefs", "exfat", "vfat", "ntfs", "ntfs3", "fuseblk",
        "fuse.mergerfs",
    ]
    private static let systemFolders: Set<Substring> = [
        "boot", "dev", "efi", "etc", "proc", "root", "run", "snap", "sys", "tmp", "usr", "var",
    ]

    /// The emptiest first, and the system's last. A disk that does not respond is left out.
    static func all() async -> [DiskReport] {
        let (points, systemDevice) = await pool.run {
            (
                MountTable.read().filter { types.contains($0.type) }.sorted { $0.folder.count < $1.folder.count },
                device(of: "/")
            )
        }
        var system = await examine("/srv", type: points.first { $0.folder.count <= 1 }?.type ?? "")
        system?.report.isSystem = (try? await DiskMedium("/srv").glance { BlockDisk.isSame("/srv", "/") }) == true
        var seen = Set([systemDevice, system?.device].compactMap(\.self))
        var reports = system.map { [$0.report] } ?? []
        for point in points {
            guard let path = String(validating: point.folder, as: UTF8.self),
                let top = path.split(separator: "/").first, !systemFolders.contains(top),
                let disk = await examine(path, type: point.type), seen.insert(disk.device).inserted
            else { continue }
            reports.append(disk.report)
        }
        return reports.sorted { ($0.isSystem ? 1 : 0, -$0.freeBytes) < ($1.isSystem ? 1 : 0, -$1.freeBytes) }
    }

    private static func device(of path: String) -> UInt64? {
        try? FileDescriptor.open(Array(path.utf8), O_RDONLY | O_DIRECTORY).status().device
    }

    /// On the disk's own thread, because a local disk can hang too.
    private static func examine(_ path: String, type: String) async -> (report: DiskReport, device: UInt64)? {
        try? await DiskMedium(path).glance {
            guard let folder = try? FileDescriptor.open(Array(path.utf8), O_RDONLY | O_DIRECTORY),
                let device = try? folder.status().device, let room = try? folder.room()
            else { return nil }
            var report = DiskReport(path: path, fileSystem: type, freeBytes: room.free, totalBytes: room.total)
            report.suitsFriends = (try? FileSystemKind.detect(at: Array(path.utf8)))?.unsafeForIndex == nil
            return (report, device)
        }
    }

    /// Of the disk on which the folder is, or would be. It blocks.
    static func room(at path: String) -> (free: Int64, total: Int64)? {
        var folder = SystemPath.normalised(Array(path.utf8))
        while !folder.isEmpty, !FileAccess.exists(String(decoding: folder, as: UTF8.self)) {
            folder = Array(folder[..<(folder.lastIndex(of: UInt8(ascii: "/")) ?? 0)])
        }
        return try? FileDescriptor.open(folder.isEmpty ? [UInt8(ascii: "/")] : folder, O_RDONLY | O_DIRECTORY).room()
    }

    /// Refuses to offer friends more than there is.
    static func requireCapacity(_ capacity: Int, within available: Int64?, _ what: String) throws(Failure) {
        guard let available, capacity > available else { return }
        throw Failure(
            .usage,
            "you offer other members \(Wording.bytes(capacity)), but the disk \(what) \(Wording.bytes(available))",
            hint: "offer less, or choose another disk")
    }
}
