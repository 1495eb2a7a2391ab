import QuloudCore
import QuloudCrypto
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudHolder
@testable import QuloudOwner
@testable import QuloudServices

/// An idle node leaves its disks alone, and still learns what happens to them.
@Suite(.virtualTime) struct IdleDiskTests {
    private static let settling = SleepRule.awakeFor * 2

    private func hourInHalfADay(_ home: Home) -> DailyHour {
        DailyHour(start: .milliseconds((home.time.now.milliseconds + 43_200_000) % 86_400_000))
    }

    /// A daemon with an own disk, some time after a backup.
    private func withIdleDisk(
        holders: Int = 0, _ body: (Home, InMemoryStorePlace, OwnerService) async throws -> Void
    ) async throws {
        try await Home.with(holders: holders) { home in
            (home.settings.isAlone, home.settings.dailyHour) = (holders == 0, hourInHalfADay(home))
            let place = InMemoryStorePlace()
            let secret = SecretBytes(copying: testBytes(NodeKeys.secretCount))
            let store = OwnStore("usb", id: try NodeKeys(secret: secret).id, at: StoreSite("/mnt/usb"))
            let owner = try await home.node().owner()
            let key = try StoreKeyFile(.init(secret: secret, name: "usb"), for: owner.context.keys)
            place.change { ($0.id, $0.files) = (store.id, [StoreKeyFile.name: key.bytes]) }
            place.blobs.stamp.set(0)
            let index = InMemoryChunkIndex()
            let ports = StorePorts { _ in
                place.medium()
            } openIndex: { _ in
                StoreIndex(index, try await index.usage().chunks == 0 ? .new : .whole, complete: {}, close: { _ in })
            } keepIndexes: { _ in
            } sharesDisk: { _ in
                false
            }
            let keeper = StoreKeeper(owner.context, ports: ports, isDaemon: true, mayWrite: true) { _ in }
            try await keeper.configure([store])
            try await home.backUp()
            try await home.time.sleep(for: Self.settling)
            place.blobs.accesses.set(0)
            try await body(home, place, owner)
            await keeper.close()
        }
    }

    /// A member's holder, some time after a backup.
    private func withIdleHolder(_ body: (Home, Home.Holder) async throws -> Void) async throws {
        try await Home.with(holders: 0) { home in
            try await home.addHolder { $0.dailyHour = hourInHalfADay(home) }
            let holder = home.holders[0]
            holder.blobs.stamp.set(0)
            try await home.backUp()
            try await home.time.sleep(for: Self.settling)
            holder.blobs.accesses.set(0)
            try await body(home, holder)
        }
    }

    /// With the owner's schedule, whose first audit, drill and rehearsal are over in half an hour.
    private func accessesInAnIdleHour(to blobs: InMemoryBlobStore, in home: Home) async throws -> Int {
        let schedule = OwnerSchedule(try await home.node().owner())
        let running = Task { await schedule.run() }
        try await home.time.sleep(for: .seconds(1800))
        blobs.accesses.set(0)
        try await home.time.sleep(for: .seconds(3600))
        running.cancel()
        await running.value
        return blobs.accesses.value
    }

    @Test func anOwnDiskIsLeftAloneForAnHour() async throws {
        try await withIdleDisk { home, place, owner in
            let accesses = try await accessesInAnIdleHour(to: place.blobs, in: home)
            #expect(accesses == 0)
            #expect(try await owner.storeStatuses()?.first?.state == .attached)
        }
    }

