import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudOwner
@testable import QuloudServices

/// The node recovers from each destination as a new machine would, and status follows what that shows.
@Suite(.virtualTime) struct RehearsalTests {
    private final class Store {
        let place: InMemoryStorePlace
        let own: OwnStore
        let index = InMemoryChunkIndex()

        init(_ name: String, in home: Home) async throws {
            place = InMemoryStorePlace(isBucket: name == "cloud")
            let secret = SecretBytes(copying: testBytes(NodeKeys.secretCount, seed: UInt64(name.count)))
            let site = StoreSite(place.isBucket ? "s3://backups/nas" : "/mnt/\(name)")
            own = OwnStore(name, id: try NodeKeys(secret: secret).id, at: site)
            let key = try StoreKeyFile(.init(secret: secret, name: name), for: await home.node().owner().context.keys)
            place.change { [own] in ($0.id, $0.files) = (own.id, [StoreKeyFile.name: key.bytes]) }
            home.rehearsal.media.update { [place] in $0[site.place] = { place.medium() } }
        }

        func keys(of chunk: ChunkID) async throws -> [HoldingKey] {
            try await index.holdings(of: [chunk])[chunk, default: []].map(\.key)
        }
    }

    /// One backup, with more chunks than a request may name if `isLarge`.
    private func withHome(
        _ names: [String] = ["usb"], holders: Int = 0, isLarge: Bool = false,
        _ body: (Home, [Store]) async throws -> Void
    ) async throws {
        try await Home.with(holders: holders) { home in
            home.settings.isAlone = holders == 0
            home.settings.drillWithin = Home.day * 3650
            if isLarge {
                home.settings.chunkSizes = ChunkSizes(least: 512, average: 1024, most: 2048, bundled: 256)
                home.tree.write("/home/film", testBytes(400_000))
            }
            var stores: [Store] = []
            for name in names { stores.append(try await Store(name, in: home)) }
            let indexes = Dictionary(uniqueKeysWithValues: stores.map { ($0.own.id, $0.index) })
            var ports = StorePorts(
                medium: home.rehearsal.ports.medium,
                openIndex: { StoreIndex(indexes[$0] ?? InMemoryChunkIndex(), .new, complete: {}, close: { _ in }) },
                keepIndexes: { _ in }, sharesDisk: { _ in false })
            ports.volume = { _ in DiskVolume(label: "Red Passport", uuid: "0B1E-77A0") }
            let owner = try await home.node().owner()
            let keeper = StoreKeeper(owner.context, ports: ports, isDaemon: true, mayWrite: true) { _ in }
            try await keeper.configure(stores.map(\.own))
            try await owner.propose(settings: Array("owner.lease = \"90d\"".utf8))
            try await home.backUp()
            try await body(home, stores)
            await keeper.close()
        }
    }

    private func status(_ home: Home) async throws -> OwnerStatus {
        try #require(try await home.perform(StatusRequest()).owner)
    }

    private func rehearse(_ home: Home, _ form: RehearsalForm? = nil) async throws -> [RehearsalReport.Ending] {
        try await home.perform(RehearsalRequest(form: form)).map(\.outcome)
    }

    /// All that an owner sees, in one line. The planted bugs look for it.
    private func verdict(_ home: Home) async throws -> String {
        let status = try await status(home)
        let lacking = (status.stores ?? []).reduce(status.chunksWithoutReplica) { $0 + $1.lackingChunks }
        let alarms = try await home.alarms().compactMap(\.name?.rawValue).joined(separator: " ")
        let survives = status.recoverability?.backups.allSatisfy(\.survivesMachineLoss) == true
        return "catalog lacks \(lacking), alarms [\(alarms)], from the phrase \(survives ? "yes" : "NO")"
    }

    private static let green = "catalog lacks 0, alarms [], from the phrase yes"
    private static let red = "catalog lacks 0, alarms [rehearsal_failed], from the phrase NO"

