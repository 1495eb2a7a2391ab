import CSystem
import Glibc
import Synchronization

/// An open file or directory. Closed when released; `close` tells whether closing failed.
package final class FileDescriptor: Sendable {
    package let number: Int32
    private let isOpen = Atomic(true)

    /// Takes over `number`.
    package init(_ number: Int32) { self.number = number }

    deinit {
        if isOpen.load(ordering: .relaxed) { _ = Glibc.close(number) }
    }

    /// Some file systems report a failed write only here. The number must not be used afterwards.
    package func close() throws(Errno) {
        guard isOpen.exchange(false, ordering: .relaxed) else { return }
        // Never retried: the number is free again even when the call was interrupted.
        guard Glibc.close(number) == 0 || errno == EINTR else { throw Errno(errno, "close") }
    }
}

// MARK: - Calling the system

/// These hide the functions of the same names from the methods of a descriptor. Swift may release an object once nothing of
/// it is used any more, and the system's use of the number is none that it sees.
extension FileDescriptor {
    /// Calls again when interrupted. The descriptor stays open until the call returns.
    @discardableResult
    func retrying(_ operation: String, _ call: () -> Int) throws(Errno) -> Int {
        defer { withExtendedLifetime(self) {} }
        return try QuloudSystem.retrying(operation, call)
    }

    /// The same with a path or a name, which are raw bytes.
    @discardableResult
    func retrying(
        _ operation: String, _ path: [UInt8], _ call: (UnsafePointer<CChar>) -> Int
    ) throws(Errno) -> Int {
        defer { withExtendedLifetime(self) {} }
        return try QuloudSystem.retrying(operation, path, call)
    }
}

// MARK: - Opening

extension FileDescriptor {
    /// Opens `path`, close-on-exec. `flags` and `mode` are those of `open(2)`.
    package static func open(_ path: [UInt8], _ flags: Int32, mode: mode_t = 0) throws(Errno) -> FileDescriptor {
        FileDescriptor(
            Int32(try QuloudSystem.retrying("open", path) { Int(Glibc.open($0, flags | O_CLOEXEC, mode)) }))
    }

    /// Opens `name` in this directory, close-on-exec.
    package func open(_ name: [UInt8], _ flags: Int32, mode: mode_t = 0) throws(Errno) -> FileDescriptor {
        FileDescriptor(Int32(try retrying("open", name) { Int(openat(number, $0, flags | O_CLOEXEC, mode)) }))
    }

    /// Opens `name` in this directory for reading. Follows no link (`ELOOP`), waits for no FIFO, and leaves the access
    /// time alone where permitted.
    package func openForReading(_ name: [UInt8], _ flags: Int32 = 0) throws(Errno) -> FileDescriptor {
        FileDescriptor(Int32(try retrying("open", name) { Int(quloud_open_reading(number, $0, flags)) }))
    }

    /// The same for an absolute path no part of which may be a symbolic link. It may be longer than the system takes at
    /// once.
    package static func openForReading(withoutLinks path: [UInt8], _ flags: Int32 = 0) throws(Errno) -> FileDescriptor {
        var rest = path[...]
        var folder: FileDescriptor?
        while rest.count >= Int(PATH_MAX) {
            // As many whole names as the system takes.
            guard let slash = rest.prefix(Int(PATH_MAX) - 1).lastIndex(of: UInt8(ascii: "/")), slash > rest.startIndex
            else { throw Errno(ENAMETOOLONG, "open") }
            folder = try open(rest[..<slash], in: folder, pathOnly | O_DIRECTORY)
            rest = rest[(slash + 1)...]
        }
        return try open(rest, in: folder, flags)
    }

    private static func open(
        _ path: ArraySlice<UInt8>, in folder: FileDescriptor?, _ flags: Int32
    ) throws(Errno) -> FileDescriptor {
        let directory = folder?.number ?? AT_FDCWD
        defer { withExtendedLifetime(folder) {} }
        return FileDescriptor(
            Int32(
                try QuloudSystem.retrying("open", Array(path)) {
                    Int(quloud_open_without_links(directory, $0, flags))
                }))
    }

    /// A flag for `openForReading(withoutLinks:)`: not for reading, but for looking at names in a directory, which needs no right
    /// to read it.
    package static let pathOnly = Int32(quloud_path_only)

    /// Opens a directory in this one for naming things in it, which needs no right to read it. Follows no link.
    package func openDirectory(_ name: [UInt8]) throws(Errno) -> FileDescriptor {
        FileDescriptor(Int32(try retrying("open", name) { Int(quloud_open_directory_path(number, $0)) }))
    }

    /// A new file without a name in this directory's file system, for writing. See `link(unnamed:as:)`.
    package func openUnnamed(mode: mode_t) throws(Errno) -> FileDescriptor {
        FileDescriptor(Int32(try retrying("create") { Int(quloud_open_unnamed(number, mode)) }))
    }
}
