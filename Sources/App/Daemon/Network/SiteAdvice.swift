import Glibc
import QuloudConfiguration
import QuloudNATS
import QuloudServices

/// Suggests a failure-domain label from the one address that a node knows: its broker's.
enum SiteAdvice {
    static func findings(_ configuration: Configuration) -> [Finding] {
        guard case .urls(let urls) = configuration.fabric.broker else { return [] }
        return urls.prefix(1).compactMap { finding(label: configuration.node.label, broker: $0) }
    }

    /// - Parameter broker: the configured URL.
    static func finding(label: String, broker: String) -> Finding? {
        guard label.isEmpty, let host = (try? QuloudNATS.BrokerAddress(broker))?.host, isOnLAN(host) else { return nil }
        return Finding(
            .note, "site", "the broker at \(host) has a local address, so its machine is probably at this site",
            hint: "if so, set [node] label = \"home\" on both machines, so that replicas go to other sites first")
    }

    /// Private and link-local addresses, and multicast DNS names. 100.64.0.0/10 is left out: VPNs use it across sites.
    static func isOnLAN(_ host: String) -> Bool {
        var (v4, v6) = (in_addr(), in6_addr())
        if inet_pton(AF_INET, host, &v4) == 1 {
            let address = UInt32(bigEndian: v4.s_addr)
            return address >> 24 == 10 || address >> 20 == 0xAC1 || address >> 16 == 0xC0A8 || address >> 16 == 0xA9FE
        }
        if inet_pton(AF_INET6, host, &v6) == 1 {
            return withUnsafeBytes(of: v6) { $0[0] & 0xFE == 0xFC || $0[0] == 0xFE && $0[1] & 0xC0 == 0x80 }
        }
        return host.lowercased().hasSuffix(".local")
    }
}
