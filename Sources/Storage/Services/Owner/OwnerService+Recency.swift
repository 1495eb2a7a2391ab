import QuloudCore
import QuloudOwner

extension OwnerService {
    /// When the node's newest backup was made, if even that one is overdue; otherwise nil.
    func staleSince() async throws -> Timestamp? {
        let snapshots = try await context.catalog.snapshots()
        let own = snapshots.filter { $0.notes.importMark == nil }.ofFiles
        guard let newest = own.last else { return nil }
        let now = context.time.now
        let set = sets.reports(among: snapshots, time: context.time).first { $0.name == newest.notes.set }
        let habit = RecencyRule.Promise.habit(usualGap: AgeRule.usualGap(of: own))
        let recency = set?.recency(at: now) ?? RecencyRule.judge(habit, newest: newest.createdAt, now: now)
        return recency.isAlarming ? newest.createdAt : nil
    }
}
