/// A member that runs a server of the broker cluster beside the broker host.
package struct CoHost: Sendable, Equatable {
    package let node: NodeID
    package let address: CoHostAddress

    package init(_ node: NodeID, at address: CoHostAddress) { (self.node, self.address) = (node, address) }
}

/// Where a co-host listens. Other hosts put it into configurations and certificates, so it has only plain characters.
package struct CoHostAddress: Sendable, Equatable {
    package let host: String
    /// For members.
    package let port: UInt16
    /// For the other hosts.
    package let routePort: UInt16

    package static let usualRoutePort: UInt16 = 4224

    package init?(host: String, port: UInt16, routePort: UInt16) {
        let isName = host.allSatisfy { $0.isASCII && ($0.isLetter || $0.isNumber || $0 == "." || $0 == "-") }
        let isUsable = IPAddress(literal: host).map { $0.scope != .unusable } ?? isName
        guard isUsable, (1...200).contains(host.utf8.count), port > 0, routePort > 0, port != routePort
        else { return nil }
        (self.host, self.port, self.routePort) = (host, port, routePort)
    }

    package var broker: String { "\(bracketed):\(port)" }
    package var route: String { "\(bracketed):\(routePort)" }
    package var isLoopback: Bool { host == "localhost" || IPAddress(literal: host)?.scope == .loopback }
    private var bracketed: String { host.contains(":") ? "[\(host)]" : host }

    func write(to writer: inout WireWriter) {
        writer.put(short: host.utf8)
        writer.put(port)
        writer.put(routePort)
    }

    init(from reader: inout WireReader) throws(WireError) {
        let host = String(decoding: try reader.short(), as: UTF8.self)
        guard let address = Self(host: host, port: try reader.integer(), routePort: try reader.integer()) else {
            throw .outOfRange("address")
        }
        self = address
    }
}
