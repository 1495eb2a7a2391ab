import QuloudCore
import QuloudOwner

/// Finds the rhythm of backups that no schedule runs. `RecencyRule` holds them to it.
package enum AgeRule {
    private static let day: Duration = .seconds(86_400)

    /// The usual time between the backups of a series; nil if they were a few attempts by hand.
    static func habit(of own: [Snapshot], _ record: SourceRecord?) -> Duration? {
        guard let first = own.first, let last = own.last, let gap = record?.usualGap ?? usualGap(of: own) else {
            return nil
        }
        return gap >= .seconds(3000) || last.createdAt.since(first.createdAt) >= day * 2 ? gap : nil
    }

    /// The median of the last ten gaps, if there are three.
    static func usualGap(of snapshots: [Snapshot]) -> Duration? {
        let times = snapshots.suffix(11).map(\.createdAt).sorted()
        let gaps = zip(times, times.dropFirst()).map { $1.since($0) }.sorted()
        return gaps.count < 3 ? nil : gaps[gaps.count / 2]
    }
}
