import QuloudCore
import QuloudFixtures
import QuloudOwner
import QuloudRuntime
import QuloudTestKit
import Testing

@Suite struct BrokerPresenceTests {
    private func context(_ slot: ConnectionSlot<any Relay>, _ time: ManualTime, patience: Duration = .seconds(600))
        throws -> OwnerContext
    {
        var settings = OwnerSettings()
        settings.brokerPatience = patience
        return OwnerContext(
            keys: try Fixture.owner(), catalog: InMemoryOwnerCatalog(), broker: BrokerChannel(in: slot), time: time,
            entropy: SeededEntropy(seed: 1), settings: settings, ownNode: nil)
    }

    @Test(arguments: [
        (FabricError(.unreachable, ""), true), (FabricError(.unable, ""), true), (.notConnected, true),
        (FabricError(.denied, ""), false), (FabricError(.occupied, ""), false), (FabricError(.failed, ""), false),
    ])
    func onlyAnOutageCountsAsAway(error: FabricError, isAway: Bool) async throws {
        let client = try context(ConnectionSlot(absence: error), ManualTime(), patience: .zero).client
        #expect(try await client.isBrokerAway(for: .seconds(20)) == isAway)
    }

    @Test func anotherErrorDoesNotAnnounceTheBrokersReturn() async throws {
        let time = ManualTime()
        let slot = ConnectionSlot<any Relay>(absence: FabricError(.unreachable, "away"))
        let context = try context(slot, time)
        let (patient, watch) = (context.client, context.broker)
        let asking = Task { try await patient.brokerTime() }
        await time.waitForSleepers(1)
        slot.set(.failure(FabricError(.failed, "cancelled")))
        time.advance(by: .seconds(2))
        await #expect(throws: FabricError.self) { try await asking.value }
        #expect(watch.mended == 0)
    }

    @Test func answersToACancelledBroadcastAnnounceIt() async throws {
        let time = ManualTime()
        var rules = SimulatedFabric.Rules()
        rules.hurries = false
        let fabric = SimulatedFabric(time: time, rules: rules)
        defer { fabric.close() }
        let serving = Task { try await fabric.holder().serve(as: .numbered(1)) { _ in [1] } }
        defer { serving.cancel() }
        await fabric.waitUntilServing([.numbered(1)])
        let slot = ConnectionSlot<any Relay>(absence: FabricError(.unreachable, "away"))
        let context = try context(slot, time)
        let (patient, watch) = (context.client, context.broker)
        let answered = Promise<Void>()
        let asking = Task {
            try await patient.askAll(
                .announce, patience: .seconds(60), limit: 2, request: { _ in [0] },
                accept: { answer -> [UInt8]? in
                    answered.fulfil(.success(()))
                    return answer
                })
        }
        await time.waitForSleepers(1)
        slot.set(.success(fabric.owner()))
        time.advance(by: .seconds(2))
        try await answered.value()
        asking.cancel()
        await #expect(throws: FabricError.self) { try await asking.value }
        #expect(watch.mended == 1)
    }
}
