import Dispatch
import Glibc
import QuloudSystem

/// A Unix socket in the data directory, and lines over it. The blocking calls run on queues of their own.
package enum ControlSocket {
    /// A request is a line of at most this many bytes: the longest list of paths, with room for its escapes.
    static let requestSizeMax = 192 << 20

    /// The line that announces a `ByteBlock`, whose bytes follow it. No JSON begins like it.
    static func header(ofBlock count: Int) -> [UInt8] { Array("#\(count)\n".utf8) }

    /// The size that a line announces; nil for any other line.
    static func blockSize(in line: [UInt8]) -> Int? {
        line.first == UInt8(ascii: "#")
            ? UInt32(String(decoding: line.dropFirst(), as: UTF8.self)).map { Int($0) } : nil
    }

    /// Addresses hold 107 bytes only: longer paths go through a descriptor of the folder.
    static func withAddress<Value>(
        _ path: String, _ body: (UnsafePointer<sockaddr>, socklen_t) -> Value
    ) throws(Errno) -> Value {
        let slash = path.lastIndex(of: "/") ?? path.startIndex
        let folder = open(String(path[..<slash]), O_RDONLY | O_DIRECTORY | O_CLOEXEC)
        guard folder >= 0 else { throw Errno(errno, "open") }
        defer { Glibc.close(folder) }
        let short = "/proc/self/fd/\(folder)" + path[slash...]
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        guard short.utf8.count < MemoryLayout.size(ofValue: address.sun_path) else { throw Errno(ENAMETOOLONG, "bind") }
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: short.utf8) }
        return withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                body($0, socklen_t(MemoryLayout<sockaddr_un>.size))
            }
        }
    }

    static func make() throws(Errno) -> Int32 {
        let socket = socket(AF_UNIX, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        guard socket >= 0 else { throw Errno(errno, "socket") }
        return socket
    }

    /// For this user alone. Takes the place of one that a crash left behind: the caller holds the lock on the directory.
    package static func listen(at path: String, waitingMax: Int) throws(Errno) -> Int32 {
        unlink(path)
        let socket = try make()
        // The socket's file takes over these permissions. A umask would also affect what other threads create meanwhile.
        let isPrivate = fchmod(socket, 0o600) == 0
        let bound = try? withAddress(path) { bind(socket, $0, $1) }
        guard isPrivate, bound == 0, Glibc.listen(socket, Int32(waitingMax)) == 0 else {
            let failure = Errno(errno, "listen on \(path)")
            close(socket)
            throw failure
        }
        return socket
    }

    static func setTimeout(_ socket: Int32, _ option: Int32, seconds: Int) {
        var time = timeval(tv_sec: seconds, tv_usec: 0)
        setsockopt(socket, SOL_SOCKET, option, &time, socklen_t(MemoryLayout<timeval>.size))
    }

    /// True when all of it was written.
    static func write(_ bytes: [UInt8], to socket: Int32) -> Bool {
        var start = 0
        while start < bytes.count {
            let count = bytes[start...].withUnsafeBytes { send(socket, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
            if count < 0, errno == EINTR { continue }
            guard count > 0 else { return false }
            start += count
        }
        return true
    }
}
