import QuloudCore

/// The addresses at which other machines may reach this one, and its router.
package struct Interfaces: Sendable, Equatable {
    package struct Address: Sendable, Equatable {
        package let ip: IPAddress
        /// nil on a tunnel or a point-to-point line.
        package let subnet: OwnNetwork.Subnet?

        package init(_ ip: IPAddress, lanPrefix: Int?) {
            self.ip = ip
            subnet = lanPrefix.map { OwnNetwork.Subnet(ip, prefixLength: $0) }
        }
    }

    /// The default IPv4 route, if it leads to a router on a LAN.
    package struct Gateway: Sendable, Equatable {
        package let router: IPAddress
        /// This machine's address on that LAN.
        package let own: IPAddress

        package init(router: IPAddress, own: IPAddress) { (self.router, self.own) = (router, own) }
    }

    /// Those of the gateway's interface first, then other LANs, then tunnels.
    package var addresses: [Address]
    package var gateway: Gateway?

    package init(addresses: [Address] = [], gateway: Gateway? = nil) {
        (self.addresses, self.gateway) = (addresses, gateway)
    }
}

extension Interfaces {
    /// An address of an interface that is up.
    struct Entry {
        let interface: String
        let ip: IPAddress
        let prefixLength: Int
        let isTunnel: Bool
    }

    /// The kernel does not say what a bridge is for, so these go by the names that their programs choose.
    private static let containerPrefixes = [
        "docker", "podman", "cni", "flannel", "cali", "cilium", "kube-", "lxcbr", "lxdbr", "incusbr", "virbr",
        "vboxnet", "vmnet",
    ]

    /// - Parameters:
    ///   - routes: the content of /proc/net/route.
    ///   - ipv6: the content of /proc/net/if_inet6.
    init(_ entries: [Entry], routes: String, ipv6: String) {
        let unstable = Self.unstableAddresses(in: ipv6)
        let usable = entries.filter { $0.ip.scope != .unusable && $0.ip.scope != .loopback }
            .filter { !unstable.contains($0.ip) }
        let route = Self.gateway(in: routes, among: usable)
        let main = usable.filter { $0.interface == route?.interface }
        let others = usable.filter { $0.interface != route?.interface && !Self.isOfContainers($0.interface) }
        let ordered: [Entry] = main + others.filter { !$0.isTunnel } + others.filter { $0.isTunnel }
        let addresses = ordered.map { entry -> Address in
            // DHCPv6 assigns single addresses, but the LAN around them is a /64.
            let length = entry.prefixLength == 128 ? 64 : entry.prefixLength
            return Address(entry.ip, lanPrefix: entry.isTunnel ? nil : length)
        }
        self.init(addresses: addresses, gateway: route?.gateway)
    }

    private static func isOfContainers(_ name: String) -> Bool {
        let isDockerNetwork = name.hasPrefix("br-") && name.count == 15 && name.dropFirst(3).allSatisfy(\.isHexDigit)
        return isDockerNetwork || containerPrefixes.contains { name.hasPrefix($0) }
    }

    private static func unstableAddresses(in table: String) -> Set<IPAddress> {
        // IFA_F_TEMPORARY, IFA_F_DADFAILED, IFA_F_DEPRECATED and IFA_F_TENTATIVE.
        let unstableFlags: UInt32 = 0x01 | 0x08 | 0x20 | 0x40
        var found: Set<IPAddress> = []
        for fields in rows(of: table) where fields.count >= 5 {
            guard let flags = UInt32(fields[4], radix: 16), flags & unstableFlags != 0,
                let number = UInt128(fields[0], radix: 16),
                let ip = IPAddress(bytes: bytes(of: number.bigEndian))
            else { continue }
            found.insert(ip)
        }
        return found
    }

    /// The default route with the lowest metric that leads to a router on a LAN.
    private static func gateway(in table: String, among entries: [Entry]) -> (interface: String, gateway: Gateway)? {
        var best: (interface: String, gateway: Gateway)?
        var bestMetric = Int64.max
        for fields in rows(of: table) where fields.count >= 8 && fields[1] == "00000000" && fields[7] == "00000000" {
            // The kernel prints the bytes of an address as one native integer.
            guard let number = UInt32(fields[2], radix: 16), let metric = Int64(fields[6]), metric < bestMetric,
                let router = IPAddress(bytes: bytes(of: number)), router.scope != .unusable
            else { continue }
            let onLAN = entries.filter { $0.interface == fields[0] && !$0.isTunnel && !$0.ip.isIPv6 }
            let beside = onLAN.first { OwnNetwork.Subnet($0.ip, prefixLength: $0.prefixLength).contains(router) }
            guard let own = beside ?? onLAN.first else { continue }
            best = (own.interface, Gateway(router: router, own: own.ip))
            bestMetric = metric
        }
        return best
    }

    private static func bytes(of number: some FixedWidthInteger) -> [UInt8] {
        withUnsafeBytes(of: number) { Array($0) }
    }

    private static func rows(of table: String) -> [[String]] {
        table.split(separator: "\n").map { line in line.split(whereSeparator: \.isWhitespace).map { String($0) } }
    }
}
