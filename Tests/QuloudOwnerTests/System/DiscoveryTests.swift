import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

extension SystemTests {
    /// With a patience of weeks, only what ends early ends within the limit.
    @Suite(.timeLimit(.minutes(10))) struct DiscoveryTests {
        private static let weeks: Duration = .seconds(2_000_000)

        private func withKnownHolders(_ body: (World, TestOwner) async throws -> Void) async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.fillHome()
                try await owner.backup()
                world.fabric.setRules { $0.hurries = false }
                try await body(world, owner)
            }
        }

        @Test func listeningEndsWithTheLastHolderThatIsKnown() async throws {
            try await withKnownHolders { _, owner in
                let discovery = Discovery(owner.context, patience: Self.weeks)
                let expected = try await discovery.expected()
                #expect(expected.count == 3)
                let found = try await discovery.holders(expecting: expected)
                #expect(Set(found.map(\.node)) == expected)
            }
        }

        @Test func workMayBeginWithAQuorumWhileOthersMayStillAnswer() async throws {
            try await withKnownHolders { _, owner in
                let discovery = Discovery(owner.context, patience: Self.weeks)
                let first = Promise<[Announcement]>()
                let listening = Task {
                    try await discovery.holders(expecting: [], quorum: 2) { first.fulfil(.success($0)) }
                }
                defer { listening.cancel() }
                let count = try await first.value().count
                #expect(count == 2)
            }
        }

        @Test func aKnownHolderThatIsAwayIsWaitedForToTheEnd() async throws {
            try await withKnownHolders { world, owner in
                let discovery = Discovery(owner.context, patience: .seconds(2))
                let expected = try await discovery.expected().union([.numbered(9)])
                let start = world.time.uptime
                let found = try await discovery.holders(expecting: expected)
                #expect(found.count == 3)
                #expect(world.time.uptime - start >= .seconds(2))
            }
        }

        @Test func fewerKnownHoldersThanAQuorumNeedsAreNotWaitedFor() async throws {
            try await withKnownHolders { _, owner in
                var settings = owner.context.settings
                settings.quorum = 4
                let expected = try await Discovery(owner.context.with(settings)).expected()
                #expect(expected.isEmpty)
            }
        }

        /// A broker that is back before the nodes are.
        @Test func holdersThatAreCutOffForAMomentStayCandidates() async throws {
            try await World.with(holders: 3) { world, holders in
                let search = CandidateSearch(try world.owner().context)
                try await search.run()
                for cut in [Array(holders.prefix(2)), holders] {
                    for holder in cut { holder.connection.setCut(true) }
                    try await world.time.sleep(for: .seconds(11))
                    try await search.renew()
                    #expect(await search.found.count == 3)
                    #expect(await search.holders == 3)
                }
                for holder in holders { holder.connection.setCut(false) }
                await world.fabric.waitUntilServing(holders.map(\.id))
                try await world.time.sleep(for: .seconds(11))
                try await search.renew()
                #expect(await search.found.allSatisfy { !$0.isSilent })
            }
        }

        /// Answers of all but one take longer than the first look waits.
        private func withSlowHolders(_ body: (World, TestOwner) async throws -> Void) async throws {
            try await withKnownHolders { world, owner in
                let quick = try #require(try await owner.catalog.nodes().map(\.id).min())
                world.fabric.intercept { crossing in
                    crossing.kind == .answer(.announce) && crossing.node != quick ? .delay(.seconds(20)) : .pass
                }
                try await body(world, owner)
            }
        }

        private func settings(_ owner: TestOwner) -> OwnerSettings {
            var settings = owner.context.settings
            settings.placement.discovery = .seconds(8)
            return settings
        }

        /// Work that begins as soon as enough have answered begins with all of them.
        @Test func whatBeginsWithAQuorumHasAllOfIt() async throws {
            try await withSlowHolders { _, owner in
                let search = CandidateSearch(owner.context.with(settings(owner)))
                let looking = Task { try await search.run() }
                try await search.waitForQuorum()
                #expect(await search.found.count == 3)
                looking.cancel()
                _ = await looking.result
            }
        }

        /// Holders that lost a chunk do not take it again while there are others, however slow those are.
        @Test func slowHoldersAreWaitedForWhenTheOthersMayNotTakeIt() async throws {
            try await withSlowHolders { _, owner in
                var settings = settings(owner)
                settings.quorum = 1
                let search = CandidateSearch(owner.context.with(settings))
                try await search.run()
                #expect(await search.found.count == 1)
                let quick = Set(await search.found.map(\.node))
                #expect(try await search.all(for: [(1, [])]).count == 1)
                #expect(try await search.all(for: [(1, []), (1, quick)]).count == 3)
            }
        }

        @Test func aRepairFindsHoldersThatMissTheUsualWait() async throws {
            try await withSlowHolders { _, owner in
                let takers = try await Discovery(owner.context, patience: .seconds(18)).takers()
                #expect(takers.count == 3)
            }
        }

        @Test func theHistoryIsComparedOnceTheKnownHoldersAnswered() async throws {
            try await withKnownHolders { world, owner in
                var settings = owner.context.settings
                settings.placement.discovery = Self.weeks
                settings.placement.headPatience = Self.weeks
                try await HistoryGuard(owner.context.with(settings)).check()

                let old = try world.owner(catalog: owner.catalog.copy())
                try await owner.backup()
                await #expect(throws: HistoryError.behind(known: 1, found: 2)) {
                    try await HistoryGuard(old.context.with(settings)).check()
                }
            }
        }
    }
}
