import QuloudCore
import QuloudFiles
import QuloudSystem
import QuloudTestKit
import Testing

@Suite final class DiskWatchdogTests: Sendable {
    private let time = ManualTime()

    deinit { time.end() }

    /// Starts a call that blocks until it is ended.
    private func block(_ watchdog: DiskWatchdog, _ access: DiskWatchdog.Access = .read) async throws -> (
        DiskWatchdog.Call<Int>, Task<Int, any Error>
    ) {
        let started = Promise<DiskWatchdog.Call<Int>>()
        let caller = Task<Int, any Error> { try await watchdog.run(access) { started.fulfil(.success($0)) } }
        return (try await started.value(), caller)
    }

    private func tick() async {
        await time.waitForSleepers(1)
        time.advance(by: .seconds(1))
    }

    /// Returns once the watchdog has seen the time pass.
    private func pass(seconds: Int) async {
        for _ in 0..<seconds { await tick() }
        await time.waitForSleepers(1)
    }

    @Test func aDiskThatSpinsUpIsBusyAndOneThatAdvancesHasNoDeadline() async throws {
        let watchdog = DiskWatchdog("/mnt/usb", time: time)
        let (call, caller) = try await block(watchdog)
        for _ in 0..<3 {
            await pass(seconds: 59)
            #expect(watchdog.delay.value?.cause == .busy)
            watchdog.noteProgress(of: .read)
            #expect(watchdog.delay.value == nil)
        }
        call.end(.success(7))
        #expect(try await caller.value == 7)
    }

    @Test func aDiskWithAStuckCallIsNeverIdle() async throws {
        let watchdog = DiskWatchdog("/mnt/usb", time: time)
        let (call, caller) = try await block(watchdog, .write)
        await pass(seconds: 30)
        let whileStuck = watchdog.uses
        #expect(watchdog.uses != whileStuck)
        call.end(.success(7))
        _ = try await caller.value
        let afterwards = watchdog.uses
        #expect(watchdog.uses == afterwards)
    }

    @Test func aHungDiskGetsNoCallUntilTheBlockedOneHasReturned() async throws {
        let watchdog = DiskWatchdog("/mnt/usb", time: time)
        let (call, caller) = try await block(watchdog)
        await pass(seconds: 59)
        // As a poll that the kernel answers from its cache.
        #expect(try await watchdog.run { $0.end(.success(1)) } == 1)
        try #require(watchdog.delay.value?.cause == .busy)
        await tick()
        let error = await #expect(throws: BlobStoreError.self) { try await caller.value }
        #expect(error?.cause == .unresponsive && !call.isAwaited)
        await #expect(throws: BlobStoreError.self) { try await watchdog.run { $0.end(.success(2)) } }

        call.end(.success(7))
        #expect(watchdog.delay.value == nil)
        #expect(try await watchdog.run { $0.end(.success(3)) } == 3)
    }

    /// The watchdog wakes the oldest caller first, so a thread that cancels the newest first meets it on the way.
    @Test(.timeLimit(.minutes(10))) func callersThatAreCancelledAtTheDeadlineDoNotDeadlockIt() async throws {
        let watchdog = DiskWatchdog("/mnt/usb", time: time)
        var blocked: [(DiskWatchdog.Call<Int>, Task<Int, any Error>)] = []
        for _ in 0..<200 { blocked.append(try await block(watchdog)) }
        let callers = blocked.map(\.1)
        await pass(seconds: 59)
        let isWatching = Promise<Void>()
        BlockingPool(label: "test.cancel", width: 1).submit {
            isWatching.fulfil(.success(()))
            while watchdog.delay.value?.cause != .unresponsive {}
            for caller in callers.reversed() { caller.cancel() }
        }
        try await isWatching.value()
        await tick()
        for caller in callers {
            let error = await #expect(throws: BlobStoreError.self) { try await caller.value }
            #expect(error?.cause == .unresponsive)
        }
        for (call, _) in blocked { call.end(.success(0)) }
    }

    @Test func readsDoNotPutOffTheDeadlineOfABlockedWrite() async throws {
        let watchdog = DiskWatchdog("/mnt/usb", time: time)
        watchdog.use { [time] in .init(reads: UInt64(time.uptime.components.seconds), writes: 5) }
        let (call, caller) = try await block(watchdog, .write)
        for _ in 0..<6 {
            await pass(seconds: 10)
            watchdog.noteProgress(of: .read)
            try #require(watchdog.delay.value?.cause == .busy)
        }
        await tick()
        let error = await #expect(throws: BlobStoreError.self) { try await caller.value }
        #expect(error?.cause == .unresponsive)
        call.end(.success(7))
    }

    @Test(arguments: [DiskWatchdog.Access.read, .write])
    func aDeviceThatCompletesSuchRequestsIsNotBusy(access: DiskWatchdog.Access) async throws {
        let watchdog = DiskWatchdog("/mnt/usb", time: time)
        watchdog.use { [time] in
            let count = UInt64(time.uptime.components.seconds)
            return access == .read ? .init(reads: count, writes: 0) : .init(reads: 0, writes: count)
        }
        let (call, caller) = try await block(watchdog, access)
        await pass(seconds: 70)
        #expect(watchdog.delay.value == nil)
        call.end(.success(7))
        #expect(try await caller.value == 7)
    }

    @Test func aCancelledCallerLeavesOnceTheDiskIsBusy() async throws {
        let watchdog = DiskWatchdog("/mnt/usb", time: time)
        let (call, caller) = try await block(watchdog)
        caller.cancel()
        await pass(seconds: 2)
        #expect(call.isAwaited)
        await pass(seconds: 1)
        await #expect(throws: BlobStoreError.self) { try await caller.value }
        call.end(.success(7))
    }
}
