import QuloudCore
import QuloudOwner

extension HeadSurvey {
    /// Asks everybody, because nobody knows who keeps the head, and ends early once `pick` finds something.
    /// - Parameter grace: how long the other nodes then have to show something better.
    func search<Value: Sendable>(
        as reader: OwnerContext, grace: Duration, pick: @escaping @Sendable (HeadSurvey) -> Value?
    ) async throws -> Value? {
        let time = reader.time
        let patience = reader.settings.placement.headPatience
        return try await withThrowingTaskGroup(of: Value?.self) { group in
            group.addTask {
                try await self.askAll(expecting: [], others: patience)
                return pick(self)
            }
            group.addTask {
                while pick(self) == nil { try await time.sleep(for: .milliseconds(20)) }
                if grace > .zero { try await time.sleep(for: grace) }
                return pick(self)
            }
            defer { group.cancelAll() }
            return try await group.next() ?? nil
        }
    }
}
