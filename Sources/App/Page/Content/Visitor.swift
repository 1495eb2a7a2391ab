import QuloudCore
import QuloudMembership
import QuloudPresentation
import QuloudRuntime
import QuloudServices

/// Who looks at the page. Everybody on this machine can reach it, and so can every program: being here makes nobody the node's owner.
package enum Visitor: String, Sendable {
    /// States, sizes and times; no names of files, and no reasons, which may have some in them.
    case stranger
    case letIn
}

extension OverviewReport {
    package func shown(to visitor: Visitor) -> OverviewReport {
        guard visitor == .stranger else { return self }
        var report = self
        report.status = status.withoutReasons
        (report.databases, report.logs, report.shares, report.vaults) = ([], [], [], [])
        return report
    }
}

extension StatusReport {
    /// It ends up in the text of findings, where a command would keep its backticks. The sign-in form names it.
    fileprivate static let hidden = "sign in for details"

    /// Before findings are made of it: they repeat what is here.
    fileprivate var withoutReasons: StatusReport {
        var report = self
        report.dataDirectory = ""
        report.waiting = waiting.map { _ in "for its broker" }
        report.findings = []
        for index in machine.certificates.indices { report.machine.certificates[index].file = "use here" }
        if machine.rival != nil { report.machine.rival = .init(name: "another machine", address: "another address") }
        report.machine.configurationChange?.problem = machine.configurationChange?.problem.map { _ in Self.hidden }
        for index in machine.failures?.indices ?? 0..<0 {
            report.machine.failures?[index].problem = Self.hidden
            report.machine.failures?[index].hint = ""
        }
        for (index, file) in (machine.damagedFiles ?? []).enumerated() {
            report.machine.damagedFiles?[index].problem = "the file \(file.name) in the data directory is damaged"
        }
        report.machine.notifierProblems = machine.notifierProblems?.map { _ in Self.hidden }
        report.machine.recoveryGaps = machine.recoveryGaps?.map {
            [.unknown, .withheld, .unread].contains($0.kind)
                ? RecoveryGap($0.kind, name: Self.hidden, since: $0.since) : $0
        }
        for (index, gap) in (machine.recoveryGaps ?? []).enumerated() where gap.newer?.isOfSet == false {
            report.machine.recoveryGaps?[index].name = "(hidden)"
            report.machine.recoveryGaps?[index].newer?.backup = "(hidden)"
            report.machine.recoveryGaps?[index].remainder = nil
        }
        report.machine.brokerCrowd?.source = machine.brokerCrowd?.source.map { _ in "one address" }
        report.machine.links = machine.links?.withoutAddresses
        report.machine.hub = machine.hub?.withoutAddresses
        report.holder?.bucket?.address = "the bucket"
        report.holder?.bucket?.endpoint = ""
        report.holder?.problem = holder?.problem.map { _ in "the store has a problem: \(Self.hidden)" }
        guard let owner else { return report }
        for (index, source) in (owner.awaitedSources ?? []).enumerated() where source.problem != nil {
            report.owner?.awaitedSources?[index].problem = Self.hidden
        }
        report.owner?.keyRequests = []
        report.owner?.keyDisclosures = nil
        report.owner?.revokedWorkers = nil
        report.owner?.oldKeys = nil
        report.owner?.waitingRooms = nil
        report.owner?.repairTokens?.problem = owner.repairTokens?.problem.map { _ in Self.hidden }
        for (index, given) in (owner.repairTokens?.given ?? []).enumerated() where given.problem != nil {
            report.owner?.repairTokens?.given[index].problem = Self.hidden
        }
        report.owner?.recoverability = owner.recoverability?.withoutNames
        report.owner?.logProblem = owner.logProblem.map { _ in
            "an event log or the custody log has a problem: \(Self.hidden)"
        }
        report.owner?.historyProblem = owner.historyProblem.map { _ in
            "the backup history has a problem: \(Self.hidden)"
        }
        report.owner?.brokerProblem = owner.brokerProblem.map { _ in "the broker has a problem: \(Self.hidden)" }
        report.owner?.hold?.command = owner.hold?.command.map { _ in "(hidden)" }
        for index in owner.databases?.lost.indices ?? 0..<0 {
            report.owner?.databases?.lost[index].path = "a database"
            report.owner?.databases?.lost[index].problem = Self.hidden
        }
        for index in owner.sets.indices {
            report.owner?.sets[index].problem = owner.sets[index].problem.map { _ in Self.hidden }
            report.owner?.sets[index].afterProblem = owner.sets[index].afterProblem.map { _ in "failed: \(Self.hidden)"
            }
        }
        return report
    }
}

extension LinksStatus {
    /// The same paths, without the addresses of this household and its peers.
    fileprivate var withoutAddresses: LinksStatus {
        var masked = self
        masked.addresses = []
        for index in peers.indices { masked.peers[index].address = nil }
        masked.advice.ownAddresses = []
        masked.advice.mainAddress = advice.mainAddress.map { _ in "this machine" }
        masked.advice.routerAddress = nil
        masked.advice.seenAddress = nil
        masked.advice.broker = nil
        return masked
    }
}

extension HubStatus {
    fileprivate var withoutAddresses: HubStatus {
        var masked = self
        masked.offers = []
        for index in hosts.indices { (masked.hosts[index].address, masked.hosts[index].problem) = ("ADDRESS", nil) }
        for index in successors.indices { masked.successors[index].addresses = [] }
        return masked
    }
}

extension Recoverability {
    /// The same verdicts, without paths and without the names of logs, vaults and people.
    fileprivate var withoutNames: Recoverability {
        var masked = self
        masked.items = backups
        for index in masked.items.indices {
            if masked.items[index].kind != .set { masked.items[index].name = "(hidden)" }
            for folder in masked.items[index].shrunk.indices {
                (masked.items[index].shrunk[folder].path, masked.items[index].shrunk[folder].detail) = ("a folder", nil)
            }
            guard var source = masked.items[index].source else { continue }
            source.argument = masked.items[index].name
            source.problem = source.problem.map { _ in StatusReport.hidden }
            source.differing = source.differing.isEmpty ? [] : ["some files"]
            for gap in source.gaps.indices { source.gaps[gap].path = "a path" }
            masked.items[index].source = source
        }
        for index in keys.indices { (masked.keys[index].vault, masked.keys[index].person) = ("(hidden)", "a reader") }
        return masked
    }
}
