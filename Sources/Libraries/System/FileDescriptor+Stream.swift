import Glibc

/// Pipes and stream sockets. The calls block.
extension FileDescriptor {
    /// `count` bytes; fewer only at the end of the stream.
    package func receive(_ count: Int) throws(Errno) -> [UInt8] {
        var bytes = [UInt8](repeating: 0, count: count)
        var filled = 0
        while filled < count {
            let got = try retrying("read") {
                bytes.withUnsafeMutableBytes {
                    Glibc.read(number, $0.baseAddress?.advanced(by: filled), count - filled)
                }
            }
            guard got > 0 else { break }
            filled += got
        }
        bytes.removeLast(count - filled)
        return bytes
    }

    /// To a socket.
    package func send(_ bytes: ArraySlice<UInt8>) throws(Errno) {
        var rest = bytes
        while !rest.isEmpty {
            let sent = try retrying("write") {
                rest.withUnsafeBytes { Glibc.send(number, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
            }
            rest = rest.dropFirst(sent)
        }
    }

    package static func connect(toUnix path: String) throws(Errno) -> FileDescriptor {
        guard let address = SocketAddress(unix: Array(path.utf8)) else { throw Errno(ENAMETOOLONG, "connect") }
        let socket = try streamSocket(for: address)
        try socket.retrying("connect") { address.call { Int(Glibc.connect(socket.number, $0, $1)) } }
        return socket
    }

    package static func listen(atUnix path: String) throws(Errno) -> FileDescriptor {
        guard let address = SocketAddress(unix: Array(path.utf8)) else { throw Errno(ENAMETOOLONG, "bind") }
        let socket = try streamSocket(for: address)
        try socket.startListening(at: address, waitingMax: 16)
        return socket
    }

    package func acceptStream() throws(Errno) -> FileDescriptor {
        let accepted = Int32(try retrying("accept") { Int(Glibc.accept(number, nil, nil)) })
        _ = fcntl(accepted, F_SETFD, FD_CLOEXEC)
        return FileDescriptor(accepted)
    }

    /// Who made the other end of a Unix socket.
    package func peerAccount() throws(Errno) -> (user: UInt32, group: UInt32) {
        // struct ucred, which Glibc's module does not show: process, user and group.
        var fields: [UInt32] = [0, 0, 0]
        var size = socklen_t(12)
        try retrying("identify the peer") { Int(getsockopt(number, SOL_SOCKET, SO_PEERCRED, &fields, &size)) }
        return (fields[1], fields[2])
    }
}
