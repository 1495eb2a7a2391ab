import QuloudCore
import Testing

@testable import QuloudPresentation
@testable import QuloudServices

@Suite struct HeadlineTests {
    private let time = TimeText(now: Samples.now, isUTC: true)

    private func headline(holder: HolderStatus? = nil, _ change: (inout OwnerStatus) -> Void = { _ in }) -> String {
        StatusReport(
            node: Samples.other, dataDirectory: "/d", isRunning: true, owner: with(Samples.owner, change),
            holder: holder, machine: MachineStatus()
        ).examined(time).headline(time)
    }

    @Test func oneSentenceSaysWhetherAllIsSafe() {
        let drill = OwnerStatus.Drill(
            set: "", finishedAt: Samples.now - 3 * 86_400_000, files: 20, failed: 0, firstFileSeconds: 1)
        #expect(
            headline { $0.drills = [drill] }
                == "Everything is on 3 holders, audited 2 hours ago, last drill 3 days ago."
        )
        #expect(headline() == "Everything is on 3 holders, audited 2 hours ago.")
        #expect(headline { $0.historyProblem = "this catalog is old" } == "This catalog is old.")
        #expect(
            headline { ($0.chunksBelowQuorum, $0.chunksWithoutReplica) = (2, 2) }
                == "Some data has no replica left (2 chunks). One more thing needs your attention.")
        // Also where the node keeps much for others.
        for holder in [nil, Samples.holder] {
            let text = headline(holder: holder) { ($0.chunks, $0.snapshots, $0.lastSnapshotAt) = (0, 0, nil) }
            #expect(text == "Nothing has been backed up yet.")
        }
    }

    @Test func theOldestBackupLeadsWithItsDate() {
        func set(_ name: String, daysOld: Int64) -> SetReport {
            let last = Samples.now - daysOld * 86_400_000
            return SetReport(
                name: name, schedule: "daily", snapshots: 1, lastAt: last, dueAt: last + 86_400_000, isRunning: false)
        }
        var docs = set("docs", daysOld: 160)
        docs.problem = String(repeating: "a long reason ", count: 20)
        let text = headline { ($0.sets, $0.historyProblem) = ([set("mail", daysOld: 3), docs], "this catalog is old") }
        #expect(
            text == "docs has not been backed up since \(time.date(docs.lastAt ?? 0)) (160 days ago); "
                + "the last backup of docs failed. 2 more things need your attention.")
    }

    @Test func timesReadAsPeopleSayThem() {
        let spans: [(Int64, String)] = [
            (0, "just now"), (59, "just now"), (60, "1 minute ago"), (7200, "2 hours ago"), (172_800, "2 days ago"),
            (-30, "in a moment"), (-3600, "in 1 hour"),
        ]
        for (seconds, text) in spans { #expect(time.words(Samples.now - seconds * 1000) == text) }
        #expect(time.words(nil) == "never")
        #expect(time.words(.min) == "–")
    }
}
