import FoundationEssentials
import QuloudCore
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudControl
@testable import QuloudDaemon
@testable import QuloudServices

/// Reports of any length pass the control socket whole.
@Suite(.serialized, .timeLimit(.minutes(30))) struct LongReportTests {
    private static let million = 1_000_000
    /// Two full batches and a short one. All reports share the code that the audit's tries at full size.
    private static let many = 2001
    private static let id = String(repeating: "0123456789abcdef", count: 4)

    private struct Answering: OperationRunner {
        let report: any Sendable

        func perform<Wanted: Operation>(_ operation: Wanted, emit: @escaping Emit) async throws -> Wanted.Report {
            try #require(report as? Wanted.Report)
        }
    }

    /// Stands for any operation with this report.
    private struct Asking<Report: Codable & Sendable & Equatable>: Operation {
        static var name: String { "report" }
        static var fabricNeed: FabricNeed { .never }

        func run(in node: NodeServices, emit: @escaping Emit) async throws -> Report { throw Failure.interrupted }
    }

    private func passed<Report: Codable & Sendable & Equatable>(_ report: Report) async throws -> Report? {
        try await withTemporaryFolder { folder in
            let path = folder + "/control.sock"
            let server = try ControlServer(
                path: path, service: Answering(report: report), operations: [Asking<Report>.self])
            defer { server.close() }
            return try await ControlClient(path: path)?.perform(Asking<Report>()) { _ in }
        }
    }

    /// - Parameter json: the report with one entry in each list. The entry is repeated, and the last one made different.
    private func check<Report: LongReport & Sendable & Equatable>(_: Report.Type, _ json: String, entries: Int = many)
        async throws
    {
        var report = try JSONDecoder().decode(Report.self, from: Data(json.utf8))
        for list in report.lists {
            let entry = String(decoding: try list.encode(report, 0..<1).dropFirst().dropLast(), as: UTF8.self)
            let batch = Data(("[" + Array(repeating: entry, count: 1000).joined(separator: ",") + "]").utf8)
            while list.count(report) < entries { _ = try list.append(batch, &report) }
            _ = try list.append(Data("[\(entry.replacing(Self.id, with: "last"))]".utf8), &report)
        }
        let isSame = try await passed(report) == report
        #expect(isSame && report.needsBatches)
    }

    private static let snapshot = {
        let report = SnapshotReport(Sample.snapshot(1, at: 1))
        let json = String(decoding: (try? JSONEncoder().encode(report)) ?? Data(), as: UTF8.self)
        return json.replacing(report.id, with: id)
    }()

    /// One dead disk of 220 GB made more than the 64 MiB that a command used to read.
    @Test func theLossesOfAnAudit() async throws {
        let json = """
            {"challenged":1,"valid":0,"undecided":0,"silent":[],"graceSeconds":0,"released":0,"fromSource":0,"bySums":0,
            "provenBytes":0,"seconds":1,"slow":[],"lost":[{"chunk":"\(Self.id)","node":"\(Self.id)","label":"","reason":""}]}
            """
        try await check(AuditReport.self, json, entries: isLongForm ? Self.million : Self.many)
    }

    @Test func theLossesOfARepair() async throws {
        let json = """
            {"chunks":1,"healed":0,"replicasPlaced":0,"stillBelow":0,"unrecoverable":["\(Self.id)"],"fetchedBytes":0,
            "lostPaths":["/\(Self.id)"],"isAccepted":false,"moved":0,"unmoved":0,"seconds":1}
            """
        try await check(HealReport.self, json)
    }

    @Test func theLossesOfAnAuditByToken() async throws {
        let holder = #"{"node":"a","name":"b","proved":0,"lost":["\#(Self.id)"],"open":0}"#
        try await check(CardReport.self, #"{"issuedAt":1,"chunks":1,"holders":[\#(holder),\#(holder)]}"#)
    }

    @Test func listsOfSnapshots() async throws {
        let snapshot = Self.snapshot
        try await check([SnapshotReport].self, "[\(snapshot)]")
        try await check(ForgetReport.self, #"{"forgotten":[\#(snapshot)],"headCopies":1,"quorum":1}"#)
        try await check(
            ForgetByRuleReport.self,
            #"{"isDry":true,"quorum":1,"sets":[{"name":"a","snapshots":[{"snapshot":\#(snapshot),"reasons":[]}]}]}"#)
        try await check(
            StatisticsReport.self,
            #"{"holders":[],"snapshots":[{"snapshot":\#(snapshot),"newChunks":1,"newBytes":1,"newSealedBytes":1}]}"#)
    }

    @Test func theFilesOfAnImaginedLoss() async throws {
        let json = """
            {"lost":"a","holders":[],"losesMachine":false,"offlineHolders":[],"logs":[],"keys":[],"backups":[{"name":"b",
            "snapshot":"c","createdAt":1,"isIndexLost":false,"lostFiles":1,"lostBytes":1,"paths":["/\(Self.id)"]}]}
            """
        try await check(IfLostReport.self, json)
    }

    @Test func thePathsOfARewrite() async throws {
        let json = """
            {"isDry":true,"paths":["/\(Self.id)"],"snapshots":["\(Self.id)"],"shares":[],"otherNames":0,"lockedUntil":0,
            "kept":[{"snapshot":\(Self.snapshot),"reason":"held"}]}
            """
        try await check(RewriteReport.self, json)
    }

    @Test func aReportWithoutBatchesHasNoLimitEither() async throws {
        let text = String(repeating: "x", count: 65 << 20)
        let isSame = try await passed(text) == text
        #expect(isSame)
    }

    @Test func aReportThatCannotBeEncodedIsNotTakenForAStoppedDaemon() async throws {
        let failure = await #expect(throws: Failure.self) { try await passed(Double.nan) }
        #expect(failure != ControlClient.lost)
    }

    @Test func aListThatBreaksOffIsNoReport() throws {
        var batches = [Data("[1,2]".utf8)]
        #expect(throws: ControlClient.lost) {
            try [Int]().joined {
                guard let batch = batches.popLast() else { throw ControlClient.lost }
                return batch
            }
        }
    }
}
