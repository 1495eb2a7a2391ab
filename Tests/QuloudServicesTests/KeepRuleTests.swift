import QuloudCore
import QuloudCrypto
import QuloudSystem
import QuloudTestKit
import Testing

@testable import QuloudServices

@Suite struct KeepRuleTests {
    private let now = Timestamp(seconds: LocalTime.seconds(year: 2026, month: 12, day: 18, hour: 12, minute: 0))

    /// One for each age in hours, the oldest first.
    private func snapshots(_ ages: [Int]) -> [Snapshot] {
        ages.sorted(by: >).enumerated().map { index, age in
            Snapshot(
                id: .numbered(UInt64(index + 1)), number: UInt64(index + 1),
                createdAt: now.advanced(by: .seconds(-3600 * age)), label: "", host: "nas", base: [], roots: [],
                manifest: ChunkRef(
                    id: .numbered(1), epoch: EpochID(1), contentKey: Bytes32(), plainSize: 1, sealedSize: 288),
                files: 1,
                directories: 1, bytes: 1, problems: 0)
        }
    }

    private func kept(_ rule: KeepRule, _ all: [Snapshot]) -> [UInt64] {
        rule.verdicts(on: all, now: now).filter { !$0.reasons.isEmpty }.map(\.snapshot.number)
    }

    @Test func withoutARuleAllStay() { #expect(kept(KeepRule(), snapshots([1, 2, 3])) == [1, 2, 3]) }

    @Test func theNewestOfEachDayStays() {
        var rule = KeepRule()
        rule.daily = 3
        // Two of each day, at noon and at six in the morning.
        let all = snapshots([0, 6, 24, 30, 48, 54, 72, 78])
        #expect(kept(rule, all) == [4, 6, 8])
        // Days without one do not count.
        #expect(kept(rule, snapshots([0, 240, 480, 720])) == [2, 3, 4])
    }

    @Test func reasonsAddUp() throws {
        var rule = KeepRule()
        (rule.last, rule.daily, rule.monthly, rule.yearly) = (1, 2, 2, 2)
        let all = snapshots([0, 24, 24 * 40, 24 * 400])
        let verdicts = rule.verdicts(on: all, now: now)
        #expect(
            verdicts.map(\.reasons) == [
                ["yearly"], ["monthly"], ["daily"], ["newest", "last", "daily", "monthly", "yearly"],
            ])
    }

    @Test func whatIsPinnedTaggedOrRecentStays() {
        var rule = KeepRule()
        (rule.within, rule.tags) = (.seconds(7200), ["tax"])
        var all = snapshots([0, 1, 50, 100, 200])
        all[0].notes.isPinned = true
        all[1].notes.tags = ["tax"]
        #expect(kept(rule, all) == [1, 2, 4, 5])
    }

    @Test func theLastSnapshotOfAnEmptiedFolderStaysUntilTheLossIsAccepted() {
        var rule = KeepRule()
        rule.last = 1
        // Long after any hold has ended.
        var all = snapshots([0, 24 * 400])
        all[1].notes.tags = [ShrinkMark(baseline: all[0], root: 0).tag]
        #expect(kept(rule, all) == [1, 2])
        all[1].notes.acceptChanges()
        #expect(kept(rule, all) == [2])
    }

    @Test func aBackupWithProblemsDoesNotReplaceTheLastWholeOne() {
        var rule = KeepRule()
        rule.last = 1
        var all = snapshots([0, 24, 48])
        all[2] = Snapshot(
            id: all[2].id, number: 3, createdAt: all[2].createdAt, label: "", host: "", base: [], roots: [],
            manifest: all[2].manifest, files: 0, directories: 1, bytes: 0, problems: 1)
        #expect(kept(rule, all) == [2, 3])
    }

    /// https://github.com/restic/restic/issues/22057: forged times made a policy forget the true snapshots.
    @Test(arguments: [-24 * 365 * 50, 24 * 365 * 50])
    func forgedTimesMakeNoRuleForgetTheTrueSnapshots(ahead: Int) {
        var rule = KeepRule()
        rule.daily = 3
        var all = snapshots([0, 24, 48])
        for number in 4...9 {
            let forged = snapshots([-ahead + number])[0].numbered(UInt64(number))
            all.append(forged)
        }
        let kept = kept(rule, all)
        #expect(kept.starts(with: [1, 2, 3]))
    }
}
