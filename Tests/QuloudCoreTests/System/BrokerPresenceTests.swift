import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudTestKit
import Testing

@Suite struct BrokerPresenceTests {
    @Test(arguments: [
        (FabricError(.unreachable, ""), true), (FabricError(.unable, ""), true), (.notConnected, true),
        (FabricError(.denied, ""), false), (FabricError(.occupied, ""), false), (FabricError(.failed, ""), false),
    ])
    func onlyAnOutageCountsAsAway(error: FabricError, isAway: Bool) async throws {
        let fabric = ConnectionSlot<any OwnerFabric>(absence: error)
        #expect(try await fabric.isBrokerAway(for: .seconds(20), on: ManualTime()) == isAway)
    }

    @Test func anotherErrorDoesNotAnnounceTheBrokersReturn() async throws {
        let time = ManualTime()
        let slot = ConnectionSlot<any OwnerFabric>(absence: FabricError(.unreachable, "away"))
        let watch = BrokerWatch()
        let patient = PatientFabric(slot, watch: watch, time: time, patience: .seconds(600))
        let asking = Task { try await patient.brokerTime() }
        await time.waitForSleepers(1)
        slot.set(.failure(FabricError(.failed, "cancelled")))
        time.advance(by: .seconds(2))
        await #expect(throws: FabricError.self) { try await asking.value }
        #expect(watch.mended == 0)
    }
}
