import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudCore
@testable import QuloudOwner

@Suite(.virtualTime) struct ImportTests {
    private func snapshot(_ number: UInt64, at seconds: Int64, set: String = "a", isImported: Bool = false) -> Snapshot
    {
        var snapshot = Sample.snapshot(number, at: seconds).numbered(number)
        snapshot.notes = SnapshotNotes(
            set: set, tags: isImported ? [ImportMark(program: "restic", id: "\(number)").tag] : [])
        return snapshot
    }

    @Test func importedSnapshotsGoByTimeButNeverBecomeLatest() {
        let all = [
            snapshot(1, at: 100), snapshot(2, at: 200), snapshot(3, at: 300, set: "b"),
            snapshot(4, at: 150, isImported: true), snapshot(5, at: 50, isImported: true),
            snapshot(6, at: 900, isImported: true), snapshot(7, at: 900, set: "c", isImported: true),
        ]
        #expect(all.inHistoryOrder.map(\.number) == [5, 1, 4, 6, 2, 7, 3])
        #expect(all.inHistoryOrder.newestOfEach.map(\.number) == [2, 7, 3])
        #expect(Array(all[3...4]).inHistoryOrder.map(\.number) == [5, 4])
    }

    @Test(arguments: [
        (["home/ada/x"], ["/home/ada"], ""), (["ada/x"], ["/home/ada"], "/home"), (["x"], ["/home/ada"], "/home/ada"),
        (["x", "ada/y"], ["/home/ada"], "/home/ada"), (["a/x", "b/x"], ["/srv/a", "/srv/b"], "/srv"),
    ])
    func theBaseIsFoundFromWhatIsShown(files: [String], paths: [String], base: String) async throws {
        let tree = InMemoryTree()
        for file in files { tree.write("/shown/" + file, [1]) }
        let roots = paths.map { Array($0.utf8) }
        let layout = try await ImportLayout.find(roots, in: Array("/shown".utf8), of: tree)
        #expect(layout == ImportLayout(base: Array(base.utf8), roots: roots, fitsPaths: true))
    }

    @Test func pathsThatFitNothingLoseNoFile() async throws {
        let tree = InMemoryTree()
        tree.write("/shown/C/Users/x", [1])
        let layout = try await ImportLayout.find(
            [Array("/a".utf8), Array("/b".utf8)], in: Array("/shown".utf8), of: tree)
        #expect(layout == ImportLayout(base: [], roots: [Array("/C".utf8)], fitsPaths: false))
    }

    @Test(arguments: ["content", "entry"]) func aSourceThatDiffersLeavesNoSnapshot(change: String) async throws {
        try await World.with(holders: 1) { world, _ in
            let owner = try world.owner { $0.quorum = 1 }
            owner.tree.write("/home/file", [1, 2, 3])
            let error = await #expect(throws: Failure.self) {
                try await owner.backup { task in
                    task.importedFrom = Timestamp(seconds: 1000)
                    task.accept = { _ in owner.tree.write(change == "content" ? "/home/file" : "/home/more", [1, 2, 4])
                    }
                }
            }
            #expect(error?.message.contains("verification failed") == true)
            #expect(try await owner.catalog.snapshots().isEmpty)
        }
    }
}
