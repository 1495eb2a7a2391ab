import QuloudCore
import QuloudCrypto
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudHolder
@testable import QuloudOwner
@testable import QuloudServices

/// The table of sets by destinations, the runs and the forecast say only what was observed.
@Suite(.virtualTime) struct SetCopiesTests {
    private struct Site {
        let home: Home
        let place: InMemoryStorePlace
        let id: NodeID
        let owner: OwnerService

        @discardableResult
        func backUp(_ set: String = "letters", seed: UInt64) async throws -> String {
            home.tree.write("/\(set)/file\(seed)", testBytes(200_000, seed: seed))
            try await home.time.sleep(for: .seconds(60))
            return try await home.backUp(set).snapshot
        }

        func row(_ set: String = "letters") async throws -> SetCopies {
            try #require(try await home.perform(StatusRequest()).owner?.copies?.first { $0.set == set })
        }

        func cell(_ destination: String = "usb", of set: String = "letters") async throws -> SetCopies.Copy {
            try #require(try await row(set).destinations.first { $0.destination == destination })
        }

        func plug(_ isIn: Bool) async {
            place.setPlugged(isIn)
            await owner.context.stores.lookAgain.value()
        }

        func runs() async throws -> [BackupRun] { try await home.perform(BackupRunsRequest(set: "letters")) }

        func forecast(_ set: BackupSet) async throws -> [String: SetForecastReport.Destination] {
            let report = try await home.perform(SetForecastRequest(set, within: .seconds(60), now: home.time.now))
            return Dictionary(uniqueKeysWithValues: report.destinations.map { ($0.name, $0) })
        }

        /// Loses the replica of the newest file.
        func lose(at node: NodeID) async throws {
            let catalog = owner.context.catalog
            let chunks = try await catalog.chunks(numberedAfter: 0, limit: 1000)
            let chunk = try #require(chunks.last { $0.sealedSize > 10_000 })
            let replica = try #require(try await catalog.replicas(of: [chunk.id])[chunk.id]?.first { $0.node == node })
            try await catalog.apply([ReplicaChange(replica, .lose(.refuted, at: home.time.now))])
        }
    }

    /// The sets "letters", which is due daily, and "films", which goes only to the disk. That has space for 4 MB.
    private func withDisk(holders: Int = 0, isOffSite: Bool = false, _ body: (Site) async throws -> Void) async throws {
        try await Home.with(holders: holders) { home in
            let place = InMemoryStorePlace(totalBytes: OwnStore.reserve(sharesDisk: false) + 4_000_000)
            let secret = SecretBytes(copying: testBytes(NodeKeys.secretCount))
            var store = OwnStore("usb", id: try NodeKeys(secret: secret).id, at: StoreSite("/mnt/usb"))
            (store.isOffSite, store.awayMax) = (isOffSite, .seconds(3600))
            var (letters, films) = (
                BackupSet(name: "letters", paths: ["/letters"]), BackupSet(name: "films", paths: ["/films"])
            )
            (letters.schedule, letters.before, letters.after) = (try Schedule("every 24h"), "prepare", "report")
            films.reach = .only(stores: [store.id], members: false)
            (home.settings.isAlone, home.sets) = (holders == 0, [letters, films])
            let owner = try await home.node().owner()
            let key = try StoreKeyFile(.init(secret: secret, name: "usb"), for: owner.context.keys)
            let marker = Array("quloud blobs 2\nstore \(store.id)\n".utf8)
            place.change { ($0.id, $0.files) = (store.id, [StoreKeyFile.name: key.bytes, "format": marker]) }
            let index = InMemoryChunkIndex()
            let ports = StorePorts { _ in
                place.medium()
            } openIndex: { _ in
                StoreIndex(index, try await index.usage().chunks == 0 ? .new : .whole, complete: {}, close: { _ in })
            } keepIndexes: { _ in
            } sharesDisk: { _ in
                false
            }
            let keeper = StoreKeeper(owner.context, ports: ports, isDaemon: false, mayWrite: true) { _ in }
            try await keeper.configure([store])
            await owner.context.stores.lookAgain.value()
            try await body(Site(home: home, place: place, id: store.id, owner: owner))
            await keeper.close()
        }
    }

    // MARK: The table

    @Test func aSetWithoutSnapshotsIsNowhere() async throws {
        try await withDisk(holders: 1) { site in
            let (letters, films) = (try await site.row(), try await site.row("films"))
            #expect(letters.destinations.map(\.state) == [.missing, .missing] && letters.offSiteAt == nil)
            #expect(films.destinations.map(\.state) == [.missing, .excluded])
        }
    }

