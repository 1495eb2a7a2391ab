import QuloudHolder
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    /// Damage is found before anybody asks for the chunk.
    @Suite struct ScrubTests {
        @Test func everyBlobIsReadOnceInAPeriodAndDamageIsFound() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.fillHome()
                try await owner.backup()
                let names = try await holders[0].blobs.names(after: nil, limit: 1000)
                let victim = try #require(names.last)
                holders[0].blobs.tamper(with: victim) { $0[$0.count - 1] ^= 1 }

                let scrub = Scrub(holders[0].context)
                var damaged = 0
                for _ in 0..<10 { damaged += try await scrub.advance(by: .seconds(10), within: .seconds(100)) }
                #expect(damaged == 1)
                #expect(try await holders[0].holdings().filter { $0.state == .damaged }.map(\.key) == [victim])
                // What is known to be damaged is not reported again.
                #expect(try await scrub.advance(by: .seconds(200), within: .seconds(100)) == 0)

                let audit = try await owner.audit()
                #expect(audit.lost.map(\.node) == [holders[0].id])
                #expect(try await owner.heal().stillBelow == 0)
            }
        }

        @Test func aPackIsReadOnlyWhenItsBlobsAreDue() async throws {
            try await World.with(holders: 0) { world, _ in
                let holder = try await world.join(1, edit: { $0.packBlobs = 2 })
                let owner = try world.owner { $0.quorum = 1 }
                owner.tree.fillHome()
                try await owner.backup()
                let held = try await holder.holdings()
                for holding in held { holder.blobs.tamper(with: holding.key) { $0[$0.count - 1] ^= 1 } }
                let scrub = Scrub(holder.context)
                let period = Duration.seconds(1000 * held.count)
                #expect(try await scrub.advance(by: .seconds(900), within: period) == 0)
                #expect((1...2).contains(try await scrub.advance(by: .seconds(200), within: period)))
            }
        }

        @Test func whatAnAuditHasReadIsSkippedForAPeriod() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.fillHome()
                try await owner.backup()
                _ = try await owner.audit()
                let (day, blobs) = (Duration.seconds(86_400), holders[0].blobs)
                _ = blobs.takeReads()
                // A new scrub each time, as after a restart.
                _ = try await Scrub(holders[0].context).advance(by: day * 10, within: day * 30)
                #expect(blobs.takeReads().isEmpty)
                owner.pass(day * 21)
                _ = try await Scrub(holders[0].context).advance(by: day * 10, within: day * 30)
                #expect(!blobs.takeReads().isEmpty)
            }
        }
    }
}
