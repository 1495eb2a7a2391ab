import Foundation
import Glibc
import QuloudDaemon
import QuloudServices
import QuloudSystem
import QuloudTestKit
import QuloudTestTraits
import Testing

/// The broker goes away in the middle of an operation, and comes back: that costs time, and the command says so.
@Suite(.longForm, .serialized, .timeLimit(.minutes(10))) struct OutageTests {
    enum Outage: CaseIterable, Sendable {
        /// Killed, with the node that runs it, and started again.
        case killed
        /// It stands still: connections stay, and nothing is answered.
        case stopped

        func strike(_ hub: Node) async throws {
            switch self {
            case .killed:
                let server = try hub.brokerID()
                await hub.stop(SIGKILL)
                try await eventually("the server is gone") { kill(server, 0) != 0 }
                try await Task.sleep(for: .seconds(8))
                try await hub.start()
            case .stopped:
                let server = try hub.brokerID()
                kill(server, SIGSTOP)
                defer { kill(server, SIGCONT) }
                try await Task.sleep(for: .seconds(15))
            }
        }
    }

    @Test(arguments: Outage.allCases) func everyOperationRidesOutABroker(_ outage: Outage) async throws {
        try await Fleet.with(holders: 3, quorum: 2, login: .password) { fleet in
            let documents = try Documents(at: fleet.folder.path + "/documents", megabytes: 16)
            try await fleet.withOwnerBehindLine { owner, proxy in
                let backup = try await owner.run("backup", documents.path)
                #expect(backup.exit == .code(0), "\(backup)")
                try await restore(documents, outage, fleet, owner, proxy)
                try await audit(outage, fleet, owner, proxy)
                try await heal(outage, fleet, owner, proxy)
            }
        }
    }

    private func restore(
        _ documents: Documents, _ outage: Outage, _ fleet: Fleet, _ owner: Node, _ proxy: LinkProxy
    ) async throws {
        let target = fleet.folder.path + "/restored"
        let restored = try await running(
            ["restore", "latest", "--to", target], owner, proxy, LinkProxy.Line(down: 1_000_000), struck: outage,
            fleet.hub
        ) { $0.down > 3 << 20 }
        #expect(restored.exit == .code(0), "\(restored)")
        #expect(try description(of: documents.path) == description(of: target + documents.path))
    }

    /// Its patience with silent nodes is a second: shorter than the broker is away. It is struck while nodes are counted: proofs take one
    /// question and one answer.
    private func audit(_ outage: Outage, _ fleet: Fleet, _ owner: Node, _ proxy: LinkProxy) async throws {
        let audited = try await running(
            ["audit"], owner, proxy, LinkProxy.Line(delay: .milliseconds(400)), struck: outage, fleet.hub
        ) { $0.up > 300 }
        #expect(audited.exit == .code(0), "\(audited)")
        let report = try audited.object(AuditReport.self)
        #expect(report.valid == report.challenged && report.valid > 20 && report.lost.isEmpty, "\(report)")
    }

    private func heal(_ outage: Outage, _ fleet: Fleet, _ owner: Node, _ proxy: LinkProxy) async throws {
        let held = fleet.holders.filter { $0.blobs.count > 4 }
        let harmed = try #require(held.first)
        for blob in harmed.blobs.prefix(12) { try blob.damage() }
        let found = try await owner.run("audit", "--json")
        #expect(found.exit == .code(4), "\(found)")
        let healed = try await running(
            ["heal"], owner, proxy, LinkProxy.Line(up: 1_000_000), struck: outage, fleet.hub
        ) { $0.up > 1 << 20 }
        #expect(healed.exit == .code(0), "\(healed)")
        let report = try healed.object(HealReport.self)
        #expect(report.healed > 4 && report.stillBelow == 0 && report.unrecoverable == [], "\(report)")
        let after = try await owner.run("audit", "--json")
        #expect(after.exit == .code(0), "\(after)")
    }

    /// A command over a line that makes it last, with the broker struck once so much of it has passed.
    private func running(
        _ arguments: [String], _ owner: Node, _ proxy: LinkProxy, _ line: LinkProxy.Line, struck outage: Outage,
        _ hub: Node, when isInTheMiddle: ((up: Int, down: Int)) -> Bool
    ) async throws -> Outcome {
        proxy.set { $0 = line }
        defer { proxy.set { $0 = LinkProxy.Line() } }
        let before = proxy.passed
        let command = try await owner.begin(arguments + ["--json", "--verbose"])
        try await eventually("\(arguments[0]) is in the middle") {
            let now = proxy.passed
            return isInTheMiddle((now.up - before.up, now.down - before.down))
        }
        #expect(command.process.exit == nil, "the command was over before the broker was struck")
        try await outage.strike(hub)
        let outcome = await command.outcome()
        // One that only stands still may be taken for slow.
        if outage == .killed {
            #expect(outcome.text.contains("the broker is unreachable; waiting"), "\(outcome)")
            #expect(outcome.text.contains("the broker is working again"), "\(outcome)")
        }
        return outcome
    }
}
