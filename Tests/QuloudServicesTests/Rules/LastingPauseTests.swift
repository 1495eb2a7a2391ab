import QuloudCore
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
}
