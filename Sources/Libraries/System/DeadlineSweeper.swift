import Dispatch
import Synchronization

/// Runs actions at their deadlines with one shared timer instead of a task or timer each.
///
/// Meant for thousands of short-lived deadlines that are nearly always removed before they come.
package final class DeadlineSweeper: Sendable {
    package typealias Instant = ContinuousClock.Instant

    private struct Entry {
        let deadline: Instant
        let action: @Sendable () -> Void
    }

    private struct State {
        var entries: [UInt64: Entry] = [:]
        var nextID: UInt64 = 1
        var armedFor: Instant?
        /// The number of the newest timer. Earlier ones cannot be cancelled, and must not start timers of their own.
        var timer = 0

        mutating func arm(for deadline: Instant) -> Int {
            armedFor = deadline
            timer += 1
            return timer
        }
    }

    private let state = Mutex(State())
    private let queue: DispatchQueue

    /// - Parameter label: names the timer's queue in debuggers.
    package init(label: String) {
        queue = DispatchQueue(label: label)
    }

    /// Runs `action` once at `deadline` on the sweeper's queue, unless removed before.
    package func add(at deadline: Instant, _ action: @escaping @Sendable () -> Void) -> UInt64 {
        let (id, timer) = state.withLock { state in
            let id = state.nextID
            state.nextID += 1
            state.entries[id] = Entry(deadline: deadline, action: action)
            let arm = state.armedFor.map { deadline < $0 } ?? true
            return (id, arm ? state.arm(for: deadline) : nil)
        }
        if let timer { schedule(timer, at: deadline) }
        return id
    }

    /// Forgets a deadline; does nothing when it has already run.
    package func remove(_ id: UInt64) {
        _ = state.withLock { $0.entries.removeValue(forKey: id) }
    }

    package var timersStarted: Int { state.withLock(\.timer) }

    private func schedule(_ timer: Int, at deadline: Instant) {
        let wait = max(.zero, deadline - .now).components
        let nanoseconds = min(wait.seconds, 86_400) * 1_000_000_000 + wait.attoseconds / 1_000_000_000
        queue.asyncAfter(deadline: .now() + .nanoseconds(Int(nanoseconds) + 500_000)) { [weak self] in
            self?.sweep(for: timer)
        }
    }

    private func sweep(for timer: Int) {
        let now = Instant.now
        let (due, next) = state.withLock { state -> ([@Sendable () -> Void], (timer: Int, deadline: Instant)?) in
            guard timer == state.timer else { return ([], nil) }
            let due = state.entries.filter { $0.value.deadline <= now }
            for id in due.keys { state.entries[id] = nil }
            let next = state.entries.values.map(\.deadline).min()
            state.armedFor = nil
            return (due.values.map(\.action), next.map { (state.arm(for: $0), $0) })
        }
        for action in due { action() }
        if let next { schedule(next.timer, at: next.deadline) }
    }
}
