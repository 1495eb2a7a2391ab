import QuloudCore
import QuloudLinks
import QuloudOwner
import QuloudTestKit
import Testing

extension LinkSystemTests {
    @Suite struct StoringTests {
        @Test func theRelayCarriesNoChunkAndTheOwnerUploadsEachOnce() async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder, .holder, .holder])
                let owner = try TestOwner(on: node, quorum: 3)
                let result = try await owner.backup()
                #expect(result.chunksBelowQuorum == 0)
                #expect(node.carrier.bytesSent < TestOwner.fileSize * 5 / 4)
                for holder in holders { #expect(holder.carrier.bytesReceived > TestOwner.fileSize) }
                #expect(try await owner.restores(result.snapshot))
                #expect(world.relayed.all.count == 0)
            }
        }

        @Test func aHolderWithoutLinksGetsEachChunkFromTheRelay() async throws {
            try await World.with { world in
                let (node, holders) = try await world.linked(holders: [.holder, .relayedHolder])
                node.exchangeAddresses()
                await node.links.survey()
                let owner = try TestOwner(on: node, quorum: 2)
                let result = try await owner.backup()
                let (uploaded, held) = (world.relayed.all.compactMap(\.chunk), try await holders[1].chunks())
                #expect(result.chunksBelowQuorum == 0)
                #expect(uploaded.sorted() == held.sorted())
                #expect(node.links.paths[holders[1].id] == PeerPath.relayed(.unanswered))
                #expect(world.broker.dataCount == 0)

                await holders[0].stop()
                #expect(try await owner.restores(result.snapshot))
            }
        }

        @Test func holdersThatCannotReachEachOtherAreSuppliedByTheOwner() async throws {
            try await World.with { world in
                let (node, holders) = try await world.members(holders: [.holder, .holder])
                for holder in holders { try await world.link(node, to: holder) }
                let result = try await TestOwner(on: node, quorum: 2).backup()
                #expect(result.chunksBelowQuorum == 0)
                #expect(node.carrier.bytesSent > 2 * TestOwner.fileSize)
            }
        }

        @Test(arguments: [true, false]) func rateLimitsSpareTheLAN(isLAN: Bool) async throws {
            try await World.with(isLAN: isLAN) { world in
                let (node, holders) = try await world.linked(holders: [.holder, .holder])
                let owner = try TestOwner(on: node, quorum: 2)
                let snapshot = try await owner.backup().snapshot
                // Each holder's upload so far was for a chain.
                let applied: [Bool] = [
                    node.isLimited.up.value, holders.contains { $0.isLimited.up.value },
                    holders.contains { $0.isLimited.down.value },
                ]
                #expect(applied == [Bool](repeating: !isLAN, count: 3))

                for holder in holders { holder.isLimited.up.set(false) }
                #expect(try await owner.restores(snapshot))
                let afterRestore: [Bool] = [node.isLimited.down.value, holders.contains { $0.isLimited.up.value }]
                #expect(afterRestore == [Bool](repeating: !isLAN, count: 2))
            }
        }

        @Test func aBackupOutlastsAHoldersSilence() async throws {
            let result = try await backup(silentFor: .seconds(45), returnPatience: .seconds(90))
            #expect(result.chunksBelowQuorum == 0)
        }

        @Test func withoutReturnPatienceTheSilenceFailsIt() async throws {
            await #expect(throws: BackupError.self) {
                try await backup(silentFor: .seconds(86_400), returnPatience: .zero)
            }
        }

        /// The only holder confirms one chunk, and then hears of no other for a while.
        private func backup(silentFor silence: Duration, returnPatience: Duration) async throws -> BackupResult {
            let outcome = Promise<BackupResult>()
            try await World.with { world in
                let (node, _) = try await world.linked(holders: [.holder])
                let owner = try TestOwner(on: node, quorum: 1) { settings in
                    settings.placement.giveUpAfter = PlacementPolicy().giveUpAfter
                    settings.placement.returnPatience = returnPatience
                }
                let (time, first) = (world.time, Promise<ChunkID>())
                let (withheld, passed) = (Gathered<ChunkID>(), Gathered<ChunkID>())
                world.broker.intercept { crossing in
                    guard crossing.kind == .ticket, let chunk = crossing.chunk else { return Fate.pass }
                    first.fulfil(.success(chunk))
                    let passes = first.current == chunk || time.uptime >= silence
                    (passes ? passed : withheld).add(chunk)
                    return passes ? Fate.pass : Fate.drop
                }
                let isOver = Latest(false)
                let running = Task<BackupResult, any Error> {
                    defer { isOver.set(true) }
                    return try await owner.backup()
                }
                defer { running.cancel() }
                try await eventually {
                    let replicas = try await owner.context.catalog.replicas(after: nil, on: nil, limit: 1)
                    return isOver.value || !replicas.isEmpty && !withheld.all.isEmpty
                }
                // Time stops again once the holder has all tickets, so that it cannot be late with them.
                try await time.flow(until: { isOver.value || Set(withheld.all).isSubset(of: passed.all) })
                outcome.fulfil(.success(try await running.value))
            }
            return try await outcome.value()
        }
    }
}
