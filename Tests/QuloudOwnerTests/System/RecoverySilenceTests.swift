import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

extension SystemTests {
    /// A recovery says that there is no catalog only after holders have said so.
    @Suite struct RecoverySilenceTests {
        @Test func withoutHoldersNothingIsKnown() async throws {
            try await World.with(holders: 0) { world, _ in
                let owner = try world.owner()
                await #expect(throws: RecoverError.unanswered(HoldersSilent(present: [], clock: nil))) {
                    try await owner.recover()
                }
            }
        }

        /// With one holder no majority tells which clock is right.
        @Test(arguments: [600, -600]) func theOnlyHolderIsReadByItsOwnClock(lead: Int) async throws {
            try await World.with(holders: 1) { world, _ in
                let owner = try world.owner { $0.quorum = 1 }
                owner.tree.write("/home/file", testBytes(200_000))
                let snapshot = try await owner.backup().snapshot
                let again = try world.owner { $0.quorum = 1 }
                let context = again.context(with: ShiftedTime(base: world.time, by: .seconds(lead)))
                let (target, notes) = (InMemoryTree(), Shared<[Note]>([]))
                let found = try await Recover(context) { activity in
                    if case .note(let note) = activity { notes.withLock { $0.append(note) } }
                }.run()
                #expect(found.snapshots == [snapshot] && found.missingChunks == 0)
                #expect(notes.value.contains { $0.event == .clockOff })
                _ = try await Restore(context, target: target.restoring(into: "/out")) { _ in }.run(
                    snapshot, select: [])
                #expect(target.sketch("/out") == owner.original)
            }
        }
    }
}
