import QuloudCore
import QuloudFixtures
import QuloudHolder
import QuloudTestKit
import Testing

@testable import QuloudOwner

extension SystemTests {
    /// What an owner tells strangers, and what it believes of them.
    @Suite struct StrangerOwnerTests {
        /// Test holders have labels by default, and an owner ignores a stranger that has one.
        private func withUnlabelled(holders count: UInt8, _ body: (World, [TestHolder]) async throws -> Void)
            async throws
        {
            try await World.with(holders: 0) { world, _ in
                var holders: [TestHolder] = []
                for number in 1...count { holders.append(try await world.join(number) { $0.label = "" }) }
                try await body(world, holders)
            }
        }

        private func owner(in world: World, friends: [NodeID], listed: Latest<[NodeID]>) async throws -> TestOwner {
            let strangers = Strangers(time: world.time, isMember: { friends.contains($0) }, askHost: { listed.value })
            try await strangers.refresh(ifOlderThan: .zero)
            let owner = try world.owner { ($0.quorum, $0.strangers) = (3, strangers) }
            owner.tree.write("/home/file", testBytes(10_000))
            try await owner.backup()
            return owner
        }

        @Test func onlyListedStrangersWithoutALabelCount() async throws {
            try await withUnlabelled(holders: 3) { world, holders in
                let posing = try await world.join(4) { $0.label = "garden" }
                let owner = try await owner(
                    in: world, friends: [holders[0].id], listed: Latest([holders[1].id, posing.id]))
                #expect(try await owner.context.holdingNodes() == [holders[0].id, holders[1].id])
                #expect(try await owner.context.witnesses() == [holders[0].id])
            }
        }

        @Test func aRepairNamesNoFriendToAStranger() async throws {
            try await withUnlabelled(holders: 2) { world, holders in
                let listed = Latest<[NodeID]>([])
                let owner = try await owner(in: world, friends: [holders[0].id], listed: listed)
                listed.set([holders[1].id])
                try await owner.context.settings.strangers?.refresh(ifOlderThan: .zero)
                _ = try await owner.heal()
                let sent = world.crossings.value.filter { $0.kind == .ticket }.flatMap {
                    Instalment.unverified($0.bytes)
                }
                let requests = sent.map(\.request).filter { $0.node == holders[1].id }
                #expect(!requests.isEmpty && requests.allSatisfy { $0.excluded.isEmpty })
            }
        }

        @Test func aRepairMovesReplicasToANewMemberAndReleasesThemAfterItsProof() async throws {
            try await withUnlabelled(holders: 3) { world, holders in
                let (ids, friends) = (holders.map(\.id), Latest([holders[0].id]))
                let strangers = Strangers(time: world.time, isMember: { friends.value.contains($0) }, askHost: { ids })
                try await strangers.refresh(ifOlderThan: .zero)
                let owner = try world.owner { ($0.quorum, $0.strangers) = (3, strangers) }
                owner.tree.write("/home/file", testBytes(10_000))
                try await owner.backup()
                #expect(try await owner.heal().replicasPlaced == 0)
                #expect(try await StrangerCopies(owner.context)?.mayMove() == false)

                let new = try await world.join(4)
                friends.set([ids[0], new.id])
                _ = try await owner.lookAround(after: .seconds(2 * 86_400))
                #expect(try await StrangerCopies(owner.context)?.mayMove() == true)
                #expect(try await owner.heal().replicasPlaced > 0)
                #expect(try await owner.replicaMap().values.allSatisfy { $0.count == 4 })

                _ = try await owner.audit()
                #expect(try await owner.heal().moved > 0)
                #expect(
                    try await owner.replicaMap().values.allSatisfy { $0.count == 3 && $0.isSuperset(of: friends.value) }
                )
                #expect(try await StrangerCopies(owner.context)?.mayMove() == false)
            }
        }

        @Test func aRepairMovesOnePieceOfEachChunkToANewMember() async throws {
            try await withUnlabelled(holders: 3) { world, holders in
                let (ids, friends) = (holders.map(\.id), Latest([holders[0].id]))
                let strangers = Strangers(time: world.time, isMember: { friends.value.contains($0) }, askHost: { ids })
                try await strangers.refresh(ifOlderThan: .zero)
                let owner = try world.owner {
                    ($0.quorum, $0.strangers, $0.pieces) = (2, strangers, PieceCounts(needed: 2, total: 3))
                }
                owner.tree.write("/home/file", testBytes(600_000))
                try await owner.backup()
                /// For each erasure-coded chunk, where each of its pieces is.
                func places() async throws -> [[Set<NodeID>]] {
                    let (map, all) = (
                        try await owner.replicaMap(), try await owner.catalog.chunks(numberedAfter: 0, limit: .max)
                    )
                    let pieces = try await owner.catalog.pieces(of: all.map(\.id)).values.filter { !$0.isEmpty }
                    try #require(!pieces.isEmpty)
                    return pieces.map { $0.map { map[$0.id, default: []] } }
                }

                let new = try await world.join(4)
                friends.set([ids[0], new.id])
                _ = try await owner.lookAround(after: .seconds(2 * 86_400))
                #expect(try await StrangerCopies(owner.context)?.mayMove() == true)
                #expect(try await owner.heal().replicasPlaced > 0)
                for pieces in try await places() { #expect(pieces.joined().sorted() == (ids + [new.id]).sorted()) }

                _ = try await owner.audit()
                #expect(try await owner.heal().moved > 0)
                for pieces in try await places() {
                    let nodes = Set(pieces.joined())
                    #expect(
                        pieces.allSatisfy { $0.count == 1 } && nodes.count == 3 && nodes.isSuperset(of: friends.value))
                }
                #expect(try await StrangerCopies(owner.context)?.mayMove() != true)
                #expect(try await owner.heal().replicasPlaced == 0)
            }
        }

        @Test(arguments: [0, 1]) func strangersHaveNoVoteOnTheTime(friends: Int) async throws {
            try await withUnlabelled(holders: 3) { world, holders in
                let ids = holders.map(\.id)
                let owner = try await owner(in: world, friends: Array(ids.prefix(friends)), listed: Latest(ids))
                _ = try await owner.audit()
                let leads = ids.dropFirst(friends).map { ($0, Duration.seconds(86_400)) }
                try await Discovery(owner.context).compare(Dictionary(uniqueKeysWithValues: leads))
                try owner.context.clock.check()
            }
        }
    }
}
