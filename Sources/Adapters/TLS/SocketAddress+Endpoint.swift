import Glibc
import QuloudCore
import QuloudSystem

/// The layouts of `sockaddr_in` and `sockaddr_in6`.
extension SocketAddress {
    init(_ endpoint: Endpoint) {
        var fields: [UInt8] = [UInt8(endpoint.port >> 8), UInt8(endpoint.port & 0xFF)]
        // IPv6 has a flow label before the address and a scope behind it. IPv4 has padding.
        if endpoint.ip.isIPv6 { fields += [0, 0, 0, 0] }
        fields += endpoint.ip.bytes
        fields += [UInt8](repeating: 0, count: endpoint.ip.isIPv6 ? 4 : 8)
        self.init(family: endpoint.ip.isIPv6 ? AF_INET6 : AF_INET, fields: fields)
    }

    /// nil unless it is of IPv4 or IPv6.
    var endpoint: Endpoint? {
        let range: Range<Int> = family == AF_INET ? 4..<8 : 8..<24
        guard let port, let ip = IPAddress(bytes: Array(bytes[range])) else { return nil }
        return Endpoint(ip, port: port)
    }
}
