import QuloudCore
import Testing

@testable import QuloudPresentation
@testable import QuloudServices

@Suite struct ProgressTests {
    /// `done` at each second from 0 on.
    private func pace(_ done: [Int], every step: Duration = .seconds(1)) -> Pace {
        var pace = Pace()
        for (number, done) in done.enumerated() { pace.note(done, at: step * number) }
        return pace
    }

    @Test func anEvenPaceTellsTheTimeLeft() {
        let even = pace(Array(stride(from: 0, through: 1000, by: 100)))
        #expect(even.rate(at: .seconds(10)) == 100)
        #expect(even.timeLeft(for: 3000, at: .seconds(10)) == .seconds(30))
        #expect(even.timeLeft(for: 0, at: .seconds(10)) == nil)
    }

    @Test func nothingIsPromisedBeforeAnythingIsKnown() {
        #expect(Pace().rate(at: .seconds(5)) == nil && Pace().timeLeft(for: 5, at: .seconds(5)) == nil)
        #expect(pace([0, 500]).rate(at: .seconds(1)) == nil)
        #expect(pace([0, 0, 0]).timeLeft(for: 5, at: .seconds(9)) == nil)
        // At this pace nobody lives to see it.
        #expect(pace([0, 0, 1]).timeLeft(for: .max, at: .seconds(2)) == nil)
    }

    /// What is unchanged counts at once; the rest goes over the link.
    @Test func aFastBeginningPromisesNothingForTheRest() {
        var pace = Pace()
        pace.note(0, at: .zero)
        pace.note(1 << 40, at: .seconds(1))
        for second in 2...120 { pace.note((1 << 40) + second * 1000, at: .seconds(second)) }
        #expect(pace.rate(at: .seconds(120)) == 1000)
    }

    /// Steps that take longer than the window: the last few of them tell.
    @Test func aSlowLinkIsMeasuredOverSeveralSteps() {
        let slow = pace(Array(stride(from: 0, through: 20_000, by: 1000)), every: .seconds(90))
        let end = Duration.seconds(90 * 20)
        #expect(slow.rate(at: end).map { Int($0) } == 1000 / 90)
        // Between two steps it does not jump.
        let between = slow.rate(at: end + .seconds(80)) ?? 0
        #expect(between > 8 && between < 11.2)
    }

    @Test func aStandstillMakesTheTimeLeftGrow() throws {
        let stopped = pace(Array(stride(from: 0, through: 10_000, by: 1000)))
        let times = try [10, 20, 40, 80, 1000].map {
            try #require(stopped.timeLeft(for: 1000, at: .seconds($0)))
        }
        #expect(times == times.sorted() && times[0] == .seconds(1) && times[4] > .seconds(100))
        #expect(stopped.standstill(at: .seconds(1000)) == .seconds(990))
    }

    @Test func whatTurnsOutNotToBeDoneIsNoPace() {
        #expect(pace([100, 100, 100, 50]).rate(at: .seconds(3)) == nil)
    }

    private func text(_ phase: ProgressReport.Phase, _ change: (inout ProgressReport) -> Void) -> ProgressText {
        let report = with(ProgressReport(phase: phase), change)
        var pace = Pace()
        pace.note(0, at: .zero)
        pace.note(report.measure.done, at: .seconds(10))
        return ProgressText(report: report, pace: pace, now: .seconds(10))
    }

    @Test func progressSaysWhatIsKnown() {
        #expect(
            text(.backup) {
                $0.items = 1204
                $0.bytes = 1 << 30
            }.line == "1.00 GiB, 102 MiB/s, 1,204 files")
        let backup = text(.backup) {
            $0.bytes = 1 << 30
            $0.totalBytes = 4 << 30
            $0.isCounted = true
            $0.items = 1
            $0.replicasConfirmed = 7
            $0.replicasWanted = 1200
            $0.problems = 2
        }
        #expect(
            backup.line
                == "1.00 GiB of 4.00 GiB (25.0 %), 102 MiB/s, 30 s left, 1 file, "
                + "7 of 1,200 replicas confirmed, 2 problems"
        )
        #expect(
            text(.restore) {
                $0.bytes = 1 << 30
                $0.totalBytes = 4 << 30
                $0.items = 12
                $0.totalItems = 340
            }.line == "1.00 GiB of at least 4.00 GiB, 102 MiB/s, at least 30 s left, 12 of at least 340 files")
        #expect(
            text(.audit) {
                $0.items = 100
                $0.totalItems = 400
                $0.isCounted = true
                $0.bytes = 1 << 20
            }.line == "100 of 400 replicas audited, 1.00 MiB verified, 30 s left")
        #expect(
            text(.heal) {
                $0.items = 3
                $0.replicasConfirmed = 1
            }.line == "3 chunks, 1 replica uploaded")
        #expect(text(.heal) { $0.bytes = 1 << 20 }.line == "0 chunks, 0 replicas uploaded, 1.00 MiB transferred")
    }

    @Test func aStandstillIsSaid() {
        var pace = Pace()
        pace.note(0, at: .zero)
        var report = ProgressReport(phase: .heal)
        report.items = 3
        #expect(
            ProgressText(report: report, pace: pace, now: .seconds(90)).line
                == "3 chunks, 0 replicas uploaded, no progress for 1 min 30 s")
        pace.noteMovement(at: .seconds(89))
        #expect(ProgressText(report: report, pace: pace, now: .seconds(90)).line == "3 chunks, 0 replicas uploaded")
    }
}