    private func text(_ home: Home) async throws -> String {
        let time = TimeText(now: home.time.now.milliseconds, isUTC: true)
        return try await home.perform(StatusRequest()).examined(time).text(time)
    }

    // MARK: Passing

    @Test(arguments: RehearsalForm.allCases) func aHealthyDiskPassesItsRehearsal(form: RehearsalForm) async throws {
        try await withHome(isLarge: true) { home, _ in
            #expect(try await text(home).contains("not rehearsed"))
            let report = try #require(try await home.perform(RehearsalRequest(form: form)).first)
            let seen = try await verdict(home)
            try #require(seen == Self.green, "\(seen): \(report.problem ?? "")")
            #expect(report.outcome == .passed && report.chunks > 256 && report.files > 0 && report.snapshots == 1)
            let rehearsal = try #require(try await status(home).rehearsals?.first)
            #expect(rehearsal.state == .passed && rehearsal.form == form)
            #expect(try await !text(home).contains("not rehearsed"))
            #expect([report].caveat?.contains("`quloud audit`") == true)
        }
    }

    @Test func aStoreThatFailedItsRehearsalIsNotUpToDate() async throws {
        try await withHome { home, stores in
            let files = stores[0].place.content.files
            stores[0].place.change { $0.files = files.filter { $0.key == StoreKeyFile.name } }
            #expect(try await rehearse(home) == [.failed])
            let failed = try await text(home)
            #expect(failed.contains("FAILED its rehearsal") && !failed.contains("up to date"), "\(failed)")
            stores[0].place.change { $0.files = files }
            #expect(try await rehearse(home) == [.passed])
            #expect(try await text(home).contains("up to date"))
        }
    }

    @Test func aDiskThatDoesNotRespondIsNotCalledEjected() async throws {
        try await withHome { home, _ in
            let media = home.rehearsal.media.value
            home.rehearsal.media.set([:])
            let refusal = await #expect(throws: Failure.self) { try await home.perform(EjectStoreRequest("usb")) }
            #expect(refusal?.message.contains("may still be in use") == true)
            #expect(try await status(home).stores?.first?.mayUnplug == false)
            home.rehearsal.media.set(media)
            let ejected = try await home.perform(EjectStoreRequest("usb"))
            #expect(ejected.state == .ejected)
        }
    }

    @Test(arguments: RehearsalForm.allCases) func aRehearsalChangesNothingAnywhere(form: RehearsalForm) async throws {
        try await withHome(["usb", "cloud"], holders: 2) { home, stores in
            // A recovery would take this chunk out of the trash.
            let manifest = try await home.catalog.snapshots()[0].manifest.id
            let holder = home.holders[0]
            var trashed = try #require(try await holder.index.holdings(of: [manifest])[manifest]?.first)
            (trashed.state, trashed.trashedUntil) = (.trashed, home.time.now.advanced(by: Home.day))
            try await holder.index.commit([trashed])
            let parts = stores.map { ($0.index, $0.place.blobs) } + home.holders.map { ($0.index, $0.blobs) }
            func everything() async throws -> [String] {
                var seen = stores.map { "\($0.place.content.files.sorted { $0.key < $1.key })" }
                for (index, blobs) in parts {
                    seen.append("\(try await index.holdings(after: nil, limit: 10_000))")
                    seen.append("\(try await index.head(for: home.node().owner().context.keys.headKey) ?? [])")
                    for pack in try await blobs.packs(after: nil, limit: 10_000) {
                        let size = Int(try await blobs.size(of: pack) ?? 0)
                        seen.append("\(SHA256.hash(try await blobs.read(size, at: BlobPlace(pack, at: 0)) ?? []))")
                    }
                }
                return seen + ["\(try await home.catalog.head()?.sequence ?? 0)"]
            }
            let before = try await everything()
            #expect(try await rehearse(home, form) == [.passed, .passed, .passed])
            let isUnchanged = try await everything() == before
            #expect(isUnchanged)
        }
    }

