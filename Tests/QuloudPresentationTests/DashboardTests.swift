import QuloudCore
import Testing

@testable import QuloudPresentation
@testable import QuloudServices

/// What `quloud status --watch` shows.
@Suite struct DashboardTests {
    private let time = TimeText(now: Samples.now, isUTC: true)

    private func dashboard(_ edit: (inout OwnerStatus) -> Void = { _ in }) -> Dashboard {
        var owner = with(Samples.owner, edit)
        var work = WorkReport(number: 1, kind: .backup, set: "mail", startedAt: Samples.now)
        (work.progress.bytes, work.progress.totalBytes, work.progress.isCounted) = (1 << 30, 4 << 30, true)
        (work.perSecond, work.secondsLeft) = (85e6, 33)
        owner.work = [work]
        let report = StatusReport(
            node: Samples.id, dataDirectory: "/d", isRunning: true, owner: owner, holder: nil, machine: MachineStatus())
        let events = (0..<30).map {
            JournalEvent(
                number: 30 - $0, time: Samples.now, event: "backup.finished", severity: .info,
                text: "the backup of mail made a snapshot, and it is protected")
        }
        return Dashboard(report.examined(time), events, time)
    }

    @Test func aCommonTerminalHasTheVerdictTheWorkAndTheHolders() {
        let lines = dashboard().lines(width: 80, height: 24)
        #expect(lines.first == .init(.good, "all 1,234 chunks are on 3 holders"))
        #expect(
            lines.contains { $0.text.contains("backup of mail: 1.00 GiB of 4.00 GiB (25.0 %), 81.1 MiB/s, 33 s left") })
        #expect(lines.contains { $0.text.contains("nas") } && lines.contains(.init(.title, "Recent events")))
        #expect(lines.count == 24 && lines.last?.text.contains("Ctrl-C") == true)
    }

    @Test func whatIsWrongStandsFirstWithWhatToDo() {
        let lines = dashboard { $0.chunksWithoutReplica = 3 }.lines(width: 80, height: 24)
        #expect(lines[0] == .init(.loss, "some data has no replica left (3 chunks)"))
        #expect(lines[2].text.hasPrefix("  run `quloud repair` to upload it again"))
    }

    @Test(arguments: [(80, 24), (40, 10), (20, 50), (7, 3), (1, 1), (0, 0), (200, 5)])
    func itFitsWhateverRoomThereIs(_ width: Int, _ height: Int) {
        let all = dashboard {
            ($0.chunksWithoutReplica, $0.endedLeases, $0.clockProblem) = (3, 17, "the clock\u{1B}[2J is off")
        }
        let lines = all.lines(width: width, height: height)
        #expect(lines.count <= height)
        #expect(lines.allSatisfy { $0.text.count <= width && !$0.text.contains("\u{1B}") }, "\(lines)")
    }
}
