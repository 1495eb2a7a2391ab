import QuloudCrypto
import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudSharing

/// The project's own vectors: root secret 00…1f, node secret 20…3f, hedges and nonces of fixed bytes.
@Suite(.serialized) struct VectorTests {
    private let entropy = FixedEntropy(0x5A)

    @Test func ownerKeys() throws {
        let keys = try Fixture.owner()
        var file = VectorFile()
        file.note("an owner's keys, from its root secret")
        file.put("root", Fixture.root)
        file.put("head_key", keys.headKey.value.bytes)
        file.put("fingerprint_key", keys.own.fingerprint.withUnsafeBytes { Array($0) })
        file.put("chunking_key", keys.own.chunking.withUnsafeBytes { Array($0) })
        for epoch: UInt64 in [0, 1, 0x0102_0304_0506_0708] {
            file.put("mailbox_\(epoch)", try keys.mailbox(number: epoch).publicKey.bytes)
        }
        file.note("fingerprint of a plaintext")
        let plaintext = Array("plaintext".utf8)
        file.put("plaintext", plaintext)
        file.put("fingerprint", keys.own.fingerprint(of: SHA256.tree(plaintext)).value.bytes)
        file.note("the keys of a chunk: scalars little-endian, points encoded")
        file.put("chunk", Fixture.chunk.value.bytes)
        for (name, claim) in [
            ("retrieval", try keys.own.retrievalKeys(of: Fixture.chunk)),
            ("ownership", try keys.ownership.keys(of: Fixture.chunk)),
        ] {
            file.put("\(name)_scalar", claim.secret.secret.withUnsafeBytes { Array($0) })
            file.put("\(name)_point", claim.publicPoint.encoded.bytes)
        }
        try file.check("owner-keys.txt")
    }

    @Test func nodeKeys() throws {
        let node = try Fixture.node()
        let ownership = try Fixture.owner().ownership.keys(of: Fixture.chunk).publicPoint
        var file = VectorFile()
        file.note("a node's keys, from its secret")
        file.put("node_secret", Fixture.nodeSecret)
        file.put("node_id", node.id.value.bytes)
        file.put("agreement_key", node.agreementKey.value.bytes)
        file.note("names on its disk")
        file.put("chunk", Fixture.chunk.value.bytes)
        file.put("ownership_point", ownership.encoded.bytes)
        file.put("holding_key", node.holdingKey(chunk: Fixture.chunk, ownershipKey: ownership).value.bytes)
        file.put("group", [UInt8](repeating: 3, count: 16))
        file.put("group_tag", node.groupTag([UInt8](repeating: 3, count: 16)) ?? [])
        try file.check("node-keys.txt")
    }

    @Test func cutting() throws {
        let keys = try Fixture.owner()
        let gear = GearTable(key: keys.own.chunking)
        var file = VectorFile()
        file.note("the gear table of the owner's chunking key: words of some byte values")
        for index in [0, 1, 2, 3, 7, 8, 127, 128, 254, 255] {
            var writer = WireWriter()
            writer.put(gear.words[index])
            file.put("gear_\(index)", writer.bytes)
        }
        let bytes = (0..<UInt64(4 << 20)).map { index -> UInt8 in
            Self.pattern[Int(index & 0xFFFF)] &+ UInt8(truncatingIfNeeded: index >> 16)
        }
        file.note(
            "lengths of the chunks of 4 MiB: byte i is (pattern[i mod 65536] + i / 65536) mod 256, "
                + "pattern[k] the first byte of SHA-256(k as 8 bytes, big-endian)")
        let cutter = Cutter(.content, gear: gear)
        var lengths: [Int] = []
        var start = 0
        while start < bytes.count {
            let length = bytes.withUnsafeBytes { cutter.cut(UnsafeRawBufferPointer(rebasing: $0[start...])) }
            lengths.append(length)
            start += length
        }
        file.put("lengths", text: lengths.map(String.init).joined(separator: " "))
        file.note("Padmé: length, padded length")
        for count in [0, 1, 2, 8, 9, 15, 16, 17, 100, 1000, 4097, 65_537, 524_288, 524_289, 917_504, 917_509] {
            file.put("padded_\(count)", Padding.padded(count))
        }
        try file.check("cutting.txt")
    }

