import CAvahi

/// An address that a stranger gives for a service, as far as one can connect to it.
enum HostAddress {
    /// The kernel gives the loopback interface this number in every network namespace.
    private static let loopback: AvahiIfIndex = 1

    /// - Parameter interface: where the answer came from.
    /// - Returns: `host:port`, with brackets around IPv6; nil for what leads nowhere, or to this machine though another said it.
    static func text(_ address: AvahiAddress, port: UInt16, from interface: AvahiIfIndex) -> String? {
        guard port > 0 else { return nil }
        let isIPv6 = address.proto == AVAHI_PROTO_INET6
        let bytes = Self.bytes(address)
        guard isIPv6 ? isUsable(ipv6: bytes, interface) : isUsable(ipv4: bytes, interface) else { return nil }
        var address = address
        var text = [CChar](repeating: 0, count: Int(AVAHI_ADDRESS_STR_MAX))
        guard avahi_address_snprint(&text, text.count, &address) != nil else { return nil }
        let host = String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
        return isIPv6 ? "[\(host)]:\(port)" : "\(host):\(port)"
    }

    static func bytes(_ address: AvahiAddress) -> [UInt8] {
        if address.proto == AVAHI_PROTO_INET6 { return withUnsafeBytes(of: address.data.ipv6) { Array($0) } }
        return withUnsafeBytes(of: address.data.ipv4.address) { Array($0) }
    }

    private static func isUsable(ipv4 bytes: [UInt8], _ interface: AvahiIfIndex) -> Bool {
        switch bytes[0] {
        case 0, 224...: false
        case 127: interface == loopback
        default: true
        }
    }

    private static func isUsable(ipv6 bytes: [UInt8], _ interface: AvahiIfIndex) -> Bool {
        // Unspecified, loopback, and IPv4 in other clothes.
        if bytes.prefix(10).allSatisfy({ $0 == 0 }) {
            return interface == loopback && bytes.dropLast().allSatisfy { $0 == 0 } && bytes[15] == 1
        }
        // A link-local address is one only together with an interface, which a broker's address has no place for.
        let isLinkLocal = bytes[0] == 0xFE && bytes[1] & 0xC0 == 0x80
        return !isLinkLocal && bytes[0] != 0xFF
    }
}
