import QuloudFixtures
import QuloudHolder
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore

extension SystemTests {
    /// A volume that is away is no loss, and a loss that is none is taken back.
    @Suite struct VolumeTests {
        /// Some hundred packs at three holders.
        private func afterBackup(_ body: (World, [TestHolder], TestOwner, BackupResult) async throws -> Void)
            async throws
        {
            try await World.with(holders: 0) { world, _ in
                var holders: [TestHolder] = []
                for number: UInt8 in 1...3 { holders.append(try await world.join(number, edit: { $0.packBlobs = 1 })) }
                let owner = try world.owner {
                    $0.chunkSizes = ChunkSizes(least: 4096, average: 8192, most: 16_384, bundled: 1024)
                }
                owner.tree.write("/home/file", testBytes(1_500_000))
                let done = try await owner.backup()
                try #require(try await holders[0].holdings().count > 2 * GoneRule.window)
                try await body(world, holders, owner, done)
            }
        }

        @Test func whileTheVolumeIsAwayNothingIsJudgedAndNothingTaken() async throws {
            try await afterBackup { _, holders, owner, done in
                let before = try await holders[0].holdings()
                holders[0].blobs.setAbsent(true)
                let audit = try await owner.audit()
                #expect(audit.lost.isEmpty)
                #expect(audit.silent.mapValues(\.isStoreUnusable) == [holders[0].id: true])
                #expect(try await owner.restore(done.snapshot)["home/file"]?.content == testBytes(1_500_000))
                let scrub = Scrub(holders[0].context)
                await #expect(throws: BlobStoreError.self) {
                    try await scrub.advance(by: .seconds(100), within: .seconds(100))
                }
                #expect(try await holders[0].holdings() == before)
                #expect(try await holders[0].context.freeBytes() == 0)
                #expect(holders[0].context.watch.problem != nil)

                holders[0].blobs.setAbsent(false)
                #expect(try await owner.audit().valid == 3 * before.count)
                #expect(holders[0].context.watch.problem == nil)
                #expect(try await holders[0].context.freeBytes() > 0)
                #expect(try await owner.heal().replicasPlaced == 0)
            }
        }

        @Test func aBlobThatIsThereAgainIsTakenBack() async throws {
            try await afterBackup { _, holders, owner, _ in
                let holder = holders[0]
                let held = try #require(try await holder.holdings().first)
                holder.blobs.lose([held.key])
                #expect(try await owner.audit().lost.map(\.chunk) == [held.chunk])
                #expect(try await holder.holdings().first?.state == .missing)
                #expect(try await holder.index.usage().missingChunks == 1)

                holder.blobs.findAgain()
                let sealed = try await NodeRequests(owner.context).retrieve(
                    owner.handle(of: held.chunk), from: holder.id, timeout: .seconds(5))
                #expect(sealed.bytes.count == held.size)
                #expect(try await holder.holdings().first == held)
                #expect(holder.context.counters.values.takenBack == 1)
            }
        }

        /// As after a cable or a memory that told lies for a while.
        @Test func damagedBytesThatAreRightAreTakenBack() async throws {
            try await afterBackup { _, holders, _, _ in
                let holder = holders[0]
                let held = try #require(try await holder.holdings().first)

                var damaged = held
                damaged.state = .damaged
                try await holder.index.commit([damaged])
                let scrub = Scrub(holder.context)
                #expect(try await scrub.advance(by: .seconds(150), within: .seconds(100)) == 0)
                #expect(try await holder.holdings().first == held)

            }
        }

        @Test func soManyGoneAtOnceAreTheVolume() async throws {
            try await afterBackup { _, holders, owner, _ in
                let holder = holders[0]
                let before = try await holder.holdings()
                holder.blobs.lose(before.map(\.key))
                let scrub = Scrub(holder.context)
                for _ in 0..<3 { _ = try await scrub.advance(by: .seconds(150), within: .seconds(100)) }
                #expect(try await holder.index.usage().missingChunks < GoneRule.doubtFrom)
                #expect(holder.context.watch.problem?.contains("volume") == true)
                #expect(try await holder.context.freeBytes() == 0)

                holder.blobs.findAgain()
                for _ in 0..<3 { _ = try await scrub.advance(by: .seconds(150), within: .seconds(100)) }
                #expect(try await holder.holdings() == before)
                #expect(holder.context.watch.problem == nil)
                #expect(try await owner.audit().valid == 3 * before.count)
            }
        }
    }
}