    private static let pattern: [UInt8] = (0..<UInt64(65_536)).map { index in
        var writer = WireWriter()
        writer.put(index)
        return SHA256.hash(writer.bytes).bytes[0]
    }

    @Test func sealedChunks() throws {
        let keys = try Fixture.owner()
        let sealer = try ChunkSealer(keys: keys.own, proofs: keys.ownership.proofs, compressionLevel: 0)
        var file = VectorFile()
        file.note("sealed chunks of the owner with the root secret 00 … 1f, stored without compression")
        for (name, plaintext) in [
            ("empty", []), ("one", [7]), ("text", Array("The quick brown fox jumps over the lazy dog".utf8)),
            ("longer", (0..<200).map { UInt8(truncatingIfNeeded: $0 * 7) }),
        ] {
            let sealed = try sealer.seal(plaintext, fingerprint: keys.own.fingerprint(of: SHA256.tree(plaintext)))
            file.put("\(name)_plaintext", plaintext)
            file.put("\(name)_content_key", sealed.contentKey.bytes)
            file.put("\(name)_sealed", sealed.bytes)
            file.put("\(name)_id", sealed.id.value.bytes)
        }
        try file.check("sealed-chunks.txt")
    }

    @Test func pieces() throws {
        let keys = try Fixture.owner()
        let sealer = try ChunkSealer(keys: keys.own, proofs: keys.ownership.proofs, compressionLevel: 0)
        let plaintext = Array("The quick brown fox jumps over the lazy dog".utf8)
        let sealed = try sealer.seal(plaintext, fingerprint: keys.own.fingerprint(of: SHA256.tree(plaintext)))
        let counts = try #require(PieceCounts(needed: 2, total: 3))
        let cutter = PieceCutter(counts, contentKey: sealed.contentKey, size: sealed.bytes.count)
        let pieces = cutter.cut(sealed.bytes, into: [0, 1, 2], proofs: keys.ownership.proofs)
        var file = VectorFile()
        file.note("the sealed chunk \"text\" of sealed-chunks.txt in three pieces, two of which bring it back")
        file.put("sealed", sealed.bytes)
        file.put("content_key", sealed.contentKey.bytes)
        file.put("group", cutter.group)
        for piece in pieces { file.put("piece_\(piece.number)", piece.bytes) }
        file.note("the record of a manifest that tells of them")
        var writer = WireWriter()
        PieceList(chunk: sealed.id, counts: counts, sealedSize: sealed.bytes.count, pieces: pieces.map(\.id)).write(
            to: &writer)
        file.put("list", writer.bytes)
        try file.check("pieces.txt")
    }

    @Test func sums() throws {
        let (keys, node) = (try Fixture.owner(), try Fixture.node())
        let sealer = try ChunkSealer(keys: keys.own, proofs: keys.ownership.proofs, compressionLevel: 0)
        let seed = Bytes32([UInt8](repeating: 9, count: 32)) ?? Bytes32()
        var (file, sums) = (VectorFile(), ProofSums())
        file.note("sums over two chunks of so many bytes, byte i being i mod 251: owner 00 … 1f, node 20 … 3f")
        file.put("seed", seed.bytes)
        for size in [20_000, 3000] {
            let plaintext = (0..<size).map { UInt8($0 % 251) }
            let sealed = try sealer.seal(plaintext, fingerprint: keys.own.fingerprint(of: SHA256.tree(plaintext)))
            let count = ChunkTags.count(forSealed: sealed.bytes.count)
            let weights = ProofSums.weights(sealed.id, count: count, seed: seed, node: node.id)
            file.put("chunk_\(size)", sealed.id.value.bytes)
            file.put("tags_\(size)", sealed.bytes.suffix(8 * count))
            file.put("weights_\(size)", text: weights.map { String($0) }.joined(separator: " "))
            _ = sealed.bytes.withUnsafeBytes { sums.add($0, sealed.id, seed: seed, node: node.id) }
        }
        file.put("first_sum", sums.sums[0])
        file.put("total", sums.tag)
        file.note("all of them, in answer to a request whose hash is the seed")
        let response = StockResponse(node: node.id, time: Fixture.now, .sums(sums))
        file.put("stock_response", response.signed(by: node.identity, request: seed))
        try file.check("sums.txt")
    }

