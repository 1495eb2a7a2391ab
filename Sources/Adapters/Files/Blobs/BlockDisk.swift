import Glibc
import QuloudSystem

/// What the kernel tells about the disk under a folder. Every call blocks.
package enum BlockDisk {
    /// Whether the two folders would be lost with one disk.
    package static func isSame(_ first: String, _ second: String) -> Bool {
        guard let (one, other) = both(first, second, mount(holding:)) else { return false }
        if one.id == other.id { return true }
        if let (pool, otherPool) = both(one, other, \.zfsPool) { return pool == otherPool }
        if let (disks, others) = both(one.source, other.source, disks(under:)) {
            return !disks.isDisjoint(with: others)
        }
        return one.source == other.source && one.source.hasPrefix("/dev/")
    }

    /// The disks of a device, looking through LVM and encryption. A RAID array counts as one disk.
    private static func disks(under source: String) -> Set<String>? {
        let device = source.hasPrefix("/dev/") ? resolved(source) ?? source : source
        guard let disk = disk(of: device) else { return nil }
        guard device.hasPrefix("/dev/dm-"),
            let parts = try? FileDescriptor.open(Array("\(disk)/slaves".utf8), O_RDONLY | O_DIRECTORY).names(),
            !parts.isEmpty
        else { return [disk] }
        return Set(parts.flatMap { disks(under: "/dev/" + String(decoding: $0, as: UTF8.self)) ?? [] })
    }

    /// The mount point that a folder depends on, if nothing is mounted there: one from the file system table, or an empty
    /// folder where disks usually go.
    package static func unmountedPoint(above folder: String) -> String? {
        guard let path = resolved(folder), let mount = mount(holding: path) else { return nil }
        let table = (try? AtomicFile.read(Array("/etc/fstab".utf8), sizeMax: 1 << 20)) ?? []
        let points = MountTable.parse(tidy(table)).map { String(decoding: $0.folder, as: UTF8.self) }
        let missing = points.first { $0.utf8.count > max(mount.folder.count, 1) && (path + "/").hasPrefix($0 + "/") }
        if let missing { return missing }
        let names = path.split(separator: "/")
        let isUsual = names.first == "mnt" && names.count <= 2 || names.first == "media" && names.count <= 3
        let isEmpty = (try? FileDescriptor.open(Array(path.utf8), O_RDONLY | O_DIRECTORY).names())?.isEmpty == true
        return isUsual && isEmpty && mount.folder.isEmpty ? path : nil
    }

    /// Whether the folder is on a device that the kernel no longer has.
    static func hasVanished(under folder: String) -> Bool {
        guard let source = MountTable.mount(holding: Array(folder.utf8))?.source, source.hasPrefix("/dev/"),
            !source.dropFirst(5).contains("/"), access("/sys/class/block", F_OK) == 0
        else { return false }
        return disk(of: source) == nil
    }

    /// Whether the kernel has a device such as "/dev/sda1".
    static func isAttached(_ source: String) -> Bool { disk(of: source) != nil }

    /// Changes whenever a medium is attached, even as the same device; nil before Linux 5.15.
    static func attachment(of source: String) -> UInt64? {
        guard let disk = disk(of: source),
            let text = try? AtomicFile.read(Array("\(disk)/diskseq".utf8), sizeMax: 1 << 16)
        else { return nil }
        return UInt64(String(decoding: text.prefix { $0 != UInt8(ascii: "\n") }, as: UTF8.self))
    }

    /// The reads and writes that a device such as "/dev/sda1" has completed, in sectors: any program's `sync` counts as
    /// a write request, even on a frozen file system.
    static func completedRequests(of source: String) -> DiskWatchdog.Requests? {
        guard source.hasPrefix("/dev/"), let name = (resolved(source) ?? source).split(separator: "/").last,
            let text = try? AtomicFile.read(Array("/sys/class/block/\(name)/stat".utf8), sizeMax: 1 << 16)
        else { return nil }
        let fields = String(decoding: text, as: UTF8.self).split(whereSeparator: \.isWhitespace).compactMap {
            UInt64($0)
        }
        return fields.count > 6 ? DiskWatchdog.Requests(reads: fields[2], writes: fields[6]) : nil
    }

    static func mount(holding folder: String) -> MountTable.Mount? {
        resolved(folder).flatMap { MountTable.mount(holding: Array($0.utf8)) }
    }

    /// The whole disk, for a partition.
    private static func disk(of source: String) -> String? {
        guard source.hasPrefix("/dev/"), let device = resolved("/sys/class/block/\(source.dropFirst(5))") else {
            return nil
        }
        return access(device + "/partition", F_OK) == 0 ? resolved(device + "/..") : device
    }

    /// Without comments, and with spaces for tabs.
    private static func tidy(_ table: [UInt8]) -> [UInt8] {
        let lines = table.split(separator: UInt8(ascii: "\n")).map { $0.prefix { $0 != UInt8(ascii: "#") } }
        return lines.joined(separator: [UInt8(ascii: "\n")]).map { $0 == UInt8(ascii: "\t") ? UInt8(ascii: " ") : $0 }
    }

    static func resolved(_ path: String) -> String? {
        guard let real = realpath(path, nil) else { return nil }
        defer { free(real) }
        return String(cString: real)
    }

    private static func both<Key, Value>(_ first: Key, _ second: Key, _ find: (Key) -> Value?) -> (Value, Value)? {
        guard let one = find(first), let other = find(second) else { return nil }
        return (one, other)
    }
}
