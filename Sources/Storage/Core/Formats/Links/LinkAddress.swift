package struct Endpoint: Hashable, Sendable, CustomStringConvertible {
    package let ip: IPAddress
    package let port: UInt16

    package init(_ ip: IPAddress, port: UInt16) { (self.ip, self.port) = (ip, port) }

    package var description: String { ip.isIPv6 ? "[\(ip)]:\(port)" : "\(ip):\(port)" }
}

/// Where a node says that it accepts links.
package enum LinkAddress: Hashable, Sendable, CustomStringConvertible {
    case endpoint(Endpoint)
    /// A DNS name, or an address as its operator wrote it.
    case name(String, port: UInt16)

    package static let countMax = 12

    package var port: UInt16 {
        switch self {
        case .endpoint(let endpoint): endpoint.port
        case .name(_, let port): port
        }
    }

    package var description: String {
        switch self {
        case .endpoint(let endpoint): endpoint.description
        case .name(let name, let port): name.contains(":") ? "[\(name)]:\(port)" : "\(name):\(port)"
        }
    }
}

extension WireWriter {
    package mutating func put(addresses: [LinkAddress]) {
        let kept = addresses.prefix(LinkAddress.countMax)
        put(UInt8(kept.count))
        for address in kept {
            switch address {
            case .endpoint(let endpoint):
                put(UInt8(0))
                put(short: endpoint.ip.bytes)
            case .name(let name, _):
                put(UInt8(1))
                put(short: name.utf8)
            }
            put(address.port)
        }
    }
}

extension WireReader {
    package mutating func addresses() throws(WireError) -> [LinkAddress] {
        let count = Int(try integer(UInt8.self))
        guard count <= LinkAddress.countMax else { throw .outOfRange("\(count) addresses") }
        var addresses: [LinkAddress] = []
        for _ in 0..<count {
            let (kind, host, port) = (try integer(UInt8.self), try short(), try integer(UInt16.self))
            if kind == 0, let ip = IPAddress(bytes: host), ip.bytes == host {
                addresses.append(.endpoint(Endpoint(ip, port: port)))
            } else if kind == 1, !host.isEmpty, host.allSatisfy(Self.isOfHostName) {
                addresses.append(.name(String(decoding: host, as: UTF8.self), port: port))
            } else {
                throw .outOfRange("address")
            }
        }
        return addresses
    }

    private static func isOfHostName(_ byte: UInt8) -> Bool {
        switch Unicode.Scalar(byte) {
        case "a"..."z", "A"..."Z", "0"..."9", "-", ".", "_", ":": true
        default: false
        }
    }
}
