import Glibc
import QuloudConfiguration
import QuloudSystem

/// Sockets that listen.
enum ListeningSocket {
    /// Connections that nobody has taken yet.
    static let waitingMax: Int32 = 64

    /// On the first address that the name stands for. Returns the port as well, which may have been left open.
    static func network(_ place: HostAndPort) throws(Errno) -> (FileDescriptor, port: UInt16) {
        var hints = addrinfo()
        hints.ai_flags = AI_PASSIVE | AI_NUMERICSERV
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        var found: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(place.host, String(place.port), &hints, &found) == 0, let found else {
            throw Errno(EADDRNOTAVAIL, "resolve \(place.host)")
        }
        defer { freeaddrinfo(found) }
        let number = socket(found.pointee.ai_family, Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        guard number >= 0 else { throw Errno(errno, "create a socket") }
        let descriptor = FileDescriptor(number)
        defer { withExtendedLifetime(descriptor) {} }
        // Connections that ended a moment ago must not keep a node from coming back.
        var on: Int32 = 1
        setsockopt(number, SOL_SOCKET, SO_REUSEADDR, &on, socklen_t(MemoryLayout<Int32>.size))
        guard bind(number, found.pointee.ai_addr, found.pointee.ai_addrlen) == 0, listen(number, waitingMax) == 0 else {
            throw Errno(errno, "listen on \(place)")
        }
        return (descriptor, try port(of: number))
    }

    private static func port(of socket: Int32) throws(Errno) -> UInt16 {
        var address = sockaddr_storage()
        var size = socklen_t(MemoryLayout<sockaddr_storage>.size)
        let result = withUnsafeMutablePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { getsockname(socket, $0, &size) }
        }
        guard result == 0 else { throw Errno(errno, "get the socket's address") }
        // Both kinds of addresses have it at the same place.
        return withUnsafeBytes(of: &address) { UInt16($0[2]) << 8 | UInt16($0[3]) }
    }
}
