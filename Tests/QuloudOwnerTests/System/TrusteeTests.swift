import QuloudCrypto
import QuloudFixtures
import QuloudHolder
import QuloudOwner
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudSharing

extension SystemTests {
    /// Who gets the key to somebody else's vault, from whom, and when.
    @Suite struct TrusteeTests {
        private static let day: Duration = .seconds(86_400)

        /// An owner whose key some nodes have, and somebody who is entitled to it.
        fileprivate struct Story {
            let world: World
            let owner: TestOwner
            let mia: TestOwner
            var record: TrustRecord
            var entitlement: Entitlement

            /// Brings the log and the trustees up to date, as the node does.
            @discardableResult
            func tend(_ facts: [CustodyFact] = []) async throws -> [DeedHeld] {
                let (context, catalog) = (owner.context, owner.catalog)
                try await propose(facts)
                let state = try #require(try await catalog.trust(of: record.vault))
                try await propose([try await ListVault(context).place(state.record)])
                try await propose([try await GiveDeeds(context).unlogged(state)].compactMap(\.self))
                let written = try await HistoryWriter(context).write(.keep)
                try await HeadKeeper(context).spread(written.head)
                #expect(try await !ListVault(context).spread(state.record).isEmpty)
                return try await GiveDeeds(context).run(state)
            }

            private func propose(_ facts: [CustodyFact]) async throws {
                try await owner.catalog.propose(facts.map { CustodyEntry($0, at: owner.context.time.now) })
            }

            func ask(_ wish: KeyRequest.Wish = .take, as person: TestOwner? = nil) async throws -> [VaultOffer] {
                try await AskTrustees((person ?? mia).context, as: "Mia").run(AskTrustees.Wish(wish, vault: "default"))
            }

            /// What the owner's files have in them.
            var contents: [String: [UInt8]] { owner.original.mapValues(\.content) }

            func read(_ offer: VaultOffer) async throws -> [String: [UInt8]] {
                let reading = try await ReadVault(mia.context, offer, over: InMemoryOwnerCatalog())
                let target = InMemoryTree()
                let newest = try #require(try await reading.find().snapshots.first)
                #expect(try await reading.restore(newest, into: target.restoring(into: "/out")) { _ in }.problems == 0)
                return target.sketch("/out").mapValues(\.content)
            }
        }

        private func tell(
            in world: World, _ holders: [TestHolder], needed: Int, delay: Duration = .zero, isTransferable: Bool = false
        ) async throws -> Story {
            let owner = try world.owner { $0.quorum = min(3, holders.count) }
            for number in 0..<20 { owner.tree.write("/home/\(number)", testBytes(9000, seed: UInt64(number))) }
            try await owner.backup()
            let mia = try world.owner(9)
            try await mia.know(holders)
            let record = try await GiveDeeds(owner.context).newTrust(
                of: "default", to: holders.map(\.id), needed: needed, as: "Ada")
            let entitlement = Entitlement(
                id: EntitlementID(7), to: "Mia", key: mia.context.keys.contact.card(of: "Mia").card.signingKey,
                from: owner.context.time.now.advanced(by: .seconds(-3600)), until: nil, delay: delay,
                isTransferable: isTransferable)
            let story = Story(world: world, owner: owner, mia: mia, record: record, entitlement: entitlement)
            let answers = try await story.tend([.trustMade(record), .entitled(vault: "default", entitlement)])
            #expect(answers.count == holders.count && answers.allSatisfy { $0.outcome == .held })
            return story
        }

        @Test func asManyAsAreNeededOpenAVault() async throws {
            try await World.with(holders: 5) { world, holders in
                let story = try await tell(in: world, holders, needed: 3)
                #expect(try await story.ask(as: story.owner).isEmpty)
                // One is dead and one lies: it is named, and the others are enough.
                await holders[0].stop()
                holders[1].lie()
                var offer = try #require(try await story.ask().first)
                #expect(offer.isComplete && offer.wrong.isSubset(of: [holders[1].id]))
                #expect(try await story.read(offer) == story.contents)
                // With another one dead, nobody can.
                await holders[2].stop()
                offer = try #require(try await story.ask().first)
                #expect(!offer.isComplete && offer.wrong == [holders[1].id])
                #expect(throws: CryptoError.outOfRange) { try offer.secret() }
            }
        }

