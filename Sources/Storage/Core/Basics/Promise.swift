import Synchronization

/// A value that comes later, awaited by any number of tasks. Cancelling a waiter ends its wait.
package final class Promise<Value: Sendable>: Sendable {
    private struct State {
        var result: Result<Value, any Error>?
        var nextID = 0
        var waiting: [Int: CheckedContinuation<Value, any Error>] = [:]
    }
    private let state = Mutex(State())

    package init() {}

    /// The value, if it is there.
    package var current: Value? { state.withLock { try? $0.result?.get() } }

    /// The first result counts; later ones are ignored.
    package func fulfil(_ result: Result<Value, any Error>) {
        let waiting = state.withLock { state in
            guard state.result == nil else { return state.waiting }
            state.result = result
            defer { state.waiting = [:] }
            return state.waiting
        }
        for continuation in waiting.values { continuation.resume(with: result) }
    }

    package func value() async throws -> Value {
        let id = state.withLock { state in
            state.nextID += 1
            return state.nextID
        }
        return try await withTaskCancellationHandler {
            try await withCheckedThrowingContinuation { continuation in
                let ready = state.withLock { state -> Result<Value, any Error>? in
                    if let result = state.result { return result }
                    if Task.isCancelled { return .failure(CancellationError()) }
                    state.waiting[id] = continuation
                    return nil
                }
                if let ready { continuation.resume(with: ready) }
            }
        } onCancel: {
            state.withLock { $0.waiting.removeValue(forKey: id) }?.resume(throwing: CancellationError())
        }
    }
}

extension Promise where Value == Void {
    /// Waits until it is fulfilled, for `patience` at most.
    package func wait(atMost patience: Duration, _ time: any TimeSource) async throws {
        try await time.limit(patience) { try await self.value() }
    }
}

/// For work that cannot be interrupted, such as a connection attempt: a cancelled caller leaves it to end by itself.
package func withoutAwaitingCancellation<Value: Sendable>(
    _ work: @escaping @Sendable () async throws -> Value
) async throws -> Value {
    let result = Promise<Value>()
    let task = Task {
        do { result.fulfil(.success(try await work())) } catch { result.fulfil(.failure(error)) }
    }
    defer { task.cancel() }
    return try await result.value()
}
