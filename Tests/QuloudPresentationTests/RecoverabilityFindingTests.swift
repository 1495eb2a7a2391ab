import QuloudCore
import QuloudOwner
import Testing

@testable import QuloudPresentation
@testable import QuloudServices

@Suite struct RecoverabilityFindingTests {
    private let time = TimeText(now: Samples.now, isUTC: true)

    private func status(_ change: (inout OwnerStatus) -> Void) -> StatusReport {
        StatusReport(
            node: Samples.other, dataDirectory: "/d", isRunning: true, owner: with(Samples.owner, change), holder: nil,
            machine: MachineStatus()
        ).examined(time)
    }

    @Test func aSetThatWasNeverBackedUpIsNotEverything() {
        let report = status { $0.sets = [SetReport(name: "mail", snapshots: 0, isRunning: false)] }
        #expect(report.findings.map(\.name) == [.setUnsaved] && !report.headline(time).contains("Everything"))
        #expect(report.headline(time) == "The set mail has not been backed up yet.")
        let due = status { $0.sets = [SetReport(name: "mail", schedule: "hourly", snapshots: 0, isRunning: false)] }
        #expect(due.findings.worst == .attention)
        let running = status { $0.sets = [SetReport(name: "mail", snapshots: 0, isRunning: true)] }
        #expect(running.findings.worst == .note && running.headline(time) == "The first backup of mail is running.")
    }

    @Test func aKeyThatNobodyCouldObtainNeedsAttention() {
        let key = KeyAccess(vault: "papers", person: "Mia", needed: 2, available: 1, problem: "1 of 2 trustees")
        let report = status { $0.recoverability = Recoverability([], keys: [key], keptUntil: nil, site: "") }
        #expect(report.findings.map(\.name) == [.keyUnobtainable] && report.findings.worst == .attention)
    }

    @Test func olderDataOutOfReachNeedsAttention() throws {
        var (offline, lost) = (CopyCount(), CopyCount())
        (offline.stored, lost.stored) = (2, 0)
        let recoverability = Recoverability([], all: [offline: 2048, lost: 1], keys: [], keptUntil: nil, site: "")
        #expect(recoverability.unavailableBytes == 2048)
        var report = status { $0.recoverability = recoverability }
        let finding = try #require(report.findings.first)
        #expect(finding.name == .notRestorable && finding.severity == .attention && finding.text.contains("older data"))
        report.machine.isBrokerAway = true
        #expect(report.examined(time).findings.map(\.name) == [.brokerAway])
    }

    @Test func unsavedSettingsNeedAttentionOnceTheyAreOverdue() {
        let fresh = RecoveryGap(.settings, since: time.now - 60_000).finding(time)
        #expect(fresh.name == .settingsUnsaved && fresh.severity == .note)
        #expect(RecoveryGap(.settings, since: time.now - 7_200_000).finding(time).severity == .attention)
        #expect(RecoveryGap(.brokerKey).finding(time).severity == .attention)
    }

    @Test func anIncompatibleHolderIsNamedWithBothVersions() throws {
        let later = NodeVersion(NodeProfile(version: "9.0.0", protocols: 7...9, features: []))
        let finding = try #require(status { $0.holders[0].runs = later }.findings.first)
        #expect(finding.name == .versionIncompatible && finding.severity == .attention && finding.level == "bad")
        #expect(finding.text.contains("quloud 9.0.0 (protocol 7 to 9)") && finding.text.contains(ProgramVersion.text))
        #expect(finding.hint == "upgrade quloud on this machine")
    }

    @Test func eventsThatOnlyThisMachineHasNeedAttention() {
        #expect(status { $0.logProblem = "events of door are overdue" }.findings.map(\.name) == [.logsStuck])
    }
}
