import QuloudCrypto
import QuloudFixtures
import QuloudRuntime
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudHolder
@testable import QuloudOwner

extension SystemTests {
    /// Somebody has the owner's keys, and sends whatever the protocol allows.
    @Suite struct IntruderTests {
        private let day = Duration.seconds(86_400)

        private func withOwner(_ body: (World, TestHolder, TestOwner) async throws -> Void) async throws {
            try await World.with(holders: 1) { world, holders in
                try await body(world, holders[0], try owner(1, in: world))
            }
        }

        private func owner(
            _ phrase: UInt8, in world: World, catalog: InMemoryOwnerCatalog = InMemoryOwnerCatalog()
        ) throws -> TestOwner {
            try world.owner(phrase, catalog: catalog) { $0.quorum = 1 }
        }

        /// Each adds a file, so each has chunks of its own.
        private func backUp(_ owner: TestOwner, number: Int) async throws -> Snapshot {
            owner.tree.write("/home/\(number)", testBytes(20_000, seed: UInt64(number)))
            return try await owner.backup().snapshot
        }

        private func replacePhrase(of owner: TestOwner, by phrase: UInt8, in world: World) async throws -> TestOwner {
            let next = try self.owner(phrase, in: world, catalog: owner.catalog)
            _ = try await RootChange(owner.context, to: next.context.keys).run()
            return try self.owner(phrase, in: world, catalog: owner.catalog)
        }

        /// Tries every epoch that the intruder knows on every chunk, as a release and as the end of a share.
        private func releaseEverything(at holder: TestHolder, as intruder: TestOwner) async throws {
            let context = intruder.context
            let chunks = try await holder.holdings().map(\.chunk)
            for epoch in try await context.vaults.all().epochs.map(\.id) + [context.keys.own.epoch] {
                let right = try await context.vaults.claims(to: chunks.map { ChunkHandle($0, in: epoch) })
                for terms in [OwnershipRequest.Terms.release, .discard] {
                    _ = try await context.peers.ask(holder.id, .release, timeout: .seconds(30)) {
                        try OwnershipRequest(terms, context: $0, chunks: chunks)
                            .signed(with: right.keys, entropy: context.entropy)
                    } accept: {
                        try? StandingResponse.verified(Array($0), from: holder.id, request: $1, count: chunks.count)
                    }
                }
            }
        }

        @Test func noRequestShortensTheDeletionLock() async throws {
            try await withOwner { world, holder, owner in
                _ = try await backUp(owner, number: 1)
                owner.pass(day * 2)
                let before = try await holder.holdings()
                let intruder = try world.owner(catalog: owner.catalog.copy()) {
                    ($0.quorum, $0.guardFor, $0.lease) = (1, .zero, .seconds(3600))
                }
                let requests = NodeRequests(intruder.context)
                let chunks = try await intruder.handles(of: before.map(\.chunk))

                // Stored again without a lock, the chunks might pass for the excess of today's upload.
                let run = try #require(try await intruder.catalog.mailboxes().first).id
                try await intruder.connection.open(run)
                for chunk in chunks { try await storeAgain(chunk, in: run, at: holder, as: intruder) }
                while holder.context.counters.values.resent < chunks.count {
                    try await TestTime.pause(for: .seconds(1))
                }
                _ = try await requests.renew(chunks, at: holder.id)
                try await requests.commit(chunks, winners: [.numbered(9)], of: run, at: holder.id)
                try await releaseEverything(at: holder, as: intruder)

                let after = try await holder.holdings()
                #expect(after.map(\.state) == before.map { _ in .stored })
                #expect(after.map(\.guardedUntil) == before.map(\.guardedUntil))
                #expect(after.map(\.leaseUntil) == before.map(\.leaseUntil))
            }
        }

        private func storeAgain(
            _ chunk: ChunkHandle, in run: MailboxID, at holder: TestHolder, as intruder: TestOwner
        ) async throws {
            let keys = try await intruder.context.vaults.claims(to: [chunk]).keys(of: chunk.id)
            let held = try #require(try await holder.holdings().first { $0.chunk == chunk.id })
            let terms = try #require(holder.context.terms(of: held))
            let now = intruder.time.now
            let request = try StoreRequest(
                chunk: chunk.id, node: holder.id, size: terms.size, slot: 0, lease: .seconds(3600), guardFor: .zero,
                retrievalKey: terms.retrievalKey, ownershipKey: keys.publicPoint, mailbox: run, excluded: [],
                issued: now, expires: now.advanced(by: .seconds(900))
            ).signed(with: keys, entropy: SystemEntropy())
            try await intruder.connection.publish([Ticket(address: .node(holder.id), chunk: chunk.id, request: request)]
            )
        }

