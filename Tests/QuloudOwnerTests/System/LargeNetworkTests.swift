import QuloudFixtures
import QuloudHolder
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

extension SystemTests {
    @Suite(.timeLimit(.minutes(10))) struct LargeNetworkTests {
        /// Its draws never make a liveness check ask everybody.
        private struct HighDraws: Entropy {
            func bytes(_ count: Int) -> [UInt8] { SystemEntropy().bytes(count).map { count == 8 ? $0 | 0x80 : $0 } }
        }

        /// An owner that has met all holders.
        private func owner(in world: World, _ edit: (inout OwnerSettings) -> Void = { _ in }) async throws -> TestOwner
        {
            let owner = try world.owner(edit: edit)
            owner.tree.write("/home/file", testBytes(2000))
            _ = try await RollCall(owner.context).run()
            return owner
        }

        private func callRoll(_ owner: TestOwner) async throws -> Roll {
            let usual = owner.context
            let context = OwnerContext(
                keys: usual.keys, catalog: usual.catalog, fabric: owner.connection, time: usual.time,
                entropy: HighDraws(), settings: usual.settings, ownNode: nil, destinations: usual.destinations)
            return try await RollCall(context).run()
        }

        private func requests(_ kind: QuestionKind, in world: World) -> [NodeID] {
            world.crossings.value.filter { $0.kind == .question(kind) }.compactMap(\.node)
        }

        @Test(arguments: [20, 60]) func routineWorkAsksTwelveHoldersInAnyNetwork(size: Int) async throws {
            try await World.with(holders: size) { world, _ in
                let owner = try await owner(in: world)
                try await owner.backup()
                #expect(Set(requests(.hello, in: world)).count == 12)
                world.crossings.withLock { $0 = [] }
                #expect(try await callRoll(owner).present.count == 12)
                #expect(requests(.announce, in: world).count == 12)
                owner.tree.write("/home/other", testBytes(3000, seed: 2))
                #expect(try await owner.backup().isProtected)
                #expect(Set(requests(.announce, in: world)).count == 12)
                #expect(requests(.head, in: world).isEmpty)
                let log = InMemoryLog(owner.context.keys.head)
                log.append(0..<5)
                _ = try await AskWitnesses(owner.context, log: log).run()
                #expect(Set(requests(.witness, in: world)).count == 12)
            }
        }

        @Test func aGroupThatIsOfflineIsNoticedAndReplaced() async throws {
            try await World.with(holders: 24) { world, holders in
                let owner = try await owner(in: world)
                try await owner.backup()
                let group = try await owner.context.holderGroup()
                for holder in holders where group.members.contains(holder.id) { holder.connection.setCut(true) }
                #expect(try await Set(callRoll(owner).silent.keys) == group.holding)
                let search = CandidateSearch(owner.context)
                try await search.run()
                let found = await search.found.map(\.node)
                #expect(found.count >= 5 && group.members.isDisjoint(with: found))
            }
        }

        @Test(arguments: ["full", "excluded", "idle"]) func aRunLooksBeyondAGroupThatIs(_ trouble: String) async throws
        {
            try await World.with(holders: 24) { world, _ in
                let owner = try await owner(in: world)
                let search = CandidateSearch(owner.context)
                try await search.run()
                let group = Set(await search.found.map(\.node))
                #expect(group.count == 12)
                for node in group where trouble == "full" {
                    owner.context.destinations.apply(.full(nil), to: node)
                }
                for _ in 0..<2 where trouble == "idle" {
                    try await world.time.sleep(for: .seconds(11))
                    try await search.renew()
                }
                let found = try await search.all(for: trouble == "excluded" ? [(1, group)] : [])
                #expect(found.count { !group.contains($0.node) } >= 5)
            }
        }

        @Test func aGroupIncludesTheFewHoldersAtOtherSites() async throws {
            try await World.with(holders: 3) { world, elsewhere in
                for number in 4...40 as ClosedRange<UInt8> { _ = try await world.join(number) { $0.label = "office" } }
                let owner = try await owner(in: world) { $0.site = "office" }
                try await owner.backup()
                #expect(try await owner.context.holdingNodes() == Set(elsewhere.map(\.id)))
            }
        }

        @Test func onceTheNetworkIsLargeOnlyHoldersOfItsDataMissAnOwner() async throws {
            try await World.with(holders: 16) { world, first in
                let owner = try await owner(in: world) { $0.missedAfter = .seconds(86_400) }
                func alarmed(_ holders: [TestHolder]) -> Set<NodeID> {
                    let later = world.time.now.advanced(by: .seconds(2 * 86_400))
                    let missing = holders.filter {
                        !$0.context.absences.missed(at: later, listeningFor: Absences.listening).isEmpty
                    }
                    return Set(missing.map(\.id))
                }
                #expect(alarmed(first).count == 16)
                let all = first + [try await world.join(17)]
                _ = try await callRoll(owner)
                #expect(alarmed(all).isEmpty)
                try await owner.backup()
                _ = try await RollCall(owner.context).run(asksEverybody: true)
                #expect(try await alarmed(all) == owner.context.holdingNodes())
            }
        }
    }
}
