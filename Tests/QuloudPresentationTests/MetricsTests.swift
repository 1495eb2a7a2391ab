import Foundation
import QuloudCore
import QuloudHolder
import Testing

@testable import QuloudPresentation
@testable import QuloudServices

@Suite struct MetricsTests {
    private let time = TimeText(now: Samples.now, isUTC: true)
    private static let promtool = ProcessInfo.processInfo.environment["QULOUD_PROMTOOL"]

    private var report: StatusReport {
        var owner = Samples.owner
        owner.holders[0].name = "na\"s"
        owner.sets = [
            SetReport(
                name: "mail", schedule: "hourly", snapshots: 3, firstAt: 1000, lastAt: Samples.now + 5,
                lastProtectedAt: 2000, dueAt: Samples.now, nextAt: Samples.now, isRunning: true, problem: "no room")
        ]
        owner.recoverability = Recoverability([], keys: [], keptUntil: Timestamp(milliseconds: 5000), site: "")
        owner.drills = [.init(set: "mail", finishedAt: 3000, files: 20, failed: 1, firstFileSeconds: 1)]
        var rehearsal = RehearsalStatus(destination: "usb", state: .passed)
        rehearsal.passedAt = 6000
        owner.rehearsals = [rehearsal]
        owner.work = [WorkReport(number: 1, kind: .backup, set: "mail", startedAt: Samples.now)]
        owner.stores = [
            StoreStatus(
                name: "usb", node: Samples.other, place: "/mnt/usb", state: .attached, isReadOnly: false,
                countsTowardsQuorum: false, isOffSite: false, isFull: false, chunks: 9, sealedBytes: 900,
                lackingChunks: 0,
                unprovedChunks: 0, isCurrent: true, currentAt: Samples.now, dueAt: Samples.now + 1, mayUnplug: true,
                freeBytes: 1 << 30, needsOldPhrase: false, sharesDisk: false, survivesBreakIn: false)
        ]
        var machine = MachineStatus()
        (machine.freeBytes, machine.totalBytes, machine.isBrokerAway) = (1 << 40, 1 << 41, false)
        machine.certificates = [.init(file: "/c", endsAt: Samples.now + 90 * 86_400_000)]
        machine.links = NodeID(hex: Samples.other).map {
            LinksStatus(port: 4223, addresses: [], paths: [$0: .relayed(.unreachable)], advice: ReachAdvice())
        }
        var report = StatusReport(
            node: Samples.id, dataDirectory: "/d", isRunning: true, owner: owner, holder: Samples.holder,
            machine: machine)
        report.holder?.bucket = BucketStatus(
            address: "s3://b", endpoint: "https://s3.example", reads: MonthlyReads(month: "2023-11"), limit: nil,
            storedBytes: 0)
        report.runs = [RunReport(kind: "backup", set: "mail", finishedAt: 4000, seconds: 12.5)]
        return report.examined(time)
    }

    @Test func numbersAreToldByName() {
        let text = report.metrics(version: "1.2")
        let lines = Set(text.split(separator: "\n").map(String.init))
        for line in [
            "quloud_info{version=\"1.2\",node=\"3f9c0a1b2c3d\"} 1", "quloud_node_running 1",
            "quloud_broker_connected 1",
            "quloud_findings{severity=\"loss\"} 1", "quloud_backup_failed{set=\"mail\"} 1",
            "quloud_last_snapshot_timestamp_seconds{set=\"mail\"} 1700000000.005",
            "quloud_last_protected_snapshot_timestamp_seconds{set=\"mail\"} 2",
            "quloud_replicas{state=\"valid\"} 3702", "quloud_given_bytes{holder=\"na\\\"s\"} 4294967296",
            "quloud_dropped_messages_total{reason=\"malformed\"} 3", "quloud_held_free_bytes 104152956928",
            "quloud_work{kind=\"backup\",state=\"running\"} 1",
            "quloud_last_run_duration_seconds{kind=\"backup\",set=\"mail\"} 12.5",
            "quloud_peer_direct{peer=\"8b1f00112233\"} 0",
            "quloud_last_passed_rehearsal_timestamp_seconds{destination=\"usb\"} 6",
            "quloud_rehearsal_failed{destination=\"usb\"} 0",
            "# TYPE quloud_dropped_messages_total counter",
        ] { #expect(lines.contains(line), "\(line) is not in\n\(text)") }
        // Every metric has something to say of such a node.
        for metric in Metric.allCases { #expect(text.contains("\n\(metric.rawValue)") || metric == .info, "\(metric)") }
    }

    /// With one set of labels twice, a scraper refuses everything.
    @Test func noSampleIsThereTwice() throws {
        var report = report
        var owner = try #require(report.owner)
        owner.holders.append(owner.holders[0])
        owner.drills += owner.drills
        report.owner = owner
        let names = report.metrics(version: "1").split(separator: "\n").filter { !$0.hasPrefix("#") }.map {
            $0.prefix(upTo: $0.lastIndex(of: " ") ?? $0.endIndex)
        }
        #expect(Set(names).count == names.count)
    }

    /// By Prometheus' own judgement, which scripts/test brings.
    @Test(.enabled(if: Self.promtool != nil, "scripts/test brings promtool")) func promtoolHasNothingToSay() throws {
        let path = try #require(Self.promtool)
        let (process, input, output) = (Process(), Pipe(), Pipe())
        process.executableURL = URL(fileURLWithPath: path)
        process.arguments = ["check", "metrics"]
        (process.standardInput, process.standardOutput, process.standardError) = (input, output, output)
        try process.run()
        try input.fileHandleForWriting.write(contentsOf: Data(report.metrics(version: "1.2").utf8))
        try input.fileHandleForWriting.close()
        let said = String(decoding: output.fileHandleForReading.readDataToEndOfFile(), as: UTF8.self)
        process.waitUntilExit()
        #expect(process.terminationStatus == 0 && said.isEmpty, "\(said)")
    }

    @Test func theDashboardNamesMetricsThatThereAre() throws {
        let text = try String(
            contentsOf: Reference.root.appending(path: "docs/grafana-dashboard.json"), encoding: .utf8)
        #expect(throws: Never.self) { try JSONSerialization.jsonObject(with: Data(text.utf8)) }
        let named = Set(text.matches(of: /quloud_[a-z_]+/).map { String($0.output) })
        #expect(named.subtracting(Metric.allCases.map(\.rawValue)).isEmpty)
        #expect(named.count > 15)
    }
}
