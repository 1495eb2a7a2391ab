import QuloudCore
import QuloudCrypto
import QuloudFixtures
import QuloudHolder
import QuloudOwner
import QuloudRuntime
import QuloudTestKit
import Testing

extension SystemTests {
    /// Chunks that lie together are renewed and located with a few proofs, and with the same result.
    @Suite struct NeighbourTests {
        enum Layout: CaseIterable { case copies, copiesWithAnOlderHolder, pieces }

        private static let day = Duration.seconds(86_400)

        private func edit(_ layout: Layout) -> (inout OwnerSettings) -> Void {
            {
                $0.chunkSizes = ChunkSizes(least: 2048, average: 4096, most: 8192, bundled: 1024)
                ($0.quorum, $0.cutFrom, $0.neighboursFrom, $0.placement.packChunks) = (2, 1024, 32, 100)
                if layout == .pieces { $0.pieces = PieceCounts("2 of 3") }
            }
        }

        private func withBackup(
            _ layout: Layout, _ body: (World, [TestHolder], TestOwner, Snapshot) async throws -> Void
        ) async throws {
            try await World.with(holders: 3) { world, holders in
                let last = try await world.join(4) {
                    if layout == .copiesWithAnOlderHolder { $0.profile = .base(announcing: "0.3.0") }
                }
                let owner = try world.owner(edit: edit(layout))
                owner.tree.write("/home/file", testBytes(1_500_000))
                let snapshot = try await owner.backup().snapshot
                try await body(world, holders + [last], owner, snapshot)
            }
        }

        /// Counts the proofs in the requests to a holder.
        private func countProofs(at holder: TestHolder) -> Shared<[MessageKind: Int]> {
            let counts = Shared<[MessageKind: Int]>([:])
            holder.cheat.withLock {
                $0 = { question, honest in
                    for kind in [MessageKind.renewRequest, .locateRequest, .neighbourRequest] {
                        guard let parsed = try? OwnershipRequest.parse(question.request, as: kind) else { continue }
                        counts.withLock { $0[kind, default: 0] += parsed.request.chunks.count }
                    }
                    return await honest(question)
                }
            }
            return counts
        }

        @Test(arguments: Layout.allCases) func everyLeaseIsRenewedWithFewProofs(layout: Layout) async throws {
            try await withBackup(layout) { _, holders, owner, _ in
                // Runs that are too short to have an anchor each.
                for night in 1...4 {
                    owner.tree.write("/home/note", testBytes(100, seed: UInt64(night)))
                    try await owner.backup()
                }
                let counts = holders.map(countProofs)
                owner.live(Self.day * 16)
                let renewed = try await RenewLeases(owner.context).run()
                var held: [Holding] = []
                for holder in holders { held += try await holder.holdings() }
                #expect(renewed == held.count && held.count > 600)
                #expect(held.allSatisfy { $0.leaseUntil.since(owner.time.now) > Self.day * 179 })
                #expect(try await RenewLeases(owner.context).run() == 0)
                if layout == .copiesWithAnOlderHolder {
                    #expect(counts[3].value[.neighbourRequest] == nil)
                } else {
                    #expect(counts.flatMap(\.value.values).reduce(0, +) < held.count / 4)
                }
            }
        }

