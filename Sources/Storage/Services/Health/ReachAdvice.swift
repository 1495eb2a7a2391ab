/// What a node has observed about how other machines can reach it.
package struct ReachAdvice: Codable, Sendable, Equatable {
    /// This machine's IP addresses.
    package var ownAddresses: [String] = []
    /// Its main IPv4 address, to which a router would forward ports.
    package var mainAddress: String?
    /// Present in Quloud's container image. `mainAddress` is then the host's, if the configuration names it.
    package var isInContainer: Bool?
    /// The external address that the router reports over UPnP.
    package var routerAddress: String?
    /// The public IPv4 address from which the broker sees this node connect.
    package var seenAddress: String?
    /// Whether the configuration gives a public name or address for the link port.
    package var hasPublicHost = false
    /// Whether the link port was picked at random, and so changes when the daemon restarts.
    package var isPortTemporary = false
    /// The ports that the node has asked the router to forward; nil if `[links] map_ports` is off.
    package var mappings: [Mapping]?
    /// The state of LAN discovery: "off", "starting", "working" or "unavailable".
    package var discovery: LANDiscovery = .off
    /// Why LAN discovery is unavailable.
    package var discoveryProblem: String?
    /// nil unless this node is the broker host.
    package var broker: Broker?

    package enum LANDiscovery: String, Codable, Sendable { case off, starting, working, unavailable }
    package enum Service: String, Codable, Sendable { case links, broker }

    package struct Mapping: Codable, Sendable, Equatable {
        /// "links" or "broker".
        package var service: Service
        package var port: UInt16
        /// The router's port that leads to it; nil if the mapping failed.
        package var externalPort: UInt16?
        /// Why the mapping failed.
        package var problem: String?

        package init(_ service: Service, port: UInt16, externalPort: UInt16? = nil, problem: String? = nil) {
            self.service = service
            self.port = port
            self.externalPort = externalPort
            self.problem = problem
        }
    }

    package struct Broker: Codable, Sendable, Equatable {
        /// The name or address that invitations give.
        package var host: String
        /// The port that invitations give.
        package var port: UInt16
        package var listenPort: UInt16

        package init(host: String, port: UInt16, listenPort: UInt16) {
            (self.host, self.port, self.listenPort) = (host, port, listenPort)
        }
    }

    package init() {}

    package func mapping(of service: Service) -> Mapping? { mappings?.first { $0.service == service } }
}