        /// The worst moment is just before a renewal.
        @Test func holdersKeepEverythingForHalfTheLockAndThenInTheTrash() async throws {
            try await withOwner { world, holder, owner in
                let snapshot = try await backUp(owner, number: 1)
                for _ in 0..<30 {
                    owner.pass(day - .seconds(60))
                    _ = try await RenewLeases(owner.context).run()
                    let ends = try await holder.holdings().map { $0.guardedUntil ?? world.time.now }
                    #expect(ends.allSatisfy { $0.since(world.time.now) >= day * 15 })
                }
                let count = try await holder.holdings().count
                for _ in 0..<21 {
                    try await releaseEverything(at: holder, as: owner)
                    owner.pass(day)
                    _ = try await ExpireLeases(holder.context).sweep()
                }
                #expect(try await holder.holdings().count == count)
                let clean = try self.owner(1, in: world)
                #expect(try await clean.recover(withForgotten: true).snapshots.map(\.id) == [snapshot.id])
                owner.pass(day * 10)
                _ = try await ExpireLeases(holder.context).sweep()
                #expect(try await clean.restore(snapshot) == owner.original, "the recovery has renewed them")
            }
        }

        @Test func theOperatorLiftsTheLockForOneDayOnly() async throws {
            try await withOwner { _, holder, owner in
                _ = try await backUp(owner, number: 1)
                let member = try #require(try await MemberHoldings.all(in: holder.context).first)
                _ = try await OverrideTerms(holder.context, member: member.tag).unlock()
                let chunks = try await owner.handles(of: holder.holdings().map(\.chunk))
                _ = try await NodeRequests(owner.context).release([chunks[0]], at: holder.id)
                owner.live(day + .seconds(60))
                try await releaseEverything(at: holder, as: owner)
                #expect(try await holder.holdings().map(\.state) == chunks.dropFirst().map { _ in .stored })
            }
        }

        @Test func aFloodOfHeadsHidesOnlyTheLastDay() async throws {
            try await withOwner { world, holder, owner in
                var snapshots: [Snapshot] = []
                for number in 1...4 {
                    owner.pass(day + .seconds(60))
                    snapshots.append(try await backUp(owner, number: number))
                }
                let keeper = HeadKeeper(owner.context)
                let vouchers = try await owner.handles(of: holder.holdings().map(\.chunk)).suffix(1)
                var head = try #require(try await owner.catalog.head())
                for _ in 0..<100 {
                    owner.pass(.seconds(3 * 3600))
                    let next = try keeper.next(after: head, content: HeadContent(list: []))
                    let kept = try await keeper.offer(next, replacing: head.mark.hash, at: holder.id, Array(vouchers))
                    #expect(kept?.bytes == next.bytes)
                    head = next
                }
                let clean = try self.owner(1, in: world)
                await #expect(throws: RecoverError.foreign(head: 104)) { try await clean.recover(withForgotten: true) }
                let found = try await clean.recover(withoutList: true, withForgotten: true)
                #expect(found.snapshots.map(\.id) == snapshots.dropLast().map(\.id) && found.missingChunks == 0)
                let later = try await backUp(try await replacePhrase(of: clean, by: 2, in: world), number: 5)
                #expect(
                    try await self.owner(2, in: world).recover().snapshots.map(\.id) == found.snapshots.map(\.id) + [
                        later.id
                    ])
            }
        }

        @Test func aSnapshotThatTheIntruderEmptiedComesBack() async throws {
            try await withOwner { world, _, owner in
                _ = try await backUp(owner, number: 1)
                let snapshot = try await backUp(owner, number: 2)
                owner.pass(day * 2)
                let context = owner.context
                let survey = try await RewriteSurvey(
                    context, patterns: [ExcludePattern(Array("2".utf8))], in: [snapshot])
                let rewrite = Rewrite(context, tree: owner.tree, after: survey)
                try await rewrite.run(
                    try #require(survey.findings.first), keeping: snapshot.roots, with: context.settings)
                _ = try await owner.prune()
                _ = try await owner.release()

                #expect(try await self.owner(1, in: world).recover().snapshots.map(\.files) == [1, 1])
                let clean = try self.owner(1, in: world)
                let found = try await clean.recover(withForgotten: true).snapshots
                #expect(
                    found.map(\.files) == [1, 1, 2] && found[1].id == snapshot.id, "rewritten-snapshot-stays-empty")
                #expect(try await clean.restore(try #require(found.last)) == owner.original)
                let next = try await backUp(clean, number: 3)
                let again = try await self.owner(1, in: world).recover(withForgotten: true).snapshots
                #expect(again.map(\.id) == found.map(\.id) + [next.id], "a second recovery adds none")
            }
        }

