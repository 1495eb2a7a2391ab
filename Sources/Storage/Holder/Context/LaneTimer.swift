import QuloudCore
import Synchronization

/// Shares a `LaneSchedule` between the task that answers requests and the one that looks at the shared queues.
package final class LaneTimer: Sendable {
    private struct State {
        var schedule = LaneSchedule()
        var moved = Promise<Void>()
    }

    private let state = Mutex(State())
    private let time: any TimeSource

    init(_ time: any TimeSource) { self.time = time }

    /// Makes the holder look often for a while.
    package func alert() { change { schedule, now in schedule.alert(at: now) } }

    func heard(_ owner: NodeID) { change { schedule, now in schedule.heard(owner, at: now) } }

    /// Called after a look. Returns when the next one is due, or the task is cancelled.
    func waitForNextLook(draw: Double) async {
        change { schedule, now in schedule.looked(at: now, draw: draw) }
        while !Task.isCancelled {
            let moved = Promise<Void>()
            let due: Duration = state.withLock { state in
                state.moved = moved
                return state.schedule.due
            }
            let rest = due - time.uptime
            guard rest >= .milliseconds(1) else { return }
            try? await moved.wait(atMost: rest, time)
        }
    }

    private func change(_ edit: @Sendable (inout LaneSchedule, Duration) -> Void) {
        let now = time.uptime
        let moved: Promise<Void>? = state.withLock { state in
            let before = state.schedule.due
            edit(&state.schedule, now)
            return state.schedule.due < before ? state.moved : nil
        }
        moved?.fulfil(.success(()))
    }
}
