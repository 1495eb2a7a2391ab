import QuloudCore
import QuloudRuntime
import QuloudTestKit
import Testing

@Suite(.timeLimit(.minutes(10))) struct OperationTableTests {
    private let time = ManualTime()
    private let table: OperationTable
    private let attempts = Latest(0)
    private let finish = Promise<Void>()

    init() { table = OperationTable(time) }

    /// It gets the id 1, and returns the number of its attempts.
    private func begin(canPause: Bool, from origin: RunningOperation.Origin = .command) async throws -> Task<
        Int, any Error
    > {
        let task = Task {
            try await table.run(RunningOperation("backup", of: "photos", from: origin, canPause: canPause)) {
                table.noteUse(of: .owner)
                attempts.update { $0 += 1 }
                try await finish.value()
                return attempts.value
            }
        }
        try await attempts.wait { $0 == 1 }
        return task
    }

    @Test(arguments: [("heal", "repair"), ("restore-changes", "restore preview"), ("database-drill", "database drill")])
    func titlesHaveTheManualsWords(name: String, title: String) {
        #expect(RunningOperation(name, from: .page, canPause: false).title == title)
    }

    @Test func aPausedOperationStaysListedAndRunsAgain() async throws {
        let task = try await begin(canPause: true)
        #expect(try await table.pause(1).isPaused)
        #expect(table.all.map(\.title) == ["backup of photos"])
        finish.fulfil(.success(()))
        try table.resume(1)
        #expect(try await task.value == 2)
        #expect(table.all.isEmpty)
    }

    /// Repeated, because the order has to arrive while another thread is still starting the attempt.
    @Test func anOperationCanBeStoppedAsSoonAsItRuns() async throws {
        for id in 1...3000 {
            let isWorking = Latest(false)
            let task = Task {
                try await table.run(RunningOperation("backup", from: .command, canPause: true)) {
                    isWorking.set(true)
                    defer { isWorking.set(false) }
                    try await finish.value()
                }
            }
            try await isWorking.wait { $0 }
            _ = try await table.pause(id)
            let worksWhilePaused = isWorking.value
            task.cancel()
            _ = await task.result
            try #require(!worksWhilePaused)
        }
    }

    @Test(arguments: [false, true]) func aCancelledOperationSaysSo(isPaused: Bool) async throws {
        let task = try await begin(canPause: true)
        if isPaused { _ = try await table.pause(1) }
        _ = try await table.cancel(1)
        await #expect(throws: Failure.cancelled) { try await task.value }
        await #expect(throws: Failure.self) { try await table.cancel(1) }
    }

    @Test func aPausedBackupIsNotStartedASecondTime() async throws {
        let task = try await begin(canPause: true)
        _ = try await table.pause(1)
        let second = RunningOperation("backup", of: "photos", from: .page, canPause: true)
        let failure = await #expect(throws: Failure.self) { try await table.run(second) {} }
        #expect(failure?.hint?.contains("resume 1") == true)
        task.cancel()
    }

    @Test func aPauseOutlivesARestartOfTheSchedule() async throws {
        let first = try await begin(canPause: true, from: .schedule)
        _ = try await table.pause(1)
        first.cancel()
        _ = await first.result
        let scheduled = RunningOperation("backup", of: "photos", from: .schedule, canPause: true)
        let second = Task { try await table.run(scheduled) { try await finish.value() } }
        while table.all.isEmpty { await Task.yield() }
        #expect(table.all.map(\.isPaused) == [true])
        finish.fulfil(.success(()))
        try table.resume(2)
        try await second.value
    }

    @Test func whatCannotContinueRefusesAPause() async throws {
        let task = try await begin(canPause: false)
        await #expect(throws: Failure.self) { try await table.pause(1) }
        finish.fulfil(.success(()))
        #expect(try await task.value == 1)
    }

    @Test(arguments: [false, true]) func aRestartInterruptsOnlyTheUsersOfTheComponent(canPause: Bool) async throws {
        let task = try await begin(canPause: canPause)
        await table.release(.holder)
        #expect(attempts.value == 1)
        let releasing = Task { await table.release(.owner) }
        await time.waitForSleepers(1)
        time.advance(by: .seconds(1))
        if canPause {
            try await attempts.wait { $0 == 2 }
            finish.fulfil(.success(()))
            #expect(try await task.value == 2)
        } else {
            await #expect(throws: Failure.interrupted) { try await task.value }
        }
        await releasing.value
    }
}
