import QuloudCore
import Synchronization

/// One value that a thread passes to a task.
final class Handoff<Value: Sendable>: Sendable {
    // Not in the promise: the thread sanitizer sees a lock, but not always a continuation.
    private let stored = Mutex<Value?>(nil)
    private let isGiven = Promise<Void>()

    var current: Value? { stored.withLock { $0 } }

    func give(_ value: Value) {
        stored.withLock { $0 = value }
        isGiven.fulfil(.success(()))
    }

    /// Returns nil if the task is cancelled first.
    func value() async -> Value? {
        try? await isGiven.value()
        return current
    }
}
