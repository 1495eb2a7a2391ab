import QuloudCore
import QuloudPresentation
import QuloudRuntime
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

@Suite(.virtualTime) struct LastingPauseTests {
    private let time = TestTime.virtual
    private let state = StateDirectory(InMemoryStateStore())

    private func restarted() -> Background { Background(time, commands: ScriptedCommands(), in: state) }

    @Test func aPauseOutlastsARestartUntilItsEnd() async throws {
        let end = time.now.advanced(by: .seconds(7200))
        try restarted().pause(until: end)
        try await time.sleep(for: .seconds(3600))
        let second = restarted()
        #expect(second.hold?.until == end.milliseconds)
        try await time.sleep(for: .seconds(3601))
        #expect(second.hold == nil && restarted().hold == nil)
    }

    @Test func aPauseThatWasEndedStaysSo() throws {
        try restarted().pause(until: time.now.advanced(by: .seconds(7200)))
        try restarted().resume()
        #expect(restarted().hold == nil)
    }

    @Test func scheduledWorkStaysPausedUntilItIsResumed() async throws {
        for (round, isPaused) in [false, true, false].enumerated() {
            let table = OperationTable(time, in: state)
            let work = Task { [time] in
                try await table.run(RunningOperation("backup", of: "home", from: .schedule, canPause: true)) {
                    try await time.sleep(for: .seconds(3600))
                }
            }
            try await time.sleep(for: .seconds(1))
            #expect(table.all.map(\.isPaused) == [isPaused])
            if round == 0 { _ = try await table.pause(1) } else { try table.resume(1) }
            work.cancel()
            _ = await work.result
        }
    }

    /// Starts an audit as the schedule would after a restart, and returns it as it was listed.
    private func scheduleAudit(thenPause: Bool = false) async throws -> RunningOperation {
        let table = OperationTable(time, in: state)
        let work = Task { [time] in
            try await table.run(RunningOperation("audit", from: .schedule, canPause: true)) {
                try await time.sleep(for: .seconds(3600))
            }
        }
        try await time.sleep(for: .seconds(1))
        if thenPause { _ = try await table.pause(1) }
        let listed = table.all.first
        work.cancel()
        _ = await work.result
        return try #require(listed)
    }

    @Test func workThatIsDoneByHandLeavesNoHiddenPause() async throws {
        _ = try await scheduleAudit(thenPause: true)
        try await OperationTable(time, in: state).run(RunningOperation("audit", from: .command, canPause: true)) {}
        #expect(try await !scheduleAudit().isPaused)
    }

    @Test func aForgottenPauseBecomesAnAlarmAlthoughTheNodeRestarts() async throws {
        _ = try await scheduleAudit(thenPause: true)
        try await Home.with { home in
            for (days, severity) in [(6, Finding.Severity.note), (2, .attention)] {
                try await time.sleep(for: Home.day * days)
                var report = try await home.perform(StatusRequest())
                report.paused = [try await scheduleAudit()]
                let findings = report.examined(TimeText(now: time.now.milliseconds, isUTC: true)).findings
                #expect(findings.filter { $0.name == .paused }.map(\.severity) == [severity])
            }
        }
    }
}
