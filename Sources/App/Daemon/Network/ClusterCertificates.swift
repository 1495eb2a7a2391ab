import QuloudCore
import QuloudFiles
import QuloudNATS

extension HostCredentials.Identity {
    /// Writes the files that nats-server reads.
    func install(as name: String, in folder: String) throws -> BrokerConfig.TLS {
        try DataDirectory(path: folder).create()
        let stem = "\(folder)/\(name)"
        for (ending, bytes) in [(".pem", certificate + authority), (".key", key), ("-authority.pem", authority)] {
            try AtomicFile.write(bytes, to: Array((stem + ending).utf8), permissions: 0o600, replacing: true)
        }
        return BrokerConfig.TLS(
            certificateFile: stem + ".pem", keyFile: stem + ".key", authorityFile: stem + "-authority.pem",
            serverName: FabricKeys.brokerName)
    }
}

extension ClusterPlan {
    /// Installs a node's route certificate, and returns its server's part; nil if the plan has no cluster.
    func part(
        of node: NodeID, in folder: String, _ credentials: () throws -> HostCredentials
    ) throws -> BrokerConfig.Cluster? {
        guard let name else { return nil }
        var cluster = BrokerConfig.Cluster(
            name: name, serverName: node.token, routes: coHosts.map(\.address.route),
            tls: try credentials().route.install(as: "route", in: folder))
        if let own = address(of: node) {
            (cluster.listen, cluster.advertise) = (own.isLoopback ? own.route : "0.0.0.0:\(own.routePort)", own.route)
        }
        return cluster
    }
}
