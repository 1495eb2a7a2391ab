import QuloudCore
import Testing

@testable import QuloudNetwork

@Suite struct InterfacesTests {
    private func entry(_ name: String, _ text: String, _ length: Int, tunnel: Bool = false) throws -> Interfaces.Entry {
        let ip = try #require(IPAddress(literal: text))
        return Interfaces.Entry(interface: name, ip: ip, prefixLength: length, isTunnel: tunnel)
    }

    @Test func onlyAddressesThatPeersCanUseAreListed() throws {
        let entries = try [
            entry("wg0", "10.8.0.2", 24, tunnel: true), entry("docker0", "172.17.0.1", 16),
            entry("br-0123456789ab", "172.18.0.1", 16), entry("br-lan", "10.0.0.2", 24),
            entry("eth0", "192.168.1.5", 24), entry("eth0", "fe80::1", 64), entry("eth0", "2001:db8::5", 128),
            entry("eth0", "2001:db8::6", 64), entry("eth0", "2001:db8::7", 64),
        ]
        // As a little-endian kernel prints them.
        let routes = """
            Iface\tDestination\tGateway \tFlags\tRefCnt\tUse\tMetric\tMask\t\tMTU\tWindow\tIRTT
            wg0\t00000000\t00000000\t0001\t0\t0\t0\t00000000\t0\t0\t0
            br-lan\t00000000\t0100000A\t0003\t0\t0\t600\t00000000\t0\t0\t0
            eth0\t00000000\t0101A8C0\t0003\t0\t0\t100\t00000000\t0\t0\t0
            """
        let ipv6 = """
            20010db8000000000000000000000005 02 80 00 80     eth0
            20010db8000000000000000000000006 02 40 00 01     eth0
            20010db8000000000000000000000007 02 40 00 20     eth0
            """
        let interfaces = Interfaces(entries, routes: routes, ipv6: ipv6)
        #expect(interfaces.addresses.map(\.ip.description) == ["192.168.1.5", "2001:db8::5", "10.0.0.2", "10.8.0.2"])
        let lengths: [Int?] = interfaces.addresses.map { $0.subnet?.prefixLength }
        #expect(lengths == [24, 64, 24, nil])
        #expect(interfaces.gateway?.router.description == "192.168.1.1")
        #expect(interfaces.gateway?.own.description == "192.168.1.5")
    }

    @Test func thisMachineCanBeRead() throws {
        for address in try Interfaces.read().addresses { #expect(address.ip.scope != .loopback) }
    }
}
