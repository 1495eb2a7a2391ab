import QuloudCore
import QuloudServices
import QuloudSystem

/// How far an operation is, and how fast it comes on.
package struct ProgressText: Sendable {
    private let report: ProgressReport
    private let perSecond: Double?
    private let left: Duration?
    private let still: Duration

    package init(report: ProgressReport, pace: Pace, now: Duration) {
        self.report = report
        (perSecond, left) = (pace.rate(at: now), report.timeLeft(pace, at: now))
        still = pace.standstill(at: now)
    }

    package init(_ work: WorkReport) {
        (report, perSecond) = (work.progress, work.perSecond)
        (left, still) = (work.secondsLeft.map { Duration(reported: $0) }, .zero)
    }

    /// Longer without anything done than slow links make usual.
    private static let standstill = Duration.seconds(60)

    /// What is known about the way so far, on one line, such as
    /// "1.20 GiB of 4.00 GiB (30.0 %), 85.1 MiB/s, 33 s left, 1,204 of 2,000 copies confirmed".
    package var line: String {
        let problems = report.problems > 0 ? [HumanText.count(report.problems, "problem")] : []
        return (parts + standing + problems).joined(separator: ", ")
    }

    private var parts: [String] {
        switch report.phase {
        case .backup: return bytes + [HumanText.count(report.items, "file")] + replicas
        case .restore: return bytes + [share(report.items, report.totalItems, "file")]
        case .audit:
            let parts = [
                share(report.items, report.totalItems, "replica") + " audited",
                "\(HumanText.bytes(Int(report.bytes))) verified",
            ]
            return parts + timeLeft
        case .heal:
            let parts = [
                share(report.items, report.totalItems, "chunk"),
                "\(HumanText.count(report.replicasConfirmed, "replica")) uploaded",
            ]
            return parts + (report.bytes > 0 ? ["\(HumanText.bytes(Int(report.bytes))) transferred"] : [])
        }
    }

    private var replicas: [String] {
        guard report.replicasWanted > 0 || report.replicasConfirmed > 0 else { return [] }
        return [share(report.replicasConfirmed, report.replicasWanted, "replica") + " confirmed"]
    }

    private var bytes: [String] {
        let (done, total) = (HumanText.bytes(Int(report.bytes)), HumanText.bytes(Int(report.totalBytes)))
        let share = HumanText.percent(Int(report.bytes), of: Int(report.totalBytes))
        let way = report.isCounted ? "\(done) of \(total) (\(share))" : "\(done) of at least \(total)"
        return [report.totalBytes > 0 ? way : done, HumanText.rate(perSecond)] + timeLeft
    }

    private var timeLeft: [String] {
        guard let left else { return [] }
        return ["\(report.isCounted ? "" : "at least ")\(HumanText.duration(left)) left"]
    }

    private var standing: [String] {
        still < Self.standstill ? [] : ["no progress for \(HumanText.duration(still))"]
    }

    /// "12 of 340 files", or "12 files" while the total is not known.
    private func share(_ part: Int, _ whole: Int, _ one: String, _ many: String? = nil) -> String {
        guard whole > 0 else { return HumanText.count(part, one, many) }
        let total = HumanText.count(whole, one, many)
        return "\(HumanText.number(part)) of \(report.isCounted ? "" : "at least ")\(total)"
    }

    /// The same as an object that tells itself apart from results and errors. What is not known is null.
    package var json: String {
        let fields: JSONValue = [
            "event": "progress", "phase": .string(report.phase.rawValue), "bytes": .integer(Int(report.bytes)),
            "totalBytes": .integer(Int(report.totalBytes)), "items": .integer(report.items),
            "totalItems": .integer(report.totalItems), "isCounted": .bool(report.isCounted),
            "replicasConfirmed": .integer(report.replicasConfirmed),
            "replicasWanted": .integer(report.replicasWanted), "problems": .integer(report.problems),
            "perSecond": perSecond.map { .number($0.rounded()) } ?? .null,
            "secondsLeft": left.map { .integer(Int($0.components.seconds)) } ?? .null,
        ]
        return fields.text
    }
}
