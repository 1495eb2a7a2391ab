import QuloudCrypto
import QuloudFixtures
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudHolder

extension SystemTests {
    /// Witnesses cosign what extends the log that they saw, and one honest one is enough to find out what does not.
    @Suite struct WitnessTests {
        /// An owner that knows all holders, and its log with some entries.
        private func owner(
            of world: World, knowing holders: [TestHolder], entries: Int = 5
        ) async throws -> (owner: TestOwner, log: InMemoryLog) {
            let owner = try world.owner()
            try await owner.know(holders)
            let log = InMemoryLog(owner.context.keys.head)
            log.append(0..<entries)
            return (owner, log)
        }

        @Test func witnessesCosignWhatExtendsTheLog() async throws {
            try await World.with(holders: 3) { world, holders in
                let (owner, log) = try await owner(of: world, knowing: holders)
                let ids = Set(holders.map(\.id))
                for size in 5..<12 {
                    let round = try await AskWitnesses(owner.context, log: log).run()
                    #expect(round.cosigned == ids && round.evidence.isEmpty && round.doubtful.isEmpty)
                    let words = try await owner.catalog.witnessWords()
                    for word in words {
                        let note = try SignedNote(parsing: word.note)
                        let key = NoteKey(
                            name: Cosignature.name(of: word.witness), kind: .cosignature, publicKey: word.key)
                        #expect(try Checkpoint.verified(note, by: owner.context.keys.headKey).size == UInt64(size))
                        #expect(try Cosignature.time(of: note, by: key) == word.at)
                    }
                    #expect(words.count == 3)
                    log.append(size...size)
                }
            }
        }

        @Test func anOldCopyIsToldByOneHonestWitnessAmongLiars() async throws {
            try await World.with(holders: 4) { world, holders in
                let (owner, log) = try await owner(of: world, knowing: holders)
                _ = try await AskWitnesses(owner.context, log: log).run()
                let old = log.copy()
                // Liars show what they saw once, whatever comes.
                for liar in holders.dropFirst() { liar.showOnly(of: old) }
                log.append(5..<9)
                let newest = try await AskWitnesses(owner.context, log: log).run()
                #expect(newest.cosigned == [holders[0].id] && newest.evidence.isEmpty)

                let behind = try await AskWitnesses(owner.context, log: old).run()
                #expect(behind.evidence.map(\.witness) == [holders[0].id])
                let kept = try await owner.catalog.forkEvidence()
                #expect(kept == behind.evidence)
                let pair = try #require(kept.first)
                let sizes = try [pair.own, pair.other].map {
                    try Checkpoint.verified(SignedNote(parsing: $0), by: owner.context.keys.headKey).size
                }
                #expect(sizes == [5, 9])
                // It is told once, and is over when the log is brought back.
                #expect(try await AskWitnesses(owner.context, log: old).run().evidence.isEmpty)
                _ = try await AskWitnesses(owner.context, log: log).run()
                #expect(try await owner.catalog.forkEvidence().allSatisfy { $0.settledAt != nil })
            }
        }

        /// What an alarm needs is the owner's signature, and liars do not have it.
        @Test func liarsRaiseNoAlarm() async throws {
            try await World.with(holders: 2) { world, holders in
                let (owner, log) = try await owner(of: world, knowing: holders)
                let other = try Ed25519.KeyPair.generate()
                let longer = Checkpoint(of: owner.context.keys.headKey, size: 1000, root: MerkleHash.empty)
                // In the owner's name, and not by its key.
                let name = Checkpoint.key(of: owner.context.keys.headKey)
                holders[0].show(SignedNote(longer.text, [.init(by: name, other.sign(longer.text))]))
                let round = try await AskWitnesses(owner.context, log: log).run()
                #expect(round.cosigned == [holders[1].id] && round.evidence.isEmpty)
                #expect(try await owner.catalog.forkEvidence().isEmpty)
            }
        }

