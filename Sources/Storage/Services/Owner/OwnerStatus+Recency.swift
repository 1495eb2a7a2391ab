import QuloudCore

extension OwnerStatus {
    /// Of a node that has only made backups by hand, of whatever paths; nil for any other, whose backups have their own.
    package func recency(at now: Timestamp) -> Recency? {
        let newest = recoverability?.backups.compactMap(\.source).last { $0.lastAt == lastSnapshotAt }
        guard let lastSnapshotAt, sets.allSatisfy({ $0.schedule == nil }), newest?.overdueAt == nil,
            newest?.isRetired != true
        else { return nil }
        let gap = usualGapSeconds.map(Duration.init(span:))
        return RecencyRule.judge(.habit(usualGap: gap), newest: Timestamp(milliseconds: lastSnapshotAt), now: now)
    }
}
