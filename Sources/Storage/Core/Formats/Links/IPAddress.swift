/// An IPv4 or IPv6 address. An IPv4 address that is mapped into IPv6 is kept as IPv4, so that it has one spelling.
package struct IPAddress: Hashable, Sendable {
    package enum Scope: Sendable {
        /// Unspecified, link-local, multicast or reserved.
        case unusable
        case loopback
        /// RFC 1918, and IPv6's unique local addresses.
        case privateNetwork
        /// 100.64.0.0/10: carrier-grade NAT, and some VPNs.
        case shared
        case global
    }

    /// 4 or 16, in network order.
    package let bytes: [UInt8]

    package init?(bytes: [UInt8]) {
        guard bytes.count == 4 || bytes.count == 16 else { return nil }
        let isMapped = bytes.starts(with: [UInt8](repeating: 0, count: 10) + [0xFF, 0xFF])
        self.bytes = isMapped ? Array(bytes.suffix(4)) : bytes
    }

    private init(zeros count: Int) { bytes = [UInt8](repeating: 0, count: count) }

    /// 0.0.0.0, or ::.
    package static func any(isIPv6: Bool) -> IPAddress { IPAddress(zeros: isIPv6 ? 16 : 4) }

    package var isIPv6: Bool { bytes.count == 16 }

    package var scope: Scope {
        guard isIPv6 else {
            return switch (bytes[0], bytes[1]) {
            case (0, _), (169, 254), (224..., _): .unusable
            case (127, _): .loopback
            case (10, _), (172, 16...31), (192, 168): .privateNetwork
            case (100, 64...127): .shared
            default: .global
            }
        }
        if bytes == [UInt8](repeating: 0, count: 15) + [1] { return .loopback }
        return switch bytes[0] {
        case 0xFC, 0xFD: .privateNetwork
        case 0x20...0x3F: .global
        default: .unusable
        }
    }
}

extension IPAddress: CustomStringConvertible {
    /// As RFC 5952 spells it.
    package var description: String {
        guard isIPv6 else { return bytes.map { String($0) }.joined(separator: ".") }
        let groups = (0..<8).map { Int(bytes[2 * $0]) << 8 | Int(bytes[2 * $0 + 1]) }
        func text(_ part: ArraySlice<Int>) -> String { part.map { String($0, radix: 16) }.joined(separator: ":") }
        var zeros = 0..<0
        for start in groups.indices {
            let count = groups[start...].prefix { $0 == 0 }.count
            if count > max(1, zeros.count) { zeros = start..<start + count }
        }
        guard !zeros.isEmpty else { return text(groups[...]) }
        return text(groups[..<zeros.lowerBound]) + "::" + text(groups[zeros.upperBound...])
    }
}
