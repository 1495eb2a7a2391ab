import Glibc
import QuloudCore
import QuloudSystem

extension BlockDisk {
    /// From udev's database, because a service may not open the device. Nothing is known without udev, as in a container.
    package static func volume(under folder: String) -> DiskVolume {
        guard let source = mount(holding: folder)?.source, source.hasPrefix("/dev/") else { return DiskVolume() }
        let name = (resolved(source) ?? source).dropFirst(5)
        let folderDevice = try? FileDescriptor.open(Array(folder.utf8), O_RDONLY | O_DIRECTORY).status().device
        // btrfs and FUSE give their files a device number of their own, and a sandbox hides the links in /dev/mapper.
        let candidates = [
            text(of: "/sys/class/block/\(name)/dev").split(separator: "\n").first.map(String.init),
            folderDevice.map { FileStatus.numbers(ofDevice: $0) }.map { "\($0.0):\($0.1)" },
        ]
        let volumes = candidates.compactMap(\.self).map { volume(inUdevRecord: text(of: "/run/udev/data/b\($0)")) }
        return volumes.first { $0 != DiskVolume() } ?? DiskVolume()
    }

    static func volume(inUdevRecord record: String) -> DiskVolume {
        func value(_ key: String) -> Substring {
            record.split(separator: "\n").first { $0.hasPrefix("E:\(key)=") }?.dropFirst(key.count + 3) ?? ""
        }
        // The plain key has underscores for spaces, and the encoded one has `\x20`.
        let parts = value("ID_FS_LABEL_ENC").split(separator: "\\x", omittingEmptySubsequences: false)
        let escaped = parts.dropFirst().flatMap { [UInt8($0.prefix(2), radix: 16) ?? 0] + $0.dropFirst(2).utf8 }
        let label = String(decoding: Array((parts.first ?? "").utf8) + escaped, as: UTF8.self)
        return DiskVolume(label: label.plain(sizeMax: 255), uuid: String(value("ID_FS_UUID")).plain(sizeMax: 255))
    }

    private static func text(of path: String) -> String {
        String(decoding: (try? AtomicFile.read(Array(path.utf8), sizeMax: 1 << 16)) ?? [], as: UTF8.self)
    }
}
