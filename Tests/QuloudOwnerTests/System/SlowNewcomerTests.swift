import QuloudCore
import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import Testing

extension SystemTests {
    /// A friend's holder answers later than those on the LAN, every time.
    @Suite struct SlowNewcomerTests {
        enum Call: CaseIterable {
            case routine, toEverybody, expectingIt
        }

        @Test(arguments: Call.allCases) func aRollCallMeetsIt(call: Call) async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/letter", testText(2000))
                try await owner.backup()
                _ = try await RollCall(owner.context).run()
                let newcomer = try await world.join(4).id
                world.fabric.intercept {
                    $0.kind == .answer(.announce) && $0.node == newcomer ? .delay(.milliseconds(100)) : .pass
                }
                let roll = try await RollCall(owner.context, isRoutine: call == .routine)
                    .run(asksEverybody: call == .toEverybody, expecting: call == .expectingIt ? [newcomer] : [])
                #expect(roll.present.contains(newcomer))
                #expect(try await owner.catalog.nodes().contains { $0.id == newcomer })
            }
        }
    }
}
