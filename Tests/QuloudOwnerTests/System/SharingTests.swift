import Glibc
import QuloudCrypto
import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner
@testable import QuloudSharing

extension SystemTests {
    /// What an owner lets others read, and what they cannot.
    @Suite struct SharingTests {
        private static let secret = "nobody else is to read this"

        private func share(
            _ paths: [String], of snapshot: Snapshot, by owner: TestOwner, reseals: Bool = false
        ) async throws -> (record: ShareRecord, code: ShareCode) {
            let selected = paths.compactMap { TreePath(Array($0.utf8)) }
            let wish = MakeShare.Wish(paths: selected, name: "mia", reseals: reseals)
            let made = try await MakeShare(owner.context, tree: owner.tree).run(snapshot, wish)
            try await owner.catalog.propose([CustodyEntry(.shareMade(made.record), at: owner.context.time.now)])
            try await writeHistory(owner)
            #expect(try await ShareHeads(owner.context).spread(made.record) > 0)
            return made
        }

        private func writeHistory(_ owner: TestOwner) async throws {
            let written = try await HistoryWriter(owner.context).write(.keep)
            try await HeadKeeper(owner.context).spread(written.head)
        }

        private func end(_ share: ShareRecord, by owner: TestOwner) async throws {
            try await owner.catalog.propose([CustodyEntry(.shareEnded(share.epoch), at: owner.context.time.now)])
            try await writeHistory(owner)
            _ = try await EndShare(owner.context).run(share)
        }

        /// Somebody else in the same fabric, who knows nothing but the words.
        private func reading(_ code: ShareCode, _ world: World, _ number: UInt8 = 9) throws -> ReadShare {
            let reader = try world.owner(number)
            return try ReadShare(reader.context, ShareCode(words: code.words), over: InMemoryOwnerCatalog())
        }

        private func read(_ share: ReadShare) async throws -> [String: InMemoryTree.Sketch] {
            let target = InMemoryTree()
            let snapshot = try await share.find()
            let done = try await share.restore(snapshot, into: target.restoring(into: "/out")) { _ in }
            #expect(done.problems == 0)
            return target.sketch("/out")
        }

        private static func contains(_ text: String, _ bytes: ArraySlice<UInt8>) -> Bool {
            let wanted = Array(text.utf8)
            return bytes.withUnsafeBytes { raw in
                var place = 0
                while place + wanted.count <= raw.count, let start = raw.baseAddress,
                    let hit = memchr(start + place, Int32(wanted[0]), raw.count - place)
                {
                    place = start.distance(to: hit)
                    if place + wanted.count <= raw.count, memcmp(hit, wanted, wanted.count) == 0 { return true }
                    place += 1
                }
                return false
            }
        }

        private func fill(_ tree: InMemoryTree) {
            tree.fillHome()
            for number in 0..<40 { tree.write("/home/small/secret \(number)", Array(Self.secret.utf8)) }
            tree.write("/home/diary", Array(Self.secret.utf8))
        }

        @Test(arguments: [(false, "1 of 1"), (true, "1 of 1"), (false, "2 of 3")])
        func wordsOpenTheirFilesAndNothingElse(reseals: Bool, pieces: String) async throws {
            try await World.with(holders: 4) { world, _ in
                let owner = try world.owner { $0.pieces = PieceCounts(pieces) }
                fill(owner.tree)
                let snapshot = try await owner.backup().snapshot
                let paths = ["home/small/3.txt", "home/small/hard link", "home/medium", "home/large", "home/sparse"]
                let (record, code) = try await share(paths, of: snapshot, by: owner, reseals: reseals)
                #expect(record.files == 23)
                let found = try await read(try reading(code, world))
                var wanted = owner.original.filter { name, _ in
                    name == "home/small" || paths.contains { name == $0 || name.hasPrefix($0 + "/") }
                }
                wanted = Dictionary(uniqueKeysWithValues: wanted.map { (String($0.key.dropFirst(5)), $0.value) })
                #expect(Set(found.keys) == Set(wanted.keys))
                #expect(found["small/hard link"]?.linkedTo == "large")
                for (name, file) in wanted where name != "small" {
                    let isSame =
                        found[name]?.content == file.content
                        && found[name]?.attributes == GuestRule.own(file.attributes)
                    #expect(isSame, "\(name)")
                }

                // All that the keys in its manifest open.
                let fetcher = ChunkFetcher(owner.context)
                let shared = try await fetcher.sharedSnapshot(at: record.start)
                let reader = ManifestReader(owner.context)
                var chunks: Set<ChunkRef> = []
                for part in try await reader.root(of: shared).parts {
                    chunks.formUnion(try await reader.records(in: part).flatMap { $0.segments.map(\.chunk) })
                }
                #expect(chunks.allSatisfy { !reseals || $0.epoch == record.epoch })
                #expect(reseals || chunks.contains { $0.epoch != record.epoch }, "what is shared whole is not copied")
                for chunk in chunks {
                    #expect(!Self.contains(Self.secret, try await fetcher.open(chunk).bytes))
                }
            }
        }