    @Test func storageProofs() throws {
        let owner = try Fixture.owner()
        let node = try Fixture.node()
        let sealed = (0..<100).map { UInt8(truncatingIfNeeded: $0) }
        let chunk = SealedChunk.id(of: sealed)
        let ownership = try owner.ownership.keys(of: chunk)
        let seed = Bytes32([UInt8](repeating: 9, count: 32)) ?? Bytes32()
        let key = try owner.pairwiseKey(ownership: ownership, agreementKey: node.agreementKey, chunk: chunk)
        let digest = StorageProof.digest(seed: seed, chunk: chunk, sealed: sealed)
        var file = VectorFile()
        file.note("one challenge: owner 00 … 1f, node 20 … 3f, seed of bytes 09")
        file.put("sealed", sealed)
        file.put("chunk", chunk.value.bytes)
        file.put("ownership_point", ownership.publicPoint.encoded.bytes)
        file.put("agreement_key", node.agreementKey.value.bytes)
        file.put("node_id", node.id.value.bytes)
        file.put("seed", seed.bytes)
        file.put("expires", Fixture.now.milliseconds)
        file.put("K", key)
        file.put("D", digest.bytes)
        let answer = StorageProof.answer(
            key: key, chunk: chunk, node: node.id, seed: seed, expires: Fixture.now, digest: digest)
        file.put("proof", answer.bytes)
        file.note("the tag that shows who asks, for a request whose hash is of bytes 01")
        let hash = Bytes32([UInt8](repeating: 1, count: 32)) ?? Bytes32()
        file.put("tag", StorageProof.tag(key: key, chunk: chunk, requestHash: hash))
        try file.check("storage-proof.txt")
    }

    /// The released vector shows the layout with two chunks, which no holder has ever accepted and the encoder refuses.
    private static func retrievalOfTwoChunks() throws -> [UInt8] {
        let (keys, chunks) = (try Fixture.owner(), [Fixture.chunk, Fixture.otherChunk])
        var writer = WireWriter(.retrieveRequest)
        Fixture.context(for: try Fixture.node().id).write(to: &writer)
        writer.put(chunks.count, as: UInt16.self)
        for chunk in chunks { writer.put(chunk) }
        let body = SHA256.hash(writer.bytes)
        for chunk in chunks {
            let proof = try keys.own.retrievalKeys(of: chunk).prove(
                domain: OwnershipRequest.domain, transcript: chunk.value.bytes + body.bytes, entropy: FixedEntropy())
            writer.put(raw: proof)
        }
        return writer.bytes
    }

