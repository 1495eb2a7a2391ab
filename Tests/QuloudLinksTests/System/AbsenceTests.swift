import QuloudCore
import QuloudLinks
import QuloudOwner
import QuloudTestKit
import Testing

extension LinkSystemTests {
    @Suite struct AbsenceTests {
        /// These owners never give a chunk up, so the backup ends only if it notices that the holder is gone.
        @Test func aBackupGoesOnWithoutAHolderThatLostPower() async throws {
            try await World.with(isLAN: true) { world in
                let (node, holders) = try await world.linked(holders: [.holder, .holder])
                for member in [node] + holders { member.carrier.stopListening() }
                let (victim, others) = (holders[0].id, [node.id, holders[1].id])
                let (network, isOff) = (world.network, Latest(false))
                world.broker.intercept { crossing in
                    if crossing.kind == .ticket, !isOff.value {
                        isOff.set(true)
                        for other in others { network.stall(between: other, and: victim) }
                    }
                    let isVictims = crossing.node == victim || crossing.address == .node(victim)
                    return isOff.value && isVictims ? Fate.drop : Fate.pass
                }
                let owner = try TestOwner(on: node, quorum: 2)
                let result = try await world.time.flowing { try await owner.backup() }
                #expect(!result.isProtected && result.chunksBelowQuorum > 0)
                #expect(try await world.time.flowing { try await owner.restores(result.snapshot) })
            }
        }
    }
}
