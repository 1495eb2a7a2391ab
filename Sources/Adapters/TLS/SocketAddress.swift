import Glibc
import QuloudCore

/// A `sockaddr_in` or `sockaddr_in6`. Both begin with the family and the port.
struct SocketAddress {
    private static let portOffset = 2
    private static let ipv4Range = 4..<8
    private static let ipv6Range = 8..<24

    private var storage = sockaddr_storage()

    var family: Int32 { Int32(storage.ss_family) }

    init(_ endpoint: Endpoint) {
        storage.ss_family = sa_family_t(endpoint.ip.isIPv6 ? AF_INET6 : AF_INET)
        let range = endpoint.ip.isIPv6 ? Self.ipv6Range : Self.ipv4Range
        withUnsafeMutableBytes(of: &storage) { (bytes: UnsafeMutableRawBufferPointer) -> Void in
            bytes.storeBytes(of: endpoint.port.bigEndian, toByteOffset: Self.portOffset, as: UInt16.self)
            UnsafeMutableRawBufferPointer(rebasing: bytes[range]).copyBytes(from: endpoint.ip.bytes)
        }
    }

    /// Has `fill` write an address, and reads it. Returns nil unless it is of IPv4 or IPv6.
    static func endpoint(filledBy fill: (UnsafeMutablePointer<sockaddr>, socklen_t) -> Void) -> Endpoint? {
        var storage = sockaddr_storage()
        withUnsafeMutablePointer(to: &storage) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) {
                fill($0, socklen_t(MemoryLayout<sockaddr_storage>.size))
            }
        }
        let family = Int32(storage.ss_family)
        guard family == AF_INET || family == AF_INET6 else { return nil }
        let bytes: [UInt8] = withUnsafeBytes(of: storage) { Array($0) }
        guard let ip = IPAddress(bytes: Array(bytes[family == AF_INET ? ipv4Range : ipv6Range])) else { return nil }
        return Endpoint(ip, port: UInt16(bytes[portOffset]) << 8 | UInt16(bytes[portOffset + 1]))
    }

    /// Makes a system call with the address. Returns 0, or the call's `errno`.
    func call(_ body: (UnsafePointer<sockaddr>, socklen_t) -> Int32) -> Int32 {
        let size = socklen_t(family == AF_INET ? MemoryLayout<sockaddr_in>.size : MemoryLayout<sockaddr_in6>.size)
        return withUnsafePointer(to: storage) { pointer in
            pointer.withMemoryRebound(to: sockaddr.self, capacity: 1) { body($0, size) == 0 ? 0 : errno }
        }
    }
}