    @Test func messages() throws {
        var file = VectorFile()
        file.note("messages as MessageSamples.swift makes them; hedges of bytes 5a, nonces of bytes 07")
        file.note("context: return address, issued, expires (milliseconds)")
        file.put("return_address", text: Fixture.address.text)
        file.put("issued", Fixture.now.milliseconds)
        file.put("expires", Fixture.now.advanced(by: .seconds(300)).milliseconds)
        file.put("chunk", Fixture.chunk.value.bytes)
        file.put("other_chunk", Fixture.otherChunk.value.bytes)
        file.note("the messages")
        for sample in try MessageSample.all() where sample.name != "store_acks" {
            let bytes = sample.name == "retrieveRequest" ? try Self.retrievalOfTwoChunks() : sample.bytes
            file.put(sample.name.replacing(" ", with: "_"), bytes)
        }
        let direct = try MessageSample.directStoreRequest()
        file.put(direct.name, direct.bytes)
        let node = try Fixture.node()
        file.note("a receipt's signature")
        let receipt = try Fixture.receipt(node)
        file.put("receipt_signature", receipt.signed(by: node.identity).signature)
        try file.check("messages.txt")
    }

    @Test func manifests() throws {
        var file = VectorFile()
        file.note("manifest records, each preceded by its length")
        for (index, record) in try ManifestTests.records().enumerated() {
            var writer = WireWriter()
            record.write(to: &writer)
            file.put("record_\(index)", writer.bytes)
        }
        let refs = [
            ChunkRef(
                id: Fixture.chunk, epoch: EpochID(0), contentKey: SHA256.hash([3]), plainSize: 1000, sealedSize: 288)
        ]
        file.note("a manifest's root, the content of a head, a list of snapshots")
        let database = SavedDatabase(
            path: try #require(TreePath(Array("a/b".utf8))), size: 4096, digest: SHA256.hash([4]))
        file.put("root", ManifestRoot(parts: [refs], databases: [database]).encoded)
        file.put("head_content", HeadContent(list: refs).encoded)
        let snapshot = Snapshot(
            id: .numbered(1), number: 7, createdAt: Fixture.now, label: "label", host: "host",
            base: Array("/home".utf8),
            roots: [try #require(TreePath(Array("a/b".utf8)))], manifest: refs[0], files: 1, directories: 2, bytes: 3,
            problems: 4)
        let history = [5, 6].map { HeadMark(sequence: $0, hash: SHA256.hash([UInt8($0)])) }
        file.put("snapshot_list", SnapshotList(snapshots: [snapshot], history: history, ring: [1, 2, 3]).encoded)
        try file.check("manifests.txt")
    }

    @Test func sharing() throws {
        let owner = try Fixture.owner()
        var file = VectorFile()
        file.note("what the head of a share leads to, the words that open it, and the key that signs that head")
        let start = ChunkRef(
            id: Fixture.chunk, epoch: EpochID(7), contentKey: SHA256.hash([3]), plainSize: 300, sealedSize: 288)
        let content = ShareContent(
            epoch: EpochID(7), secret: SecretBytes(copying: [UInt8](repeating: 0x0b, count: 32)), start: start)
        file.put("content", content.encoded)
        file.put("words", text: content.code.words.joined(separator: " "))
        file.put("head_key", try content.code.keys().headKey.value.bytes)
        file.note("a record of a manifest, with the key of one chunk of the owner")
        file.put("chunk", Fixture.chunk.value.bytes)
        var writer = WireWriter()
        ReadKeyList.write([ReadKey(Fixture.chunk, try owner.own.retrievalKeys(of: Fixture.chunk))], to: &writer)
        file.put("keys_record", writer.bytes)
        file.note("a contact card, and its words")
        let (card, text) = owner.contact.card(of: "Ada")
        file.put("card", text: text)
        file.put("card_words", text: card.words.joined(separator: " "))
        try file.check("sharing.txt")
    }

    @Test func trustees() throws {
        let (seed, secret) = (SecretBytes(copying: [UInt8](repeating: 3, count: 32)), [UInt8](0..<32))
        let (label, transcript) = (Array("a vault".utf8), Array("a request".utf8))
        let (key, parts) = try ThresholdKey.deal(from: seed, needed: 2, total: 3)
        let box = try ThresholdBox.seal(SecretBytes(copying: secret), to: key, label: label, from: seed)
        var file = VectorFile()
        file.note("a key of which two of three parts are needed: its commitments, and the parts")
        file.put("seed", [UInt8](repeating: 3, count: 32))
        file.put("commitments", key.commitments.flatMap(\.encoded.bytes))
        file.put("parts", parts.flatMap { part in part.withUnsafeBytes { Array($0) } })
        file.note("a secret that is sealed to it")
        file.put("secret", secret)
        file.put("label", label)
        file.put("base", box.base.encoded.bytes)
        file.put("sealed", box.sealed)
        file.note("what parts 1 and 3 give for a request, each with its proof")
        file.put("transcript", transcript)
        for place in [1, 3] {
            let hedge = [UInt8](repeating: UInt8(place), count: 32)
            let given = try box.contribution(of: parts[place - 1], transcript: transcript, hedge: hedge)
            file.put("contribution_\(place)", given.encoded)
        }
        try file.check("trustees.txt")
    }

    @Test func versions() throws {
        let (node, request) = (try Fixture.node(), SHA256.hash([1]))
        var profile = NodeProfile(version: "0.3.0", protocols: 2...2, features: ["store-refusal"])
        profile.region = "Alps"
        let context = RequestContext(
            node: node.id, returnAddress: ReturnAddress("_INBOX.a"), nonce: entropy.bytes(16),
            issued: Timestamp(seconds: 1_800_000_000), expires: Timestamp(seconds: 1_800_000_300))
        var file = VectorFile()
        file.note("messages and custody records that came with format 3")
        let hello = HelloRequest(context: context, profile: profile).encoded
        file.put("hello_request", hello)
        file.put("hello", Hello(node: node.id, profile: profile).signed(by: node.identity, request: SHA256.hash(hello)))
        file.put("mailbox", request.bytes)
        let refusal = SpaceRefusal(node: node.id, chunks: [Fixture.chunk])
        file.put("store_refusal", refusal.signed(by: node.identity, for: MailboxID(request)))
        for entry in CustodyEntryTests.entries where (28...29).contains(entry.kind.rawValue) {
            file.put("entry_kind_\(entry.kind.rawValue)", entry.encoded)
        }
        try file.check("versions.txt")
    }

    @Test func formatFour() throws {
        let node = try Fixture.node()
        var profile = NodeProfile(version: "0.4.0", protocols: 2...2, features: ["store-state"])
        (profile.store.condition, profile.store.lossAt) = (.unusable, Timestamp(seconds: 1_800_000_000))
        profile.store.bucketMachine = SHA256.hash([2])
        var annex = ManifestAnnex()
        annex.add(ManifestAnnex.Problem(path: try #require(TreePath(Array("home/secret".utf8))), reason: "denied"))
        (annex.users, annex.groups) = ([0: "root", 1000: "ada"], [100: "users"])
        var file = VectorFile()
        file.note("a hello with the state of a store; a manifest root with an annex")
        file.put("hello", Hello(node: node.id, profile: profile).signed(by: node.identity, request: SHA256.hash([1])))
        file.put("manifest_root", ManifestRoot(parts: [], annex: annex).encoded)
        try file.check("format-4.txt")
    }

    @Test func formatFive() throws {
        let ref = ChunkRef(
            id: .numbered(1), epoch: EpochID(2), contentKey: SHA256.hash([3]), plainSize: 4, sealedSize: 288)
        var file = VectorFile()
        file.note("the refusal of the request 01; the content of a head with an index, and an index of two chunks")
        file.put("request_refusal", RequestRefusal.signed(by: try Fixture.node(), request: SHA256.hash([1])))
        file.put("head_content", HeadContent(list: [ref], isIndexed: true).encoded)
        file.put("list_index", ChunkRef.encode([ref, ref]))
        try file.check("format-5.txt")
    }

    @Test func packs() throws {
        let (node, request) = (try Fixture.node(), try MessageSample.storeRequest().bytes)
        let ref = ChunkRef(
            id: .numbered(1), epoch: EpochID(2), contentKey: SHA256.hash([3]), plainSize: 4, sealedSize: 288)
        let terms = HoldingTerms(
            request: try StoreRequest.verified(request), leaseUntil: Fixture.now, storedAt: Fixture.now)
        let holding = Holding(
            key: .numbered(0), chunk: ref.id, size: terms.size, storedSize: 0,
            sealedTerms: RowTerms.seal(terms, of: ref.id, by: node), groupTag: nil, leaseUntil: Fixture.now,
            storedAt: Fixture.now, place: BlobPlace(.numbered(5), at: 8192))
        var file = VectorFile()
        file.note("an instalment with the same store request twice; a manifest root of depth 1, and a node")
        file.put("instalment", Instalment([request, request]).encoded)
        file.put("manifest_root", ManifestRoot(parts: [[ref]], depth: 1).encoded)
        file.put("manifest_node", ManifestNode([[ref], [ref, ref]]).encoded)
        file.note("the entries of a pack's table at the node 20 … 3f, before they are sealed")
        file.put("pack_table", PackTable([holding]).encoded)
        file.note(
            "a renewal of two chunks with the proof of the first; the pieces of 00 … 63 with \"2 of 3\", and their page"
        )
        let (keys, ids) = (try Fixture.owner(), [ChunkID.numbered(1), .numbered(2)])
        let wanted = Neighbours(.renew(lease: .seconds(5000), guardFor: .seconds(4000)), chunks: ids)
        let context = RequestContext(
            node: node.id, returnAddress: ReturnAddress("inbox"), nonce: [UInt8](repeating: 0, count: 16),
            issued: Fixture.now,
            expires: Fixture.now.advanced(by: .seconds(300)))
        let renewal = OwnershipRequest(.neighbours(wanted), context: context, chunks: [ids[0]])
        file.put("neighbour_request", try renewal.signed(with: keys.ownership.keys, entropy: SeededEntropy(seed: 1)))
        let cutter = PieceCutter(try #require(PieceCounts("2 of 3")), contentKey: ref.contentKey, size: 100)
        let pieces = cutter.cut(Array(0..<100), into: [0, 1, 2], proofs: keys.ownership.proofs)
        var page = RepairPage(256, [])
        for piece in pieces {
            let claim = try keys.ownership.keys(of: piece.id)
            let permit = try RepairPermit(
                piece.id, size: piece.bytes.count, copies: 1, retrievalKey: claim.publicPoint, ownership: claim,
                token: RepairTokenID(Bytes32()), entropy: SeededEntropy(seed: 1))
            var entry = RepairPage.Entry(permit, holders: [node.id])
            entry.recipe = PieceRecipe(of: cutter, number: piece.number, tags: Array(piece.bytes.suffix(8)))
            page.entries.append(entry)
            file.put("piece_\(piece.number)", piece.bytes)
        }
        var writer = WireWriter()
        page.write(to: &writer)
        page.writeRecipes(to: &writer)
        file.put("page_with_recipes", writer.bytes)
        try file.check("packs.txt")
    }

    @Test func custody() throws {
        var file = VectorFile()
        file.note("an entry of each kind; the hash of the last one as a leaf; the log with all of them")
        var log = CustodyLog()
        // The file is released and never changes. `versions.txt` has the kinds that came later.
        let entries = CustodyEntryTests.entries.filter { $0.kind.rawValue < 28 }
        for entry in entries {
            let leaf = CustodyLeaf(index: log.size, entry)
            file.put("entry_\(log.size)", leaf.bytes)
            _ = log.append(leaf)
            if log.size == UInt64(entries.count) { file.put("leaf_hash", leaf.hash.bytes) }
        }
        file.put("root", log.root.bytes)
        file.put("log", log.encoded)
        try file.check("custody.txt")
    }
}