        @Test func aMalformedFileListDoesNotHideTheOthers() async throws {
            try await withOwner { world, _, owner in
                let snapshot = try await backUp(owner, number: 1)
                owner.pass(day * 2)
                let list = try owner.context.keys.content(of: try #require(try await owner.catalog.head())).list[0]
                let written = try await HistoryWriter(owner.context).write(
                    .rewrite(snapshot.id, manifest: list, roots: snapshot.roots, RemovedEntries()))
                try await HeadKeeper(owner.context).spread(written.head)

                let clean = try self.owner(1, in: world)
                let found = try await clean.recover(withoutList: true, withForgotten: true).snapshots
                #expect(found.count == 1)
                #expect(try await clean.restore(try #require(found.first)) == owner.original)
            }
        }

        /// Here the attacker is a holder, and has no key of the owner's.
        @Test func aHeadThatTheOwnerDidNotSignStopsNoBackup() async throws {
            try await withOwner { world, holder, owner in
                _ = try await backUp(owner, number: 1)
                let (keys, now) = (holder.keys, world.time.now)
                let other = try self.owner(66, in: world).context.keys
                for key in [owner.context.keys.headKey, other.headKey] {
                    let fake = CatalogHead(key: key, sequence: 99, previous: Bytes32(), issued: now, sealedContent: [1])
                    let held = HeadHeld(node: keys.id, time: now, head: fake.signed(by: other.head), earlier: [])
                    holder.cheat.withLock { cheat in
                        cheat = { question, honest in
                            let isAsked = (try? OpenRequest.parse(question.request, as: .headGet)) != nil
                            guard isAsked else { return await honest(question) }
                            return held.signed(by: keys.identity, request: SHA256.hash(question.request))
                        }
                    }
                    #expect(try await owner.backup().isProtected)
                }
            }
        }

        @Test func aPhraseThatTheIntruderReplacedStillRecovers() async throws {
            try await withOwner { world, _, owner in
                let snapshot = try await backUp(owner, number: 1)
                owner.pass(day * 2)
                let intruder = try await replacePhrase(of: owner, by: 66, in: world)
                try await intruder.forget(snapshot)
                _ = try await intruder.prune()
                _ = try await intruder.release()

                let clean = try self.owner(1, in: world)
                await #expect(throws: RecoverError.self) { try await clean.recover() }
                #expect(try await clean.recover(withForgotten: true).snapshots.map(\.id) == [snapshot.id])
                let safe = try await replacePhrase(of: clean, by: 2, in: world)
                let later = try await backUp(safe, number: 2)
                let again = try self.owner(2, in: world)
                #expect(try await again.recover().snapshots.map(\.id) == [snapshot.id, later.id])
                #expect(try await again.restore(snapshot) == owner.original)
            }
        }

        /// After the lock has ended, so that only the keys stand in the way.
        @Test func theOldKeysNeitherFetchNorReleaseNewChunks() async throws {
            try await withOwner { world, holder, owner in
                _ = try await backUp(owner, number: 1)
                let intruder = try self.owner(1, in: world, catalog: owner.catalog.copy())
                let old = Set(try await holder.holdings().map(\.chunk))
                _ = try await backUp(try await replacePhrase(of: owner, by: 2, in: world), number: 2)
                owner.pass(day * 31)

                try await releaseEverything(at: holder, as: intruder)
                let stored = try await holder.holdings().filter { $0.state == .stored }.map(\.chunk)
                let all = try await holder.holdings().map(\.chunk)
                #expect(Set(stored) == Set(all).subtracting(old) && !stored.isEmpty)
                for epoch in try await intruder.context.vaults.all().epochs.map(\.id) {
                    for chunk in stored {
                        await #expect(throws: RetrievalError.notHeld) {
                            try await NodeRequests(intruder.context).retrieve(
                                ChunkHandle(chunk, in: epoch), from: holder.id, timeout: .seconds(30))
                        }
                    }
                }
            }
        }

        /// The steps of "Replace the recovery phrase".
        @Test func theOldPhraseReadsNothingFiveWeeksAfterThePrune() async throws {
            try await withOwner { world, holder, owner in
                let snapshot = try await backUp(owner, number: 1)
                let stolen = owner.catalog.copy()
                let intruder = try self.owner(1, in: world, catalog: stolen.copy())
                let safe = try await replacePhrase(of: owner, by: 2, in: world)
                try await safe.context.vaults.rotate(KeyRing.usual, takingEarlier: true)
                _ = try await Reseal(safe.context, tree: safe.tree).run(KeyRing.usual)
                _ = try await safe.prune()
                _ = try await safe.release()
                #expect(try await intruder.restore(snapshot) == owner.original, "the lock keeps the old chunks")

                for _ in 0..<38 {
                    safe.pass(day + .seconds(60))
                    _ = try await RenewLeases(safe.context).run()
                    _ = try await safe.release()
                    _ = try await ExpireLeases(holder.context).sweep()
                }
                let read = try? await self.owner(1, in: world, catalog: stolen).restore(snapshot)
                #expect(read?["home/1"] == nil)
                let found = try? await self.owner(1, in: world).recover(withoutList: true, withForgotten: true)
                #expect(found?.snapshots ?? [] == [])
                let again = try self.owner(2, in: world)
                let resealed = try #require(try await again.recover().snapshots.first)
                #expect(try await again.restore(resealed) == owner.original)
            }
        }
    }
}
