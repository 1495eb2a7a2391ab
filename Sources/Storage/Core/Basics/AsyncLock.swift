/// A lock that may be held across `await`. Tasks get it in the order in which they asked. It is not reentrant.
package struct AsyncLock: Sendable {
    private let gate = ByteGate(capacity: 1)

    package init() {}

    /// Throws only if the task is cancelled, and then the task does not hold the lock.
    package func lock() async throws { try await gate.enter(1) }

    package func unlock() { gate.leave(1) }

    package func withLock<Value>(_ work: () async throws -> Value) async throws -> Value {
        try await lock()
        defer { unlock() }
        return try await work()
    }
}
