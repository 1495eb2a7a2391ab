import QuloudCore
import QuloudTestKit
import Testing

@Suite(.timeLimit(.minutes(10))) struct VirtualTimeTests {
    @Test func sleepersWakeInOrderWithoutWaiting() async throws {
        try await VirtualScheduler.run {
            let time = TestTime.virtual
            let order = try await withThrowingTaskGroup(of: Int.self) { group in
                for hours in [3, 1, 2] {
                    group.addTask {
                        try await time.sleep(for: .seconds(hours * 3600))
                        return hours
                    }
                }
                return try await group.reduce(into: []) { $0.append($1) }
            }
            #expect(order == [1, 2, 3])
            #expect(time.uptime >= .seconds(3 * 3600))
        }
    }

    @Test func aTaskThatSleepsByTheRealClockFailsItsTest() async {
        await #expect(throws: VirtualScheduler.Escape.self) {
            try await VirtualScheduler.run {
                // On a busy machine, one sleep can end before its task is suspended, and then the task never leaves.
                for _ in 1...100 { try await Task.sleep(for: .milliseconds(1)) }
            }
        }
    }
}
