import QuloudCore
import Synchronization

/// A `[[notify]]` whose messages do not get through.
package struct HookProblem: Codable, Sendable, Equatable {
    package var name: String
    package var since: Int64
    /// Why delivery fails.
    package var text: String
    package var waiting: Int
}

/// Shows which hooks do not get through: whoever relies on messages would else never know.
package final class HookBoard: Sendable {
    private let state = Mutex<[String: HookProblem]>([:])

    package init() {}

    package var problems: [HookProblem] { state.withLock { $0.values.sorted { $0.name < $1.name } } }

    /// From now on these are all that there are.
    func begin(_ memories: [String: HookMemory]) {
        state.withLock { $0 = [:] }
        for (name, memory) in memories { show(name, memory.outbox) }
    }

    func show(_ name: String, _ outbox: Outbox?) {
        let problem = outbox.flatMap { outbox in
            outbox.failingSince.map {
                HookProblem(name: name, since: $0, text: outbox.problem ?? "", waiting: outbox.messages.count)
            }
        }
        state.withLock { $0[name] = problem }
    }
}
