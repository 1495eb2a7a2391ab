import Glibc
import QuloudRooms
import QuloudSystem

/// One request to an engine that systemd starts for each connection.
package struct EngineSocket: BFVEngine {
    private static let pool = BlockingPool(label: "quloud.bfv", width: 2)

    private let path: String
    private let timeout: Duration

    package init(path: String, timeout: Duration) { (self.path, self.timeout) = (path, timeout) }

    package func exchange(_ request: [UInt8]) async throws(RoomError) -> [UInt8] {
        do {
            return try await Self.pool.run { try converse(request) }
        } catch {
            throw BFVProgram.failure("at \(path) does not answer: \(error)")
        }
    }

    private func converse(_ request: [UInt8]) throws -> [UInt8] {
        let flags = Int32(SOCK_STREAM.rawValue | SOCK_CLOEXEC.rawValue | SOCK_NONBLOCK.rawValue)
        let socket = Glibc.socket(AF_UNIX, flags, 0)
        guard socket >= 0 else { throw Errno(errno, "socket") }
        defer { close(socket) }
        try connect(socket)
        let end = ContinuousClock.now + timeout
        var (unsent, answer, buffer) = (request[...], [UInt8](), [UInt8](repeating: 0, count: 256 << 10))
        while answer.count <= EngineFrame.sizeMax {
            guard ContinuousClock.now < end else { throw Errno(ETIMEDOUT, "wait") }
            var ready = pollfd(fd: socket, events: Int16(unsent.isEmpty ? POLLIN : POLLOUT), revents: 0)
            guard poll(&ready, 1, 1000) > 0 else { continue }
            let count =
                unsent.isEmpty
                ? recv(socket, &buffer, buffer.count, 0)
                : unsent.withUnsafeBytes { send(socket, $0.baseAddress, $0.count, Int32(MSG_NOSIGNAL)) }
            if count < 0, [EINTR, EAGAIN].contains(errno) { continue }
            guard count >= 0 else { throw Errno(errno, unsent.isEmpty ? "receive" : "send") }
            if unsent.isEmpty {
                guard count > 0 else { return answer }
                answer += buffer[..<count]
            } else {
                unsent = unsent.dropFirst(count)
                if unsent.isEmpty { shutdown(socket, Int32(SHUT_WR)) }
            }
        }
        throw Errno(EFBIG, "receive")
    }

    private func connect(_ socket: Int32) throws(Errno) {
        var address = sockaddr_un()
        address.sun_family = sa_family_t(AF_UNIX)
        guard path.utf8.count < MemoryLayout.size(ofValue: address.sun_path) else {
            throw Errno(ENAMETOOLONG, "connect")
        }
        withUnsafeMutableBytes(of: &address.sun_path) { $0.copyBytes(from: path.utf8) }
        let status = withUnsafePointer(to: &address) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                Glibc.connect(socket, $0, socklen_t(MemoryLayout<sockaddr_un>.size))
            }
        }
        guard status == 0 else { throw Errno(errno, "connect") }
    }
}
