import Testing

@testable import QuloudNATS

@Suite struct ClusterRouteTests {
    @Test(arguments: 3...5) func aNewCoHostWaitsForAMajorityOfAllHosts(hosts: Int) {
        let routes = (1..<hosts).map { "10.0.0.\($0):4224" }
        var cluster = BrokerConfig.Cluster(
            name: "hosts", serverName: "attic", routes: routes, tls: .init(certificateFile: "", keyFile: ""))
        cluster.advertise = routes[0]
        var config = BrokerConfig(directory: "/broker")
        config.cluster = cluster
        let urls = config.clusterLines.joined().split(separator: "\"").filter { $0.hasPrefix("nats") }
        #expect(Set(urls).count / 2 + 1 == hosts / 2 + 1)
        #expect(urls.allSatisfy { url in routes.contains { url.hasSuffix("://" + $0) } })
    }
}
