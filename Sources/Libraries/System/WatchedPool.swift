import Dispatch
import Synchronization

/// Runs blocking calls that may never return, such as those to a dead network mount.
///
/// A thread cannot be pulled out of such a call. The pool abandons it instead: the caller goes on, and later calls get
/// other threads.
package final class WatchedPool: Sendable {
    package enum Abandoned: Error, Sendable {
        /// The job made no progress for the whole timeout.
        case stalled
        case cancelled
    }

    private struct Slots {
        var free: Int
        var waiting: [CheckedContinuation<Void, Never>] = []
    }

    /// Time is counted in ticks of a timer, so that a suspended machine does not wake up to expired deadlines.
    private static let tick = Duration.milliseconds(250)
    /// A cancelled job gets this long to end by itself, as any job on a healthy disk does.
    private static let ticksAfterCancellation = 4

    private let label: String
    private let ticksMax: Int
    private let slots: Mutex<Slots>
    private let timers: DeadlineSweeper

    /// - Parameters:
    ///   - width: jobs that run at the same time, not counting abandoned ones.
    ///   - timeout: for each step of a job.
    package init(label: String, width: Int, timeout: Duration) {
        self.label = label
        ticksMax = Int((timeout / Self.tick).rounded(.up))
        slots = Mutex(Slots(free: width))
        timers = DeadlineSweeper(label: "\(label).watch")
    }

    /// - Parameter onStall: called once if the job stalls, even when the caller was cancelled and has left by then.
    package func run<Value: Sendable>(
        onStall: @escaping @Sendable (Job) -> Void, _ body: @escaping @Sendable (Job) -> Value
    ) async throws(Abandoned) -> Value {
        await takeSlot()
        defer { freeSlot() }
        let job = Job()
        let result: Result<Value, Abandoned> = await withTaskCancellationHandler {
            await withCheckedContinuation { continuation in
                watch(job, onStall: onStall) { continuation.resume(returning: .failure($0)) }
                detach { [timers] in
                    let value = body(job)
                    let (isAwaited, timer) = job.state.withLock { state in
                        state.hasEnded = true
                        return (!state.isAbandoned, state.timer)
                    }
                    timers.remove(timer)
                    if isAwaited { continuation.resume(returning: .success(value)) }
                }
            }
        } onCancel: {
            job.state.withLock { $0.isCancelled = true }
        }
        return try result.get()
    }

    /// Runs `body` without waiting for it. Dispatch gives a serial queue a thread at once, however many are blocked.
    package func detach(_ body: @escaping @Sendable () -> Void) { DispatchQueue(label: label).async(execute: body) }

    private func watch(
        _ job: Job, onStall: @escaping @Sendable (Job) -> Void, abandon: @escaping @Sendable (Abandoned) -> Void
    ) {
        let timer = timers.add(at: .now + Self.tick) { [self] in
            let (before, now) = job.state.withLock { state in
                let before = state
                guard !state.hasEnded else { return (before, state) }
                state.idleTicks += 1
                if state.isCancelled { state.cancelledTicks += 1 }
                if state.idleTicks > ticksMax || state.cancelledTicks > Self.ticksAfterCancellation {
                    state.isAbandoned = true
                }
                return (before, state)
            }
            guard !now.hasEnded else { return }
            let isStalled = now.idleTicks > ticksMax
            if isStalled { onStall(job) } else { watch(job, onStall: onStall, abandon: abandon) }
            guard now.isAbandoned, !before.isAbandoned else { return }
            if let cleanUp = now.cleanUp { detach(cleanUp) }
            abandon(isStalled ? .stalled : .cancelled)
        }
        job.state.withLock { $0.timer = timer }
    }

    private func takeSlot() async {
        await withCheckedContinuation { continuation in
            let isFree = slots.withLock { slots in
                guard slots.free > 0 else {
                    slots.waiting.append(continuation)
                    return false
                }
                slots.free -= 1
                return true
            }
            if isFree { continuation.resume() }
        }
    }

    private func freeSlot() {
        let next = slots.withLock { slots -> CheckedContinuation<Void, Never>? in
            guard slots.waiting.isEmpty else { return slots.waiting.removeFirst() }
            slots.free += 1
            return nil
        }
        next?.resume()
    }
}

extension WatchedPool {
    /// A running job, which reports its progress here.
    package final class Job: Sendable {
        fileprivate struct State {
            var subject: [UInt8] = []
            var cleanUp: (@Sendable () -> Void)?
            var timer: UInt64 = 0
            var idleTicks = 0
            var cancelledTicks = 0
            var isCancelled = false
            var isAbandoned = false
            var hasEnded = false
        }

        fileprivate let state = Mutex(State())

        /// What the current step works on.
        package var subject: [UInt8] { state.withLock { $0.subject } }
        package var isAbandoned: Bool { state.withLock { $0.isAbandoned } }
        package var hasEnded: Bool { state.withLock { $0.hasEnded } }

        /// Begins a step and restarts the timeout. Returns false if the job was abandoned and should end.
        package func begin(_ subject: [UInt8]) -> Bool {
            state.withLock { state in
                guard !state.isAbandoned else { return false }
                state.subject = subject
                state.idleTicks = 0
                return true
            }
        }

        /// Runs `body`. If the job is abandoned meanwhile, `cleanUp` runs on another thread.
        package func ifAbandoned<Value>(
            _ cleanUp: @escaping @Sendable () -> Void, during body: () throws -> Value
        ) rethrows -> Value {
            state.withLock { $0.cleanUp = cleanUp }
            // What the closure holds must not be released under the lock: closing a file can block.
            defer { withExtendedLifetime(cleanUp) { state.withLock { $0.cleanUp = nil } } }
            return try body()
        }
    }
}
