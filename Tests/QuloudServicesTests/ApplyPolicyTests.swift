import QuloudCore
import QuloudTestKit
import Testing

@testable import QuloudServices

@Suite struct ApplyPolicyTests {
    private func snapshot(_ number: UInt64, set: String = "", host: String = "nas", folder: String = "/srv") -> Snapshot
    {
        let sample = Sample.snapshot(number, at: Int64(number))
        return Snapshot(
            id: sample.id, number: number, createdAt: sample.createdAt, label: "", host: host, base: Array(folder.utf8),
            roots: [.base], manifest: sample.manifest, files: 1, directories: 1, bytes: 1, problems: 0,
            notes: SnapshotNotes(set: set))
    }

    private func series(of sets: [String]) throws -> [[UInt64]] {
        let all = [
            snapshot(1, set: "photos"), snapshot(2), snapshot(3, host: "laptop"), snapshot(4, folder: "/etc"),
            snapshot(5, set: "photos", host: "laptop", folder: "/etc"), snapshot(6), snapshot(7, set: "mail"),
        ]
        return try ApplyPolicyRequest(KeepRule(), sets: sets, isDry: true).series(in: all).map { $0.map(\.number) }
    }

    @Test func snapshotsAreGroupedBySetOrElseByHostAndFolders() throws {
        let expected: [[UInt64]] = [[1, 5], [2, 6], [3], [4], [7]]
        #expect(try series(of: []) == expected)
    }

    @Test func onlyTheNamedSetsAreJudged() throws {
        let expected: [[UInt64]] = [[1, 5], [7]]
        #expect(try series(of: ["mail", "photos"]) == expected)
    }

    @Test func aPolicyOfOneMistypedTagIsRefused() {
        var rule = KeepRule()
        rule.tags = ["typo"]
        let request = ApplyPolicyRequest(rule, sets: [], isDry: false)
        #expect(throws: Failure.self) { try request.series(in: [snapshot(1), snapshot(2)]) }
    }

    @Test func anUnknownSetIsRefused() {
        let failure = #expect(throws: Failure.self) { try series(of: ["photos", "films"]) }
        #expect(failure?.message == "backup set films has no snapshots")
    }
}
