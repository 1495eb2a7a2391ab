import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    /// One set of words on two machines: the history forks, and no snapshot of either may be lost for it.
    @Suite struct ForkTests {
        @Test func recoveryBringsBackTheSnapshotsOfBothBranches() async throws {
            try await World.with(holders: 4) { world, holders in
                let first = try world.owner { $0.quorum = 2 }
                let second = try world.owner { $0.quorum = 2 }
                first.tree.fillHome(seed: 1)
                second.tree.fillHome(seed: 2)
                // Each machine meets half of the holders, so both write the first page of the history.
                var snapshots: [Snapshot] = []
                for (owner, absent) in [(first, holders[2...]), (second, holders[..<2])] {
                    for holder in absent { holder.connection.setCut(true) }
                    snapshots.append(try await owner.backup().snapshot)
                    for holder in absent { holder.connection.setCut(false) }
                }
                let third = try world.owner { $0.quorum = 2 }
                let result = try await third.recover()
                #expect(Set(result.snapshots.map(\.id)) == Set(snapshots.map(\.id)))
                #expect(result.missingChunks == 0)
                for (owner, snapshot) in zip([first, second], snapshots) {
                    let expected = owner.original
                    #expect(try await third.restore(snapshot) == expected)
                }
            }
        }

        @Test func joinedBranchesKeepTheirOrderAndTheirSnapshotsNumbersOfTheirOwn() {
            func snapshot(_ id: UInt64, number: UInt64, at seconds: Int64) -> Snapshot {
                Sample.snapshot(id, at: seconds).numbered(number)
            }
            let common = [snapshot(1, number: 1, at: 900), snapshot(2, number: 2, at: 100)]
            // A clock that was ahead moves nothing past what came later on the same branch.
            let one = common + [snapshot(3, number: 3, at: 800), snapshot(4, number: 4, at: 300)]
            let other = common + [snapshot(5, number: 3, at: 200)]
            let joined = SnapshotList.joining([one, other])
            #expect(joined.map(\.id) == [1, 2, 5, 3, 4].map { .numbered($0) })
            #expect(joined.map(\.number) == [1, 2, 3, 4, 5])
            #expect(SnapshotList.joining([joined, one]) == joined)
            #expect(SnapshotList.joining([one]) == one)
            #expect(SnapshotList.joining([]) == [])
        }
    }
}
