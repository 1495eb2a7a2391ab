import QuloudCore
import QuloudMembership
import QuloudTestKit
import Testing

@testable import QuloudServices

@Suite struct HostLossTests {
    /// Node 0 is the broker host.
    private func cluster(_ states: ClusterHealth.State...) -> HubStatus {
        var hub = HubStatus()
        hub.hosts = states.enumerated().map { .init(name: "", node: .numbered(UInt64($0)), address: "", state: $1) }
        return hub
    }

    private func stops(_ hub: HubStatus?, without gone: UInt64...) -> Bool {
        HostLoss.stopsBroker(Set(gone.map { .numbered($0) }), host: .numbered(0), hub: hub)
    }

    @Test func aClusterOutlivesOnlyOneMissingHost() {
        #expect(stops(nil, without: 0) && !stops(nil, without: 1))
        let whole = cluster(.online, .online, .online)
        #expect(!stops(whole, without: 0) && stops(whole, without: 1, 2))
        let degraded = cluster(.online, .online, .offline)
        #expect(stops(degraded, without: 0) && stops(degraded, without: 1))
        #expect(!stops(degraded, without: 2) && !stops(degraded, without: 9))
        #expect(HostLoss.remedy(for: [.numbered(9)], nil, hub: degraded, isRunning: true).contains("quloud hub status"))
    }

    @Test func coHostsWithoutARouteNeedTheBrokerHost() {
        var hub = cluster(.online, .behind, .behind)
        for index in 1...2 { hub.hosts[index].problem = "no route to the other" }
        #expect(stops(hub, without: 0) && !stops(hub, without: 1))
    }
}
