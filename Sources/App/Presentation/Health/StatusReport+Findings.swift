import QuloudCore
import QuloudMembership
import QuloudRuntime
import QuloudServices

extension StatusReport {
    /// With everything that is worth knowing about the node, the worst first: a function of the facts in the report, and the same for whoever
    /// shows them.
    package func examined(_ time: TimeText) -> StatusReport {
        var report = self
        var ofOwner = owner?.findings(time, isBrokerAway: machine.isBrokerAway == true || waiting != nil) ?? []
        ofOwner += owner?.repairTokens?.findings(time) ?? []
        ofOwner += strangers?.findings ?? []
        // Whatever else is wrong, the first thing to know is since when nothing has been saved.
        let overdue = owner?.overdueFindings(time) ?? []
        let parts = [
            overdue, running, pauses(time), messages(time), ofOwner, holder?.findings(time) ?? [],
            machine.findings(time),
        ]
        let found = parts.flatMap(\.self).compactMap(explained).map {
            (machine.recoveryGaps ?? []).redirecting($0, time)
        }
        // In the order of their importance where they are equally bad.
        report.findings = Finding.Severity.allCases.reversed().flatMap { severity in
            found.filter { $0.severity == severity }
        }
        // Typed with `quloud`, a hint would reach the machine's other node.
        if dataDirectory.hasSuffix("/quloud-bucket") {
            for index in report.findings.indices {
                report.findings[index].hint.replace("`quloud ", with: "`quloud-bucket ")
            }
        }
        return report
    }

    /// Drops or corrects a finding that another one explains.
    private func explained(_ finding: Finding) -> Finding? {
        if finding.name == .brokerStuck, machine.isBrokerAway == true { return nil }
        // The connection to strangers joins again, or says why it cannot.
        if finding.name == .brokerRefuses, strangers?.isStranger == true {
            var finding = finding
            finding.hint = "the node tries to join again by itself; if the link was replaced, run `quloud join LINK`"
            return finding
        }
        if finding.name == .grantFull, machine.damagedFiles?.contains(where: { $0.name == "grants" }) == true {
            return nil
        }
        guard machine.hub?.isReplaced == true, [.holderSilent, .notRestorable].contains(finding.name) else {
            return finding
        }
        var finding = finding
        finding.hint = "the members have probably moved to the new broker, and still have this node's data"
        return finding
    }

    /// A paused audit or repair keeps all later ones from starting, so a forgotten pause would hide a loss.
    private static let pauseForgottenAfter: Duration = .seconds(7 * 86_400)

    private func pauses(_ time: TimeText) -> [Finding] {
        (paused ?? []).map { operation in
            let isForgotten =
                operation.origin == .schedule && !time.isWithin(Self.pauseForgottenAfter, operation.startedAt)
            let age =
                isForgotten ? "; it began \(time.ago(operation.startedAt)), and no other starts until it ends" : ""
            return Finding(
                isForgotten ? .attention : .note, .paused, of: "\(operation.id)",
                "the \(SafeText.line(operation.title)) is paused\(age)",
                hint: "run `quloud operations resume \(operation.id)`")
        }
    }

    /// Some servers are away now and then.
    private static let stuckAfter: Duration = .seconds(900)

    private func messages(_ time: TimeText) -> [Finding] {
        hookProblems.filter { !time.isWithin(Self.stuckAfter, $0.since) }.map { problem in
            let name = SafeText.line(problem.name)
            return Finding(
                .attention, .messagesStuck, of: problem.name,
                "notifications via \(name) have been failing since \(time.date(problem.since)): "
                    + SafeText.line(problem.text),
                hint: "fix the channel, then run `quloud notify test \(Wording.argument(name))`")
        }
    }

    /// Findings that say nothing for the moment. Of a report that was examined.
    package var undecided: Set<Finding.Name> {
        let absent = (machine.failures?.map(\.component) ?? []) + (machine.starting ?? [])
        // A role that does not run cannot say that its problems are over.
        if absent.contains(.owner) || absent.contains(.holder) {
            let isOfHolder: (Finding.Name) -> Bool = { ["store", "friends"].contains($0.subject) }
            let unknown = Finding.Name.allCases.filter { absent.contains(isOfHolder($0) ? .holder : .owner) }
            return Set(unknown).subtracting(findings.compactMap(\.name)).union(whilePlacing)
        }
        return whilePlacing
    }

    /// A backup places its chunks on one holder after the other.
    private var whilePlacing: Set<Finding.Name> {
        let isPlacing = owner?.work.contains { $0.kind == .backup || $0.kind == .healing } ?? false
        return isPlacing
            ? [.ownStoreBehind, .chunksBelowQuorum, .headThin, .noSnapshot, .notRestorable, .siteOnly, .redundancyWeak]
            : []
    }

    private var running: [Finding] {
        if let waiting {
            return [
                Finding(
                    .attention, .nodeWaits, "the node is waiting \(waiting)",
                    hint: "start the broker, or check [fabric] broker")
            ]
        }
        let hasWork = (owner?.chunks ?? 0) + (holder?.chunks ?? 0) > 0 || strangers?.offer != nil
        guard !isRunning, hasWork else { return [] }
        return [
            Finding(
                .attention, .nodeStopped,
                "the node is not running: audits, repairs and lease renewals are suspended",
                hint: "start it with `systemctl start quloud` or `quloud node`")
        ]
    }
}
