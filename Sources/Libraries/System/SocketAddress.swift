import Glibc

/// A socket's address of any family, as the system's calls take it.
package struct SocketAddress: Sendable {
    /// Why a name has no address, in the resolver's words.
    package struct LookupError: Error {
        package let reason: String
    }

    /// A `sockaddr_in`, for example.
    package let bytes: [UInt8]

    private init(bytes: [UInt8]) { self.bytes = bytes }

    /// - Parameter fields: all that follows the family.
    package init(family: Int32, fields: [UInt8]) {
        let head: [UInt8] = withUnsafeBytes(of: sa_family_t(family)) { Array($0) }
        self.init(bytes: head + fields)
    }

    /// Of a Unix socket; nil if the name is too long.
    /// - Parameter name: a path, or a zero byte and a name that has no file.
    init?(unix name: [UInt8]) {
        let room = MemoryLayout<sockaddr_un>.size - MemoryLayout<sa_family_t>.size
        guard name.count < room else { return nil }
        // Zeros would count as part of a name without a file.
        let padding = [UInt8](repeating: 0, count: name.first == 0 ? 0 : room - name.count)
        self.init(family: AF_UNIX, fields: name + padding)
    }

    /// Has a system call write an address; nil if the call's result is negative.
    package static func filled(
        by fill: (UnsafeMutablePointer<sockaddr>, UnsafeMutablePointer<socklen_t>) -> Int32
    ) -> SocketAddress? {
        var storage = sockaddr_storage()
        var size = socklen_t(MemoryLayout<sockaddr_storage>.size)
        let result: Int32 = withUnsafeMutablePointer(to: &storage) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { fill($0, &size) }
        }
        guard result >= 0 else { return nil }
        return SocketAddress(bytes: withUnsafeBytes(of: storage) { Array($0) })
    }

    package static func own(of socket: Int32) -> SocketAddress? { filled { getsockname(socket, $0, $1) } }

    package static func peer(of socket: Int32) -> SocketAddress? { filled { getpeername(socket, $0, $1) } }

    /// Addresses for TCP, in the system's order of preference. Blocks unless `host` is a literal.
    /// - Parameter isPassive: they are for listening.
    package static func resolve(
        _ host: String, port: UInt16?, isPassive: Bool = false
    ) throws(LookupError) -> [SocketAddress] {
        var hints = addrinfo()
        hints.ai_socktype = Int32(SOCK_STREAM.rawValue)
        hints.ai_flags = isPassive ? AI_PASSIVE : 0
        let service: String? = port.map { String($0) }
        var list: UnsafeMutablePointer<addrinfo>?
        let code = getaddrinfo(host, service, &hints, &list)
        guard code == 0, let first = list else {
            throw LookupError(reason: gai_strerror(code).map { String(cString: $0) } ?? "")
        }
        defer { freeaddrinfo(first) }
        var addresses: [SocketAddress] = []
        var next: UnsafeMutablePointer<addrinfo>? = first
        while let entry = next?.pointee {
            next = entry.ai_next
            guard let source = entry.ai_addr else { continue }
            let bytes = UnsafeRawBufferPointer(start: source, count: Int(entry.ai_addrlen))
            addresses.append(SocketAddress(bytes: Array(bytes)))
        }
        return addresses
    }

    package var family: Int32 { Int32(bytes.withUnsafeBytes { $0.loadUnaligned(as: sa_family_t.self) }) }

    /// nil unless it is of IPv4 or IPv6, which keep the port in the same place.
    package var port: UInt16? {
        guard family == AF_INET || family == AF_INET6 else { return nil }
        return UInt16(bytes[2]) << 8 | UInt16(bytes[3])
    }

    /// Makes a system call with the address and its size.
    package func call<Value>(_ body: (UnsafePointer<sockaddr>?, socklen_t) -> Value) -> Value {
        bytes.withUnsafeBytes { body($0.baseAddress?.assumingMemoryBound(to: sockaddr.self), socklen_t($0.count)) }
    }
}
