import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

@Suite(.virtualTime) struct CancelledBackupTests {
    @Test(arguments: [RunningOperation.Origin.schedule, .command])
    func aCancelledBackupWaitsForItsUsualTime(origin: RunningOperation.Origin) async throws {
        try await Home.with { home in
            home.sets[0].schedule = try Schedule("every 6h")
            home.restart()
            let (time, set) = (home.time, home.sets[0])
            let table = OperationTable(time)
            var node = try await home.node()
            node.operations = table
            let work = Task {
                try await table.run(RunningOperation("backup", of: set.name, from: origin, canPause: true)) {
                    try await time.sleep(for: .seconds(3600))
                }
            }
            try await time.sleep(for: .seconds(1))
            let cancelled = try await node.perform(ControlOperationRequest(.cancel, 1)) { _ in }
            _ = await work.result
            #expect(cancelled.cancellationText.contains("quloud prune --unfinished"))
            let next = try #require(try node.owner().sets.next(set, among: [], now: time.now))
            #expect(next > time.now.advanced(by: .seconds(3600)))
        }
    }

    @Test(arguments: [false, true])
    func theFirstStoreRetriesABackupUnlessItWasCancelled(isCancelled: Bool) async throws {
        let time = TestTime.virtual
        var set = BackupSet(name: "home", paths: ["/home"])
        set.schedule = try Schedule("every 6h")
        let (sets, end) = (BackupSets([set]), time.now)
        _ = try? await sets.running(set, time: time, explain: { Failure(explaining: $0) }) { () -> Int in
            sets.retryWithFirstStore()
            guard !isCancelled else { throw CancellationError() }
            throw Failure(.failed, "no holder is online")
        }
        let next = try #require(sets.next(set, among: [], now: end))
        #expect((next < end) == !isCancelled)
    }

    @Test func aRestartDoesNotStartItAgain() throws {
        let (now, state) = (TestTime.virtual.now, StateDirectory(InMemoryStateStore()))
        var set = BackupSet(name: "home", paths: ["/home"])
        set.schedule = try Schedule("every 6h")
        func restarted() -> BackupSets {
            BackupSets([set], commands: ScriptedCommands(), cancelled: CancelledBackups(in: state, for: [set]))
        }
        #expect(restarted().next(set, among: [], now: now) == now)
        restarted().skip("home", at: now)
        let next = try #require(restarted().next(set, among: [], now: now))
        #expect(next > now.advanced(by: .seconds(3600)))
    }
}
