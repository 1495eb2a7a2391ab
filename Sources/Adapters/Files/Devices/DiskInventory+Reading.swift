import Glibc
import QuloudCore
import QuloudSystem

/// From sysfs and udev's database, because the service may not open a device. No disk is touched, or woken.
extension DiskInventory {
    private static let folder = "/sys/class/block"
    /// EFI system partitions, in a GPT and an MBR.
    private static let firmwareTypes: Set = ["c12a7328-f81f-11d2-ba4b-00a0c93ec93b", "0xef"]

    /// Blocks.
    package static func read() -> DiskInventory {
        let mounts = MountTable.mounts()
        let swaps = text(of: "/proc/swaps").split(separator: "\n").map { $0.prefix { !$0.isWhitespace } }
        let devices = names(in: folder).sorted().compactMap { name -> Device? in
            guard let sectors = Int64(line(of: "\(folder)/\(name)/size")), (1..<1 << 53).contains(sectors) else {
                return nil
            }
            let number = line(of: "\(folder)/\(name)/dev")
            var device = Device(name, on: disks(under: name))
            device.bytes = sectors * 512
            device.describe(from: UdevRecord(ofDevice: number))
            device.isSwap = swaps.contains(device.path[...])
            // btrfs and FUSE give their mounts a device number of their own.
            let sources = [device.path, "/dev/mapper/" + line(of: "\(folder)/\(name)/dm/name")]
            device.mountPoints = mounts.filter { $0.device == number || sources.contains($0.source) }.map {
                $0.folder.isEmpty ? "/" : String(decoding: $0.folder, as: UTF8.self)
            }
            return device
        }
        return DiskInventory(devices)
    }

    /// The kernel's name of a device node, or of a link to one; nil for anything else.
    package static func name(ofDevice path: String) -> String? {
        var status = stat()
        guard stat(path, &status) == 0, status.st_mode & S_IFMT == S_IFBLK else { return nil }
        let (major, minor) = FileStatus.numbers(ofDevice: UInt64(status.st_rdev))
        return BlockDisk.resolved("/sys/dev/block/\(major):\(minor)").flatMap(lastName)
    }

    /// Looks through partitions, LVM, encryption and RAID.
    private static func disks(under name: String) -> Set<String> {
        if FileAccess.exists("\(folder)/\(name)/partition"),
            let whole = BlockDisk.resolved("\(folder)/\(name)/..").flatMap(lastName)
        {
            return disks(under: whole)
        }
        let parts = names(in: "\(folder)/\(name)/slaves")
        return parts.isEmpty ? [name] : Set(parts.flatMap(disks(under:)))
    }

    private static func lastName(of path: String) -> String? { path.split(separator: "/").last.map(String.init) }

    private static func names(in path: String) -> [String] {
        let names = try? FileDescriptor.open(Array(path.utf8), O_RDONLY | O_DIRECTORY).names()
        return (names ?? []).map { String(decoding: $0, as: UTF8.self) }
    }

    private static func line(of path: String) -> String { String(text(of: path).prefix { $0 != "\n" }) }

    private static func text(of path: String) -> String {
        String(decoding: (try? AtomicFile.read(Array(path.utf8), sizeMax: 1 << 16)) ?? [], as: UTF8.self)
    }

    fileprivate static func isFirmware(_ record: UdevRecord) -> Bool {
        firmwareTypes.contains(record["ID_PART_ENTRY_TYPE"])
    }
}

extension DiskInventory.Device {
    fileprivate mutating func describe(from record: UdevRecord) {
        (isProbed, isFirmware) = (!record.text.isEmpty, DiskInventory.isFirmware(record))
        (fileSystem, volume, model) = (record["ID_FS_TYPE"], record.volume, record.decoded("ID_MODEL_ENC"))
    }
}
