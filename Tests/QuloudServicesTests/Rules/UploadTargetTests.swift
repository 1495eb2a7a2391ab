import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudOwner
import QuloudPresentation
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudServices

/// One destination never holds up the others, and a small write does not wait for a large one.
@Suite(.virtualTime) struct UploadTargetTests {
    /// Own disks whose writes can be slowed down or stopped, while everything else about them works.
    private final class Disks {
        let places: [String: InMemoryStorePlace]
        private let keeper: StoreKeeper

        init(_ names: [String], of home: Home) async throws {
            let context = try await home.node().owner().context
            let places = Dictionary(uniqueKeysWithValues: names.map { ($0, InMemoryStorePlace()) })
            var stores: [OwnStore] = []
            for (number, name) in names.enumerated() {
                let secret = SecretBytes(copying: testBytes(NodeKeys.secretCount, seed: UInt64(50 + number)))
                let id = try NodeKeys(secret: secret).id
                let key = try StoreKeyFile(.init(secret: secret, name: name), for: context.keys)
                places[name]?.change { ($0.id, $0.files) = (id, [StoreKeyFile.name: key.bytes]) }
                stores.append(OwnStore(name, id: id, at: StoreSite("/\(name)")))
            }
            let ports = StorePorts { site in
                (places[String(site.place.dropFirst())] ?? InMemoryStorePlace()).medium()
            } openIndex: { _ in
                StoreIndex(InMemoryChunkIndex(), .new, complete: {}, close: { _ in })
            } keepIndexes: { _ in
            } sharesDisk: { _ in
                false
            }
            self.places = places
            keeper = StoreKeeper(context, ports: ports, isDaemon: false, mayWrite: true) { _ in }
            try await keeper.configure(stores)
            await context.stores.lookAgain.value()
        }

        /// Returns the way to end it.
        func hang(_ name: String) -> () -> Void {
            let end = Promise<Void>()
            places[name]?.blobs.beforeCommit.set { await Task { try? await end.value() }.value }
            return { end.fulfil(.success(())) }
        }

        func close() async { await keeper.close() }
    }

    private func store(_ name: String, in stores: [StoreStatus]?) throws -> StoreStatus {
        try #require(stores?.first { $0.name == name })
    }

    @Test(arguments: [0, 1]) func aHungDiskIsLeftOutAndCatchesUp(friends: Int) async throws {
        try await Home.with(holders: friends) { home in
            (home.settings.isAlone, home.settings.memoryMax) = (friends == 0, 4 << 20)
            home.tree.write("/home/film", testBytes(6_000_000))
            let disks = try await Disks(["usb", "attic"], of: home)
            let mend = disks.hang("usb")
            let start = home.time.uptime
            let report = try await home.backUp()
            #expect(home.time.uptime - start < .seconds(55))
            #expect(report.isProtected && report.peerProblem == nil)
            #expect(try store("attic", in: report.stores).isCurrent)
            #expect(try store("usb", in: report.stores).problem?.contains("usb") == true)

            mend()
            home.time.live(.seconds(60))
            let owner = try await home.node().owner()
            await owner.context.stores.lookAgain.value()
            try await owner.catchUpStores { _ in }
            let usb = try store("usb", in: try await owner.storeStatuses())
            #expect(usb.isCurrent && usb.lackingChunks == 0 && usb.problem == nil)
            await disks.close()
        }
    }

    @Test func aHungDiskDoesNotHoldUpTheRepairOfAnother() async throws {
        try await Home.with { home in
            try await home.backUp()
            let disks = try await Disks(["usb", "attic"], of: home)
            let mend = disks.hang("usb")
            let start = home.time.uptime
            let report = try await home.perform(HealRequest())
            #expect(home.time.uptime - start < .seconds(55))
            #expect(try store("attic", in: report.stores).isCurrent)
            #expect(try store("usb", in: report.stores).problem != nil)
            mend()
            await disks.close()
        }
    }

    @Test func theOnlyDiskIsWaitedForAndThenNamed() async throws {
        try await Home.with(holders: 0) { home in
            home.settings.isAlone = true
            let disks = try await Disks(["usb"], of: home)
            let mend = disks.hang("usb")
            let start = home.time.uptime
            let error = await #expect(throws: (any Error).self) { try await home.backUp() }
            #expect((Duration.seconds(55)..<Duration.seconds(660)).contains(home.time.uptime - start))
            #expect(error.map(Failure.init(explaining:))?.message.contains("usb") == true)
            mend()
            await disks.close()
        }
    }

    @Test func anErrorNamesEveryDestination() async throws {
        try await Home.with(holders: 0) { home in
            let disks = try await Disks(["usb", "attic"], of: home)
            disks.places["attic"]?.setPlugged(false)
            disks.places["usb"]?.blobs.degrade()
            let error = await #expect(throws: Failure.self) { try await home.backUp() }
            for part in ["no holder is online", "usb", "attic is unplugged"] {
                #expect(error?.message.contains(part) == true, "\(error?.message ?? "")")
            }
            await disks.close()
        }
    }

    @Test func resultsNameAFullHolder() async throws {
        try await Home.with { home in
            home.settings.quorum = 2
            try await home.addHolder { $0.capacityBytes = 6 << 20 }
            home.tree.write("/home/film", testBytes(9_000_000))
            let backup = try await home.backUp().shortfall
            #expect(backup?.message.contains("stored; friend2") == true, "\(backup?.message ?? "")")
            let repair = try await home.perform(HealRequest()).shortfall
            #expect(repair?.message.contains("too few replicas: friend2") == true, "\(repair?.message ?? "")")
        }
    }

    @Test func aSlowDiskThatAdvancesGetsEverything() async throws {
        try await Home.with { home in
            home.settings.memoryMax = 4 << 20
            home.tree.write("/home/film", testBytes(4_000_000))
            let disks = try await Disks(["usb"], of: home)
            disks.places["usb"]?.blobs.beforeCommit.set { [time = home.time] in try? await time.sleep(for: .seconds(20))
            }
            let start = home.time.uptime
            let usb = try store("usb", in: try await home.backUp().stores)
            #expect(home.time.uptime - start > .seconds(60))
            #expect(usb.isCurrent && usb.problem == nil)
            await disks.close()
        }
    }

    @Test func aSmallWriteGoesAheadOfABackupOnASlowLine() async throws {
        try await Home.with { home in
            let time = home.time
            home.settings.up = RateLimit(time) { 3_000_000 / 8 }
            home.tree.write("/home/film", testBytes(48_000_000))
            home.tree.write("/note/text", testBytes(100))
            let node = try await home.node()
            let backup = Task { try await node.perform(BackupRequest(set: "home")) { _ in } }
            try await time.sleep(for: .seconds(25))
            let start = time.uptime
            _ = try await node.perform(BackupRequest(paths: [RawText(bytes: Array("/note".utf8))])) { _ in }
            #expect(time.uptime - start < .seconds(30))
            backup.cancel()
            _ = await backup.result
        }
    }
}
