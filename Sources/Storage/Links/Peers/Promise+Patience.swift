import QuloudCore

extension Promise {
    /// nil if it does not come in time.
    func value(within patience: Duration, _ time: any TimeSource) async throws -> Value? {
        if let current { return current }
        return try await withThrowingTaskGroup(of: Value?.self) { group in
            group.addTask { try await self.value() }
            group.addTask {
                try await time.sleep(for: patience)
                return nil
            }
            defer { group.cancelAll() }
            return try await group.next() ?? nil
        }
    }
}
