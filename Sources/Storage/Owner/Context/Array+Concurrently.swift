extension Array where Element: Sendable {
    /// Runs `work` for all elements at once, and returns the results in the order in which they were ready. The first
    /// error cancels the rest.
    func concurrently<Value: Sendable>(
        _ work: @escaping @Sendable (Element) async throws -> Value
    ) async throws -> [Value] {
        try await withThrowingTaskGroup(of: Value.self) { group in
            for element in self { group.addTask { try await work(element) } }
            var values: [Value] = []
            for try await value in group { values.append(value) }
            return values
        }
    }
}
