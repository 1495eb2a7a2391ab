import QuloudCore
import QuloudTestKit
import Testing

@testable import QuloudServices

/// A snapshot that lacks files must not push out the one that has them.
@Suite struct PartialSnapshotTests {
    private func kept(by rule: KeepRule, _ made: [(day: Int64, problems: Int)]) -> [Int] {
        let start: Int64 = 1_800_000_000
        let snapshots = made.enumerated().map { index, one in
            let sample = Sample.snapshot(UInt64(index + 1), at: start + one.day * 86_400 + Int64(index))
            return Snapshot(
                id: sample.id, number: UInt64(index + 1), createdAt: sample.createdAt, label: "", host: "", base: [],
                roots: sample.roots, manifest: sample.manifest, files: 1, directories: 1, bytes: 1,
                problems: one.problems)
        }
        let verdicts = rule.verdicts(on: snapshots, now: Timestamp(seconds: start + 9 * 86_400))
        return verdicts.indices.filter { !verdicts[$0].reasons.isEmpty }
    }

    @Test func aDayKeepsItsMostCompleteSnapshotToo() {
        var rule = KeepRule()
        rule.daily = 7
        #expect(kept(by: rule, [(0, 0), (0, 0), (0, 5), (1, 0)]) == [1, 2, 3])
    }

    @Test func aFileThatIsNeverReadableDoesNotHideANewProblem() {
        var rule = KeepRule()
        rule.last = 1
        #expect(kept(by: rule, [(0, 1), (1, 1), (2, 2), (3, 2)]) == [1, 3])
    }
}
