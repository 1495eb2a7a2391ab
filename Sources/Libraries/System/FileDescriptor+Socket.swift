import Glibc

extension FileDescriptor {
    /// A new stream socket of the address's family, close-on-exec.
    package static func streamSocket(
        for address: SocketAddress, isBlocking: Bool = true
    ) throws(Errno) -> FileDescriptor {
        var kind = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue)
        if !isBlocking { kind |= Int32(SOCK_NONBLOCK.rawValue) }
        let number = Glibc.socket(address.family, kind, 0)
        guard number >= 0 else { throw Errno(errno, "create a socket") }
        return FileDescriptor(number)
    }

    /// - Parameter waitingMax: connections that nobody has taken yet.
    package func startListening(at address: SocketAddress, waitingMax: Int32) throws(Errno) {
        // Connections that ended a moment ago must not keep a server from coming back.
        var on: Int32 = 1
        setsockopt(number, SOL_SOCKET, SO_REUSEADDR, &on, socklen_t(MemoryLayout<Int32>.size))
        try retrying("bind") { address.call { Int(Glibc.bind(number, $0, $1)) } }
        try retrying("listen") { Int(Glibc.listen(number, waitingMax)) }
    }
}
