import QuloudCore

/// Shares a `LaneSchedule` between the task that answers requests and the one that looks at the shared queues.
package final class LaneTimer: Sendable {
    private let schedule = Latest(LaneSchedule())
    private let time: any TimeSource

    init(_ time: any TimeSource) { self.time = time }

    /// Makes the holder look often for a while.
    package func alert() { change { schedule, now in schedule.alert(at: now) } }

    func heard(_ owner: NodeID) { change { schedule, now in schedule.heard(owner, at: now) } }

    /// Called after a look. Returns when the next one is due, or the task is cancelled.
    func waitForNextLook(draw: Double) async {
        change { schedule, now in schedule.looked(at: now, draw: draw) }
        while !Task.isCancelled {
            let due = schedule.value.due
            let rest = due - time.uptime
            guard rest >= .milliseconds(1) else { return }
            _ = try? await time.limit(rest) { try await self.schedule.wait { $0.due < due } }
        }
    }

    private func change(_ edit: @Sendable (inout LaneSchedule, Duration) -> Void) {
        let now = time.uptime
        schedule.update { edit(&$0, now) }
    }
}
