import QuloudCore
import Testing

@testable import QuloudNetwork

@Suite struct PortMappingTests {
    private final class Router: PortTable {
        var entries: [UInt16: PortEntry] = [:]
        var refusal: (_ externalPort: UInt16, _ lease: Int64) -> Int32 = { _, _ in 0 }
        var forgets = false

        func entry(at externalPort: UInt16) -> PortEntry { entries[externalPort] ?? .free }

        func add(_ externalPort: UInt16, to port: UInt16, leaseSeconds: Int64) -> Int32 {
            let code = refusal(externalPort, leaseSeconds)
            if code == 0, !forgets { entries[externalPort] = .own(port) }
            return code
        }

        func map() throws -> PortMapping { try forward(4223, from: [1, 2, 3, 4], leaseSeconds: 60) }
    }

    @Test func portsInUseAreLeftAlone() throws {
        let router = Router()
        router.entries = [1: .foreign, 2: .own(22)]
        router.refusal = { port, _ in port == 3 ? 718 : 0 }
        #expect(try router.map() == PortMapping(port: 4223, externalPort: 4, isPermanent: false))
        #expect(try router.map().externalPort == 4, "a renewal keeps the port")
        #expect(router.entries[2] == .own(22))
        router.entries[4] = .foreign
        #expect(throws: PortMappingError.taken([1, 2, 3, 4])) { try router.map() }
    }

    @Test(arguments: [725, 402]) func aRouterWithoutLeasesGetsAPermanentMapping(code: Int32) throws {
        let router = Router()
        router.refusal = { _, lease in lease == 0 ? 0 : code }
        #expect(try router.map().isPermanent)
    }

    @Test func failuresAreToldApart() {
        let router = Router()
        router.forgets = true
        #expect(throws: PortMappingError.unconfirmed) { try router.map() }
        router.refusal = { _, _ in 606 }
        #expect(throws: PortMappingError.refused(606)) { try router.map() }
        router.refusal = { _, _ in -3 }
        #expect(throws: PortMappingError.silent) { try router.map() }
    }

    @Test func onlyURLsAtTheGatewayAreFollowed() throws {
        let gateway = try #require(IPAddress(literal: "192.168.1.1"))
        #expect(UPnPRouter.isURL("http://192.168.1.1:5000/rootDesc.xml", at: gateway))
        #expect(UPnPRouter.isURL("http://192.168.1.1/ctl", at: gateway))
        for url in [
            "http://192.168.1.10/", "http://192.168.1.1.example/", "http://192.168.1.1:80@example/",
            "http://192.168.1.1", "http://192.168.1.1/a\r\nb", "https://192.168.1.1/", "",
        ] { #expect(!UPnPRouter.isURL(url, at: gateway), "\(url)") }
    }
}
