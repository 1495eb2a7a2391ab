import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudMembership
import QuloudServices
import QuloudSystem

extension Reachability {
    /// For the roster of the broker that this node hosts.
    package func advertised(_ configuration: Configuration, port: UInt16) -> AdvertisedAddresses {
        AdvertisedAddresses {
            Self.list(configuration, port: port, found: self.brokerAddresses) { NetworkAddress.own ?? HostName.current }
        } changes: {
            self.changes()
        } warning: { address in
            guard let address = HostAndPort(address, allowingPortZero: false) else { return nil }
            return self.advice?.warning(forBrokerAt: address.host, port: address.port)
        }
    }

    /// The broker's addresses as `host:port`, the one for invitations first.
    /// - Parameters:
    ///   - found: the router's mapped address first, then this machine's own.
    ///   - fallback: returns a host for a broker that listens everywhere, if nothing was found.
    static func list(
        _ configuration: Configuration, port: UInt16, found: [String], fallback: () -> String
    ) -> [String] {
        let named = HostAndPort(configuration.broker.publicHost, defaultPort: port).map { [$0.description] } ?? []
        func spelled(_ host: String) -> String { host.contains(":") ? "[\(host)]:\(port)" : "\(host):\(port)" }
        let host = HostAndPort(configuration.broker.listen, allowingPortZero: true)?.host ?? "0.0.0.0"
        if configuration.isBrokerOnLoopback { return named.isEmpty ? [spelled(host)] : named }
        if host == "0.0.0.0" || host == "::" { return named + (found.isEmpty ? [spelled(fallback())] : found) }
        // The broker does not listen on the machine's other addresses.
        let mapped: [String] = configuration.links.mapsPorts ? found.prefix(1).filter(isGlobalIPv4) : []
        return named + mapped + [spelled(host)]
    }

    private static func isGlobalIPv4(_ address: String) -> Bool {
        guard let host = HostAndPort(address, allowingPortZero: false)?.host, let ip = IPAddress(literal: host)
        else { return false }
        return !ip.isIPv6 && ip.scope == .global
    }
}

/// What this machine is reached by.
package enum NetworkAddress {
    /// The first IPv4 address that is not loopback, of an interface that is up.
    package static var own: String? {
        var list: UnsafeMutablePointer<ifaddrs>?
        guard getifaddrs(&list) == 0, let first = list else { return nil }
        defer { freeifaddrs(first) }
        for entry in sequence(first: first, next: { $0.pointee.ifa_next }) {
            let flags = Int32(truncatingIfNeeded: entry.pointee.ifa_flags)
            guard let address = entry.pointee.ifa_addr, Int32(address.pointee.sa_family) == AF_INET,
                flags & Int32(IFF_UP) != 0, flags & Int32(IFF_LOOPBACK) == 0
            else { continue }
            var text = [CChar](repeating: 0, count: Int(NI_MAXHOST))
            let size = socklen_t(MemoryLayout<sockaddr_in>.size)
            if getnameinfo(address, size, &text, socklen_t(text.count), nil, 0, NI_NUMERICHOST) == 0 {
                return String(decoding: text.prefix { $0 != 0 }.map(UInt8.init(bitPattern:)), as: UTF8.self)
            }
        }
        return nil
    }
}
