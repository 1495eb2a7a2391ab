/// What follows from how a node did of late: pure. Its copies are judged by `LossRule` alone; a bad record only puts it last when
/// somebody is to take new ones.
package enum RecordRule {
    /// How far back a record reaches.
    package static let days = 30

    package enum Complaint: Sendable, Equatable {
        /// So many copies were lost there, of so many that were proved or lost.
        case failed(Int, of: Int)
        /// It was there for this share of the time.
        case away(Double)
    }

    /// nil for a node to which nobody has to prefer another.
    package static func complaint(about record: NodeRecord) -> Complaint? {
        let tried = record.proofs + record.failures
        if record.failures > 0, record.failures * 100 > tried { return .failed(record.failures, of: tried) }
        guard let share = presence(of: record), record.answered + record.missed >= 20, share < 0.75 else { return nil }
        return .away(share)
    }

    /// The share of looks around that it answered.
    package static func presence(of record: NodeRecord) -> Double? {
        let asked = record.answered + record.missed
        return asked == 0 ? nil : Double(record.answered) / Double(asked)
    }

    package static func day(of moment: Timestamp) -> Int { Int(moment.milliseconds / 86_400_000) }
}
