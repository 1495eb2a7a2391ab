import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

extension SystemTests {
    /// A recovery includes what a holder knows that comes online before it ends, and names those that do not.
    @Suite struct LateHolderTests {
        private struct Outcome {
            let result: RecoverResult
            let attempts: Int
            let successor: TestOwner
        }

        /// After two backups. The second holder is silent, and the roster empty, until a head has been chosen.
        private func recover(
            _ world: World, _ holders: [TestHolder], knowsMore: Bool, hasRoster: Bool, comes: Bool
        ) async throws -> Outcome {
            let owner = try world.owner { $0.quorum = 2 }
            owner.tree.fillHome()
            try await owner.backup()
            if knowsMore {
                holders[0].cheat.withLock {
                    $0 = { question, honest in question.kind == .keep ? nil : await honest(question) }
                }
            }
            try await owner.backup()
            holders[0].cheat.withLock { $0 = nil }
            holders[1].cheat.withLock { $0 = { _, _ in nil } }
            let successor = try world.owner { $0.quorum = 2 }
            let attempts = Shared(0)
            let roster: Set<NodeID> = hasRoster ? Set(holders.map(\.id)) : []
            let recovery = Recover(
                successor.context, observer: { _ in }, members: { attempts.value > 0 ? roster : [] },
                early: { _ in
                    attempts.withLock { $0 += 1 }
                    if comes { holders[1].cheat.withLock { $0 = nil } }
                    // Without a roster, only its receipts tell of the late holder.
                    holders[0].cheat.withLock {
                        $0 = { question, honest in question.kind == .locate && !hasRoster ? nil : await honest(question)
                        }
                    }
                })
            let result = try await recovery.run()
            holders[0].cheat.withLock { $0 = nil }
            return Outcome(result: result, attempts: attempts.value, successor: successor)
        }

        @Test(arguments: [true, false], [true, false])
        func theNewestSnapshotIsFound(knowsMore: Bool, hasRoster: Bool) async throws {
            try await World.with(holders: 2) { world, holders in
                let outcome = try await recover(world, holders, knowsMore: knowsMore, hasRoster: hasRoster, comes: true)
                #expect(outcome.result.snapshots.count == 2)
                #expect(outcome.result.offline.isEmpty)
                #expect(outcome.attempts == (knowsMore ? 2 : 1))
                let healed = try await outcome.successor.heal()
                #expect(healed.stillBelow == 0)
            }
        }

        @Test func aMemberThatStaysOfflineIsNamed() async throws {
            try await World.with(holders: 2) { world, holders in
                let outcome = try await recover(world, holders, knowsMore: true, hasRoster: true, comes: false)
                #expect(outcome.result.headSequence == 1)
                #expect(outcome.result.offline == [holders[1].id])
            }
        }
    }
}
