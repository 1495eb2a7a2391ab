extension BrokerConfig {
    /// One server's part in a cluster.
    package struct Cluster: Sendable, Equatable {
        package let name: String
        /// JetStream knows its peers by name, so this must not change between starts.
        package let serverName: String
        /// `host:port`; nil for a server that dials all others, and is dialled by none.
        package var listen: String?
        package var advertise: String?
        /// `host:port` of each server that listens.
        package let routes: [String]
        package let tls: TLS

        package init(name: String, serverName: String, routes: [String], tls: TLS) {
            (self.name, self.serverName, self.routes, self.tls) = (name, serverName, routes, tls)
        }

        /// A new server takes the number of its routes for the size of the cluster, and no route leads to the broker
        /// host. Two pairs of four servers could then each elect a leader, so a co-host lists itself once more, under
        /// another scheme because nats-server drops exact duplicates.
        var urls: [String] {
            let urls = routes.map { "nats-route://\($0)" }
            guard let advertise, !routes.count.isMultiple(of: 2) else { return urls }
            return urls + ["nats://\(advertise)"]
        }
    }

    /// nats-server always requires a certificate from both ends of a route with TLS.
    var clusterLines: [String] {
        guard let cluster else { return [] }
        let routes = cluster.urls.map { Self.quoted($0) }.joined(separator: ", ")
        var lines = [
            // Otherwise a host that is off fills the log with a line every second.
            "reconnect_error_reports: 3600",
            "cluster {",
            "  name: \(Self.quoted(cluster.name))",
            "  listen: \(Self.quoted(cluster.listen ?? "\(Self.innerHost):\(idleRoutePort)"))",
            "  routes: [\(routes)]",
            // Members take addresses only from the signed roster.
            "  no_advertise: true",
            "  tls {",
            "    cert_file: \(Self.quoted(.routeCertificate))",
            "    key_file: \(Self.quoted(.routeKey))",
            "    ca_file: \(Self.quoted(.routeAuthority))",
            "    timeout: 5",
            "  }",
        ]
        if let advertise = cluster.advertise { lines.append("  advertise: \(Self.quoted(advertise))") }
        // These versions turn a restarted host away until they notice that its old route is dead.
        if version >= ServerVersion(2, 11, 0) { lines += ["  ping_interval: \"5s\"", "  ping_max: 3"] }
        return lines + ["}"]
    }
}
