import CSystem
import Glibc

/// A Unix socket that carries short lists of words, and open files with them. Its calls block.
package struct PacketSocket: Sendable {
    package struct Packet: Sendable {
        package let words: [String]
        package let files: [FileDescriptor]
    }

    private static let kind = Int32(SOCK_SEQPACKET.rawValue) | Int32(SOCK_CLOEXEC.rawValue)
    private static let sizeMax = 16 << 10

    package let descriptor: FileDescriptor

    package init(_ descriptor: FileDescriptor) { self.descriptor = descriptor }

    package static func pair() throws(Errno) -> (PacketSocket, PacketSocket) {
        var ends: [Int32] = [0, 0]
        guard socketpair(AF_UNIX, kind, 0, &ends) == 0 else { throw Errno(errno, "socketpair") }
        return (PacketSocket(FileDescriptor(ends[0])), PacketSocket(FileDescriptor(ends[1])))
    }

    /// - Parameter patience: how long each later call waits.
    package static func connect(to path: String, patience: Duration) throws(Errno) -> PacketSocket {
        let socket = try make(path, "connect") { Glibc.connect($0, $1, $2) }
        var time = timeval(tv_sec: Int(patience.components.seconds), tv_usec: 0)
        for option in [SO_RCVTIMEO, SO_SNDTIMEO] {
            setsockopt(socket.descriptor.number, SOL_SOCKET, option, &time, socklen_t(MemoryLayout<timeval>.size))
        }
        return socket
    }

    package static func listen(at path: String) throws(Errno) -> PacketSocket {
        let socket = try make(path, "bind") { bind($0, $1, $2) }
        try socket.descriptor.retrying("listen") { Int(Glibc.listen(socket.descriptor.number, 16)) }
        return socket
    }

    private static func make(
        _ path: String, _ operation: String, _ call: (Int32, UnsafePointer<sockaddr>?, socklen_t) -> Int32
    ) throws(Errno) -> PacketSocket {
        guard let address = SocketAddress(unix: Array(path.utf8)) else { throw Errno(ENAMETOOLONG, operation) }
        let descriptor = FileDescriptor(Int32(try retrying("socket") { Int(socket(AF_UNIX, kind, 0)) }))
        try descriptor.retrying(operation) { address.call { Int(call(descriptor.number, $0, $1)) } }
        return PacketSocket(descriptor)
    }

    package func accept() throws(Errno) -> PacketSocket {
        let number = try descriptor.retrying("accept") { Int(Glibc.accept(descriptor.number, nil, nil)) }
        _ = fcntl(Int32(number), F_SETFD, FD_CLOEXEC)
        return PacketSocket(FileDescriptor(Int32(number)))
    }

    package func send(_ words: [String], files: [FileDescriptor] = []) throws(Errno) {
        defer { withExtendedLifetime(files) {} }
        let bytes: [UInt8] = words.flatMap { Array($0.utf8) + [0] }
        let numbers = files.map(\.number)
        try descriptor.retrying("send") {
            quloud_send_packet(descriptor.number, bytes, bytes.count, numbers, Int32(clamping: numbers.count))
        }
    }

    /// Throws `EPIPE` once the other side is gone.
    package func receive() throws(Errno) -> Packet {
        var bytes = [UInt8](repeating: 0, count: Self.sizeMax)
        var numbers = [Int32](repeating: -1, count: Int(quloud_packet_descriptors))
        var count: Int32 = 0
        let size = try descriptor.retrying("receive") {
            quloud_receive_packet(descriptor.number, &bytes, Self.sizeMax, &numbers, &count)
        }
        let files = numbers.prefix(Int(count)).map { FileDescriptor($0) }
        guard size > 0 else { throw Errno(EPIPE, "receive") }
        guard size <= Self.sizeMax else { throw Errno(EMSGSIZE, "receive") }
        let words = bytes[..<(size - 1)].split(separator: 0, omittingEmptySubsequences: false)
        return Packet(words: words.map { String(decoding: $0, as: UTF8.self) }, files: files)
    }

    /// Ends the connection for both sides, also for a thread that waits on it.
    package func hangUp() {
        _ = try? descriptor.retrying("shutdown") { Int(shutdown(descriptor.number, Int32(SHUT_RDWR))) }
    }
}
