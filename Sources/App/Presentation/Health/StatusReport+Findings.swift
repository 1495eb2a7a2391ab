import QuloudCore
import QuloudServices

extension StatusReport {
    /// With everything that is worth knowing about the node, the worst first: a function of the facts in the report, and the same for whoever
    /// shows them.
    package func examined(_ time: TimeText) -> StatusReport {
        var report = self
        var ofOwner = owner?.findings(time, isBrokerAway: machine.isBrokerAway == true || waiting != nil) ?? []
        ofOwner += owner?.repairTokens?.findings(time) ?? []
        let found = running + messages(time) + ofOwner + (holder?.findings(time) ?? []) + machine.findings(time)
        // In the order of their importance where they are equally bad. That the broker is away is one thing, whoever waits for it.
        report.findings = Finding.Severity.allCases.reversed().flatMap { severity in
            found.filter { $0.severity == severity && !(machine.isBrokerAway == true && $0.name == .brokerStuck) }
        }
        // Typed with `quloud`, a hint would reach the machine's other node.
        if dataDirectory.hasSuffix("/quloud-bucket") {
            for index in report.findings.indices {
                report.findings[index].hint.replace("`quloud ", with: "`quloud-bucket ")
            }
        }
        return report
    }

    /// Milliseconds. Some servers are away now and then.
    private static let stuckAfter: Int64 = 900_000

    private func messages(_ time: TimeText) -> [Finding] {
        hookProblems.filter { time.now - $0.since >= Self.stuckAfter }.map { problem in
            let name = SafeText.line(problem.name)
            return Finding(
                .attention, .messagesStuck, of: problem.name,
                "notifications via \(name) have been failing since \(time.date(problem.since)): "
                    + SafeText.line(problem.text),
                hint: "fix the channel, then run `quloud notify test \(Wording.argument(name))`")
        }
    }

    /// Findings that say nothing for the moment: a backup places its chunks on one holder after the other.
    package var undecided: Set<Finding.Name> {
        let isPlacing = owner?.work.contains { $0.kind == .backup || $0.kind == .healing } ?? false
        return isPlacing
            ? [.chunksBelowQuorum, .headThin, .noSnapshot, .notRestorable, .siteOnly, .redundancyWeak] : []
    }

    private var running: [Finding] {
        if let waiting {
            return [
                Finding(
                    .attention, .nodeWaits, "the node is waiting \(waiting)",
                    hint: "start the broker, or check [fabric] broker")
            ]
        }
        let hasWork = (owner?.chunks ?? 0) + (holder?.chunks ?? 0) > 0
        guard !isRunning, hasWork else { return [] }
        return [
            Finding(
                .attention, .nodeStopped,
                "the node is not running: audits, repairs and lease renewals are suspended",
                hint: "start it with `systemctl start quloud` or `quloud node`")
        ]
    }
}
