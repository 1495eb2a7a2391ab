import QuloudCrypto
import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import QuloudZstd
import Testing

@testable import QuloudCore
@testable import QuloudHolder

extension SystemTests {
    @Suite struct LeaseRenewalTests {
        @Test func leasesAreRenewedAndEndedOnesGoWhenTheNodeLeaves() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.fillHome()
                try await owner.backup()
                let replicas = try await owner.catalog.summary().replicas.unproved
                #expect(try await RenewLeases(owner.context).run() == 0)
                owner.pass(owner.context.settings.lease / 2 + .seconds(3600))
                #expect(try await RenewLeases(owner.context).run() == replicas)
                #expect(try await ExpireLeases(holders[0].context).sweep() == 0)
                owner.pass(owner.context.settings.lease + .seconds(3600))
                try holders[0].context.departure.set(world.time.now.advanced(by: .seconds(-1)))
                // To the trash first: a clock that jumped must not cost the chunks at once.
                #expect(try await ExpireLeases(holders[0].context).sweep() == 0)
                #expect(try await !holders[0].blobs.names(after: nil, limit: 10).isEmpty)
                owner.pass(holders[0].context.settings.trash + .seconds(3600))
                #expect(try await ExpireLeases(holders[0].context).sweep() > 0)
                #expect(try await holders[0].blobs.names(after: nil, limit: 10).isEmpty)
            }
        }

        /// A lease that ended is no loss while the holder still has the chunk; what is damaged is one.
        @Test func aRenewalTakesChunksOutOfTheTrashAndLeavesDamagedOnes() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(200_000))
                try await owner.backup()
                let held = try await holders[0].holdings()
                var (trashed, damaged) = (held[0], held[1])
                trashed.state = .trashed
                trashed.trashedUntil = world.time.now.advanced(by: .seconds(3600))
                damaged.state = .damaged
                try await holders[0].index.commit([trashed, damaged])
                let renewed = try await NodeRequests(owner.context).renew(
                    owner.handles(of: held.map(\.chunk)), at: holders[0].id)
                let now = try await holders[0].holdings()
                #expect(now[0].state == .stored && now[0].trashedUntil == nil)
                #expect(now[1].state == .damaged && renewed[1] == .damaged)
                for (answer, holding) in zip(renewed, now) where holding.state != .damaged {
                    #expect(answer == .done(Standing(leaseUntil: holding.leaseUntil)))
                }
                #expect(renewed.count == now.count)
            }
        }
    }
}
