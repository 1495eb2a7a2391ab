import Glibc
package import QuloudCore
import Synchronization

/// The clocks of a test: virtual inside `VirtualScheduler.run`, and the machine's own elsewhere. A test can move them
/// further, so that days pass for leases and audits.
package final class TestTime: TimeSource {
    private let passed = Mutex(Duration.zero)
    private let lived = Mutex(Duration.zero)
    private let lastReading = Mutex(Duration.zero)
    private let scheduler = VirtualScheduler.current
    private let start = ContinuousClock.now
    private let startedAt: Timestamp

    /// Noon UTC on Wednesday, 2 September 2026. Schedules and retention depend on the calendar, and a test must not.
    private static let virtualStart = Timestamp(milliseconds: 1_788_350_400_000)

    private static var realNow: Timestamp {
        var moment = timespec()
        clock_gettime(CLOCK_REALTIME, &moment)
        return Timestamp(milliseconds: Int64(moment.tv_sec) * 1000 + Int64(moment.tv_nsec) / 1_000_000)
    }

    package init() { startedAt = VirtualScheduler.current == nil ? Self.realNow : Self.virtualStart }

    /// For a test that would take minutes, or fail now and then, by the real clock.
    package static var virtual: TestTime {
        precondition(VirtualScheduler.current != nil, "this test needs the trait .virtualTime")
        return TestTime()
    }

    /// Lets other tasks work. Under virtual time, it replaces both `Task.sleep` and `Task.yield`.
    package static func pause(for duration: Duration = .microseconds(1)) async throws {
        try await TestTime().sleep(for: duration)
    }

    /// In virtual time no two readings are equal, or whether one event is before the next would depend on chance.
    package var now: Timestamp {
        let elapsed = uptime
        let reading = lastReading.withLock { last in
            last = scheduler == nil ? elapsed : max(elapsed, last + .milliseconds(1))
            return last
        }
        return startedAt.advanced(by: reading + passed.withLock { $0 })
    }

    package var uptime: Duration { (scheduler?.uptime ?? ContinuousClock.now - start) + lived.withLock { $0 } }

    package func sleep(for duration: Duration) async throws {
        guard let scheduler else { return try await Task.sleep(for: duration) }
        try await scheduler.sleep(for: duration)
    }

    /// Moves the wall clock alone.
    package func pass(_ duration: Duration) { passed.withLock { $0 += duration } }
    /// Moves both clocks, as time does. Who sleeps is not woken.
    package func live(_ duration: Duration) { lived.withLock { $0 += duration } }
}
