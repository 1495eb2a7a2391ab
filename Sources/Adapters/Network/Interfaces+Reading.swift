import Glibc
import QuloudCore
import QuloudSystem

extension Interfaces {
    /// Asks the kernel, and sends nothing. It can block while another program reconfigures the network.
    package static func read() throws(Errno) -> Interfaces {
        Interfaces(try entries(), routes: try table("route"), ipv6: try table("if_inet6"))
    }

    private static func entries() throws(Errno) -> [Entry] {
        var list: UnsafeMutablePointer<ifaddrs>?
        guard getifaddrs(&list) == 0 else { throw Errno(errno, "list the network interfaces") }
        defer { freeifaddrs(list) }
        var entries: [Entry] = []
        var next = list
        while let current = next {
            if let entry = entry(current.pointee) { entries.append(entry) }
            next = current.pointee.ifa_next
        }
        return entries
    }

    private static func entry(_ raw: ifaddrs) -> Entry? {
        let flags = Int32(truncatingIfNeeded: raw.ifa_flags)
        func has(_ flag: some BinaryInteger) -> Bool { flags & Int32(flag) != 0 }
        guard has(IFF_UP), has(IFF_RUNNING), !has(IFF_LOOPBACK), let address = raw.ifa_addr, let mask = raw.ifa_netmask
        else { return nil }
        let family = Int32(address.pointee.sa_family)
        guard let ip = IPAddress(bytes: bytes(in: address, family: family)) else { return nil }
        // "eth0:1" labels a second address of eth0.
        let name = String(String(cString: raw.ifa_name).prefix { $0 != ":" })
        // A TAP device, as ZeroTier and OpenVPN use, has the flags of Ethernet.
        let isTunnel = has(IFF_POINTOPOINT) || !has(IFF_BROADCAST) || isTAP(name)
        let length = bytes(in: mask, family: family).reduce(0) { $0 + $1.nonzeroBitCount }
        return Entry(interface: name, ip: ip, prefixLength: length, isTunnel: isTunnel)
    }

    private static func isTAP(_ name: String) -> Bool { access("/sys/class/net/\(name)/tun_flags", F_OK) == 0 }

    /// Empty for a family other than IPv4 and IPv6.
    private static func bytes(in address: UnsafeMutablePointer<sockaddr>, family: Int32) -> [UInt8] {
        let raw = UnsafeRawPointer(address)
        switch family {
        case AF_INET: return withUnsafeBytes(of: raw.loadUnaligned(as: sockaddr_in.self).sin_addr) { Array($0) }
        case AF_INET6: return withUnsafeBytes(of: raw.loadUnaligned(as: sockaddr_in6.self).sin6_addr) { Array($0) }
        default: return []
        }
    }

    private static func table(_ name: String) throws(Errno) -> String {
        let path = "/proc/self/net/\(name)"
        do throws(Errno) {
            let file = try FileDescriptor.open(Array(path.utf8), O_RDONLY)
            return String(decoding: try file.readToEnd(sizeMax: 16 << 20), as: UTF8.self)
        } catch {
            // A kernel without the protocol has no such table.
            guard error.code == ENOENT else { throw Errno(error.code, "read \(path)") }
            return ""
        }
    }
}
