import CSystem
import Glibc

extension FileDescriptor {
    /// Magic number of the file system that holds this file, see `statfs(2)`.
    package func fileSystemMagic() throws(Errno) -> UInt64 {
        var magic: UInt64 = 0
        try retrying("query the file system") { Int(quloud_file_system_magic(number, &magic)) }
        return magic
    }

    /// The id that the file system gives itself, see `statvfs(3)`; 0 if it has none.
    package func fileSystemID() throws(Errno) -> UInt64 {
        var status = statvfs()
        try retrying("query the file system") { Int(fstatvfs(number, &status)) }
        return UInt64(status.f_fsid)
    }

    /// The id of the file's mount, which is not reused until the next boot; nil before Linux 6.8. See `statx(2)`.
    package func uniqueMountID() -> UInt64? {
        typealias Statx = @convention(c) (Int32, UnsafePointer<CChar>, Int32, UInt32, UnsafeMutableRawPointer) -> Int32
        // Glibc's module leaves out the GNU extensions.
        guard let symbol = dlsym(nil, "statx") else { return nil }
        let statx = unsafeBitCast(symbol, to: Statx.self)
        let emptyPath: Int32 = 0x1000
        let wanted: UInt32 = 0x4000
        // `struct statx` has 256 bytes on every architecture, with `stx_mask` at 0 and `stx_mnt_id` at 144.
        var words = [UInt64](repeating: 0, count: 32)
        let result = try? retrying("stat") { Int(statx(number, "", emptyPath, wanted, &words)) }
        let mask = words.withUnsafeBytes { $0.load(as: UInt32.self) }
        return result != nil && mask & wanted != 0 ? words[18] : nil
    }

    /// Cuts this descriptor off from its file but keeps its number, which a blocked call may still use. Later reads fail.
    package func disconnect() throws(Errno) {
        let nothing = try FileDescriptor.open([UInt8(ascii: "/")], Self.pathOnly)
        defer { withExtendedLifetime(nothing) {} }
        try retrying("close") { Int(quloud_replace_descriptor(number, nothing.number)) }
    }

    /// Bytes that this user may still write, and bytes in all.
    package func room() throws(Errno) -> (free: Int64, total: Int64) {
        var status = statvfs()
        try retrying("query the file system") { Int(fstatvfs(number, &status)) }
        func bytes(_ blocks: UInt) -> Int64 {
            let (product, overflow) = UInt64(blocks).multipliedReportingOverflow(by: UInt64(status.f_frsize))
            return overflow ? .max : Int64(clamping: product)
        }
        return (bytes(UInt(status.f_bavail)), bytes(UInt(status.f_blocks)))
    }

    /// Whether this user may make names in this directory.
    package var isWritable: Bool {
        get throws(Errno) {
            let code = withExtendedLifetime(self) { faccessat(number, ".", W_OK | X_OK, AT_EACCESS) == 0 ? 0 : errno }
            guard code != 0 else { return true }
            guard [EROFS, EACCES, EPERM].contains(code) else { throw Errno(code, "check the folder's permissions") }
            return false
        }
    }

    /// Makes everything durable that was written to this file system, by whomever.
    package func syncFileSystem() throws(Errno) {
        try retrying("sync the file system") { Int(quloud_sync_file_system(number)) }
    }
}

extension FileStatus {
    /// Of the device that holds the entry.
    package var deviceNumbers: (major: UInt32, minor: UInt32) {
        (quloud_device_major(device), quloud_device_minor(device))
    }
}

/// Bytes from the kernel's generator, or what it gave before it failed, which it does not once the system is up.
package func systemRandomBytes(_ count: Int) -> [UInt8] {
    [UInt8](unsafeUninitializedCapacity: max(0, count)) { buffer, filled in
        while filled < buffer.count {
            let rest = UnsafeMutableBufferPointer(rebasing: buffer[filled...])
            guard let got = try? retrying("getrandom", { quloud_random(rest.baseAddress, rest.count) }), got > 0 else {
                return
            }
            filled += got
        }
    }
}
