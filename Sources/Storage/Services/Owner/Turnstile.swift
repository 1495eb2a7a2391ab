import QuloudCore
import QuloudOwner

/// Lets work through that may go on beside what is under way, the rest in order of arrival. Long work passes its turn
/// between slices, and goes to the end of the queue.
package final class Turnstile: Sendable {
    private struct Entry: Sendable {
        let id: Int
        let work: OwnerWork
        let subject: String
        var hasBegun = false
        var isRunning = false

        /// Whether it waits for the end of `other`, and not only for the end of a slice.
        func outwaits(_ other: Entry) -> Bool {
            guard !hasBegun, other.hasBegun else { return false }
            return !work.goes(between: other.work)
                || work == other.work && subject == other.subject && !work.goes(beside: work)
        }
    }

    private struct Queue: Sendable {
        var entries: [Entry] = []
        var lastID = 0

        /// Those that need only a turn. The others may wait for weeks, and hold nobody up.
        var contenders: [Entry] { entries.filter { !entries.contains(where: $0.outwaits) } }

        func obstacle(to id: Int) -> OwnerWork? {
            guard let entry = entries.first(where: { $0.id == id }), !entry.isRunning else { return nil }
            let ahead = entries.filter(\.isRunning) + contenders.prefix { $0.id != id }
            return (entries.first(where: entry.outwaits) ?? ahead.first { !$0.work.goes(beside: entry.work) })?.work
        }

        mutating func admit() {
            for index in entries.indices where obstacle(to: entries[index].id) == nil {
                entries[index].hasBegun = true
                entries[index].isRunning = true
            }
        }
    }

    private let queue = Latest(Queue())

    /// - Parameters:
    ///   - subject: two pieces of the same work on one subject never alternate.
    ///   - waiting: told what it has to wait for before it can begin, if anything.
    ///   - resting: the same between two slices, and nil when it goes on.
    package func taking<Value: Sendable>(
        _ work: OwnerWork, of subject: String = "", waiting: @Sendable (OwnerWork) -> Void = { _ in },
        resting: @escaping @Sendable (OwnerWork?) -> Void = { _ in }, _ body: @Sendable (Turn) async throws -> Value
    ) async throws -> Value {
        var id = 0
        change { queue in
            queue.lastID += 1
            id = queue.lastID
            queue.entries.append(Entry(id: id, work: work, subject: subject))
        }
        defer { change { $0.entries.removeAll { $0.id == id } } }
        try await awaitTurn(id, waiting)
        let turn = Turn { [queue] in
            queue.value.contenders.contains { !$0.hasBegun && !$0.work.goes(beside: work) }
        } pass: { [id] in
            self.requeue(id)
            try await self.awaitTurn(id, resting)
            resting(nil)
        }
        return try await body(turn)
    }

    /// Of the work of this kind that has begun and not ended.
    func subjects(of work: OwnerWork) -> Set<String> {
        Set(queue.value.entries.filter { $0.work == work && $0.hasBegun }.map(\.subject))
    }

    private func awaitTurn(_ id: Int, _ waiting: (OwnerWork) -> Void) async throws {
        if let other = queue.value.obstacle(to: id) { waiting(other) }
        try await queue.wait { $0.entries.contains { $0.id == id && $0.isRunning } }
        try Task.checkCancellation()
    }

    private func requeue(_ id: Int) {
        change { queue in
            guard let index = queue.entries.firstIndex(where: { $0.id == id }) else { return }
            var entry = queue.entries.remove(at: index)
            entry.isRunning = false
            queue.entries.append(entry)
        }
    }

    private func change(_ edit: (inout Queue) -> Void) {
        queue.update { queue in
            edit(&queue)
            queue.admit()
        }
    }
}
