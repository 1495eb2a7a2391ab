import QuloudCore
import QuloudDelegation
import QuloudOwner
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// Every operation that uses the network waits out a short trouble, or names who did not answer.
@Suite(.virtualTime) struct NetworkTroubleTests {
    enum Trouble: CaseIterable { case brokerRestart, sleepingDisks, storeOutage }

    /// Runs the operation on a home with the snapshots `old` and `new`, and returns what it fell short of.
    typealias Row = @Sendable (_ home: Home, _ old: String, _ new: String) async throws -> Failure?

    private static let restore = RestoreRequest(snapshot: "latest", paths: [], target: "/out", overwrite: false)
    private static let rows: [String: Row] = [
        BackupRequest.name: { home, _, _ in
            home.tree.write("/home/new", testBytes(100_000))
            return try await home.backUp().shortfall
        },
        RestoreRequest.name: { home, _, _ in try await home.perform(restore).shortfall },
        FilteredRestoreRequest.name: { home, _, _ in
            try await home.perform(FilteredRestoreRequest(RestoreSelection(restore, includes: ["*.gz"], excludes: [])))
                .shortfall
        },
        ReadRequest.name: { home, _, new in
            let report = try await home.perform(ReadRequest(snapshot: new, path: "/home/db.gz", offset: 0, count: 99))
            #expect(report.count == 99)
            return nil
        },
        ContentsRequest.name: { home, _, new in
            try await home.perform(ContentsRequest(snapshot: new, path: "/home/db.gz", from: nil))
            return nil
        },
        ContentCheckRequest.name: { home, _, new in
            try await home.perform(ContentCheckRequest(snapshot: new, path: "/home"))
            return nil
        },
        RecoverRequest.name: { home, _, _ in
            let copies = try await home.catalog.summary().replicas.counting
            home.loseMachine()
            let report = try await home.perform(RecoverRequest())
            #expect(report.snapshots == 2 && report.replicas * 10 >= copies * 6 && report.replicas == report.chunks * 2)
            return report.shortfall
        },
        AuditRequest.name: { home, _, _ in
            let report = try await home.perform(AuditRequest())
            #expect(report.lost == [])
            let names =
                report.silent.map(\.label) + (report.suspect ?? []).map(\.label) + (report.unasked ?? []).map(\.label)
            return report.loss.map { Failure($0.kind, names) }
        },
        DrillRequest.name: { home, _, _ in try await home.perform(DrillRequest()).loss },
        RehearsalRequest.name: { home, _, _ in
            let reports = try await home.perform(RehearsalRequest())
            let report = try #require(reports.first)
            #expect(report.outcome == .passed || report.outcome == .skipped, "\(report)")
            return report.problem.map { Failure(.failed, $0) }
        },
        HealRequest.name: { home, _, _ in
            try await home.perform(HealRequest())
            return nil
        },
        PinRequest.name: { home, old, _ in
            let report = try await home.perform(PinRequest(snapshots: [old], isPinned: true))
            #expect(report.first?.isPinned == true)
            return nil
        },
        ForgetRequest.name: { home, old, _ in
            let report = try await home.perform(ForgetRequest(snapshots: [old]))
            #expect(report.headCopies == 2)
            return nil
        },
        UndeleteRequest.name: { home, old, _ in
            try await home.perform(ForgetRequest(snapshots: [old]))
            let report = try await home.perform(UndeleteRequest(snapshot: old))
            #expect(report.missingChunks == 0)
            return nil
        },
        ForgetByRuleRequest.name: { home, _, _ in
            home.sets[0].keep.last = 1
            home.restart()
            let report = try await home.perform(ForgetByRuleRequest())
            #expect(report.headCopies == 2)
            return nil
        },
        FollowSetsRequest.name: { home, _, _ in
            var renamed = BackupSet(name: "house", paths: ["/home"])
            renamed.formerNames = ["home"]
            home.sets = [renamed]
            home.restart()
            let changed = try await home.perform(FollowSetsRequest())
            #expect(changed == 2)
            return nil
        },
        ApplyPolicyRequest.name: { home, _, _ in
            var rule = KeepRule()
            rule.last = 1
            let report = try await home.perform(ApplyPolicyRequest(rule, sets: [], isDry: false))
            #expect(report.headCopies == 2)
            return nil
        },
        PruneRequest.name: { home, _, _ in
            try await home.perform(PruneRequest())
            return nil
        },
        AcceptRequest.name: { home, _, _ in
            try await home.perform(AcceptRequest("home"))
            return nil
        },
        RotateRequest.name: { home, _, _ in
            try await home.perform(RotateRequest(reseals: true))
            return nil
        },
        DeclareLostRequest.name: { home, _, _ in
            // A holder that is only slow must never be declared lost.
            guard !home.holders[0].blobs.isAbsent else { return nil }
            await #expect(throws: Failure.self) { try await home.perform(DeclareLostRequest("friend1")) }
            return nil
        },
        LookRequest.name: reading { LookRequest(snapshot: $1, path: "/home/more") },
        RewriteRequest.name: reading { _, _ in RewriteRequest(excludes: ["more"], isDry: false) },
        FolderSizesRequest.name: reading { FolderSizesRequest(snapshot: $1, path: nil) },
        ListRequest.name: reading { ListRequest(snapshot: $1) },
        FolderRequest.name: reading { FolderRequest(snapshot: $1, path: "/home") },
        CompareRequest.name: reading { CompareRequest(from: $0, to: $1) },
        FindRequest.name: reading { _, _ in FindRequest(patterns: ["more"]) },
        RestorePreviewRequest.name: reading { _, _ in
            RestorePreviewRequest(RestoreSelection(restore, includes: [], excludes: []), lists: true)
        },
        StatisticsRequest.name: reading { _, _ in StatisticsRequest() },
        ConversionRequest.name: reading { _, _ in ConversionRequest() },
        PlanRequest.name: reading { _, _ in PlanRequest(lostPercent: 10) },
        IfLostRequest.name: reading { _, _ in IfLostRequest(IfLostRequest.thisMachine) },
    ]

