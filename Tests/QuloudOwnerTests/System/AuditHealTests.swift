import QuloudCrypto
import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import QuloudZstd
import Testing

@testable import QuloudCore
@testable import QuloudHolder

extension SystemTests {
    @Suite struct AuditHealTests {
        /// Backs up to three holders, lets `harm` one of them, and expects the audit to find exactly its replicas lost for
        /// `reason`; then a joining node heals and all is valid.
        private func findsOut(
            _ reason: LossReason, _ harm: (World, [TestHolder], TestOwner) async throws -> Void
        ) async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.fillHome()
                let snapshot = try await owner.backup().snapshot
                let chunks = try await owner.replicaMap().count
                #expect(try await owner.auditFromSource().valid == 3 * chunks)
                try await harm(world, holders, owner)
                let audit = try await owner.audit()
                #expect(audit.challenged == 3 * chunks)
                #expect(audit.valid == 2 * chunks)
                #expect(audit.silent.isEmpty && audit.undecided == 0)
                #expect(audit.lost.count == chunks)
                for finding in audit.lost {
                    #expect(finding.node == holders[0].id)
                    guard case .lost(reason, _) = finding.state else {
                        Issue.record("\(finding.state)")
                        continue
                    }
                }
                _ = try await world.join(4)
                let healed = try await owner.heal()
                #expect(healed.healed == chunks && healed.stillBelow == 0)
                let again = try await owner.audit()
                #expect(again.valid == 3 * chunks && again.lost.isEmpty)
                #expect(try await owner.replicaMap().values.allSatisfy { !$0.contains(holders[0].id) })
                #expect(try await owner.restore(snapshot)["home/large"]?.content == testBytes(2_500_000, seed: 101))
            }
        }

        @Test func aHolderThatDeletedEverythingIsFoundOut() async throws {
            try await findsOut(.admitted) { _, holders, _ in try await holders[0].deleteBlobs() }
        }

        @Test func aHolderWithFlippedBitsIsFoundOut() async throws {
            try await findsOut(.damaged) { _, holders, _ in
                for name in try await holders[0].blobs.names(after: nil, limit: 1000) {
                    holders[0].blobs.tamper(with: name) { $0[$0.count / 2] ^= 4 }
                }
            }
        }

        /// Answers every challenge with `proof`, properly signed.
        private func forge(
            _ holder: TestHolder, _ proof: @escaping @Sendable (ProofRequest, ChunkID) async -> Bytes32
        ) {
            let keys = holder.keys
            holder.cheat.withLock { cheat in
                cheat = { question, honest in
                    guard question.kind == .prove, let (request, _) = try? ProofRequest.parse(question.request) else {
                        return await honest(question)
                    }
                    var answers: [ProofAnswer] = []
                    for chunk in request.chunks {
                        answers.append(.proof(await proof(request, chunk), Standing(leaseUntil: .distant)))
                    }
                    return ProofResponse(
                        node: keys.id, time: request.context.issued, answers: answers, sums: request.emptySums
                    ).signed(by: keys.identity, request: SHA256.hash(question.request))
                }
            }
        }

        @Test func aHolderThatMakesUpProofsIsFoundOut() async throws {
            try await findsOut(.refuted) { _, holders, _ in
                try await holders[0].deleteBlobs()
                forge(holders[0]) { request, chunk in SHA256.hash(request.seed.bytes + chunk.value.bytes) }
            }
        }

        @Test func anotherNodesProofIsFoundOut() async throws {
            try await findsOut(.refuted) { _, holders, owner in
                // The other node proves the cheat's own challenge, with its own keys: all that it can give away but the bytes.
                let other = holders[1].context
                forge(holders[0]) { request, chunk in
                    guard let holding = try? await other.index.holdings(of: [chunk])[chunk]?.first,
                        let terms = other.terms(of: holding),
                        case .sealed(let sealed) = await other.read(holding, terms),
                        let key = try? other.keys.pairwiseKey(ownershipKey: terms.ownershipKey, chunk: chunk)
                    else { return Bytes32() }
                    let digest = StorageProof.digest(seed: request.seed, chunk: chunk, sealed: sealed)
                    return StorageProof.answer(
                        key: key, chunk: chunk, node: other.keys.id, seed: request.seed,
                        expires: request.context.expires,
                        digest: digest)
                }
                try await holders[0].deleteBlobs()
            }
        }

        @Test func anOldProofIsFoundOut() async throws {
            try await findsOut(.refuted) { world, holders, owner in
                // What the holder answered to the first audit, when it still had everything.
                var old: [ChunkID: Bytes32] = [:]
                var asked: [ChunkID] = []
                for crossing in world.crossings.value where crossing.node == holders[0].id {
                    if crossing.kind == .question(.prove) {
                        asked = try ProofRequest.parse(crossing.bytes).request.chunks
                    }
                    guard crossing.kind == .answer(.prove) else { continue }
                    var reader = try WireReader(crossing.bytes, expecting: .proofOfStorageResponse)
                    _ = try reader.raw(34)
                    for chunk in asked where try reader.integer(UInt8.self) == 0 { old[chunk] = try reader.bytes32() }
                }
                #expect(!old.isEmpty)
                let kept = old
                try await holders[0].deleteBlobs()
                forge(holders[0]) { _, chunk in kept[chunk] ?? Bytes32() }
            }
        }

        @Test func aKeptHashStateIsFoundOut() async throws {
            try await findsOut(.refuted) { _, holders, _ in
                let context = holders[0].context
                var kept: [ChunkID: Bytes32] = [:]
                for holding in try await holders[0].holdings() {
                    let terms = try #require(context.terms(of: holding))
                    if case .sealed(let sealed) = await context.read(holding, terms) {
                        kept[holding.chunk] = SHA256.hash(sealed)
                    }
                }
                let hashes = kept
                try await holders[0].deleteBlobs()
                forge(holders[0]) { request, chunk in
                    guard let holding = try? await context.index.holdings(of: [chunk])[chunk]?.first,
                        let terms = context.terms(of: holding),
                        let key = try? context.keys.pairwiseKey(ownershipKey: terms.ownershipKey, chunk: chunk)
                    else { return Bytes32() }
                    let digest = HMACSHA256.authenticate(
                        key: request.seed.bytes, parts: [(hashes[chunk] ?? Bytes32()).bytes])
                    return StorageProof.answer(
                        key: key, chunk: chunk, node: context.keys.id, seed: request.seed,
                        expires: request.context.expires, digest: digest)
                }
            }
        }

        @Test func oneFlippedBitCostsOneReplica() async throws {
            try await World.with(holders: 4) { world, holders in
                let owner = try world.owner()
                owner.tree.fillHome()
                let snapshot = try await owner.backup().snapshot
                let holder = try #require(try await someHolder(of: holders))
                let holding = try #require(try await holder.holdings().first { $0.state == .stored })
                holder.blobs.tamper(with: holding.key) { $0[$0.count - 1] ^= 1 }
                let audit = try await owner.audit()
                #expect(audit.lost.map(\.chunk) == [holding.chunk] && audit.lost.map(\.node) == [holder.id])
                #expect(try await holder.index.usage().damagedChunks == 1)
                #expect(try await owner.heal().healed == 1)
                #expect(try await owner.audit().lost.isEmpty)
                #expect(try await owner.restore(snapshot)["home/text"]?.content == testText(900_000))
            }
        }

        @Test func auditsNeedNoSource() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.fillHome()
                try await owner.backup()
                owner.tree.remove("/home/large")
                owner.tree.remove("/home/copy of large")
                owner.tree.remove("/home/small")
                let audit = try await owner.auditFromSource()
                #expect(audit.fromSource > 0 && audit.bySums > 0)
                #expect(audit.valid == audit.challenged)
            }
        }

        @Test func aSilentNodeIsGivenItsGraceAndThenReplaced() async throws {
            try await World.with(holders: 4) { world, holders in
                let owner = try world.owner {
                    $0.grace = .seconds(6 * 3600)
                    $0.guardFor = .zero
                }
                owner.tree.fillHome()
                let snapshot = try await owner.backup().snapshot
                let silent = try #require(try await someHolder(of: holders))
                let held = try await owner.replicaMap().values.count { $0.contains(silent.id) }
                silent.connection.setCut(true)
                let first = try await owner.audit()
                #expect(first.silent.keys.sorted() == [silent.id] && first.unheard == held && first.lost.isEmpty)
                var idle = HealResult()
                idle.offlineHolders = [silent.id]
                #expect(try await owner.heal() == idle, "a reboot does not start a storm of healing")
                // Time in which nobody asks is nobody's silence, whatever the clocks show: a question stands for two hours at most.
                owner.live(.seconds(4 * 86_400))
                #expect(try await owner.audit().givenUp == 0)
                for _ in 0..<3 { #expect(try await owner.lookAround(after: .seconds(3600)).givenUp.isEmpty) }
                let last = try await owner.lookAround(after: .seconds(3600))
                #expect(last.givenUp == [silent.id: held], "given up as a node")
                let healed = try await owner.heal()
                #expect(healed.healed == held && healed.stillBelow == 0)
                #expect(try await owner.replicaMap().values.allSatisfy { $0.count == 3 && !$0.contains(silent.id) })
                #expect(try await owner.restore(snapshot)["home/text"]?.content == testText(900_000))
                #expect(try await owner.catalog.summary().replicas.lost == 0, "what was replaced is history")
                // It comes back, and need not keep what others hold by now.
                silent.connection.setCut(false)
                owner.live(.seconds(3600))
                let back = try await owner.audit(.due)
                #expect(back.released > 0)
                while try await owner.audit(.due).released > 0 {}
                #expect(try await silent.holdings().allSatisfy { $0.state == .trashed })
                #expect(try await owner.catalog.replicasLostBySilence(on: silent.id, after: nil, limit: 1).isEmpty)
            }
        }

        /// Given up, back, and given chunks at once, before any look around heard of it.
        @Test func aSilenceIsOverWhenTheNodeTakesChunksAgain() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner { $0.grace = .seconds(3600) }
                owner.tree.write("/home/file", testBytes(200_000))
                try await owner.backup()
                holders[0].connection.setCut(true)
                _ = try await owner.audit()
                #expect(try await owner.lookAround(after: .seconds(3600)).givenUp.count == 1)
                holders[0].connection.setCut(false)
                owner.tree.write("/home/more", testBytes(200_000, seed: 2))
                try await owner.backup()
                #expect(try await owner.replicaMap().values.contains { $0.contains(holders[0].id) })
                holders[0].connection.setCut(true)
                #expect(try await owner.lookAround(after: .seconds(60)).givenUp.isEmpty)
            }
        }

        @Test func whatCameBackCountsAgainOnceItIsProved() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner { $0.grace = .seconds(3600) }
                owner.tree.write("/home/file", testBytes(200_000))
                try await owner.backup()
                let chunks = try await owner.replicaMap().count
                holders[0].connection.setCut(true)
                _ = try await owner.audit()
                #expect(try await owner.lookAround(after: .seconds(3600)).givenUp == [holders[0].id: chunks])
                #expect(try await owner.catalog.summary().replicas.lost == chunks)
                // One of them is really gone meanwhile.
                let gone = try #require(try await holders[0].holdings().first)
                try await holders[0].index.lose([gone.key])
                holders[0].connection.setCut(false)
                owner.live(.seconds(3600))
                let back = try await owner.audit(.due)
                #expect(back.valid == chunks - 1 && back.released == 0)
                #expect(back.lost.map(\.chunk) == [gone.chunk])
                let counts = try await owner.catalog.summary().replicas
                #expect(counts.lost == 1)
                #expect(try await owner.catalog.silences().isEmpty)
            }
        }

        @Test func aNodeThatComesBackIsValidAgain() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.fillHome()
                try await owner.backup()
                holders[0].connection.setCut(true)
                let first = try await owner.audit()
                #expect(first.unheard > 0)
                holders[0].connection.setCut(false)
                owner.live(.seconds(3600))
                let due = try await owner.audit(.due)
                #expect(due.valid == first.unheard)
                #expect(try await owner.catalog.silences().isEmpty)
            }
        }

        @Test func aSilentNodeCostsOneQuestionAndNoReferences() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.fillHome()
                try await owner.backup()
                owner.tree.remove("/home/large")
                owner.pass(.seconds(3600))
                holders[0].connection.setCut(true)
                let asked = world.crossings.value.count { $0.kind == .question(.prove) && $0.node == holders[0].id }
                let audit = try await owner.audit(.all(on: holders[0].id))
                #expect(audit.challenged == 0 && audit.unheard > 0)
                #expect(audit.fromSource == 0 && audit.bySums == 0)
                let again = world.crossings.value.count { $0.kind == .question(.prove) && $0.node == holders[0].id }
                #expect(again == asked)
                // What is due on it keeps nobody busy.
                while try await owner.audit(.due).challenged > 0 {}
                #expect(try await owner.catalog.nextAudits()[holders[0].id].map { $0 <= owner.time.now } == true)
            }
        }

        @Test func nobodyIsJudgedThroughABrokerThatDoesNotWork() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner {
                    $0.grace = .seconds(3600)
                    $0.brokerPatience = .zero
                }
                owner.tree.write("/home/file", testBytes(200_000))
                try await owner.backup()
                for holder in holders { holder.connection.setCut(true) }
                world.fabric.setRules { $0.dataBytesMax = 0 }
                for _ in 0..<3 {
                    await #expect(throws: FabricError.self) { try await owner.lookAround(after: .seconds(3600)) }
                    await #expect(throws: FabricError.self) { try await owner.audit() }
                }
                #expect(try await owner.catalog.silences().isEmpty)
            }
        }

        @Test func newReplicasAreProvedWithinMinutes() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(200_000))
                try await owner.backup()
                let placed = try await owner.catalog.summary().replicas
                #expect(placed.unproved > 0 && placed.valid == 0)
                owner.pass(.seconds(660))
                #expect(try await owner.audit(.due).valid == placed.unproved)
                let proved = try await owner.catalog.summary().replicas
                #expect(proved.unproved == 0 && proved.valid == placed.unproved)
            }
        }

        @Test func whatAHolderSaysInARestoreIsJudgedAtOnce() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(200_000))
                let snapshot = try await owner.backup().snapshot
                for holder in holders { try await holder.index.lose(try await holder.holdings().map(\.key)) }
                _ = try? await owner.restore(snapshot)
                let summary = try await owner.catalog.summary()
                #expect(summary.replicas.lost > 0 && summary.chunksBelowQuorum > 0)
            }
        }

        @Test func restoreUsesAnyHolderThatIsLeft() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.fillHome()
                let snapshot = try await owner.backup().snapshot
                try await holders[0].deleteBlobs()
                for name in try await holders[1].blobs.names(after: nil, limit: 1000) {
                    holders[1].blobs.tamper(with: name) { $0[60] ^= 1 }
                }
                let expected = owner.original
                #expect(try await owner.restore(snapshot) == expected)
            }
        }

        @Test func wrongBytesOfAHolderAreRefused() async throws {
            try await World.with(holders: 3) { world, holders in
                let owner = try world.owner()
                owner.tree.fillHome()
                let snapshot = try await owner.backup().snapshot
                world.fabric.intercept { [id = holders[0].id] crossing in
                    guard crossing.kind == .answer(.retrieve), crossing.node == id else { return .pass }
                    var bytes = crossing.bytes
                    bytes[bytes.count / 2] ^= 1
                    return .replace(bytes)
                }
                let expected = owner.original
                #expect(try await owner.restore(snapshot) == expected)
            }
        }

        /// Another version compressed what this one does not even try.
        @Test func whatWasCompressedEarlierIsMadeAgainFromItsSource() async throws {
            try await World.with(holders: 1) { world, _ in
                let owner = try world.owner()
                let (context, keys) = (owner.context, owner.context.keys)
                let block = testBytes(70_001)
                let content = (0..<4).flatMap { _ in block }
                owner.tree.write("/home/file", content)
                let fingerprint = keys.own.fingerprint(of: SHA256.tree(content))
                let sealer = try ChunkSealer(
                    keys: keys.own, proofs: keys.ownership.proofs, compressionLevel: context.settings.compressionLevel)
                let sealed = try sealer.seal(
                    content, fingerprint: fingerprint, by: .zstd(level: 3, library: Zstd.version))
                #expect(try sealer.seal(content, fingerprint: fingerprint).id != sealed.id)
                let chunk = CatalogChunk(
                    id: sealed.id, epoch: keys.own.epoch, fingerprint: fingerprint, contentKey: sealed.contentKey,
                    plainSize: content.count,
                    sealedSize: sealed.bytes.count, purpose: .data, recipe: sealed.recipe, quorum: 1,
                    createdAt: context.time.now)
                let part = SourcePart(path: Array("/home/file".utf8), offset: 0, length: content.count)
                try await context.catalog.prepare([PreparedChunk(chunk: chunk, source: [part])])
                #expect(try await SourceResealer(context, tree: owner.tree).sealed(chunk) == sealed.bytes)
            }
        }

        /// One that holds something.
        private func someHolder(of holders: [TestHolder]) async throws -> TestHolder? {
            for holder in holders where try await !holder.holdings().isEmpty { return holder }
            return nil
        }
    }
}
