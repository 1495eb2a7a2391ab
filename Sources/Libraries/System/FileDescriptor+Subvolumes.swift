import Glibc

/// btrfs subvolumes, by the ioctls of linux/btrfs.h. Both take 4,096 bytes that end in a name.
extension FileDescriptor {
    /// The inode number of every subvolume's top folder.
    package static let subvolumeInode: UInt64 = 256

    /// Makes a read-only snapshot of the subvolume `source` in this directory.
    package func makeSnapshot(of source: FileDescriptor, as name: [UInt8]) throws(Errno) {
        defer { withExtendedLifetime(source) {} }
        var arguments = [UInt8](repeating: 0, count: 4096)
        withUnsafeBytes(of: Int64(source.number)) { arguments.replaceSubrange(0..<8, with: $0) }
        let readOnly: UInt64 = 2
        withUnsafeBytes(of: readOnly) { arguments.replaceSubrange(16..<24, with: $0) }
        arguments.replaceSubrange(56..<56 + name.count, with: name)
        try control("make a btrfs snapshot", 0x5000_9417, &arguments)
    }

    package func removeSubvolume(_ name: [UInt8]) throws(Errno) {
        var arguments = [UInt8](repeating: 0, count: 4096)
        arguments.replaceSubrange(8..<8 + name.count, with: name)
        try control("remove a btrfs snapshot", 0x5000_940F, &arguments)
    }

    private func control(_ operation: String, _ request: UInt, _ arguments: inout [UInt8]) throws(Errno) {
        try retrying(operation) {
            arguments.withUnsafeMutableBytes { buffer in buffer.baseAddress.map { Int(ioctl(number, request, $0)) } ?? 0
            }
        }
    }
}
