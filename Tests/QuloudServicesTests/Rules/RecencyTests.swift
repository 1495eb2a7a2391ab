import QuloudCore
import QuloudCrypto
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudOwner
@testable import QuloudServices

/// A set is green only with a backup that is as recent as promised, and on another disk than its files.
@Suite(.virtualTime) struct RecencyTests {
    private static let hour: Duration = .seconds(3600)

    private final class Disk {
        let place = InMemoryStorePlace(isBucket: false)
        /// The folders that are on it too.
        let folders = Latest<Set<String>>([])
        private let index = InMemoryChunkIndex()
        private var keeper: StoreKeeper?

        /// Starts the node again.
        func attach(to home: Home) async throws {
            await close()
            home.restart()
            let context = try await home.node().owner().context
            let secret = SecretBytes(copying: testBytes(NodeKeys.secretCount))
            let id = try NodeKeys(secret: secret).id
            let key = try StoreKeyFile(.init(secret: secret, name: "usb"), for: context.keys)
            if keeper == nil { place.change { ($0.id, $0.files) = (id, [StoreKeyFile.name: key.bytes]) } }
            var ports = StorePorts { [place] _ in
                place.medium()
            } openIndex: { [index] _ in
                StoreIndex(index, try await index.usage().chunks == 0 ? .new : .whole, complete: {}, close: { _ in })
            } keepIndexes: { _ in
            } sharesDisk: { _ in
                false
            }
            ports.foldersOnDisk = { [folders] in folders.value.intersection($1) }
            keeper = StoreKeeper(context, ports: ports, isDaemon: false, mayWrite: true) { _ in }
            try await keeper?.configure([OwnStore("usb", id: id, at: StoreSite("/usb"))])
            await context.stores.lookAgain.value()
        }

        func unplug(from home: Home) async throws {
            place.setPlugged(false)
            try await home.node().owner().context.stores.lookAgain.value()
        }

        func close() async { await keeper?.close() }
    }

    /// A node with one disk, whose set runs every day.
    private func withDisk(_ body: (Home, Disk) async throws -> Void) async throws {
        try await Home.with(holders: 0) { home in
            home.settings.isAlone = true
            home.sets[0].schedule = try Schedule("every 24h")
            let disk = Disk()
            try await disk.attach(to: home)
            try await body(home, disk)
            await disk.close()
        }
    }

    private func status(_ home: Home) async throws -> (text: String, headline: String) {
        let time = TimeText(now: home.time.now.milliseconds, isUTC: true)
        let report = try await home.perform(StatusRequest()).examined(time)
        return (report.text(time), report.headline(time))
    }

    /// Runs `body` as the set's backup. Its argument reports so many bytes as stored.
    private func duringBackup(_ home: Home, _ body: ((Int64) -> Void) async throws -> Void) async throws {
        let (owner, set, time) = (try await home.node().owner(), home.sets[0], home.time)
        try await owner.sets.running(set, time: time, explain: owner.explain) {
            try await body { bytes in
                var progress = ProgressReport(phase: .backup)
                progress.bytes = bytes
                owner.sets.note(progress, of: set, at: time.uptime)
            }
        }
    }

    @Test func aBackupFromAClockThatWasAheadIsMadeAgain() async throws {
        try await withDisk { home, disk in
            home.time.pass(Home.day * 330)
            try await home.backUp()
            home.time.pass(Home.day * -330)
            try await disk.attach(to: home)
            #expect(try await home.alarms().map(\.name) == [.backupLate])
            let text = try await status(home).text
            #expect(text.contains("is dated in the future") && !text.contains(" in 3"), "\(text)")
            let owner = try await home.node().owner()
            let schedule = Task { await OwnerSchedule(owner).run() }
            try await home.time.sleep(for: .seconds(300))
            schedule.cancel()
            await schedule.value
            #expect(try await home.snapshots().count == 2)
            #expect(try await home.alarms().isEmpty)
        }
    }

    @Test func aDiskThatWasLastSeenInTheFutureIsOverdue() async throws {
        try await withDisk { home, disk in
            try await home.backUp()
            try await disk.unplug(from: home)
            #expect(try await home.alarms().isEmpty)
            home.time.pass(Home.day * -330)
            let away = try await home.alarms().first { $0.name == .ownStoreAway }
            #expect(away != nil)
        }
    }

    @Test func anAbsentDiskIsNoExcuse() async throws {
        try await withDisk { home, disk in
            try await home.backUp()
            try await disk.unplug(from: home)
            home.time.live(Self.hour * 25)
            #expect(try await home.alarms().isEmpty)
            home.time.live(Self.hour * 2)
            let alarms = try await home.alarms()
            #expect(alarms.map(\.name) == [.backupLate] && alarms.first?.text.hasSuffix("waiting for a disk") == true)
        }
    }