    private static func reading(_ request: @escaping @Sendable (_ old: String, _ new: String) -> some Operation) -> Row
    {
        { home, old, new in
            try await home.perform(request(old, new))
            return nil
        }
    }

    /// These need real files or a real broker, and each is built on a row above.
    private static let builtOnOthers = [
        ImportSnapshotRequest.name, ExportRequest.name, CardAuditRequest.name, AddDelegateRequest.name,
        RevokeDelegateRequest.name, LeaveRequest.name, EntryStatusRequest.name, EjectStoreRequest.name,
        UndoableRestoreRequest.name, RestoreChangesRequest.name, SpareStrangersRequest.name, OverwriteRequest.name,
        RoomRequest.name, MakeRoomRequest.name, ReplaceStoreRequest.name,
    ]

    @Test func everyOperationHasARow() {
        let all = StorageOperations.all + RepairExtension.operations
        let names = all.filter { $0.fabricNeed != .never }.map { $0.name } + [RecoverRequest.name]
        #expect(Set(names) == Set(Self.rows.keys).union(Self.builtOnOthers))
    }

    @Test(arguments: rows.keys.sorted(), Trouble.allCases)
    func itWaitsOrNamesWhoDidNotAnswer(operation: String, trouble: Trouble) async throws {
        try await Home.with(holders: 2) { home in
            home.sets[0].keep = KeepRule()
            let old = try await home.backUp().snapshot
            home.tree.write("/home/more", testBytes(50_000))
            let new = try await home.backUp().snapshot
            let ending = begin(trouble, in: home)
            do {
                if let shortfall = try await Self.rows[operation]?(home, old, new) { throw shortfall }
            } catch let failure as Failure {
                #expect(failure.messages.joined().contains("friend"), "\(failure)")
            }
            await ending.value
            try await home.lookAround()
            #expect(try await home.catalog.summary().replicas.lost == 0)
        }
    }

    private func begin(_ trouble: Trouble, in home: Home) -> Task<Void, Never> {
        let (fabric, time, stores) = (home.fabric, home.time, home.holders.map(\.blobs))
        switch trouble {
        case .brokerRestart: fabric.setReachable(false)
        case .sleepingDisks: home.disks.sleep(home.holders.map(\.keys.id))
        case .storeOutage: for store in stores { store.setAbsent(true) }
        }
        return Task {
            try? await time.sleep(for: .seconds(trouble == .brokerRestart ? 2 : 10))
            fabric.setReachable(true)
            for store in stores { store.setAbsent(false) }
        }
    }
}
