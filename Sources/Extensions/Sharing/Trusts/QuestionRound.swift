import QuloudCore

/// Asks many nodes at once. When the answers are enough, the others have only a moment more.
package enum QuestionRound {
    /// Asks one node, and returns whether the answers are enough with its own.
    package typealias Ask = @Sendable (NodeID) async throws -> Bool

    private static let width = 64

    package static func run(_ nodes: [NodeID], grace: Duration, time: any TimeSource, ask: @escaping Ask) async throws {
        let enough = Promise<Void>()
        let all = Promise<Void>()
        // A question that nobody answers takes its time to end, so it is not waited for.
        let asking = Task {
            var result = Result<Void, any Error>.success(())
            do { try await askEach(nodes, enough: enough, ask: ask) } catch { result = .failure(error) }
            all.fulfil(result)
            enough.fulfil(result)
        }
        defer { asking.cancel() }
        try await enough.value()
        try await all.wait(atMost: grace, time)
    }

    private static func askEach(_ nodes: [NodeID], enough: Promise<Void>, ask: @escaping Ask) async throws {
        try await withThrowingTaskGroup(of: Bool.self) { group in
            var rest = nodes.dropFirst(width)
            for node in nodes.prefix(width) { group.addTask { try await ask(node) } }
            for try await isEnough in group {
                if let next = rest.popFirst() { group.addTask { try await ask(next) } }
                if isEnough { enough.fulfil(.success(())) }
            }
        }
    }
}