    @Test func aStuckBackupIsNoExcuse() async throws {
        try await withDisk { home, _ in
            try await home.backUp()
            home.time.live(Home.day)
            try await duringBackup(home) { report async throws in
                for _ in 0..<4 {
                    report(1000)
                    home.time.live(Self.hour)
                }
                let alarms = try await home.alarms()
                #expect(alarms.first?.text.hasSuffix("has made no progress for 4 h") == true, "\(alarms)")
            }
        }
    }

    @Test func aBackupThatAdvancesGetsOneDay() async throws {
        try await withDisk { home, _ in
            try await home.backUp()
            home.time.live(Home.day)
            try await duringBackup(home) { report async throws in
                for hours in [Int64](1...23) + [25] {
                    home.time.live(Self.hour * (hours == 25 ? 2 : 1))
                    report(hours)
                    #expect(try await home.alarms().map(\.name) == (hours < 24 ? [] : [.backupLate]))
                }
            }
        }
    }

    @Test func aFirstBackupMayAdvanceForWeeks() async throws {
        try await withDisk { home, _ in
            #expect(try await home.alarms().map(\.name) == [.setUnsaved])
            try await duringBackup(home) { report async throws in
                home.time.live(Home.day * 40)
                report(1 << 40)
                #expect(try await home.alarms().isEmpty)
                #expect(try await !status(home).headline.contains("Everything"))
                home.time.live(Self.hour * 3)
                #expect(try await home.alarms().map(\.name) == [.setUnsaved])
            }
        }
    }

    @Test func aNewSetHasAMinuteToStart() async throws {
        try await withDisk { home, _ in
            try await home.node().owner().sets.expectFirstBackups(at: home.time.uptime)
            #expect(try await home.alarms().isEmpty)
            home.time.live(.seconds(61))
            #expect(try await home.alarms().map(\.name) == [.setUnsaved])
        }
    }

    @Test func aStoreIsNotUpToDateWithoutARecentBackup() async throws {
        try await withDisk { home, _ in
            try await home.backUp()
            #expect(try await status(home).text.contains("up to date"))
            home.time.live(Home.day * 160 + Self.hour)
            let (text, headline) = try await status(home)
            #expect(headline.hasPrefix("home has not been backed up since") && headline.contains("(160 days ago)"))
            #expect(text.hasPrefix("home has not been backed up since") && !text.contains("up to date"), "\(text)")
        }
    }

    @Test func aReplicaOnTheDiskOfItsFilesProtectsNothing() async throws {
        try await withDisk { home, disk in
            home.tree.write("/pool/film", testBytes(300))
            disk.folders.set(["/pool"])
            try await home.backUp()
            #expect(try await home.alarms().isEmpty)
            try await home.perform(BackupRequest(paths: ["/pool"]))
            let alarms = try await home.alarms()
            #expect(alarms.map(\.name) == [.ownStoreSameDisk])
            #expect(alarms.first?.text.hasPrefix("the only replica of /pool is in store usb") == true, "\(alarms)")
            let items = try await home.node().owner().recoverability().backups
            #expect(items.map(\.survivesMachineLoss) == [true, false])

            home.settings.isAlone = false
            try await home.addHolder()
            try await disk.attach(to: home)
            #expect(try await home.alarms().contains { $0.name == .ownStoreSameDisk })
            try await home.perform(HealRequest())
            try await home.node().owner().publishHead()
            #expect(try await home.alarms().isEmpty)
        }
    }

    @Test func theFirstFriendRaisesNoAlarm() async throws {
        try await withDisk { home, disk in
            home.settings.quorum = 3
            try await disk.attach(to: home)
            try await home.backUp()
            home.settings.isAlone = false
            try await home.addHolder()
            try await disk.attach(to: home)
            try await home.lookAround()
            #expect(try await home.alarms().isEmpty)
            try await home.perform(HealRequest())
            let shortage = try await home.findings().first { $0.name == .chunksBelowQuorum }
            #expect(shortage?.severity == .note && shortage?.hint.contains("owner.replicas 1") == true)
            #expect(try await home.alarms().isEmpty)
            #expect(try await !status(home).text.contains("are on 3 holders"))

            // What the disk lacks has to meet the replication factor.
            try await disk.unplug(from: home)
            home.tree.write("/home/new", testBytes(300, seed: 7))
            try await home.backUp()
            #expect(try await home.alarms().contains { $0.name == .chunksBelowQuorum })
        }
    }
}
