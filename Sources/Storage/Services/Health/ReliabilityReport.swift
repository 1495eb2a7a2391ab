import QuloudCore

/// How a holder or an own store did in the last 30 days.
package struct ReliabilityReport: Codable, Sendable, Equatable {
    package var proofs: Int
    package var failures: Int
    /// The fraction of the time that the holder was online, from 0 to 1.
    package var presence: Double?
    /// The holder's average time to answer an audit request.
    package var answerSeconds: Double?
    /// Why other holders are preferred for new data; nil if they are not.
    package var avoidedFor: Reason?

    package enum Reason: String, Codable, Sendable { case losses, absence }
}

extension ReliabilityReport {
    init(_ record: NodeRecord) {
        self.init(
            proofs: record.proofs, failures: record.failures, presence: RecordRule.presence(of: record),
            answerSeconds: record.challenges > 0
                ? Double(record.milliseconds) / 1000 / Double(record.challenges) : nil,
            avoidedFor: RecordRule.complaint(about: record).map {
                switch $0 {
                case .failed: .losses
                case .away: .absence
                }
            })
    }
}