        @Test func whatIsBackedUpLaterIsReadUntilTheRightEnds() async throws {
            try await World.with(holders: 3) { world, holders in
                var story = try await tell(in: world, holders, needed: 1)
                let before = try #require(try await story.ask().first)
                story.owner.tree.write("/home/new", [1, 2, 3])
                try await story.owner.backup()
                try await story.tend()
                #expect(try await story.read(before) == story.contents)

                // From here on there are other keys, and whoever had the old ones sees nothing new.
                try await story.owner.context.vaults.rotate("default")
                #expect(try await GiveDeeds(story.owner.context).isOutdated(story.record))
                story.record = try await GiveDeeds(story.owner.context).newTrust(
                    of: "default", to: holders.map(\.id), needed: 1, as: "Ada")
                try await story.tend([.trustMade(story.record), .entitlementEnded(story.entitlement.id)])
                story.owner.tree.write("/home/secret", [4])
                try await story.owner.backup()
                try await story.tend()
                #expect(try await story.ask().isEmpty)
                let seen = try await ReadVault(story.mia.context, before, over: InMemoryOwnerCatalog()).find().snapshots
                #expect(seen.count == 2)

                #expect(
                    try await GiveDeeds(story.owner.context).takeBack(story.record, from: [holders[0].id]).count == 1)
                #expect(try await holders[0].deeds.all().isEmpty)
            }
        }

        @Test func trusteesWaitForTheOwnerToSayNo() async throws {
            try await World.with(holders: 3) { world, holders in
                let story = try await tell(in: world, holders, needed: 2, delay: Self.day * 14)
                #expect(try await story.ask(.look).first?.states.values.allSatisfy { $0 == .unasked } == true)
                #expect(try await story.ask().first?.isComplete == false)
                story.owner.live(Self.day * 10)
                let cases = try await story.tend().flatMap(\.cases)
                #expect(cases.count == 3 && cases.allSatisfy { $0.entitlement == story.entitlement.id })

                // The owner says no: four days later nothing is given.
                var vetoed = story.entitlement
                vetoed.changes = 1
                try await story.tend([.entitled(vault: "default", vetoed)])
                story.owner.live(Self.day * 5)
                #expect(try await story.ask().first?.isComplete == false)
                story.owner.live(Self.day * 15)
                #expect(try await story.ask().first?.isComplete == true)
                // Who never comes for it has to ask again.
                story.owner.live(Self.day * 40)
                #expect(try await story.ask(.look).first?.states.values.contains(.ready) == false)
            }
        }

        @Test func onlyWhoeverHasARightHandsItOn() async throws {
            try await World.with(holders: 3) { world, holders in
                let story = try await tell(in: world, holders, needed: 2, isTransferable: true)
                let ben = try world.owner(8) { $0.placement.headPatience = .seconds(60) }
                try await ben.know(holders)
                let card = ben.context.keys.contact.card(of: "Ben").card
                let handover = KeyRequest.Handover(of: story.entitlement, to: card)
                let trust = try #require(try await story.ask(.look).first?.trust)
                let wish = AskTrustees.Wish(.handOn, vault: "default", owner: trust.owner, handover: handover)
                func successors(of entitlement: Entitlement) async throws -> Set<ContactCard> {
                    Set(try await story.tend().flatMap(\.cases).compactMap { $0.successor(of: entitlement, in: trust) })
                }
                #expect(try await AskTrustees(ben.context, as: "Ben").run(wish).isEmpty)
                #expect(try await successors(of: story.entitlement).isEmpty)
                _ = try await AskTrustees(story.mia.context, as: "Mia").run(wish)
                #expect(try await successors(of: story.entitlement) == [card])
                // It is good for this right as it was then, and for no other.
                var others = [story.entitlement, story.entitlement]
                others[0].isTransferable = false
                others[1].changes = 1
                for other in others { #expect(try await successors(of: other).isEmpty) }
            }
        }

        /// Anybody can call a vault so, and answer first.
        @Test func nobodyPassesForTheOwnerThatWasNamed() async throws {
            try await World.with(holders: 2) { world, holders in
                let story = try await tell(in: world, holders, needed: 1)
                let stranger = try world.owner(7)
                stranger.tree.write("/home/0", [1])
                try await stranger.backup()
                let record = try await GiveDeeds(stranger.context).newTrust(
                    of: "default", to: holders.map(\.id), needed: 1, as: "Ada")
                let other = Story(
                    world: world, owner: stranger, mia: story.mia, record: record, entitlement: story.entitlement)
                try await other.tend([.trustMade(record), .entitled(vault: "default", story.entitlement)])
                #expect(Set(try await story.ask().map(\.trust.owner)).count == 2)
                let owner = story.owner.context.keys.contact.card(of: "Ada").card
                let wish = AskTrustees.Wish(.take, vault: "default", owner: owner)
                let offers = try await AskTrustees(story.mia.context, as: "Mia").run(wish)
                #expect(offers.map(\.trust.owner) == [owner] && offers[0].isComplete)
            }
        }

        /// Deeds come in the order of the log, whoever repeats an older one.
        @Test func aDeedNeedsItsOwnEntryInTheLog() async throws {
            try await World.with(holders: 1) { world, holders in
                let story = try await tell(in: world, holders, needed: 1)
                let entitling = try #require(story.puts().last?.content)
                try await story.tend([.entitlementEnded(story.entitlement.id)])
                let newest = try #require(story.puts().last?.content)
                let unlogged = DeedPut.Content(deed: entitling.deed, proof: newest.proof, part: entitling.part)
                #expect(try await story.offer(unlogged, to: holders[0]) == nil)
                #expect(try await story.ask().isEmpty)
            }
        }

        @Test func trusteesTakeNoOlderDeedAndNoWrongPart() async throws {
            try await World.with(holders: 1) { world, holders in
                let story = try await tell(in: world, holders, needed: 1)
                let old = try #require(story.puts().last)
                try await story.tend([.entitlementEnded(story.entitlement.id)])
                #expect(try await story.ask().isEmpty)
                let new = try #require(story.puts().last)
                let (answer, damaged) = (
                    try await story.offer(old.content, to: holders[0]),
                    DeedPut.Content(
                        deed: new.content?.deed ?? [], proof: new.content?.proof ?? old.content!.proof,
                        part: old.content?.part ?? [])
                )
                #expect(answer?.outcome == .older)
                #expect(try await story.ask().isEmpty)
                _ = try await GiveDeeds(story.owner.context).takeBack(story.record, from: [holders[0].id])
                #expect(try await story.offer(damaged, to: holders[0])?.outcome == .wrongPart)
                #expect(try await story.offer(new.content, to: holders[0])?.outcome == .held)
                // Said again under another nonce it is good; the very message is not.
                let address = ReturnAddress("inbox")
                let message = try #require(story.lastPut())
                let question = Question(kind: .trust, request: message, returnAddress: address, sender: .numbered(1))
                #expect(await holders[0].honest.answer(question) == nil)
            }
        }
    }
}