        /// There is no folder above these.
        @Test func everythingCanBeShared() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(1000))
                owner.tree.write("/etc/hosts", [1, 2, 3])
                let (_, code) = try await share([], of: try await owner.backup(["/home", "/etc"]).snapshot, by: owner)
                let found = try await read(try reading(code, world))
                #expect(Set(found.keys) == ["home", "home/file", "etc", "etc/hosts"])
            }
        }

        @Test func wrongWordsOpenNothing() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write("/home/file", testBytes(1000))
                _ = try await share([], of: try await owner.backup().snapshot, by: owner)
                let other = try #require(ShareCode(SecretBytes(random: 16)))
                await #expect(throws: ShareError.unknown) { try await reading(other, world).find() }
                let empty = MakeShare.Wish(paths: [try #require(TreePath([97]))], name: "", reseals: false)
                let snapshot = try #require(try await owner.catalog.snapshots().first)
                await #expect(throws: ShareError.empty) {
                    try await MakeShare(owner.context, tree: owner.tree).run(snapshot, empty)
                }
            }
        }

        /// Holders that were told refuse at once, also those who had opened it; backups stay whole.
        @Test func aCopyThatWasTakenBackIsReadByNobody() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                fill(owner.tree)
                let snapshot = try await owner.backup().snapshot
                let (copy, code) = try await share(["home/medium"], of: snapshot, by: owner, reseals: true)
                let (keys, other) = try await share(["home/medium"], of: snapshot, by: owner)
                let (early, late) = (try reading(code, world), try reading(other, world))
                let (known, knownKeys) = (try await early.find(), try await late.find())
                try await end(copy, by: owner)
                try await end(keys, by: owner)
                for code in [code, other] {
                    await #expect(throws: (any Error).self) { try await reading(code, world, 8).find() }
                }
                let target = InMemoryTree()
                await #expect(throws: (any Error).self) {
                    _ = try await early.restore(known, into: target.restoring(into: "/out")) { _ in }
                }
                await #expect(throws: (any Error).self) {
                    _ = try await late.restore(knownKeys, into: target.restoring(into: "/out")) { _ in }
                }
                #expect(try await owner.catalog.shares().isEmpty)
                #expect(try await owner.restore(snapshot) == owner.original)
                #expect(try await owner.audit().lost.isEmpty)
                _ = try await owner.prune()
                #expect(try await owner.restore(snapshot) == owner.original)
            }
        }

        /// Whoever has the words can sign heads, and lead nobody elsewhere.
        @Test func aReaderCannotLeadOthersElsewhere() async throws {
            try await World.with(holders: 3) { world, _ in
                let (owner, thief) = (try world.owner(), try world.owner(5))
                owner.tree.write("/home/file", testBytes(1000))
                let (record, code) = try await share([], of: try await owner.backup().snapshot, by: owner)
                thief.tree.write("/home/file", testBytes(1000, seed: 2))
                let lure = try await thief.backup().snapshot
                let keys = try code.keys()
                var kept = try await heads(of: keys, thief)
                for _ in 0..<50 where kept.count < 3 { kept = try await heads(of: keys, thief) }
                #expect(kept.count == 3)
                for (node, head) in kept {
                    let content = ShareContent(
                        epoch: EpochID(1), secret: SecretBytes(random: 32), start: lure.manifest)
                    let next = CatalogHead(
                        key: keys.headKey, sequence: 2, previous: head, issued: thief.context.time.now,
                        sealedContent: try keys.sealHead(content.encoded))
                    let bytes = HeadRecord(sequence: 2, bytes: next.signed(by: keys.head))
                    let vouchers = try await thief.catalog.replicas(after: nil, on: node, limit: 1)
                    let voucher = try #require(vouchers.first).chunk
                    let now = try await HeadKeeper(thief.context, signing: keys.head).offer(
                        bytes, replacing: head, at: node, [try await thief.handle(of: voucher)])
                    #expect(now?.bytes == bytes.bytes)
                }
                // Nodes remember the one before.
                #expect(try await read(try reading(code, world)).count == owner.original.count)
                #expect(try await ShareHeads(owner.context).spread(record) == 3)
                #expect(try await read(try reading(code, world)).count == owner.original.count)
            }
        }

        private func heads(of keys: OwnerKeys, _ asker: TestOwner) async throws -> [(NodeID, Bytes32)] {
            let reader = asker.context.with(keys, over: InMemoryOwnerCatalog())
            let survey = HeadSurvey(reader)
            try await survey.askAll(expecting: [], others: .seconds(3))
            return survey.found.flatMap { found in found.nodes.map { ($0, found.record.mark.hash) } }
        }

        /// What only a share needs is looked after like the rest.
        @Test func theWordsOfTheOwnerBringSharesBack() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                fill(owner.tree)
                let snapshot = try await owner.backup().snapshot
                let (record, code) = try await share(["home/small"], of: snapshot, by: owner)
                try await owner.forget(snapshot)
                try await owner.forget(try await owner.backup().snapshot)
                _ = try await owner.prune()
                _ = try await owner.release()
                #expect(try await !read(try reading(code, world)).isEmpty)
                let again = try world.owner()
                #expect(try await again.recover().missingChunks == 0)
                #expect(try await again.catalog.shares().map(\.record) == [record])
                #expect(try await ShareHeads(again.context).spread(record) == 3)
                _ = try await again.prune()
                #expect(try await again.audit().lost.isEmpty)
                #expect(try await !read(try reading(code, world)).isEmpty)
                try await end(record, by: again)
                await #expect(throws: (any Error).self) { try await reading(code, world).find() }
                #expect(try await again.catalog.snapshots().isEmpty)
            }
        }

        /// Whoever shares something gets no program to run on another machine with rights of its own.
        @Test func filesOfOthersBringNoRightsWithThem() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner()
                owner.tree.write(
                    "/home/tool", [1],
                    EntryAttributes(
                        mode: 0o4755, user: 0, group: 0, modifiedSeconds: 5, modifiedNanoseconds: 0,
                        xattrs: [
                            ExtendedAttribute(name: Array("security.capability".utf8), value: [1]),
                            ExtendedAttribute(name: Array("user.note".utf8), value: [2]),
                        ]))
                owner.tree.special("/home/disk", .blockDevice(DeviceNumber(major: 8, minor: 0)))
                let (_, code) = try await share([], of: try await owner.backup().snapshot, by: owner)
                let (share, target) = (try reading(code, world), InMemoryTree())
                _ = try await share.restore(try await share.find(), into: target.restoring(into: "/out")) { _ in }
                let brought = target.sketch("/out")
                #expect(
                    brought.keys.contains { $0.hasSuffix("tool") } && !brought.keys.contains { $0.hasSuffix("disk") })
                let tool = try #require(brought.first { $0.key.hasSuffix("tool") }?.value.attributes)
                #expect(tool.mode == 0o755 && tool.xattrs.map(\.value) == [[2]])
            }
        }

        /// Nodes that have hardly anything but copies for others keep the owner's own head all the same.
        @Test func sharesLeaveTheOwnersHeadItsPlace() async throws {
            try await World.with(holders: 3) { world, _ in
                let owner = try world.owner { $0.guardFor = .zero }
                for number in 0..<60 {
                    owner.tree.write("/home/\(number)", testBytes(140_000, seed: UInt64(number)))
                }
                let snapshot = try await owner.backup().snapshot
                let (_, code) = try await share([], of: snapshot, by: owner, reseals: true)
                try await owner.forget(snapshot)
                try await owner.forget(try await owner.backup(["/home/1"]).snapshot)
                _ = try await owner.prune()
                for _ in 0..<3 {
                    let head = try #require(try await owner.catalog.head())
                    #expect(try await HeadKeeper(owner.context).spread(head).kept.count == 3)
                    try await writeHistory(owner)
                }
                #expect(try await read(try reading(code, world)).count == owner.original.count)
            }
        }

        @Test func aCardIsForOnePerson() throws {
            let mia = try Fixture.owner([UInt8](repeating: 1, count: 32))
            let ada = try Fixture.owner([UInt8](repeating: 2, count: 32))
            let (card, text) = mia.contact.card(of: "Mia")
            #expect(try ContactCard(text: "  \(text)\n") == card && card.words.count == 6)
            let code = try #require(ShareCode(SecretBytes(random: 16)))
            let sealed = try SealedCode.seal(code, to: card)
            #expect(try SealedCode.open(sealed, with: mia.contact).words == code.words)
            #expect(throws: SealedCodeError.forSomebodyElse) { try SealedCode.open(sealed, with: ada.contact) }
            #expect(throws: SealedCodeError.malformed) {
                try SealedCode.open(String(sealed.dropLast(5)), with: mia.contact)
            }
            // Somebody puts another key in the place of hers.
            let other = ada.contact.card(of: "Mia").text
            let (own, foreign) = (Array(text.utf8), Array(other.utf8))
            let mixed = String(decoding: own.prefix(own.count - 60) + foreign.suffix(60), as: UTF8.self)
            #expect(throws: ContactError.forged) { try ContactCard(text: mixed) }
            #expect(throws: ContactError.malformed) { try ContactCard(text: String(text.dropLast(8))) }
            let lines = [text.prefix(70), text.dropFirst(70)].map { "> \($0)" }.joined(separator: "\r\n")
            #expect(try ContactCard(text: "\u{feff}\(text)\ncompare by phone: one two") == card)
            #expect(try ContactCard(text: lines) == card)
            #expect(throws: ContactError.malformed) { try ContactCard(text: "hello") }
        }
    }
}
