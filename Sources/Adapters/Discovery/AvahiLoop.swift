import CAvahi
import Dispatch
import Glibc
import Synchronization

/// The library's event loop, on a thread of its own.
///
/// Only that thread calls the library, so callbacks come while it takes a `turn` and never otherwise: none outlives what the
/// thread holds.
final class AvahiLoop: Sendable {
    typealias Instant = ContinuousClock.Instant

    // SAFETY: the loop's thread uses it; others only tell it to quit, which the library permits, and hold this object meanwhile.
    private nonisolated(unsafe) let raw: OpaquePointer
    private let isEnded = Atomic(false)

    init() throws(DiscoveryError) {
        guard let raw = avahi_simple_poll_new() else { throw DiscoveryError(code: Int32(AVAHI_ERR_NO_MEMORY)) }
        self.raw = raw
    }

    deinit { avahi_simple_poll_free(raw) }

    /// Has `work` done on the loop's thread, and waits until it answers, for the first time, or `patience` is over: the library's
    /// calls wait for D-Bus, for 25 s each.
    func run<Value: Sendable>(
        patience: Duration, _ work: @escaping @Sendable (AvahiLoop, Answer<Value>) -> Void
    ) async throws(DiscoveryError) -> Value {
        let result = await withCheckedContinuation { continuation in
            let answer = Answer<Value>(continuation)
            start { work(self, answer) }
            DispatchQueue(label: "quloud.avahi.patience").asyncAfter(deadline: .now() + patience.seconds) {
                answer.give(.failure(.silent))
            }
        }
        return try result.get()
    }

    /// Gives `work` the loop's thread, and does not wait for it.
    func start(_ work: @escaping @Sendable () -> Void) { DispatchQueue(label: "quloud.avahi").async(execute: work) }

    /// What the library's objects are made with.
    var events: UnsafePointer<AvahiPoll> { avahi_simple_poll_get(raw) }

    /// Ends it, from any thread: there is no next turn.
    func end() {
        isEnded.store(true, ordering: .releasing)
        // More than a wake-up, which gets lost when it comes just before the wait.
        avahi_simple_poll_quit(raw)
    }

    var isOver: Bool { isEnded.load(ordering: .acquiring) }

    /// Takes turns for `time`. Returns false when the loop has ended.
    func wait(_ time: Duration) -> Bool {
        let end = ContinuousClock.now + time
        while turn(until: end) {}
        return !isOver
    }

    /// Waits for what happens next, and has it handled.
    /// - Returns: false, at once, when the loop has ended or the time is over.
    func turn(until deadline: Instant? = nil) -> Bool {
        guard !isOver else { return false }
        var wait: Int32 = -1
        if let deadline {
            let left = (deadline - .now).seconds
            guard left > 0 else { return false }
            wait = Int32(min(left, 3600) * 1000) + 1
        }
        let result = avahi_simple_poll_iterate(raw, wait)
        if result == 0 || result < 0 && errno == EINTR { return true }
        // The library takes no further turn after it was told to quit.
        isEnded.store(true, ordering: .releasing)
        return false
    }
}

/// What a thread finds out for a task, which hears the first answer only.
final class Answer<Value: Sendable>: Sendable {
    typealias Continuation = CheckedContinuation<Result<Value, DiscoveryError>, Never>

    private let waiting: Mutex<Continuation?>

    init(_ continuation: Continuation) { waiting = Mutex(continuation) }

    func give(_ result: Result<Value, DiscoveryError>) {
        let continuation = waiting.withLock { $0.take() }
        continuation?.resume(returning: result)
    }
}

extension Duration {
    fileprivate var seconds: Double { self / .seconds(1) }
}
