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
        let volumes = candidates.compactMap(\.self).map { UdevRecord(ofDevice: $0).volume }
        return volumes.first { $0 != DiskVolume() } ?? DiskVolume()
    }

    private static func text(of path: String) -> String {
        String(decoding: (try? AtomicFile.read(Array(path.utf8), sizeMax: 1 << 16)) ?? [], as: UTF8.self)
    }
}