    @Test(arguments: RehearsalForm.allCases) func piecesOnHoldersPass(form: RehearsalForm) async throws {
        try await Home.with(holders: 3) { home in
            (home.settings.quorum, home.settings.pieces) = (2, PieceCounts(needed: 2, total: 3))
            home.tree.write("/home/film", testBytes(1_500_000))
            try await home.backUp()
            try #require(try await status(home).chunksInPieces > 0)
            #expect(try await rehearse(home, form) == [.passed])
        }
    }

    @Test(arguments: RehearsalForm.allCases) func pruningAndNewKeysRaiseNoAlarm(form: RehearsalForm) async throws {
        try await withHome(["usb", "cloud"], holders: 2) { home, _ in
            let owner = try await home.node().owner()
            for round in 0..<3 {
                home.tree.write("/home/new", testBytes(90_000, seed: UInt64(round + 2)))
                try await home.backUp()
                if round == 1 { try await home.perform(RotateRequest(reseals: true)) }
                try await home.perform(PruneRequest())
                try await owner.catchUpStores { _ in }
                let reports = try await home.perform(RehearsalRequest(form: form))
                #expect(reports.map(\.outcome) == [.passed, .passed, .passed], "\(reports)")
                home.time.live(Home.day * 10)
                try await StoreChores().runDaily(for: owner) { _ in }
            }
        }
    }

    // MARK: Failing

    enum Harm: CaseIterable { case keyFile, newestHead, manifest, lostPack, settings }

