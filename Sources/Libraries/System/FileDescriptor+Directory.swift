import CSystem
import Glibc

/// What can be done to names in an open directory. None of it follows a symbolic link.
extension FileDescriptor {
    /// A name in a directory.
    package struct ListedName: Sendable {
        package let bytes: [UInt8]
        /// nil where the file system does not tell.
        package let isDirectory: Bool?
    }

    /// Names in this directory without `.` and `..`, in no order.
    package func names() throws(Errno) -> [[UInt8]] {
        let (names, failure) = try listedNames()
        if let failure { throw failure }
        return names.map(\.bytes)
    }

    /// The same with what the directory itself says of their kinds, and why there may be more of them.
    package func listedNames() throws(Errno) -> (names: [ListedName], failure: Errno?) {
        var names: [ListedName] = []
        let failure = try list { names.append($0) }
        return (names, failure)
    }

    /// Hands over the names one by one, so that a folder of millions takes no memory.
    package func forEachName(_ take: ([UInt8]) -> Void) throws(Errno) {
        if let failure = try list({ take($0.bytes) }) { throw failure }
    }

    /// The same with their kinds. Returns why there may be more names.
    package func list(_ take: (ListedName) -> Void) throws(Errno) -> Errno? {
        let copy = Int32(try retrying("read the folder") { Int(quloud_open_reading(number, ".", O_DIRECTORY)) })
        guard let stream = fdopendir(copy) else {
            let code = errno
            _ = Glibc.close(copy)
            throw Errno(code, "read the folder")
        }
        defer { closedir(stream) }
        while true {
            errno = 0
            guard let entry = readdir(stream) else {
                return errno == 0 ? nil : Errno(errno, "read the folder")
            }
            let name = Self.name(of: entry)
            let dot = UInt8(ascii: ".")
            guard name != [dot], name != [dot, dot] else { continue }
            let kind = Int(entry.pointee.d_type)
            take(ListedName(bytes: name, isDirectory: kind == Int(DT_UNKNOWN) ? nil : kind == Int(DT_DIR)))
        }
    }

    private static func name(of entry: UnsafeMutablePointer<dirent>) -> [UInt8] {
        // Taken from the entry's address, as names may be longer than the declared field.
        let offset = MemoryLayout<dirent>.offset(of: \.d_name) ?? 19
        let start = UnsafeRawPointer(entry).advanced(by: offset)
        let length = strlen(start.assumingMemoryBound(to: CChar.self))
        return [UInt8](UnsafeRawBufferPointer(start: start, count: length))
    }

    package func makeDirectory(_ name: [UInt8], mode: mode_t) throws(Errno) {
        try retrying("create the folder", name) { Int(mkdirat(number, $0, mode)) }
    }

    package func unlink(_ name: [UInt8]) throws(Errno) {
        try retrying("remove", name) { Int(unlinkat(number, $0, 0)) }
    }

    /// Removes an empty directory.
    package func removeDirectory(_ name: [UInt8]) throws(Errno) {
        try retrying("remove the folder", name) { Int(unlinkat(number, $0, AT_REMOVEDIR)) }
    }

    /// Removes a file, or a directory with all that is in it.
    package func remove(_ name: [UInt8]) throws(Errno) {
        do { try unlink(name) } catch {
            guard error.code == EISDIR else { throw error }
            try removeTree(name)
        }
    }

    /// Removes a directory with all that is in it, never through a link.
    package func removeTree(_ name: [UInt8]) throws(Errno) {
        let tree = try openForReading(name, O_DIRECTORY)
        for entry in try tree.names() { try tree.remove(entry) }
        try removeDirectory(name)
    }

    package func symlink(_ name: [UInt8], target: [UInt8]) throws(Errno) {
        let target = try cString(target, for: "create the link")
        try retrying("create the link", name) { Int(symlinkat(target, number, $0)) }
    }

    /// Makes a FIFO, socket or device file; `EPERM` where that is not permitted.
    package func makeSpecial(
        _ name: [UInt8], _ kind: FileStatus.Kind, mode: mode_t, major: UInt32 = 0, minor: UInt32 = 0
    ) throws(Errno) {
        try retrying("create the special file", name) {
            Int(quloud_make_special(number, $0, kind.bits | mode, major, minor))
        }
    }

    /// Where the symbolic link `name` points.
    package func target(of name: [UInt8]) throws(Errno) -> [UInt8] {
        var buffer = [CChar](repeating: 0, count: 4096)
        let count = try retrying("read the link", name) { readlinkat(number, $0, &buffer, buffer.count) }
        return buffer.prefix(count).map(UInt8.init(bitPattern:))
    }

    /// Gives an unnamed file a name in this directory; `EEXIST` when it is taken.
    package func link(unnamed file: FileDescriptor, as name: [UInt8]) throws(Errno) {
        defer { withExtendedLifetime(file) {} }
        let source = "/proc/self/fd/\(file.number)"
        try retrying("link the file", name) { Int(linkat(AT_FDCWD, source, number, $0, AT_SYMLINK_FOLLOW)) }
    }

    /// A second name for what `oldName` in `oldDirectory` names; `EEXIST` when it is taken.
    package func link(_ oldName: [UInt8], in oldDirectory: FileDescriptor, as name: [UInt8]) throws(Errno) {
        defer { withExtendedLifetime(oldDirectory) {} }
        let oldName = try cString(oldName, for: "link")
        try retrying("link", name) { Int(linkat(oldDirectory.number, oldName, number, $0, 0)) }
    }

    /// Moves `oldName` of `oldDirectory` here, over what has that name.
    package func rename(_ oldName: [UInt8], in oldDirectory: FileDescriptor, to name: [UInt8]) throws(Errno) {
        defer { withExtendedLifetime(oldDirectory) {} }
        let oldName = try cString(oldName, for: "rename")
        try retrying("rename", name) { Int(renameat(oldDirectory.number, oldName, number, $0)) }
    }

    /// Moves `oldName` of `oldDirectory` here; `EEXIST` when the name is taken.
    package func rename(new oldName: [UInt8], in oldDirectory: FileDescriptor, to name: [UInt8]) throws(Errno) {
        defer { withExtendedLifetime(oldDirectory) {} }
        let oldName = try cString(oldName, for: "rename")
        try retrying("rename", name) { Int(quloud_rename_new(oldDirectory.number, oldName, number, $0)) }
    }
}
