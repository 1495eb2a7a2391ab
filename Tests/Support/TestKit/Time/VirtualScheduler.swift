import CJobHooks
import Dispatch
import Glibc
import Synchronization

/// Runs the tasks of one test, and jumps to the next deadline whenever all of them wait. A timeout therefore takes no
/// real time, and a busy machine cannot make one expire.
///
/// A job belongs to the scheduler whose job enqueued it. A task leaves when anything else resumes it: `Task.sleep`,
/// `Task.yield` or another thread.
package final class VirtualScheduler: Sendable {
    package struct Escape: Error, CustomStringConvertible {
        package let description =
            "a task left virtual time: use TestTime.pause instead of Task.sleep or Task.yield, and no other thread"
    }

    private struct State {
        var unfinishedJobs = 0
        var finishedJobs = 0
        var hasEnded = false
        var hasEscape = false
    }

    /// Work takes a little time too, so that events have an order and a loop that polls cannot stop the clock.
    private static let jobsPerTick = 16
    private static let tick = Duration.milliseconds(1)

    private let state = Mutex(State())
    private let clock = ManualTime()
    /// One job at a time makes a test repeatable. The thread sanitizer needs them side by side to see a race.
    private let queue = DispatchQueue(
        label: "test.virtual-time", attributes: dlsym(nil, "__tsan_init") == nil ? [] : .concurrent)

    /// Runs `body`, and every task that it starts, in virtual time. Tasks that still sleep at the end are cancelled.
    package static func run(_ body: @Sendable () async throws -> Void) async throws {
        guard current == nil else { return try await body() }
        let scheduler = VirtualScheduler()
        current = scheduler
        async let outcome: Void = scheduler.runToEnd(body)
        current = nil
        try await outcome
    }

    private func runToEnd(_ body: @Sendable () async throws -> Void) async throws {
        defer {
            state.withLock { $0.hasEnded = true }
            clock.end()
        }
        try await body()
        noteCaller()
        if state.withLock(\.hasEscape) { throw Escape() }
    }

    // MARK: Time

    var uptime: Duration {
        noteCaller()
        return clock.uptime
    }

    func sleep(for duration: Duration) async throws {
        noteCaller()
        do {
            try await clock.sleep(for: max(duration, .nanoseconds(1)))
        } catch {
            // After the end, a loop that ignores the error would spin.
            withUnsafeCurrentTask { $0?.cancel() }
            throw error
        }
    }

    private func noteCaller() {
        if Self.current !== self { state.withLock { $0.hasEscape = true } }
    }

    // MARK: Jobs

    /// Returns false once the test has ended.
    private func enqueue(_ job: UnownedJob) -> Bool {
        let isAccepted = state.withLock { state in
            if !state.hasEnded { state.unfinishedJobs += 1 }
            return !state.hasEnded
        }
        guard isAccepted else { return false }
        queue.async {
            Self.current = self
            job.runSynchronously(on: unsafeBitCast((0, 0), to: UnownedSerialExecutor.self))
            self.finishJob()
            Self.current = nil
        }
        return true
    }

    /// The last job stays unfinished while it moves the clock, so that no other can move it too.
    private func finishJob() {
        let count = state.withLock { state in
            state.finishedJobs += 1
            return state.finishedJobs
        }
        if count.isMultiple(of: Self.jobsPerTick) { clock.advance(by: Self.tick) }
        while true {
            let isLast = state.withLock { state in
                guard state.unfinishedJobs > 1 else { return true }
                state.unfinishedJobs -= 1
                return false
            }
            guard isLast else { return }
            guard clock.advanceToNextSleeper() else { return state.withLock { $0.unfinishedJobs -= 1 } }
        }
    }

    // MARK: The runtime's hook

    /// The scheduler whose job this thread runs.
    private(set) static var current: VirtualScheduler? {
        get { pthread_getspecific(threadKey).map { Unmanaged.fromOpaque($0).takeUnretainedValue() } }
        set {
            _ = hook
            pthread_setspecific(threadKey, newValue.map { Unmanaged.passUnretained($0).toOpaque() })
        }
    }

    private static let threadKey: pthread_key_t = {
        var key = pthread_key_t()
        pthread_key_create(&key, nil)
        return key
    }()

    private typealias Original = @convention(thin) (UnownedJob) -> Void
    private typealias Hook = @convention(thin) (UnownedJob, Original) -> Void

    /// Installed on first use. The jobs of all other tests pass through to the pool.
    private static let hook: Void = {
        quloud_global_job_hook().assumingMemoryBound(to: Hook?.self).pointee = { job, original in
            if VirtualScheduler.current?.enqueue(job) != true { original(job) }
        }
    }()
}
