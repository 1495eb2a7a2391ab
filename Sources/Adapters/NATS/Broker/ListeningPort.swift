import Glibc

/// Finds ports that a server can listen on.
package enum ListeningPort {
    static func free(on host: String, besides taken: UInt16) throws(BrokerError) -> UInt16 {
        for _ in 0..<100 {
            let port = UInt16.random(in: 20_000..<32_000)
            if port != taken, isFree(port, on: host) { return port }
        }
        throw BrokerError(.portTaken, "no free port on \(host)")
    }

    package enum State: Sendable {
        case free, taken
        /// To this process, because it is a low one.
        case forbidden
    }

    package static func isFree(_ port: UInt16, on host: String) -> Bool { state(of: port, on: host) == .free }

    /// Why this process cannot listen there; nil if it can.
    package static func obstacle(to port: UInt16, on host: String) -> String? {
        switch state(of: port, on: host) {
        case .free: nil
        case .taken: "port \(port) on \(host) is in use by another process"
        case .forbidden: "port \(port) needs the capability CAP_NET_BIND_SERVICE, which the node lacks"
        }
    }

    static func state(of port: UInt16, on host: String) -> State {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        hints.ai_flags = AI_PASSIVE
        var list: UnsafeMutablePointer<addrinfo>?
        guard getaddrinfo(host, String(port), &hints, &list) == 0, let entry = list else { return .taken }
        defer { freeaddrinfo(entry) }
        let kind = Int32(SOCK_STREAM.rawValue) | Int32(SOCK_CLOEXEC.rawValue)
        let descriptor = socket(entry.pointee.ai_family, kind, 0)
        guard descriptor >= 0 else { return .taken }
        defer { close(descriptor) }
        var yes: Int32 = 1
        setsockopt(descriptor, SOL_SOCKET, SO_REUSEADDR, &yes, socklen_t(MemoryLayout<Int32>.size))
        guard bind(descriptor, entry.pointee.ai_addr, entry.pointee.ai_addrlen) == 0 else {
            return errno == EACCES ? .forbidden : .taken
        }
        return listen(descriptor, 1) == 0 ? .free : .taken
    }
}