    @Test func aReceiptIsNoProofAndOneSetsProofsSayNothingOfAnother() async throws {
        try await withDisk { site in
            let first = try await site.backUp(seed: 1)
            var cell = try await site.cell()
            #expect(cell.state == .current && cell.snapshot == first && cell.doubt == nil && !cell.survivesSiteLoss)
            #expect(cell.provedAt == nil && cell.provedShare == 0 && cell.lastProofAt == nil)
            let before = site.home.time.now.milliseconds
            try await site.home.perform(AuditRequest(node: "usb"))
            try await site.backUp("films", seed: 2)
            cell = try await site.cell()
            #expect(cell.provedAt ?? 0 >= before)
            #expect(try await site.cell(of: "films").lastProofAt == nil)
            try await site.backUp(seed: 3)
            cell = try await site.cell()
            #expect(cell.provedAt == nil && cell.lastProofAt != nil && (0.01...0.99).contains(cell.provedShare ?? 0))
        }
    }

    @Test func aDiskThatWasAwayHasTheSnapshotThatItLeftWith() async throws {
        try await withDisk(holders: 1, isOffSite: true) { site in
            let first = try await site.backUp(seed: 1)
            #expect(try await !site.cell().survivesSiteLoss)
            await site.plug(false)
            let second = try await site.backUp(seed: 2)
            let (disk, members) = (try await site.cell(), try await site.cell("@members"))
            #expect(disk.state == .behind && disk.snapshot == first && disk.survivesSiteLoss)
            #expect(disk.lackingBytes ?? 0 > 200_000)
            #expect(members.state == .current && members.snapshot == second)
            #expect(try await site.runs().last?.destinations?.map(\.isWhole) == [false, true])
            try await site.home.time.sleep(for: .seconds(7200))
            let late = try await site.cell()
            #expect(late.doubt == .unreachable && !late.survivesSiteLoss)
        }
    }

    @Test(arguments: ["usb", "@members"])
    func aLostReplicaLeavesTheNewestSnapshotThatIsWhole(destination: String) async throws {
        try await withDisk(holders: 1) { site in
            var snapshots: [String] = []
            for seed in 1...9 as ClosedRange<UInt64> {
                snapshots.append(try await site.backUp(seed: seed))
            }
            #expect(try await site.cell(destination).state == .current)
            try await site.lose(at: destination == "usb" ? site.id : site.home.holders[0].keys.id)
            let cell = try await site.cell(destination)
            #expect(cell.state == .behind && cell.snapshot == snapshots[7] && cell.lackingBytes != nil)
            #expect(try await site.cell(destination == "usb" ? "@members" : "usb").state == .current)
        }
    }

    @Test func aLossInTheOnlySnapshotLeavesNone() async throws {
        try await withDisk { site in
            try await site.backUp(seed: 1)
            try await site.home.perform(AuditRequest(node: "usb"))
            try await site.lose(at: site.id)
            let cell = try await site.cell()
            #expect(cell.state == .missing && cell.snapshot == nil && cell.provedAt == nil)
        }
    }

    @Test func theNewestSnapshotIsNotCurrentOnceItIsLate() async throws {
        try await withDisk { site in
            try await site.backUp(seed: 1)
            try await site.home.time.sleep(for: Home.day * 3)
            #expect(try await site.cell().state == .overdue)
        }
    }

    @Test func membersThatCannotBeAskedSurviveNoFire() async throws {
        try await withDisk(holders: 1) { site in
            try await site.backUp(seed: 1)
            #expect(try await site.row().offSiteAt != nil)
            let row = try await site.owner.status(without: [site.home.holders[0].keys.id]).copies?.first
            #expect(row?.destinations.last?.doubt == .unreachable && row?.offSiteAt == nil)
        }
    }

    // MARK: Runs

