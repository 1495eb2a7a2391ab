import QuloudCore

typealias AsyncWork<Value> = @Sendable () async throws -> Value

/// Runs `work` and `others` at once, all to their ends. The first error cancels the rest.
func running<Value: Sendable>(beside others: [AsyncWork<Void>], _ work: @escaping AsyncWork<Value>) async throws
    -> Value
{
    let result = Promise<Value>()
    let all = others + [{ result.fulfil(.success(try await work())) }]
    _ = try await all.concurrently { try await $0() }
    guard let value = result.current else { throw CancellationError() }
    return value
}

/// Runs `work`, unless `watch` throws first.
func running<Value: Sendable>(until watch: @escaping AsyncWork<Never>, _ work: @escaping AsyncWork<Value>) async throws
    -> Value
{
    try await withThrowingTaskGroup(of: Value.self) { group in
        group.addTask(operation: work)
        group.addTask { try await watch() }
        defer { group.cancelAll() }
        guard let value = try await group.next() else { throw CancellationError() }
        return value
    }
}
