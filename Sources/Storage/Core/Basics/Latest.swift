import Synchronization

/// The newest of the values that a task sets and others read or wait for.
package final class Latest<Value: Sendable>: Sendable {
    private struct State {
        var value: Value
        var listeners: [(id: Int, stream: AsyncStream<Void>.Continuation)] = []
        var lastID = 0
    }

    private let state: Mutex<State>

    package init(_ value: Value) { state = Mutex(State(value: value)) }

    package var value: Value { state.withLock { $0.value } }

    package func set(_ value: Value) { update { $0 = value } }

    package func update(_ change: (inout Value) -> Void) {
        let listeners = state.withLock { state in
            change(&state.value)
            return state.listeners
        }
        for listener in listeners { listener.stream.yield() }
    }

    /// Yields after each change from now on. A slow reader gets one element for several.
    package func changes() -> AsyncStream<Void> {
        let (changes, stream) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        let id = state.withLock { state in
            state.lastID += 1
            state.listeners.append((state.lastID, stream))
            return state.lastID
        }
        stream.onTermination = { [weak self] _ in self?.state.withLock { $0.listeners.removeAll { $0.id == id } } }
        return changes
    }

    package func wait(until isMet: (Value) -> Bool) async throws {
        var changes = changes().makeAsyncIterator()
        while !isMet(value) {
            guard await changes.next() != nil else { throw CancellationError() }
        }
    }

    /// Runs `work` with the value, and again with each new one once the previous run has ended. Runs until cancelled.
    package func follow(_ work: @escaping @Sendable (Value) async -> Void) async {
        var changes = changes().makeAsyncIterator()
        while !Task.isCancelled {
            await withTaskGroup(of: Void.self) { group in
                group.addTask { [value] in await work(value) }
                _ = await changes.next()
                group.cancelAll()
            }
        }
    }
}

/// Returns when the task is cancelled.
package func untilCancelled() async { _ = try? await Promise<Void>().value() }
