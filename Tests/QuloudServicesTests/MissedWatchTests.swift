import QuloudCore
import QuloudHolder
import QuloudMembership
import QuloudSystem
import QuloudTestKit
import Synchronization
import Testing

@testable import QuloudServices

@Suite struct MissedWatchTests {
    private final class Commands: CommandRunner {
        private let told = Mutex<[[String: String]]>([])
        var names: [String?] { told.withLock { $0.map { $0["QULOUD_FRIEND"] } } }
        func run(_ command: String, variables: [String: String], timeout: Duration) async throws -> CommandReport {
            told.withLock { $0.append(variables) }
            return CommandReport(command: command, status: 0, isTimedOut: false, output: "")
        }
    }

    @Test(.timeLimit(.minutes(10))) func somebodyIsToldOnceForEachAbsence() async throws {
        let (time, commands, absences) = (ManualTime(), Commands(), Absences())
        let node = NodeID.numbered(5)
        try absences.heard(node, within: .seconds(86_400), at: time.now)
        let watch = MissedWatch(
            absences, time: time, since: time.uptime, command: "tell", commands: commands, friends: FriendBook(),
            logger: .silent)
        let running = Task { await watch.run() }
        func pass(_ days: Int64) async {
            for _ in 0..<(days * 4) {
                await time.waitForSleepers(1)
                time.advance(by: .seconds(6 * 3600))
            }
            await time.waitForSleepers(1)
        }
        await pass(1)
        #expect(commands.names.isEmpty)
        await pass(3)
        #expect(commands.names == [node.short])
        try absences.heard(node, within: nil, at: time.now)
        await pass(1)
        await pass(2)
        #expect(commands.names.count == 2)
        running.cancel()
        await running.value
    }
}