extension SystemTests.TrusteeTests.Story {
    /// The message of the last deed that was given.
    fileprivate func lastPut() -> [UInt8]? {
        world.crossings.value.last {
            $0.kind == .question(.trust) && (try? DeedPut.verified($0.bytes)) != nil
        }?.bytes
    }

    fileprivate func puts() -> [DeedPut] {
        world.crossings.value.compactMap { $0.kind == .question(.trust) ? try? DeedPut.verified($0.bytes) : nil }
    }

    /// Gives a trustee what somebody kept.
    fileprivate func offer(_ content: DeedPut.Content?, to holder: TestHolder) async throws -> DeedHeld? {
        let (address, keys) = (ReturnAddress("inbox"), owner.context.keys.contact)
        let context = RequestContext.fresh(
            for: holder.id, returnAddress: address, time: owner.context.time, entropy: owner.context.entropy)
        let message = DeedPut(
            context: context, owner: keys.card(of: record.owner).card, vault: record.vault, content: content
        ).signed(by: keys)
        let question = Question(kind: .trust, request: message, returnAddress: address, sender: .numbered(1))
        guard let answer = await holder.honest.answer(question) else { return nil }
        return try DeedHeld.verified(answer, from: holder.id, request: SHA256.hash(message))
    }
}

extension TestHolder {
    /// Gives parts of another key.
    fileprivate func lie() {
        let keys = keys
        cheat.withLock { cheat in
            cheat = { question, honest in
                guard question.kind == .trust, let answer = await honest(question),
                    let request = try? KeyRequest.verified(question.request),
                    let read = try? KeyAnswer.verified(
                        answer, from: keys.id, request: SHA256.hash(question.request))
                else { return await honest(question) }
                let offers = read.offers.map { offer in
                    // Well formed and well sealed, so that only its proof gives it away.
                    let part = Point.generator.encoded.bytes + [UInt8](repeating: 3, count: 64)
                    let sealed = (try? VaultTrust.verified(offer.trust))?.place(of: keys.id).flatMap { place in
                        let transcript = KeyRequest.transcript(
                            request: SHA256.hash(question.request), trust: offer.trust, place: place)
                        return try? HPKE.seal(part, to: request.answerKey, info: transcript)
                    }
                    return KeyOffer(
                        trust: offer.trust, entitlement: offer.entitlement, state: offer.state,
                        contribution: sealed ?? [])
                }
                return KeyAnswer(node: read.node, time: read.time, offers: offers).signed(
                    by: keys.identity, request: SHA256.hash(question.request))
            }
        }
    }
}
