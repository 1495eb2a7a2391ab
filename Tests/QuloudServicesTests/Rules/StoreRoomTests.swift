import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudOwner
@testable import QuloudServices

/// An owner without friends, whose disk "usb" has space for 6 MB.
@Suite(.virtualTime) struct StoreRoomTests {
    private final class Desk {
        let home: Home
        let owner: OwnerService
        private let keeper: StoreKeeper
        private var stores: [OwnStore] = []
        private let places = Latest<[String: InMemoryStorePlace]>([:])
        private var seed: UInt64 = 0

        init(_ home: Home) async throws {
            (home.settings.isAlone, home.sets) = (true, [BackupSet(name: "home", paths: ["/home"])])
            (self.home, owner) = (home, try await home.node().owner())
            let ports = StorePorts { [places] in
                (places.value[$0.place] ?? InMemoryStorePlace(isBucket: false)).medium()
            } openIndex: { _ in
                StoreIndex(InMemoryChunkIndex(), .new, complete: {}, close: { _ in })
            } keepIndexes: { _ in
            } sharesDisk: { _ in
                false
            }
            keeper = StoreKeeper(owner.context, ports: ports, isDaemon: false, mayWrite: true) { _ in }
        }

        func add(_ name: String, bytes: Int64, replacing old: String? = nil) async throws {
            let place = InMemoryStorePlace(isBucket: false, totalBytes: OwnStore.reserve(sharesDisk: false) + bytes)
            let secret = SecretBytes(copying: testBytes(NodeKeys.secretCount, seed: UInt64(stores.count + 1)))
            var store = OwnStore(name, id: try NodeKeys(secret: secret).id, at: StoreSite("/\(name)"))
            store.replaces = old
            let key = try StoreKeyFile(.init(secret: secret, name: name), for: owner.context.keys)
            place.change { ($0.id, $0.files) = (store.id, [StoreKeyFile.name: key.bytes]) }
            places.update { $0[store.site.place] = place }
            stores.append(store)
            try await keeper.configure(stores)
            await owner.context.stores.lookAgain.value()
        }

        /// As `quloud sets edit home --to` does.
        func send(to names: String...) throws {
            var set = try owner.sets.named("home")
            set.reach = .only(stores: Set(stores.filter { names.contains($0.name) }.map(\.id)), members: false)
            owner.sets.all = [set]
        }

        func refuseDeletion(_ refuses: Bool) { places.value["/usb"]?.blobs.setRefusesDeletion(refuses) }

        /// Makes each write to the disks take a second.
        func slowDown() {
            for place in places.value.values {
                place.blobs.beforeCommit.set { [time = home.time] in try? await time.sleep(for: .seconds(1)) }
            }
        }

        func choice(_ kind: RoomChoice.Kind) async throws -> RoomChoice {
            try #require(try await home.perform(RoomRequest("usb")).choices.first { $0.kind == kind })
        }

        /// Makes room, and expects about as much as the choice has promised.
        func take(_ choice: RoomChoice) async throws {
            let before = try await freeBytes()
            try await home.perform(MakeRoomRequest(choice, in: "usb"))
            let freed = try await freeBytes() - before
            #expect(abs(freed - choice.bytes) < choice.bytes / 10, "\(freed) of \(choice.bytes)")
        }

        func eject(_ name: String) async throws { try await home.perform(EjectStoreRequest(name)) }
        func close() async { await keeper.close() }

        /// Each day, one file gets new content.
        func daysPass(_ count: Int, bytes: Int) async throws {
            for _ in 0..<count {
                seed += 1
                home.time.pass(Home.day)
                home.tree.write("/home/project", testBytes(bytes, seed: seed))
                try await home.backUp()
            }
        }

        func freeBytes() async throws -> Int64 { try await home.perform(StoresRequest())[0].space?.freeBytes ?? 0 }
    }

    private func withDisk(_ body: (Desk) async throws -> Void) async throws { try await withDisk({ _ in }, body) }

