import QuloudCore
import QuloudTestKit
import QuloudTestTraits
import Testing

@Suite(.timeLimit(.minutes(10))) struct LinkConformanceTests {
    @Test(arguments: LinkConformance.allCases)
    func tlsConforms(_ rule: LinkConformance) async throws { try await rule.check { try LoopbackNode() } }

    /// - Parameter rate: of every machine's line; nil takes no time.
    @Test(.virtualTime, arguments: LinkConformance.allCases, [nil, 100e6] as [Double?])
    func simulationConforms(_ rule: LinkConformance, _ rate: Double?) async throws {
        let network = SimulatedLinks(time: TestTime.virtual)
        defer { network.close() }
        var count: UInt8 = 0
        try await rule.check {
            count += 1
            let carrier = try network.machine(count)
            carrier.setRates(upload: rate, download: rate)
            return carrier
        }
    }
}

extension SimulatedLinks {
    /// Node `number` at 192.0.2.`number`.
    func machine(_ number: UInt8) throws -> SimulatedCarrier {
        let address = try #require(IPAddress(bytes: [192, 0, 2, number]))
        return carrier(for: .numbered(UInt64(number)), at: address)
    }
}
