import Testing

@testable import QuloudDaemon

@Suite struct SiteAdviceTests {
    @Test func aBrokerOnTheLANSuggestsASharedLabel() {
        for host in ["192.168.1.5", "10.0.0.1", "172.31.0.9", "[fd00::1]", "nas.local"] {
            #expect(SiteAdvice.finding(label: "", broker: "tls://\(host):4222") != nil, "\(host)")
            #expect(SiteAdvice.finding(label: "home", broker: "tls://\(host):4222") == nil)
        }
        for host in ["172.32.0.1", "100.64.0.1", "127.0.0.1", "[2001:db8::1]", "hub.example"] {
            #expect(SiteAdvice.finding(label: "", broker: "tls://\(host):4222") == nil, "\(host)")
        }
    }
}
