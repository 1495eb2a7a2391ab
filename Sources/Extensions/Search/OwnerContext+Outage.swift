import QuloudCore
import QuloudOwner

extension OwnerContext {
    /// Asks a vault's trustees for a caller who is waiting. Gives up if that is slow and the broker does not answer.
    package func unlessBrokerIsAway<Value: Sendable>(_ work: @escaping @Sendable () async throws -> Value) async throws
        -> Value
    {
        try await withThrowingTaskGroup(of: Value?.self) { group in
            group.addTask {
                do { return try await work() } catch let error as FabricError where error.kind == .unreachable {
                    return nil
                }
            }
            group.addTask { [self] in
                repeat {
                    try await time.sleep(for: .seconds(5))
                } while try await !client.isBrokerAway(for: .seconds(15))
                return nil
            }
            defer { group.cancelAll() }
            if let value = try await group.next() ?? nil { return value }
            try Task.checkCancellation()
            throw Failure(
                .fabricUnreachable, "cannot ask the vault's trustees, because the broker is unreachable",
                hint: "try again when the broker host is back")
        }
    }
}
