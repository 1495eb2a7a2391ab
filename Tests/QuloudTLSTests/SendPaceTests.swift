import Testing

@testable import QuloudTLS

@Suite struct SendPaceTests {
    /// A sender that would fill an endless buffer, looked at once in each round trip.
    @Test(arguments: [1.25e6, 12.5e6], [0.01, 0.04, 0.15])
    func theLineIsFullAndItsBufferIsNot(rate: Double, distance: Double) {
        var pace = SendPace()
        var inFlight = 10_000.0
        var roundTrip = distance
        for round in 0..<300 {
            // The kernel's least round trip soon includes the queue.
            let least = round < 100 ? distance : roundTrip
            let limit = pace.limit(
                after: .init(
                    roundTrip: roundTrip, leastRoundTrip: least, bytesInFlight: Int(inFlight),
                    deliveryRate: inFlight / roundTrip))
            inFlight = min(2 * inFlight, (limit ?? .infinity) * roundTrip)
            roundTrip = max(distance, inFlight / rate)
            let wait: Double = roundTrip - distance
            if round > 50 { #expect(wait > 0 && wait < 0.1) }
        }
    }

    @Test func aLongerRouteIsNotMistakenForAQueueForEver() {
        var pace = SendPace()
        _ = pace.limit(after: .init(roundTrip: 0.02, leastRoundTrip: 0.02, bytesInFlight: 0, deliveryRate: 0))
        var inFlight = 500_000
        for _ in 0..<100 {
            let limit = pace.limit(
                after: .init(
                    roundTrip: 0.2, leastRoundTrip: 0.2, bytesInFlight: inFlight, deliveryRate: Double(inFlight) / 0.2))
            inFlight = Int(min(500_000, (limit ?? .infinity) * 0.2))
        }
        #expect(inFlight == 500_000)
    }
}