    private func withDisk(_ edit: (inout OwnerSettings) -> Void, _ body: (Desk) async throws -> Void) async throws {
        try await Home.with(holders: 0) { home in
            edit(&home.settings)
            let desk = try await Desk(home)
            try await desk.add("usb", bytes: 6_000_000)
            try await body(desk)
            await desk.close()
        }
    }

    @Test func aGrowingDiskWarnsAMonthAheadAlsoWhileItIsAway() async throws {
        try await withDisk { desk in
            func warning() async throws -> Finding? {
                try await desk.home.alarms().first { $0.name == .ownStoreFilling }
            }
            try await desk.daysPass(10, bytes: 100_000)
            #expect(try await warning() == nil)
            try await desk.daysPass(20, bytes: 100_000)
            try await desk.eject("usb")
            let finding = try #require(try await warning())
            #expect(
                finding.text.hasPrefix("store usb will be full in about") && finding.hint.contains("stores room usb"))
        }
    }

    @Test(arguments: [RoomChoice.Kind.keepWeek, .newest, .retired])
    func aChoiceFreesWhatItPromises(kind: RoomChoice.Kind) async throws {
        try await withDisk { desk in
            let home = desk.home
            for name in ["/films/own", "/films/shared", "/home/shared"] {
                home.tree.write(name, testBytes(700_000, seed: name.hasSuffix("own") ? 900 : 901))
            }
            try await home.perform(BackupRequest(paths: ["/films"]))
            try await desk.daysPass(12, bytes: 300_000)
            let pinned = try await home.snapshots()[2]
            try await home.perform(PinRequest(snapshots: [pinned], isPinned: true))
            let choice = try await desk.choice(kind)
            try await desk.take(choice)
            #expect(!choice.snapshots.contains(pinned))
            #expect(try await home.restored("home")["/home/shared"] == testBytes(700_000, seed: 901))
        }
    }

    @Test func makingRoomFailsIfTheStoreRefusesToDelete() async throws {
        try await withDisk { desk in
            let home = desk.home
            try await desk.daysPass(4, bytes: 600_000)
            let choice = try #require(try await home.perform(RoomRequest("usb")).choices.first { $0.kind == .newest })
            let before = try await desk.freeBytes()
            desk.refuseDeletion(true)
            let failure = await #expect(throws: Failure.self) {
                try await home.perform(MakeRoomRequest(choice, in: "usb"))
            }
            #expect(failure?.kind == .partly && failure?.message.contains("but cannot free space in store usb") == true)
            await #expect(throws: Failure.self) { try await home.perform(PruneRequest(makesRoomIn: "usb")) }

            desk.refuseDeletion(false)
            try await home.perform(MakeRoomRequest(RoomChoice(.unneeded), in: "usb"))
            #expect(try await desk.freeBytes() > before + choice.bytes / 2)
        }
    }

    @Test func heldForgetsOnlyTheHeldSnapshot() async throws {
        try await withDisk { desk in
            let home = desk.home
            for number in 0..<12 {
                home.tree.write("/home/photo\(number)", testBytes(200_000, seed: 900 + UInt64(number)))
            }
            try await desk.daysPass(1, bytes: 10_000)
            for number in 0..<12 { home.tree.remove("/home/photo\(number)") }
            try await desk.daysPass(2, bytes: 10_000)
            let (all, choice) = (try await home.snapshots(), try await desk.choice(.held))
            #expect(choice.snapshots == [all[0]] && choice.bytes > 2_000_000)
            try await desk.take(choice)
            #expect(try await home.snapshots() == Array(all[1...]))
            #expect(try await home.restored("home")["/home/project"] == home.tree.content(of: "/home/project"))
        }
    }

    @Test func partialForgetsWhatAFailedBackupHasLeft() async throws {
        try await withDisk {
            ($0.checkpointInterval, $0.memoryMax) = (.seconds(2), 1 << 20)
        } _: { desk in
            let home = desk.home
            try await desk.daysPass(1, bytes: 100_000)
            let whole = try await home.snapshots()
            for number in 10..<50 {
                home.tree.write("/home/film\(number)", testBytes(300_000, seed: 900 + UInt64(number)))
            }
            desk.slowDown()
            await #expect(throws: Failure.self) { try await home.backUp() }
            let choice = try await desk.choice(.partial)
            #expect(try await choice.snapshots == home.catalog.allSnapshots().partial.map(\.id.description))
            try await desk.take(choice)
            #expect(try await home.catalog.allSnapshots().map(\.id.description) == whole)
            #expect(try await home.restored("home")["/home/project"] == home.tree.content(of: "/home/project"))
        }
    }

    @Test func oldLetsAFullDiskCatchUpWithASnapshotThatIsElsewhere() async throws {
        try await withDisk { desk in
            let home = desk.home
            try await desk.add("big", bytes: 50_000_000)
            try await desk.daysPass(1, bytes: 4_000_000)
            let old = try await home.snapshots()
            try await desk.eject("usb")
            try await desk.daysPass(1, bytes: 4_000_000)
            try await home.perform(ForgetRequest(snapshots: old))
            try await home.perform(PruneRequest())
            try await home.perform(StoresRequest(resuming: "usb"))
            try await desk.owner.catchUpStores { _ in }
            let choices = try await home.perform(RoomRequest("usb")).choices
            try #require(choices.map(\.kind) == [.old])
            #expect(choices[0].bytes > 3_900_000)
            let made = try await home.perform(MakeRoomRequest(choices[0], in: "usb"))
            #expect(made.forgotten == 0 && made.store.isCurrent && !made.store.isFull)
            try await desk.eject("big")
            #expect(try await home.restored("home")["/home/project"] == home.tree.content(of: "/home/project"))
        }
    }

    @Test func stopNeedsAnotherDestinationAndFreesTheSpaceLater() async throws {
        try await withDisk { desk in
            let home = desk.home
            try await desk.daysPass(3, bytes: 1_000_000)
            #expect(try await !home.perform(RoomRequest("usb")).choices.contains { $0.kind == .stop })
            try await desk.add("big", bytes: 50_000_000)
            try await desk.owner.catchUpStores { _ in }
            let (old, choice) = (try await home.snapshots(), try await desk.choice(.stop))
            #expect(choice.to == ["big"] && choice.bytes == 0 && choice.snapshots.isEmpty)
            let (later, before) = (try #require(choice.laterBytes), try await desk.freeBytes())
            try desk.send(to: "big")
            #expect(try await home.perform(MakeRoomRequest(choice, in: "usb")).forgotten == 0)
            try await desk.daysPass(1, bytes: 1_000_000)
            #expect(try await abs(desk.freeBytes() - before) < 200_000)
            try await home.perform(AuditRequest())
            try await home.perform(ForgetRequest(snapshots: old))
            try await home.perform(MakeRoomRequest(RoomChoice(.unneeded), in: "usb"))
            let freed = try await desk.freeBytes() - before
            #expect(abs(freed - later) < later / 10, "\(freed) of \(later)")
        }
    }

    @Test func anOwnerWithOneDiskReadsNothingOfReplicas() async throws {
        try await withDisk { desk in
            try await desk.daysPass(1, bytes: 100_000)
            let audit = try await desk.home.perform(AuditRequest()).text
            #expect(audit.contains("chunks in store usb") && !audit.contains("replica"), "\(audit)")
            let note = try #require(try await desk.home.findings().first { $0.name == .siteOnly })
            #expect(!note.text.contains("replica"))
        }
    }

    @Test func aFullDiskAppliesANewPolicyWithoutWaitingForABackupToSucceed() async throws {
        try await withDisk { desk in
            desk.home.tree.write("/home/letters", testBytes(1_000_000, seed: 900))
            let full = await #expect(throws: Failure.self) { try await desk.daysPass(30, bytes: 300_000) }
            #expect(full?.message.hasPrefix("store usb is full") == true)
            var set = try desk.owner.sets.named("home")
            #expect(desk.owner.sets.next(set, among: [], now: desk.home.time.now) == nil)
            set.keep.last = 2
            desk.owner.sets.all = [set]
            #expect(desk.owner.sets.next(set, among: [], now: desk.home.time.now) != nil)
            #expect(try await desk.home.backUp().isProtected)
            #expect(desk.owner.sets.next(set, among: [], now: desk.home.time.now) == nil)
        }
    }

    @Test func aReplacementIsNotFinishedWhileOnlyTheOldDiskHasSomething() async throws {
        try await withDisk { desk in
            let home = desk.home
            try await desk.daysPass(3, bytes: 300_000)
            try await desk.eject("usb")
            try await desk.add("big", bytes: 50_000_000, replacing: "usb")
            let failure = await #expect(throws: Failure.self) { try await home.perform(ReplaceStoreRequest("big")) }
            #expect(failure?.message.contains("of older versions in home (usb was ejected)") == true)
            #expect(try await home.alarms().contains { $0.name == .ownStoreReplacing })
            #expect(try await desk.owner.dueReplacements().isEmpty)
            try await home.perform(StoresRequest(resuming: "usb"))
            #expect(try await desk.owner.dueReplacements() == ["big"])
            let status = try await home.perform(ReplaceStoreRequest("big"))
            #expect(status.lackingChunks == 0 && status.unprovedChunks == 0)
            #expect(try await home.perform(StrandedDataRequest("usb")).isEmpty)
        }
    }

    @Test func aReplacementLeavesNoForgottenDataToCountAsLost() async throws {
        try await withDisk { desk in
            let home = desk.home
            try desk.send(to: "usb")
            try await desk.daysPass(3, bytes: 300_000)
            let first = try await home.snapshots()[0]
            try await home.perform(ForgetRequest(snapshots: [first]))
            try await desk.add("big", bytes: 50_000_000, replacing: "usb")
            try desk.send(to: "usb", "big")
            try await home.perform(ReplaceStoreRequest("big"))
            #expect(try await desk.owner.bytes(onlyIn: desk.owner.store(named: "usb")) == 0)
        }
    }

    @Test func aStoreThatNoSetGoesToIsNotUpToDate() async throws {
        try await withDisk { desk in
            try desk.send(to: "usb")
            try await desk.daysPass(1, bytes: 100_000)
            try await desk.add("big", bytes: 50_000_000)
            let stores = try await desk.home.perform(StoresRequest())
            #expect(stores.filter { $0.hasNoSnapshot == true }.map(\.name) == ["big"])
        }
    }

    @Test func aStoreWasNeverUpToDateBeforeItsFirstSnapshot() async throws {
        try await withDisk { desk in
            try desk.send(to: "usb")
            try await desk.add("big", bytes: 50_000_000)
            _ = try await StoreUpkeep().isCatchUpDue(for: desk.owner)
            try await desk.daysPass(9, bytes: 10_000)
            _ = try await StoreUpkeep().isCatchUpDue(for: desk.owner)
            let stores = try await desk.home.perform(StoresRequest())
            #expect(stores.filter { $0.currentAt == nil }.map(\.name) == ["big"])
            let big = try desk.owner.store(named: "big")
            #expect(!big.isOverdue(at: desk.home.time.now))
            var writer = WireWriter()
            big.record.write(to: &writer)
            var reader = WireReader(writer.bytes)
            #expect(try StoreRecord(from: &reader).unneededAt == big.record.unneededAt)
        }
    }

    @Test func aNewDiskThatIsTooSmallReplacesNothing() async throws {
        try await withDisk { desk in
            try await desk.daysPass(10, bytes: 400_000)
            try await desk.add("big", bytes: 2_000_000, replacing: "usb")
            let failure = await #expect(throws: Failure.self) {
                try await desk.home.perform(ReplaceStoreRequest("big"))
            }
            #expect(failure?.message == "store usb is not replaced yet: store big is full")
        }
    }
}
