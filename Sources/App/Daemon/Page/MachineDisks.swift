import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudPage
import QuloudServices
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

    /// Best first, as a place for other things than backups: the emptiest, then the system's, then those for backups. A
    /// disk that does not respond is left out.
    static func all(for configuration: Configuration) async -> [DiskReport] {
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
        let uses = await pool.run { DiskUses(configuration) }
        for index in reports.indices { await uses.describe(&reports[index]) }
        return ordered(reports)
    }

    static func ordered(_ reports: [DiskReport]) -> [DiskReport] {
        func rank(_ disk: DiskReport) -> (Int, Int64) {
            (disk.isForBackups ? 2 : disk.isSystem ? 1 : 0, -disk.freeBytes)
        }
        return reports.sorted { rank($0) < rank($1) }
    }

    /// Empty where `stores add` cannot mount a disk.
    static func plugged(for directory: DataDirectory) async -> [PluggedDisk] {
        await pool.run {
            guard directory.path == ConfigurationPaths.machineDataDirectory, DiskMount.isAvailable else { return [] }
            let rule = MountRule(.read())
            return rule.offered.map { device in
                var disk = PluggedDisk(device: device.path, totalBytes: device.bytes, fileSystem: device.fileSystem)
                (disk.label, disk.uuid) = (device.volume.label, device.volume.uuid)
                disk.model = device.model.stripped.isEmpty ? nil : device.model.stripped
                disk.mountedOn = device.mountPoints.first
                disk.name = disk.mountedOn.flatMap(DiskMount.init(place:))?.store
                do { _ = try rule.choose(device, for: "usb") } catch {
                    disk.problem = .init(Failure(explaining: error))
                }
                return disk
            }
        }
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
