import CSystem
import Glibc

/// What `stat(2)` tells of an entry.
package struct FileStatus: Sendable, Equatable {
    package enum Kind: Sendable, Equatable {
        case file
        case directory
        case symlink
        case fifo
        case socket
        case characterDevice
        case blockDevice
        case unknown
    }

    package let kind: Kind
    /// Permission bits with set-uid, set-gid and sticky: 12 bits.
    package let permissions: UInt16
    package let user: UInt32
    package let group: UInt32
    package let device: UInt64
    package let inode: UInt64
    package let links: UInt32
    /// Of the device that a device file stands for; otherwise 0.
    package let deviceMajor: UInt32
    package let deviceMinor: UInt32
    /// Bytes.
    package let size: Int64
    /// Bytes on the disk, without holes.
    package let allocated: Int64
    package let modifiedSeconds: Int64
    package let modifiedNanoseconds: UInt32
    package let changedSeconds: Int64
    package let changedNanoseconds: UInt32

    init(_ status: stat) {
        kind = Kind(mode: status.st_mode)
        permissions = UInt16(status.st_mode & 0o7777)
        user = status.st_uid
        group = status.st_gid
        device = UInt64(status.st_dev)
        inode = UInt64(status.st_ino)
        links = UInt32(clamping: status.st_nlink)
        let isDevice = kind == .characterDevice || kind == .blockDevice
        deviceMajor = isDevice ? quloud_device_major(UInt64(status.st_rdev)) : 0
        deviceMinor = isDevice ? quloud_device_minor(UInt64(status.st_rdev)) : 0
        size = Int64(status.st_size)
        allocated = Int64(status.st_blocks) &* 512
        modifiedSeconds = Int64(status.st_mtim.tv_sec)
        modifiedNanoseconds = UInt32(clamping: status.st_mtim.tv_nsec)
        changedSeconds = Int64(status.st_ctim.tv_sec)
        changedNanoseconds = UInt32(clamping: status.st_ctim.tv_nsec)
    }
}

extension FileStatus.Kind {
    /// Its bits in a mode.
    var bits: mode_t {
        switch self {
        case .file: S_IFREG
        case .directory: S_IFDIR
        case .symlink: S_IFLNK
        case .fifo: S_IFIFO
        case .socket: S_IFSOCK
        case .characterDevice: S_IFCHR
        case .blockDevice: S_IFBLK
        case .unknown: 0
        }
    }

    fileprivate init(mode: mode_t) {
        switch mode & S_IFMT {
        case S_IFREG: self = .file
        case S_IFDIR: self = .directory
        case S_IFLNK: self = .symlink
        case S_IFIFO: self = .fifo
        case S_IFSOCK: self = .socket
        case S_IFCHR: self = .characterDevice
        case S_IFBLK: self = .blockDevice
        default: self = .unknown
        }
    }
}

extension FileStatus {
    package static func numbers(ofDevice device: UInt64) -> (major: UInt32, minor: UInt32) {
        (quloud_device_major(device), quloud_device_minor(device))
    }
}

extension FileDescriptor {
    /// Of the open file itself.
    package func status() throws(Errno) -> FileStatus {
        var status = stat()
        try retrying("stat") { Int(fstat(number, &status)) }
        return FileStatus(status)
    }

    /// Of `name` in this directory; a symbolic link is not followed.
    package func status(of name: [UInt8]) throws(Errno) -> FileStatus {
        var status = stat()
        try retrying("stat", name) { Int(fstatat(number, $0, &status, AT_SYMLINK_NOFOLLOW)) }
        return FileStatus(status)
    }
}
