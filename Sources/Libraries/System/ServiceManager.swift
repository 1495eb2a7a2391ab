import Glibc

/// Whoever started this process as a service, if it wants to know how it is.
package enum ServiceManager {
    package static var isPresent: Bool { Environment.all()["NOTIFY_SOCKET"] != nil }

    /// The service can be asked from now on: what waited for its start goes on. Without such a manager nothing happens.
    /// - Parameter path: the socket that it listens on.
    package static func tellReady(to path: String? = Environment.all()["NOTIFY_SOCKET"]) {
        guard let path, path.hasPrefix("/") || path.hasPrefix("@") else { return }
        let socket = socket(AF_UNIX, Int32(SOCK_DGRAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue), 0)
        guard socket >= 0 else { return }
        defer { close(socket) }
        // "@" stands for the zero byte that begins a name without a file.
        let name = Array(path.utf8).enumerated().map {
            $0.offset == 0 && $0.element == UInt8(ascii: "@") ? 0 : $0.element
        }
        guard let address = SocketAddress(unix: name) else { return }
        let message = Array("READY=1".utf8)
        _ = address.call { sendto(socket, message, message.count, Int32(MSG_NOSIGNAL), $0, $1) }
    }
}
