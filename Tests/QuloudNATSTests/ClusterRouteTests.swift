import Testing

@testable import QuloudNATS

@Suite struct ClusterRouteTests {
    @Test(arguments: 3...5) func aNewCoHostWaitsForAMajorityOfAllHosts(hosts: Int) {
        let routes = (1..<hosts).map { "10.0.0.\($0):4224" }
        var cluster = BrokerConfig.Cluster(
            name: "hosts", serverName: "attic", routes: routes, tls: .init(certificateFile: "", keyFile: ""))
        cluster.advertise = routes[0]
        #expect(Set(cluster.urls).count / 2 + 1 == hosts / 2 + 1)
        #expect(cluster.urls.allSatisfy { url in routes.contains { url.hasSuffix("://" + $0) } })
    }
}
