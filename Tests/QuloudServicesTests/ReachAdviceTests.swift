import QuloudCore
import QuloudServices
import Testing

@Suite struct ReachAdviceTests {
    private func home(router: String? = nil, mapped: UInt16? = nil) -> ReachAdvice {
        var advice = ReachAdvice()
        advice.mainAddress = "192.168.1.5"
        advice.routerAddress = router
        if router != nil { advice.mappings = [ReachAdvice.Mapping(.broker, port: 4222, externalPort: mapped)] }
        return advice
    }

    @Test(arguments: ["192.168.1.5", "fd00::5", "nas.local", "nas"])
    func aPrivateAddressComesWithThePortToForward(host: String) throws {
        let warning = try #require(home().warning(forBrokerAt: host, port: 4222))
        #expect(warning.contains("\(host) is private"))
        #expect(warning.contains("forward TCP port 4222 on the router to 192.168.1.5"))
        #expect(warning.contains("links.map_ports true") && warning.contains("broker.public_host"))
    }

    @Test(arguments: ["hub.example", "203.0.113.1", "2001:db8::5", "127.0.0.1", "localhost"])
    func nothingIsSaidThatWasNotObserved(host: String) {
        #expect(home().warning(forBrokerAt: host, port: 4222) == nil)
        #expect(home(router: "203.0.113.1", mapped: 4222).warning(forBrokerAt: host, port: 4222) == nil)
    }

    @Test func whatTheRouterReportsIsExplained() {
        func warning(_ advice: ReachAdvice, _ host: String = "hub.example") -> String {
            advice.warning(forBrokerAt: host, port: 4222) ?? ""
        }
        #expect(warning(home(router: "100.64.0.9")).contains("CGNAT"))
        #expect(warning(home(router: "100.64.0.9"), "2001:db8::5").isEmpty)
        #expect(!warning(home(router: "100.64.0.9"), "192.168.1.5").contains("forward TCP"))
        #expect(warning(home(router: "192.168.0.2")).contains("double NAT"))
        #expect(warning(home(router: "203.0.113.1", mapped: 7)).contains("broker.public_host hub.example:7"))
        #expect(warning(home(router: "203.0.113.1", mapped: 4222), "203.0.113.2").contains("address is 203.0.113.1"))
        var failed = home()
        failed.mappings = [ReachAdvice.Mapping(.broker, port: 4222, problem: "refused")]
        #expect(warning(failed).hasPrefix("cannot map the broker port 4222: refused"))
        #expect(!warning(failed).contains("map_ports"))
    }
}
