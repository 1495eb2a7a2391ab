import QuloudCrypto
import QuloudFixtures
import QuloudHolder
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

extension SystemTests {
    /// Owners here wait 2000 s for a silent holder, so these backups end only because a holder refuses.
    @Suite struct FullHolderTests {
        @Test func everyCopyOfARefusedBackupCanBeDropped() async throws {
            try await World.with(holders: 0) { world, _ in
                let holder = try await world.join(1) { $0.grantBytes = 4 << 20 }
                let owner = try world.owner { $0.quorum = 1 }
                owner.tree.write("/home/kept/file", testBytes(1000))
                let first = try await owner.backup(["/home/kept"]).snapshot
                let needed = Set(try await holder.holdings().map(\.key))
                owner.tree.write("/home/large", SeededEntropy(seed: 1).bytes(7 << 20))
                let full = await #expect(throws: DestinationsFull.self) { try await owner.backup() }
                #expect(full?.shortages[holder.id]?.limit == .quota)
                #expect(full?.labels == [holder.id: "holder 1"])
                #expect(owner.context.destinations[holder.id].state == .full)

                #expect(try await owner.prune().chunks == 0)
                #expect(try await Prune(owner.context).run(dropsUnfinished: true).chunks > 0)
                // The owner's keys alone do not lift the deletion lock.
                #expect(try await owner.release().released == 0)
                #expect(
                    try await DestinationsFull([holder.id], in: owner.context).explain { _ in nil }.hint?.contains(
                        "unlock")
                        == true)
                let member = try #require(try await MemberHoldings.all(in: holder.context).first)
                #expect(member.isFull)
                _ = try await OverrideTerms(holder.context, member: member.tag).unlock()
                _ = try await Prune(owner.context).run(dropsUnfinished: true)
                #expect(try await owner.release().released > 0)
                #expect(try await Set(holder.holdings().map(\.key)) == needed)
                #expect(try await owner.restore(first).keys.contains("home/kept/file"))
            }
        }

        @Test(arguments: [nil, 1100] as [Int64?]) func theHintNamesEveryStepThatFreesSpace(pruned: Int64?) {
            var shortage = SpaceShortage(.member, limit: .quota)
            shortage.prunedBytes = pruned
            for step in ["quloud forget", "quloud prune --unfinished", "quloud holdings unlock"] {
                #expect(shortage.hint.contains(step))
            }
        }

        @Test func aLostGreetingDoesNotKeepAHolderFromRefusing() async throws {
            try await World.with(holders: 0) { world, _ in
                let holder = try await world.join(1) { $0.grantBytes = 4 << 20 }
                let owner = try world.owner { $0.quorum = 1 }
                try await world.time.sleep(for: .seconds(60))
                holder.cheat.withLock {
                    $0 = { question, honest in question.kind == .hello ? nil : await honest(question) }
                }
                _ = try await RollCall(owner.context).run()
                holder.cheat.withLock { $0 = nil }
                owner.tree.write("/home/large", SeededEntropy(seed: 1).bytes(7 << 20))
                await #expect(throws: DestinationsFull.self) { try await owner.backup() }
            }
        }

        @Test func aRefusedChunkGoesToAnotherHolder() async throws {
            try await World.with(holders: 0) { world, _ in
                for number: UInt8 in 1...2 { _ = try await world.join(number) { $0.grantBytes = 4 << 20 } }
                let roomy = try await world.join(3)
                let owner = try world.owner { $0.quorum = 3 }
                owner.tree.write("/home/large", SeededEntropy(seed: 1).bytes(6 << 20))
                let result = try await owner.backup()
                #expect(result.placement.partial > 0 && !result.isProtected)
                #expect(try await owner.replicaMap().values.allSatisfy { $0.contains(roomy.id) })
            }
        }

        @Test func theLastStepCountsReplicasEvenIfSomeAreStillMissing() async throws {
            try await World.with(holders: 0) { world, _ in
                _ = try await world.join(1)
                let owner = try world.owner { $0.quorum = 3 }
                owner.tree.write("/home/file", testBytes(200_000))
                let made = try await owner.backup()
                #expect(made.placement.fewest == 1)
                _ = try await world.join(2)
                _ = try await RollCall(owner.context).run()
                var placement = made.placement
                // Lets the step attempt its repair.
                placement.partial = 0
                let head = try #require(try await owner.context.catalog.head())
                let result = try await BackupProtection(owner.context, tree: owner.tree, without: []) { _ in }
                    .complete(made.snapshot, head, after: placement)
                #expect(result.chunksBelowQuorum > 0 && result.placement.fewest == 2)
            }
        }

        @Test func aRefusalCountsOnlyFromANodeThatWasAsked() {
            let nodes = (1...3).map { NodeID(SHA256.hash([UInt8($0)])) }
            var placement = ChunkPlacement(target: 1, excluded: [], policy: PlacementPolicy(), now: .zero)
            let steps = [placement.begin(candidates: nodes, now: .zero)]
            let refusals = [placement.refuse(nodes[1]), placement.refuse(nodes[0]), placement.refuse(nodes[0])]
            let next = placement.replaceRefusers(from: nodes, now: .zero)
            #expect(steps + [next] == [.direct([nodes[0]]), .direct([nodes[1]])] && refusals == [false, true, false])
        }

        @Test func aRefusalIsNoReceiptAndIsVoidInAnotherRun() throws {
            let node = try NodeKeys(secret: SecretBytes(copying: [UInt8](repeating: 1, count: 32)))
            let keys = try Fixture.owner([UInt8](repeating: 1, count: 32)).mailbox(number: 1)
            let (mailbox, other) = (MailboxID(keys.publicKey), MailboxID(SHA256.hash([UInt8(2)])))
            let refusal = SpaceRefusal(node: node.id, chunks: [ChunkID(SHA256.hash([UInt8(3)]))])
            let signed = refusal.signed(by: node.identity, for: mailbox)
            #expect(try SpaceRefusal.verified(signed, for: mailbox) == refusal)
            #expect(throws: MessageError.badSignature) { try SpaceRefusal.verified(signed, for: other) }
            let sealed = try SealedBox.seal(signed, to: keys.publicKey)
            #expect(throws: MessageError.self) { try ReceiptEnvelope.open(sealed, with: keys) }
        }
    }
}
