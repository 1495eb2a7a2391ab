import QuloudCore
import QuloudCrypto
import QuloudFixtures
import QuloudOwner
import QuloudRuntime
import QuloudTestKit
import Testing

/// Makes one of the world's holders an own store.
private final class HolderAsStore: AttachedStore {
    let node: KnownNode
    let writeObstacle: String? = nil
    let channel: any HolderChannel

    @discardableResult
    init(_ holder: TestHolder, named name: String, at place: String, of owner: TestOwner) {
        node = KnownNode(id: holder.id, agreementKey: holder.keys.agreementKey, label: "", lastSeen: owner.time.now)
        channel = BrokerChannel(owner.connection)
        owner.context.stores.configure(
            [OwnStore(name, id: holder.id, at: StoreSite(place))], records: [:], now: owner.time.now)
        owner.context.stores.change(holder.id) { $0.attached = self }
        owner.context.destinations.apply(.attached, to: holder.id)
    }

    func usingReserve<Value: Sendable>(_ work: @Sendable () async throws -> Value) async rethrows -> Value {
        try await work()
    }

    func seal(for _: OwnerKeys) {}
}

extension World {
    /// Requests run into their timeout. A fabric that hurries would fail them at once.
    fileprivate func hang(_ holder: TestHolder) {
        fabric.setRules { $0.hurries = false }
        holder.freeze()
    }
}

extension TestHolder {
    fileprivate func freeze() { cheat.withLock { $0 = { _, _ in nil } } }
}

extension TestOwner {
    /// Of many chunks of full size.
    fileprivate func backUpFilms() async throws -> Snapshot {
        for number in 0..<4 { tree.write("/home/film \(number)", testBytes(1_900_000, seed: UInt64(number))) }
        return try await backup().snapshot
    }

    fileprivate var complaints: [String] { notes.value.filter { $0.event == .fileUnrestored }.map(\.text) }
}

extension SystemTests {
    /// All durations are in virtual time.
    @Suite struct DownloadTests {
        @Test func aFrozenHolderDelaysAFailingRestoreByAboutThreeMinutes() async throws {
            try await World.with(holders: 1) { world, holders in
                let owner = try world.owner { $0.quorum = 1 }
                let snapshot = try await owner.backUpFilms()
                owner.context.destinations.memberName.set { _ in "attic" }
                world.hang(holders[0])
                let start = world.time.uptime
                #expect(try await owner.restore(snapshot) != owner.original)
                #expect((DownloadWait.budget..<Duration.seconds(210)).contains(world.time.uptime - start))
                #expect(
                    owner.complaints.count == 4
                        && owner.complaints.allSatisfy { $0.contains("(attic does not respond)") })
                holders[0].cheat.withLock { $0 = nil }
                #expect(try await owner.restore(snapshot) == owner.original)
            }
        }

        @Test func aHungDiskCostsOneTimeoutWhileAHolderCanServe() async throws {
            try await World.with(holders: 2) { world, holders in
                let owner = try world.owner { $0.quorum = 2 }
                let snapshot = try await owner.backUpFilms()
                HolderAsStore(holders[0], named: "usb", at: "/mnt/usb", of: owner)
                world.hang(holders[0])
                let start = world.time.uptime
                #expect(try await owner.restore(snapshot) == owner.original)
                #expect((DownloadWait.first..<DownloadWait.first * 2).contains(world.time.uptime - start))
                #expect(try await owner.replicaMap().values.allSatisfy { $0.count == 2 }, "a timeout loses nothing")
            }
        }

        @Test func aBucketThatIsBusyForTenSecondsFailsNoRestore() async throws {
            try await World.with(holders: 1) { world, holders in
                let owner = try world.owner { $0.quorum = 1 }
                let snapshot = try await owner.backUpFilms()
                HolderAsStore(holders[0], named: "cloud", at: "s3://bucket", of: owner)
                holders[0].blobs.setUnreadable(true)
                async let restored = owner.restore(snapshot)
                try await world.time.sleep(for: .seconds(10))
                holders[0].blobs.setUnreadable(false)
                #expect(try await restored == owner.original)
                #expect(owner.context.destinations[holders[0].id].state == .ready)
            }
        }

        @Test func aStoreThatIsBeingOpenedAgainIsWaitedFor() async throws {
            try await World.with(holders: 1) { world, holders in
                let owner = try world.owner { $0.quorum = 1 }
                let snapshot = try await owner.backUpFilms()
                HolderAsStore(holders[0], named: "usb", at: "/mnt/usb", of: owner)
                holders[0].freeze()
                owner.context.stores.change(holders[0].id) { $0.attached = nil }
                owner.context.destinations.apply(.opening, to: holders[0].id)
                async let restored = owner.restore(snapshot)
                try await world.time.sleep(for: .seconds(20))
                holders[0].cheat.withLock { $0 = nil }
                HolderAsStore(holders[0], named: "usb", at: "/mnt/usb", of: owner)
                #expect(try await restored == owner.original)
            }
        }

        @Test func theErrorNamesAStoreWithItsCauseAndHint() async throws {
            try await World.with(holders: 1) { world, holders in
                let owner = try world.owner { $0.quorum = 1 }
                _ = try await owner.backUpFilms()
                let chunk = try await owner.handle(of: try #require(try await owner.replicaMap().keys.min()))
                HolderAsStore(holders[0], named: "usb", at: "/mnt/usb", of: owner)
                holders[0].freeze()
                let hang = Failure(.failed, "/mnt/usb does not respond", hint: "check its cable")
                owner.context.destinations.apply(.unresponsive(hang), to: holders[0].id)
                let error = await #expect(throws: ChunkUnavailable.self) {
                    try await ChunkFetcher(owner.context).fromHolders(chunk)
                }
                #expect(error?.attempts == ["usb: /mnt/usb does not respond"] && error?.failure.hint == hang.hint)
            }
        }
    }
}