    @Test(arguments: Harm.allCases, RehearsalForm.allCases)
    func whatOnlyARecoveryWouldNoticeIsAnAlarm(harm: Harm, form: RehearsalForm) async throws {
        try await withHome { home, stores in
            let (disk, place) = (stores[0], stores[0].place)
            home.sets[0].keep = KeepRule()
            home.tree.write("/home/new", testBytes(5000))
            try await home.backUp()
            try #require(try await rehearse(home, form) == [.passed])
            let manifest = try #require(try await home.catalog.snapshots().last).manifest.id
            let cause: String
            switch harm {
            case .keyFile:
                place.change { for name in StoreKeyFile.names { $0.files[name] = [1, 2, 3] } }
                cause = "key file"
            case .newestHead:
                let newest = try #require(try await home.catalog.head()).sequence
                place.change { $0.files = $0.files.filter { !$0.key.contains(".\(newest).") } }
                cause = "instead of \(newest)"
            case .manifest:
                for key in try await disk.keys(of: manifest) { place.blobs.tamper(with: key) { $0[$0.count / 2] ^= 1 } }
                cause = "cannot read the file list"
            case .lostPack:
                let chunks = try await home.catalog.chunks(numberedAfter: 0, limit: 1000).map(\.id)
                let data = try await home.catalog.chunks(chunks).values.filter { $0.purpose == .data }.map(\.id)
                let packs = try await disk.index.holdings(of: data).values.joined().map(\.place.pack)
                try await place.blobs.remove([try #require(packs.min())])
                cause = ""
            case .settings:
                home.rehearsal.unusableSettings.set(try await home.catalog.savedSettings())
                cause = "settings cannot be used"
            }
            #expect(try await verdict(home) == Self.green)
            let reports = try await home.perform(RehearsalRequest(form: form))
            #expect(reports.shortfall(areNamed: false)?.kind == .loss)
            #expect(try await verdict(home) == Self.red)
            let alarm = try await home.alarms().first?.text ?? ""
            #expect(cause.isEmpty || alarm.contains(cause), "\(alarm)")
        }
    }

    @Test func anotherDestinationKeepsThePhraseGoodButNotTheStatus() async throws {
        try await withHome(["usb", "cloud"]) { home, stores in
            stores[0].place.change { for name in StoreKeyFile.names { $0.files[name] = [] } }
            let outcomes = try await rehearse(home)
            #expect(outcomes == [.failed, .passed])
            #expect(try await verdict(home) == "catalog lacks 0, alarms [rehearsal_failed], from the phrase yes")
        }
    }

    @Test func aPassOverridesNoBadStatus() async throws {
        try await withHome([], holders: 1) { home, _ in
            #expect(try await rehearse(home) == [.passed])
            home.holders[0].connection.setCut(true)
            try await home.time.sleep(for: .seconds(15))
            try await home.lookAround()
            #expect(try await status(home).recoverability?.backups.map(\.survivesMachineLoss) == [false])
        }
    }

    // MARK: Absence

    @Test func anAbsentDestinationIsNoFailure() async throws {
        try await withHome(["usb", "cloud"], holders: 1) { home, stores in
            stores[0].place.setPlugged(false)
            home.holders[0].connection.setCut(true)
            try await home.time.sleep(for: .seconds(15))
            let reports = try await home.perform(RehearsalRequest())
            #expect(reports.map(\.outcome) == [.skipped, .passed, .skipped])
            #expect(reports.shortfall(areNamed: false) == nil && reports.shortfall(areNamed: true)?.kind == .partly)
            #expect(try await status(home).rehearsals?.map(\.state) == [.untried, .passed, .untried])
        }
    }

    /// Starts a rehearsal of the disk that takes a minute to open its catalog.
    private func slowRehearsal(_ home: Home) async throws -> Task<RehearsalReport, any Error> {
        home.rehearsal.delay.set { [time = home.time] in try await time.sleep(for: .seconds(60)) }
        let owner = try await home.node().owner()
        let target = try #require(try await owner.rehearsalTargets().first)
        let work = Task { try await owner.rehearse(target) { _ in } }
        try await owner.rehearsing.target.wait { $0 != nil }
        return work
    }

    @Test func anEjectBreaksItOff() async throws {
        try await withHome { home, _ in
            let work = try await slowRehearsal(home)
            #expect(try await status(home).stores?.first?.mayUnplug == false)
            #expect(try await home.perform(EjectStoreRequest("usb")).mayUnplug)
            #expect(try await work.value.problem == "usb was ejected")
            #expect(try await verdict(home) == Self.green)
        }
    }

    @Test func aBackupDoesNotWaitForItAndDoesNotFailIt() async throws {
        try await withHome { home, _ in
            let work = try await slowRehearsal(home)
            home.tree.write("/home/new", testBytes(5000))
            #expect(try await home.backUp().shortfall == nil)
            #expect(try await status(home).rehearsals?.first?.isRunning == true)
            #expect(try await work.value.outcome == .passed)
        }
    }

    // MARK: The schedule

    @Test func theScheduleRehearsesSoonAndThenEveryNinetyDays() async throws {
        try await withHome { home, _ in
            let owner = try await home.node().owner()
            func passedAt(after days: Int) async throws -> Int64? {
                home.time.pass(Home.day * days)
                let schedule = Task { await OwnerSchedule(owner).run() }
                try await home.time.sleep(for: .seconds(1000))
                schedule.cancel()
                await schedule.value
                return try await status(home).rehearsals?.first?.passedAt
            }
            let first = try #require(try await passedAt(after: 0))
            #expect(try await passedAt(after: 89) == first)
            #expect(try await passedAt(after: 2) ?? 0 > first)
        }
    }

    @Test func theRuleWaitsForTheDailyHourAndDistrustsTheFuture() {
        let (now, key) = (Timestamp(seconds: 2_000_000_000), HeadKey(Bytes32()))
        func record(daysAgo days: Double) -> RehearsalRecord {
            var record = RehearsalRecord()
            record.pass = .init(at: now.advanced(by: .zero - Home.day * days), form: .full, owner: key)
            return record
        }
        let quiet = now.advanced(by: .zero - DailyHour.overdue)
        #expect(RehearsalRule.isDue(RehearsalRecord(), now: now, deadline: quiet))
        #expect(RehearsalRule.isDue(record(daysAgo: 90.5), now: now, deadline: now))
        #expect(!RehearsalRule.isDue(record(daysAgo: 90.5), now: now, deadline: quiet))
        #expect(RehearsalRule.isDue(record(daysAgo: 92), now: now, deadline: quiet))
        #expect(RehearsalRule.isDue(record(daysAgo: -300), now: now, deadline: quiet))
        let states = [119, 121, -300].map { RehearsalRule.state(of: record(daysAgo: $0), now: now) }
        #expect(states == [.passed, .expired, .expired])
    }

    @Test func onlyTheFullFormEndsItsOwnFailure() {
        let (now, key) = (Timestamp(seconds: 2_000_000_000), HeadKey(Bytes32()))
        var record = RehearsalRecord()
        #expect(RehearsalRule.form(after: record, chunks: 5_000_000, snapshots: 9) == .light)
        record.note(failure: .init(at: now, form: .full, text: "broken"))
        record.note(.init(at: now, form: .light, owner: key))
        #expect(RehearsalRule.state(of: record, now: now) == .failed)
        #expect(RehearsalRule.form(after: record, chunks: 5_000_000, snapshots: 9) == .full)
        record.note(.init(at: now, form: .full, owner: key))
        #expect(RehearsalRule.state(of: record, now: now) == .passed)
    }

    @Test func aSampleIsBoundedAndReachesEveryPart() {
        let parts = Array(0..<1000)
        let samples = (0..<10).map { ManifestSample(partsMax: 100, chunksMax: 1, draw: (Double($0) + 0.5) / 10) }
        #expect(samples.allSatisfy { $0.choose(among: parts).count == 100 })
        #expect(Set(samples.flatMap { $0.choose(among: parts) }) == Set(parts))
    }

    // MARK: The trial of a new store

    @Test func aTrialLeavesNothingAndNoticesAnotherKeyFile() async throws {
        let (place, id) = (InMemoryStorePlace(), NodeID(TokenBench.bytes(3)))
        try await place.medium().create(id, keyFile: [1])
        let trial = StoreTrial(on: place.medium(), at: StoreSite("/mnt/usb"))
        try await trial.read(id, keyFile: [1])
        try await trial.write(SeededEntropy(seed: 1))
        let packs = try await place.blobs.packs(after: nil, limit: 9)
        #expect(packs.isEmpty && place.content.files == [StoreKeyFile.name: [1]])
        await #expect(throws: Failure.self) { try await trial.read(id, keyFile: [2]) }
        place.blobs.setUnreadable(true)
        await #expect(throws: (any Error).self) { try await trial.write(SeededEntropy(seed: 2)) }
    }

    // MARK: The paper

    @Test func onlyTheNodesPhraseIsAccepted() async throws {
        try await withHome { home, _ in
            let other = try RecoveryWords.encode(SecretBytes(copying: TokenBench.bytes(7)))
            await #expect(throws: Failure.self) { try await home.perform(PhraseCheckRequest(other)) }
            #expect(try await status(home).phraseCheckedAt == nil)
            try await home.perform(PhraseCheckRequest(RecoveryWords.encode(SecretBytes(copying: TokenBench.bytes(8)))))
            #expect(try await status(home).phraseCheckedAt != nil)
        }
    }

    @Test func theSheetNamesEveryPlaceAndNoLink() async throws {
        try await withHome(["usb", "cloud"], holders: 1) { home, stores in
            let instructions = RecoveryInstructions(.stranger(link: "quloud://secret"), stores: stores.map(\.own))
            let sheet = BlankSheet(try await status(home), host: "<attic>", instructions: instructions)
            for page in [sheet.text(on: "today"), sheet.html(on: "today")] {
                for fact in ["/mnt/usb", "s3://backups/nas", "friend1", "join LINK --recover", "(home)"] {
                    #expect(page.contains(fact), "\(fact)")
                }
                for fact in [
                    "Red Passport", "0B1E-77A0", "stores add usb /mnt/usb", "on hold", "old phrase", "download",
                ] {
                    #expect(page.contains(fact), "\(fact)")
                }
                #expect(!page.contains("quloud://") && !page.contains("stores add cloud"))
            }
            #expect(sheet.html(on: "today").contains("&lt;attic&gt;"))
        }
    }
}