    @Test func aFriendWhoLacksTheHeadWakesNoDisk() async throws {
        try await withIdleDisk(holders: 4) { (home, place, owner) async throws in
            let friend = try #require(
                try await owner.context.holdingNodes().first { !owner.context.stores.ids.contains($0) })
            let head = try #require(try await owner.context.catalog.head())
            try await owner.context.catalog.noteHead(head.sequence, keptBy: [], notBy: [friend])
            try await owner.publishHead(isRoutine: true)
            #expect(try await owner.context.catalog.headKeepers().contains(friend))
            #expect(place.blobs.accesses.value == 0)
        }
    }

    @Test(arguments: ["kernel", "daily hour", "command"])
    func anEmptiedDiskIsFound(by occasion: String) async throws {
        try await withIdleDisk { home, place, owner in
            place.change { $0.id = nil }
            try await home.time.sleep(for: .seconds(10))
            #expect(owner.context.stores.all.first?.status.state == .ready)
            switch occasion {
            case "kernel": place.blobs.stamp.set(1)
            case "daily hour": home.time.live(Home.day / 2)
            default: try await home.perform(StoresRequest())
            }
            try await home.time.sleep(for: .seconds(3))
            #expect(owner.context.stores.all.first?.status.state == .emptied)
        }
    }

    @Test(arguments: ["kernel", "backup"]) func deletedPacksAreFound(by occasion: String) async throws {
        try await withIdleDisk { (home, place, owner) async throws in
            place.blobs.empty()
            if occasion == "kernel" {
                place.blobs.stamp.set(1)
                try await home.time.sleep(for: .seconds(3))
            } else {
                // Unlike a command, a scheduled backup begins without a look.
                home.tree.write("/letters/file", testBytes(1000))
                _ = try await owner.backup(BackupTask([Array("/letters".utf8)])) { _ in }
            }
            #expect(try await home.findings().contains { $0.name == .ownStoreDamaged && $0.severity == .attention })
        }
    }

    @Test func anOlderHeadStartsAComparison() async throws {
        try await withIdleDisk { (home, place, owner) async throws in
            let old = place.content.files
            try await home.backUp()
            let listedAt = try await owner.storeStatuses()?.first?.listedAt
            place.change { $0.files = old }
            place.blobs.stamp.set(1)
            try await home.time.sleep(for: .seconds(3))
            let status = try #require(try await owner.storeStatuses()?.first)
            #expect(status.state == .attached && !status.isCurrent && status.listedAt != listedAt)
        }
    }

    @Test func aDiskSleepsAgainAfterAHarmlessChange() async throws {
        try await withIdleDisk { (home, place, owner) async throws in
            let holder = owner.context.stores.all.first?.holder
            place.blobs.stamp.set(1)
            #expect(try await accessesInAnIdleHour(to: place.blobs, in: home) == 0)
            #expect(owner.context.stores.all.first?.holder === holder)
        }
    }

    @Test func anEjectedDiskIsTakenBackAfterAnHour() async throws {
        try await withIdleDisk { home, _, owner in
            #expect(try await home.perform(EjectStoreRequest("usb")).state == .ejected)
            try await home.time.sleep(for: .seconds(3610))
            #expect(try await owner.storeStatuses()?.first?.state == .attached)
        }
    }

    @Test func aHolderAnswersFromMemoryForAnHour() async throws {
        try await withIdleHolder { home, holder in
            let accesses = try await accessesInAnIdleHour(to: holder.blobs, in: home)
            #expect(accesses == 0)
            #expect(try await holder.service.context.freeBytes() > 0)
            #expect(holder.blobs.accesses.value == 0)
        }
    }

    @Test(arguments: ["kernel", "daily hour", "chunk"])
    func aHolderMissesItsVolume(after occasion: String) async throws {
        try await withIdleHolder { home, holder in
            let context = holder.service.context
            holder.blobs.setAbsent(true)
            #expect(try await context.freeBytes() > 0)
            switch occasion {
            case "kernel": holder.blobs.stamp.set(1)
            case "daily hour": home.time.live(Home.day / 2)
            default: _ = try await Admission.turn(in: context) { _ in }
            }
            #expect(try await context.freeBytes() == 0)
            #expect(context.watch.fault == .absent)
            try await home.time.sleep(for: Self.settling)
            holder.blobs.setAbsent(false)
            #expect(try await context.freeBytes() > 0)
        }
    }

    @Test(arguments: [false, true]) func aFullDiskIsMeasuredOnlyForMembers(isForStrangers: Bool) async throws {
        try await withIdleHolder { (_, holder) async throws in
            let context = holder.service.context
            context.liveSettings.update { ($0.reserveFreeBytes, $0.isForStrangers) = (1 << 40, isForStrangers) }
            #expect(try await context.freeBytes() == 0)
            #expect(holder.blobs.accesses.value == (isForStrangers ? 0 : 1))
        }
    }
}