        @Test(arguments: Layout.allCases) func aRecoveryFindsEveryCopyWithFewProofs(layout: Layout) async throws {
            try await withBackup(layout) { world, holders, owner, snapshot in
                let lost = try #require(try await holders[0].holdings().dropFirst(20).first { $0.size > 2048 })
                try await holders[0].index.remove([lost])
                _ = try await owner.audit()
                let (map, counts) = (try await owner.replicaMap(), countProofs(at: holders[1]))
                let successor = try world.owner(edit: edit(layout))
                let result = try await Recover(successor.context, observer: { _ in }).run()
                #expect(result.missingChunks == 0)
                #expect(try await successor.replicaMap() == map)
                #expect(try await successor.restore(snapshot) == owner.original)
                if layout != .copiesWithAnOlderHolder { #expect(counts.value.values.reduce(0, +) < map.count / 3) }
            }
        }

        /// After a prune and a new upload, nodes have two pieces of a chunk. Neighbours show none at the older holder.
        @Test func aRecoveryLooksFurtherWherePiecesCrowdOnANode() async throws {
            try await World.with(holders: 2) { world, _ in
                _ = try await world.join(3) { $0.profile = .base(announcing: "0.3.0") }
                let owner = try world.owner(edit: edit(.pieces))
                owner.tree.write("/home/file", testBytes(1_500_000))
                try await owner.forget(owner.backup().snapshot)
                _ = try await owner.prune()
                _ = try await owner.backup(["/home"]) { $0.forcesReading = true }
                let successor = try world.owner(edit: edit(.pieces))
                _ = try await successor.recover()
                let summary = try await successor.catalog.summary()
                #expect(summary.chunksInPieces > 100)
                #expect(summary.chunksBelowQuorum == 0, "pieces-stay-crowded")
            }
        }

        @Test func aHolderThatIgnoresTheRequestIsAskedForEachChunk() async throws {
            try await withBackup(.copies) { _, holders, owner, _ in
                for holder in holders {
                    holder.cheat.withLock {
                        $0 = { question, honest in
                            question.request[3] == MessageKind.neighbourRequest.rawValue ? nil : await honest(question)
                        }
                    }
                }
                owner.live(Self.day * 16)
                let copies = try await owner.replicaMap().values.joined().count
                #expect(try await RenewLeases(owner.context).run() == copies)
            }
        }

        /// With an entry for each holding, a large renewal would fill the cache, and the holder would then drop retrievals.
        @Test func aNonceIsRememberedOnceForAMember() async throws {
            try await withBackup(.copies) { _, holders, owner, _ in
                let holder = holders[0]
                let chunks = try await owner.handles(of: holder.holdings().prefix(2).map(\.chunk))
                let right = try await owner.context.vaults.claims(to: chunks)
                let address = ReturnAddress("inbox")
                let context = RequestContext.fresh(
                    for: holder.id, returnAddress: address, time: owner.time, entropy: owner.context.entropy)
                var answered: [Bool] = []
                for chunk in chunks {
                    let request = try OwnershipRequest(
                        .renew(lease: Self.day, guardFor: .zero), context: context, chunks: [chunk.id]
                    )
                    .signed(with: right.keys, entropy: owner.context.entropy)
                    answered.append(
                        await holder.honest.answer(
                            Question(kind: .renew, request: request, returnAddress: address, sender: .numbered(1)))
                            != nil)
                }
                #expect(answered == [true, false])
            }
        }

        @Test func onlyTheOwnershipKeyReachesNeighboursAndOnlyThoseOfItsRun() async throws {
            try await World.with(holders: 1) { world, holders in
                let (owner, node) = (try world.owner { $0.quorum = 1 }, holders[0].id)
                owner.tree.write("/home/a", testBytes(1000))
                try await owner.backup()
                let first = Set(try await owner.replicaMap().keys)
                owner.tree.write("/home/b", testBytes(1000, seed: 2))
                try await owner.backup()
                let held = try await holders[0].holdings()
                try #require(Set(held.map(\.place.pack)).count == 1 && held.count > first.count)
                let anchors = try await owner.handles(of: [try #require(first.min())])
                let all = held.map(\.chunk)
                let found = try await NodeRequests(owner.context).neighbours(.locate, all, beside: anchors, at: node)
                #expect(Set(found.keys) == first)

                let (reading, owning) = (
                    try await owner.context.vaults.right(to: anchors),
                    try await owner.context.vaults.claims(to: anchors)
                )
                func answers(_ action: Neighbours.Action, isOwner: Bool) async throws -> [StandingAnswer]? {
                    try await owner.context.peers.answer(from: node, .locate, timeout: .seconds(5)) {
                        try OwnershipRequest(
                            .neighbours(Neighbours(action, chunks: all)), context: $0, chunks: [anchors[0].id]
                        )
                        .signed(with: isOwner ? owning.keys : reading.keys, entropy: owner.context.entropy)
                    } accept: {
                        try? StandingResponse.verified(Array($0), from: node, request: $1, count: all.count).answers
                    }
                }
                let ofReader = try await answers(.locate, isOwner: false)
                #expect(ofReader == all.map { _ in .refused })
                let ofGuest = try await answers(.renew(lease: Self.day, guardFor: .zero), isOwner: true)
                #expect(ofGuest == nil, "a guest may locate, and must not renew that way")
            }
        }
    }
}