    @Test func everyRunIsListedAndEqualFailuresAsOne() async throws {
        try await withDisk { site in
            let first = try await site.backUp(seed: 1)
            site.home.commands.outcomes.set(["prepare": (1, "")])
            for _ in 0..<3 { await #expect(throws: Failure.self) { try await site.backUp(seed: 2) } }
            let runs = try await site.runs()
            #expect(runs.map(\.outcome) == [.complete, .failed])
            #expect(runs.first?.snapshot == first && runs.first?.addedBytes ?? 0 > 200_000)
            #expect(runs.last?.times == 3 && runs.last?.hint?.contains("prepare") == true)
        }
    }

    @Test func aRunThatAStoreFailsIsPartial() async throws {
        try await withDisk(holders: 1) { site in
            site.home.tree.write("/letters/large", testBytes(6_000_000))
            let report = try await site.home.backUp("letters")
            #expect(report.isProtected && report.shortfall != nil)
            #expect(try await site.runs().map(\.outcome) == [.partial])
            #expect(await site.owner.describe(report).hasSuffix("); store usb is full"))
            #expect(site.home.commands.lastVariables.value["QULOUD_RESULT"] == "partly")
        }
    }

    @Test func aDiskThatIsAwayFailsNoRun() async throws {
        try await withDisk(holders: 1) { site in
            await site.plug(false)
            try await site.backUp(seed: 1)
            #expect(try await site.runs().map(\.outcome) == [.complete])
        }
    }

    @Test func aReportCountsTheReplicasThatTheLastStepUploaded() async throws {
        try await withDisk(holders: 1) { site in
            site.home.tree.write("/letters/file", testBytes(200_000))
            let (task, settings) = (BackupTask([Array("/letters".utf8)]), site.owner.context.settings)
            let made = try await site.owner.backup(task, from: nil, with: settings, observer: { _ in })
            var placement = made.placement
            (placement.fewest, placement.peerProblem) = (0, "the broker is unreachable")
            let result = BackupResult(
                snapshot: made.snapshot, progress: made.progress, placement: placement, headCopies: made.headCopies,
                chunksBelowQuorum: made.chunksBelowQuorum, outlook: made.outlook, offlineHolders: [], idleExcludes: [],
                warnings: [], held: [])
            let summary = try await site.home.catalog.summary()
            let report = BackupReport(result, summary: summary, settings: settings, took: .seconds(1))
            #expect(report.text.contains("1 of 1 replica of the new data") && report.peerProblem == nil)
        }
    }

    @Test func aTimeThatPassesWithoutTheDiskIsASkippedRun() async throws {
        try await withDisk { site in
            try await site.backUp(seed: 1)
            await site.plug(false)
            for _ in 0..<60 {
                try await site.home.time.sleep(for: .seconds(3600))
                try await site.owner.recordSkippedRuns()
            }
            let runs = try await site.runs()
            #expect(runs.map(\.outcome) == [.complete, .skipped] && runs.last?.times == 2)
        }
    }

    @Test func theLogIsBoundedAndFollowsARenamedSet() throws {
        let log = RunLog()
        try log.record(BackupRun(.failed, at: Timestamp(seconds: 0)), of: "rare")
        for number in 1...150 {
            var run = BackupRun(.partial, at: Timestamp(seconds: Int64(number)))
            run.snapshot = "\(number)"
            run.failedFiles = FailedFilesReport(files: [.init(path: String(repeating: "a", count: 10_000), reason: "")])
            try log.record(run, of: "often")
        }
        var often = BackupSet(name: "renamed", paths: [])
        often.formerNames = ["often"]
        let runs = log.runs(of: often)
        #expect(runs.count == RunLog.perSetMax && log.runs(of: BackupSet(name: "rare", paths: [])).count == 1)
        #expect(runs.last?.failedFiles != nil && runs.count { $0.failedFiles != nil } < 30)
    }

    // MARK: The forecast

    @Test func theForecastCountsRedundancyAndSpace() async throws {
        try await withDisk(holders: 2) { site in
            site.home.tree.write("/new/file", testBytes(5_000_000))
            var forecast = try await site.forecast(BackupSet(name: "new", paths: ["/new"]))
            #expect(forecast["usb"]?.newBytes == 5_000_000 && forecast["usb"]?.fits == false)
            #expect(forecast["@members"]?.newBytes == 10_000_000 && forecast["@members"]?.seconds == nil)
            try await site.backUp(seed: 1)
            try await site.home.lookAround()
            forecast = try await site.forecast(BackupSet(name: "new", paths: ["/new"]))
            #expect(forecast["@members"]?.fits == true)
            forecast = try await site.forecast(site.owner.sets.named("letters"))
            #expect(forecast.values.allSatisfy { $0.newBytes + $0.historyBytes == 0 })
        }
    }

    @Test func wideningCountsTheHistoryAndSharedFilesAreNewElsewhere() async throws {
        try await withDisk(holders: 1) { site in
            try await site.backUp("films", seed: 1)
            site.home.tree.remove("/films/file1")
            try await site.backUp("films", seed: 2)
            var forecast = try await site.forecast(BackupSet(name: "films", paths: ["/films"]))
            #expect(forecast["@members"]?.historyBytes ?? 0 > 400_000 && forecast["usb"]?.historyBytes == 0)
            forecast = try await site.forecast(BackupSet(name: "again", paths: ["/films"]))
            #expect(forecast["@members"]?.newBytes == 200_000 && forecast["usb"]?.newBytes == 0)
        }
    }
}