        /// Two machines with one key: each learns of the other, and no witness signs both.
        @Test func aForkIsToldToBothSides() async throws {
            try await World.with(holders: 3) { world, holders in
                let (owner, log) = try await owner(of: world, knowing: holders)
                _ = try await AskWitnesses(owner.context, log: log).run()
                let thief = try world.owner()
                try await thief.know(holders)
                let other = log.copy()
                log.append(5..<9)
                other.append(100..<103)
                _ = try await AskWitnesses(owner.context, log: log).run()
                let refused = try await AskWitnesses(thief.context, log: other).run()
                #expect(refused.cosigned.isEmpty && !refused.evidence.isEmpty)
                let told = try await AskWitnesses(owner.context, log: log).run()
                #expect(told.cosigned.count == 3 && !told.evidence.isEmpty)
                let shown = try SignedNote(parsing: try #require(told.evidence.first).other)
                #expect(try Checkpoint.verified(shown, by: owner.context.keys.headKey).size == 8)
            }
        }

        @Test func aLongerForkIsNotSignedEither() async throws {
            try await World.with(holders: 3) { world, holders in
                let (owner, log) = try await owner(of: world, knowing: holders)
                let other = log.copy()
                log.append(5..<9)
                other.append(100..<110)
                _ = try await AskWitnesses(owner.context, log: log).run()
                let thief = try world.owner()
                try await thief.know(holders)
                let refused = try await AskWitnesses(thief.context, log: other).run()
                #expect(refused.cosigned.isEmpty && !refused.evidence.isEmpty)
                // An honest owner stops at the difference. A thief sends a proof all the same.
                let key = owner.context.keys.headKey
                let seen = try Checkpoint.verified(try #require(try await log.newestCheckpoint()), by: key)
                let fork = try Checkpoint.verified(try #require(try await other.newestCheckpoint()), by: key)
                #expect(WitnessRule.step(for: fork, from: seen.size, proof: [seen.root], seen: seen) == .refused)
            }
        }

        @Test func aWitnessThatLostItsStateHasAnotherKey() async throws {
            try await World.with(holders: 1) { world, holders in
                let (owner, log) = try await owner(of: world, knowing: holders)
                _ = try await AskWitnesses(owner.context, log: log).run()
                let before = try #require(try await owner.catalog.witnessWords().first)
                holders[0].witnessing.forget()
                log.append(5..<6)
                let round = try await AskWitnesses(owner.context, log: log).run()
                #expect(round.cosigned.count == 1 && round.doubtful.isEmpty)
                #expect(try await owner.catalog.witnessWords().first?.key != before.key)
            }
        }

        /// A witness whose disk was set back, key and all.
        @Test func aWitnessThatForgetsUnderTheSameKeyIsDoubtful() async throws {
            try await World.with(holders: 1) { world, holders in
                let (owner, log) = try await owner(of: world, knowing: holders)
                _ = try await AskWitnesses(owner.context, log: log).run()
                let old = try await holders[0].witnessing.witnessed(owner.context.keys.headKey)
                log.append(5..<9)
                _ = try await AskWitnesses(owner.context, log: log).run()
                let newest = try await holders[0].witnessing.witnessed(owner.context.keys.headKey)
                _ = try await holders[0].witnessing.keep(
                    try #require(old), of: owner.context.keys.headKey, for: [], replacing: newest)
                let round = try await AskWitnesses(owner.context, log: log).run()
                #expect(round.doubtful == [holders[0].id])
                #expect(round.cosigned == [holders[0].id], "it catches up")
            }
        }

        /// Somebody else's key, a changed note, an old request: nothing is kept of it.
        @Test func onlyTheOwnersSignatureMovesAWitness() async throws {
            try await World.with(holders: 1) { world, holders in
                let (owner, log) = try await owner(of: world, knowing: holders)
                let (key, head) = (owner.context.keys.headKey, owner.context.keys.head)
                let forged = Checkpoint(of: key, size: 9, root: MerkleHash.empty).signed(
                    by: try Ed25519.KeyPair.generate())
                let genuine = try #require(try await log.newestCheckpoint())
                let address = ReturnAddress("inbox")
                func answer(_ note: SignedNote, _ context: RequestContext) async -> WitnessResponse? {
                    let request = WitnessRequest(context: context, owner: key, note: note.encoded, from: 0, proof: [])
                        .signed(by: head)
                    let question = Question(
                        kind: .witness, request: request, returnAddress: address, sender: .numbered(1))
                    return await holders[0].honest.answer(question).flatMap {
                        try? WitnessResponse.verified($0, from: holders[0].id, request: SHA256.hash(request))
                    }
                }
                func fresh() -> RequestContext {
                    .fresh(for: holders[0].id, returnAddress: address, time: world.time, entropy: SystemEntropy())
                }
                #expect(await answer(forged, fresh()) == nil)
                #expect(try await holders[0].witnessing.witnessed(key) == nil)
                let context = fresh()
                #expect(await answer(genuine, context)?.latest.isEmpty == false)
                #expect(await answer(genuine, context) == nil)
                world.time.live(.seconds(3600))
                #expect(await answer(genuine, context) == nil)
            }
        }

        @Test func aNodeThatIsNoWitnessSaysSo() async throws {
            try await World.with(holders: 2) { world, holders in
                let (owner, log) = try await owner(of: world, knowing: holders)
                holders[0].isNoWitness()
                let round = try await AskWitnesses(owner.context, log: log).run()
                #expect(round.cosigned == [holders[1].id])
            }
        }
    }
}

extension TestOwner {
    func know(_ holders: [TestHolder]) async throws {
        try await catalog.saw(
            holders.map {
                KnownNode(id: $0.id, agreementKey: $0.keys.agreementKey, label: "", lastSeen: context.time.now)
            })
    }
}

extension TestHolder {
    /// Answers as a witness that never saw more than this.
    func showOnly(of log: InMemoryLog) { witness { try? await log.newestCheckpoint() } }

    /// The same with a note that need not be anybody's.
    func show(_ note: SignedNote) { witness { note } }

    private func witness(_ latest: @escaping @Sendable () async -> SignedNote?) {
        let (keys, time) = (keys, context.time)
        cheat.withLock {
            $0 = { question, honest in
                guard question.kind == .witness, var note = await latest(),
                    let signing = try? keys.witness(named: Bytes32())
                else { return await honest(question) }
                note.add(Cosignature.sign(note, at: time.now, as: Cosignature.name(of: keys.id), with: signing))
                return WitnessResponse(
                    node: keys.id, time: time.now, key: signing.publicKey, latest: note.encoded, refused: note.encoded
                ).signed(by: keys.identity, request: SHA256.hash(question.request))
            }
        }
    }

    func isNoWitness() {
        let (keys, time) = (keys, context.time)
        cheat.withLock {
            $0 = { question, honest in
                guard question.kind == .witness else { return await honest(question) }
                return WitnessResponse(node: keys.id, time: time.now, key: nil)
                    .signed(by: keys.identity, request: SHA256.hash(question.request))
            }
        }
    }
}
