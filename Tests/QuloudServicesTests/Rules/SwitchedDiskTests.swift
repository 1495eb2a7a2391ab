import QuloudCore
import QuloudCrypto
import QuloudRuntime
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudOwner
@testable import QuloudPresentation
@testable import QuloudServices

/// A disk that is switched on by a command, unmounted by `eject`, or mounted in another place.
@Suite(.virtualTime) struct SwitchedDiskTests {
    private struct Disk: Sendable {
        let content = InMemoryStorePlace()
        /// nil while it is unplugged.
        let points = Latest<[String]?>(["/mnt/usb"])
        let isBusy = Latest(false)

        func mount(on folders: [String]?) {
            points.set(folders)
            content.setPlugged(folders?.isEmpty == false)
            content.blobs.stamp.update { $0 = ($0 ?? 0) + 1 }
        }
    }

    private func withDisk(_ body: (Home, Disk, OwnerService) async throws -> Void) async throws {
        try await Home.with(holders: 0) { home in
            home.settings.isAlone = true
            home.sets[0].schedule = try Schedule("every 6h")
            let (disk, nothing, index) = (Disk(), InMemoryStorePlace(), InMemoryChunkIndex())
            nothing.setPlugged(false)
            let secret = SecretBytes(copying: testBytes(NodeKeys.secretCount))
            var store = OwnStore("usb", id: try NodeKeys(secret: secret).id, at: StoreSite("/mnt/usb"))
            store.isOffSite = true
            let owner = try await home.node().owner()
            let key = try StoreKeyFile(.init(secret: secret, name: "usb"), for: owner.context.keys)
            disk.content.change { ($0.id, $0.files) = (store.id, [StoreKeyFile.name: key.bytes]) }
            var ports = StorePorts(
                medium: { (disk.points.value?.contains($0.place) == true ? disk.content : nothing).medium() },
                openIndex: { _ in StoreIndex(index, .new, complete: {}, close: { _ in }) },
                keepIndexes: { _ in }, sharesDisk: { _ in false })
            ports.volume = { _ in DiskVolume(uuid: "0B1E-77A0") }
            ports.mountPoints = { _ in disk.points.value }
            ports.unmount = { _ in
                guard !disk.isBusy.value else { throw Failure(.failed, "it is still mounted") }
                disk.mount(on: [])
            }
            let keeper = StoreKeeper(owner.context, ports: ports, isDaemon: true, mayWrite: true) { _ in }
            try await keeper.configure([store])
            try await home.backUp()
            try await body(home, disk, owner)
            await keeper.close()
        }
    }

    private func status(_ home: Home) async throws -> StoreStatus {
        try #require(try await home.perform(StoresRequest()).first)
    }

    private func runSchedule(of owner: OwnerService, for duration: Duration) async throws {
        let running = Task { await OwnerSchedule(owner).run() }
        try await owner.context.time.sleep(for: duration)
        running.cancel()
        await running.value
    }

    @Test func aRefusedDiskIsNotCalledUpToDateWhenItIsEjected() async throws {
        try await withDisk { home, _, owner in
            let refusal = Failure(.wrongKey, "it has a newer phrase")
            owner.context.destinations.apply(.refused(refusal), to: owner.context.stores.ids)
            let ejected = try await home.perform(EjectStoreRequest("usb"))
            #expect(!ejected.isCurrent && ejected.ejection(.current).contains(refusal.message))
        }
    }

    @Test func anEjectedDiskIsOffSiteOnlyOnceItIsUnplugged() async throws {
        try await withDisk { home, disk, owner in
            let ejected = try await home.perform(EjectStoreRequest("usb"))
            #expect(ejected.ejection(.current).hasSuffix("you can unplug it"))
            var behind = ejected
            (behind.isCurrent, behind.currentAt) = (false, home.time.now.milliseconds)
            #expect(behind.ejection(.current).contains("is behind"))
            try await home.time.sleep(for: .seconds(7200))
            let waiting = try await status(home)
            #expect(waiting.state == .ejected && !waiting.isOffSite && !waiting.survivesBreakIn)
            disk.points.set(nil)
            try await home.time.sleep(for: .seconds(10))
            let gone = try #require(try await owner.storeStatuses()?.first)
            #expect(gone.state == .unplugged && gone.isOffSite && gone.survivesBreakIn)
            disk.mount(on: ["/mnt/usb"])
            #expect(try await status(home).state == .attached)
        }
    }

    @Test func anEjectedDiskHasTheSettingsThatWereJustChanged() async throws {
        try await withDisk { home, _, owner in
            let settings = Array("changed".utf8)
            try await owner.propose(settings: settings)
            #expect(try await home.perform(EjectStoreRequest("usb")).isCurrent)
            #expect(try await owner.recoveryGaps(settings: settings).isEmpty)
        }
    }

    @Test func aDiskThatStaysMountedIsNotToBeUnplugged() async throws {
        try await withDisk { home, disk, _ in
            disk.isBusy.set(true)
            await #expect(throws: Failure.self) { try await home.perform(EjectStoreRequest("usb")) }
            let closed = try await status(home)
            #expect(closed.summary(.current).hasPrefix("ejected, but still mounted"))
        }
    }

    @Test func aDiskInAnotherPlaceIsRecognized() async throws {
        try await withDisk { home, disk, _ in
            disk.mount(on: ["/media/ada/Passport"])
            let moved = try await status(home)
            #expect(moved.movedTo == "/media/ada/Passport" && !moved.survivesBreakIn)
            #expect([moved].text(.current).contains("`sudo quloud stores add usb /media/ada/Passport`"))
        }
    }

    @Test func aStoreInAFolderIsLookedForInThatFolder() {
        let folders = DiskWhereabouts.candidates(for: "/mnt/usb/nas", on: ["/mnt/new"])
        #expect(folders.prefix(2) == ["/mnt/new", "/mnt/new/nas"])
    }

    @Test(arguments: [true, false])
    func aCommandSwitchesTheDiskOn(isScheduled: Bool) async throws {
        try await withDisk { home, disk, owner in
            disk.mount(on: nil)
            #expect(try await status(home).state == .unplugged)
            let (counter, runs) = (home.commands.runs, home.commands.runs.value)
            async let switching: Void = {
                try await counter.wait { $0 > runs }
                try await owner.context.time.sleep(for: .seconds(12))
                disk.mount(on: ["/mnt/usb"])
            }()
            let before = try await owner.context.catalog.snapshots().last?.id
            if isScheduled {
                try await runSchedule(of: owner, for: .seconds(7 * 3600))
            } else {
                try await home.backUp()
            }
            #expect(try await owner.context.catalog.snapshots().last?.id != before)
            home.commands.runs.update { $0 += 1 }
            try await switching
        }
    }

    @Test func aCommandThatBringsNoDiskRunsOnceForEachScheduledTime() async throws {
        try await withDisk { home, disk, owner in
            disk.mount(on: nil)
            let runs = home.commands.runs.value
            try await runSchedule(of: owner, for: .seconds(11 * 3600))
            #expect(home.commands.runs.value == runs + 1)
        }
    }
}
