import Glibc

/// `host:port`, `[IPv6]:port`.
package struct HostAndPort: Sendable, Equatable, CustomStringConvertible {
    /// Without the brackets of an IPv6 address.
    package let host: String
    /// 0 only where that was allowed.
    package let port: UInt16

    package static let brokerPort: UInt16 = 4222
    /// Where a node accepts direct links unless it is configured otherwise.
    package static let linkPort: UInt16 = 4223

    /// nil when `text` is not of that form.
    package init?(_ text: String, allowingPortZero: Bool) {
        guard let colon = text.lastIndex(of: ":"), let port = UInt16(text[text.index(after: colon)...]) else {
            return nil
        }
        guard port > 0 || allowingPortZero else { return nil }
        var host = text[..<colon]
        let isBracketed = host.hasPrefix("[") && host.hasSuffix("]") && host.count > 2
        if isBracketed { host = host.dropFirst().dropLast() }
        let isPlain = host.utf8.allSatisfy { byte in
            switch byte {
            case UInt8(ascii: "a")...UInt8(ascii: "z"), UInt8(ascii: "A")...UInt8(ascii: "Z"),
                UInt8(ascii: "0")...UInt8(ascii: "9"), UInt8(ascii: "-"), UInt8(ascii: "."), UInt8(ascii: "_"):
                true
            case UInt8(ascii: ":"), UInt8(ascii: "%"): isBracketed
            default: false
            }
        }
        guard !host.isEmpty, isPlain else { return nil }
        self.host = String(host)
        self.port = port
    }

    /// Reads an address as people type it: a name, an IPv4 address or an IPv6 address, with or without a port. An IPv6
    /// address needs brackets only before a port.
    package init?(_ text: String, defaultPort: UInt16) {
        if Self.isIPv6(text) {
            self.init("[\(text)]:\(defaultPort)", allowingPortZero: true)
        } else if Self.endsInPort(text[...]) {
            self.init(text, allowingPortZero: false)
        } else {
            self.init("\(text):\(defaultPort)", allowingPortZero: true)
        }
    }

    /// Reads `nats://host[:port]` or `tls://host[:port]`.
    package init?(brokerURL url: String) {
        guard let scheme = ["nats://", "tls://"].first(where: { url.hasPrefix($0) }) else { return nil }
        let rest = url.dropFirst(scheme.count)
        let address = rest.last == "/" ? rest.dropLast() : rest
        let withPort = Self.endsInPort(address) ? String(address) : "\(address):\(Self.brokerPort)"
        self.init(withPort, allowingPortZero: false)
    }

    package var description: String { "\(host.contains(":") ? "[\(host)]" : host):\(port)" }

    /// Whether only this machine can reach the address.
    package var isLoopback: Bool {
        host == "localhost" || host == "::1" || (host.hasPrefix("127.") && host.allSatisfy { $0.isNumber || $0 == "." })
    }

    private static func isIPv6(_ text: String) -> Bool {
        var address = in6_addr()
        return inet_pton(AF_INET6, text, &address) == 1
    }

    private static func endsInPort(_ text: Substring) -> Bool {
        guard let colon = text.lastIndex(of: ":") else { return false }
        return !text[colon...].contains("]")
    }
}

extension HostAndPort {
    package var bracketedHost: String { host.contains(":") ? "[\(host)]" : host }
}
