import QuloudCrypto

/// A challenge for many chunks at one node: `proof_of_storage_request` for a proof of each, or `sums_request` for sums over all of them.
package struct ProofRequest: Sendable, Equatable {
    package let wantsSums: Bool
    package let context: RequestContext
    package let seed: Bytes32
    package let chunks: [ChunkID]

    package init(context: RequestContext, seed: Bytes32, chunks: [ChunkID], wantsSums: Bool = false) {
        self.wantsSums = wantsSums
        self.context = context
        self.seed = seed
        self.chunks = chunks
    }

    private static func kind(wantsSums: Bool) -> MessageKind { wantsSums ? .sumsRequest : .proofOfStorageRequest }

    private func untagged() -> WireWriter {
        let kind = Self.kind(wantsSums: wantsSums)
        var writer = WireWriter(kind, capacity: 256 + chunks.count * 48)
        context.write(to: &writer)
        writer.put(seed)
        writer.put(chunks.count, as: UInt16.self, atMost: kind.chunksMax)
        for chunk in chunks { writer.put(chunk) }
        return writer
    }

    /// The message, with a tag for each chunk made by its pairwise key. Empty if it exceeds a limit.
    package func tagged(with keys: (ChunkID) -> [UInt8]) -> [UInt8] {
        var writer = untagged()
        let hash = SHA256.hash(writer.bytes)
        for chunk in chunks {
            writer.put(raw: StorageProof.tag(key: keys(chunk), chunk: chunk, requestHash: hash))
        }
        return writer.bytes
    }

    package struct Tags: Sendable {
        fileprivate let hash: Bytes32
        fileprivate let tags: [[UInt8]]

        package func holds(at index: Int, chunk: ChunkID, key: [UInt8]) -> Bool {
            guard tags.indices.contains(index) else { return false }
            let expected = StorageProof.tag(key: key, chunk: chunk, requestHash: hash)
            return SecretBytes(copying: expected).constantTimeEquals(tags[index])
        }
    }

    package static func parse(_ bytes: [UInt8]) throws(MessageError) -> (request: ProofRequest, tags: Tags) {
        do {
            let wantsSums = (try? WireReader(bytes, expecting: .sumsRequest)) != nil
            let kind = kind(wantsSums: wantsSums)
            var reader = try WireReader(bytes, expecting: kind)
            let context = try RequestContext(from: &reader)
            let seed = try reader.bytes32()
            let count = Int(try reader.integer(UInt16.self))
            guard (1...kind.chunksMax).contains(count) else { throw MessageError.oversized }
            var chunks: [ChunkID] = []
            for _ in 0..<count { chunks.append(try reader.id()) }
            // One chunk named a thousand times would cost a thousand reads or proofs.
            guard Set(chunks).count == count else { throw MessageError.malformed }
            let hash = SHA256.hash(Array(bytes[..<reader.position]))
            var tags: [[UInt8]] = []
            for _ in 0..<count { tags.append(try reader.raw(StorageProof.tagCount)) }
            try reader.finish()
            return (
                ProofRequest(context: context, seed: seed, chunks: chunks, wantsSums: wantsSums),
                Tags(hash: hash, tags: tags)
            )
        } catch { throw MessageError(error) }
    }
}

/// What a node says of one challenged chunk.
package enum ProofAnswer: Sendable, Equatable {
    /// With the chunk's standing: whoever proves it out of the trash says so.
    case proof(Bytes32, Standing)
    /// Not held for this owner.
    case unknown
    /// Held once, but the copy is damaged.
    case damaged
    /// Held once, but the copy is gone from the disk.
    case missing
    /// Could not be read just now; nothing is said about the chunk.
    case busy
}

/// `proof_of_storage_response` or `sums_response`: the answers in the order of the request, signed by the node.
package struct ProofResponse: Sendable, Equatable {
    package static let domain = "quloud/v1/proof_of_storage_response"
    package static let sumsDomain = "quloud/v1/sums_response"

    package let node: NodeID
    /// The node's clock as it answered.
    package let time: Timestamp
    package let answers: [ProofAnswer]
    /// Over all chunks that are answered with a proof; these have none of their own then.
    package let sums: ProofSums?

    package init(node: NodeID, time: Timestamp, answers: [ProofAnswer], sums: ProofSums? = nil) {
        self.sums = sums
        self.node = node
        self.time = time
        self.answers = answers
    }

    /// `request` is the hash of the whole request message that this answers.
    package func signed(by identity: Ed25519.KeyPair, request: Bytes32) -> [UInt8] {
        var writer = WireWriter(
            sums == nil ? .proofOfStorageResponse : .sumsResponse,
            capacity: 128 + answers.count * 49 + (sums?.sums.count ?? 0) * 8)
        writer.put(node)
        writer.put(time)
        writer.put(answers.count, as: UInt16.self)
        for answer in answers {
            switch answer {
            case .proof(let proof, let standing):
                writer.put(UInt8(0))
                if sums == nil { writer.put(proof) }
                standing.write(to: &writer)
            case .unknown: writer.put(UInt8(1))
            case .damaged: writer.put(UInt8(2))
            case .missing: writer.put(UInt8(4))
            case .busy: writer.put(UInt8(3))
            }
        }
        if let sums {
            sums.write(to: &writer)
        }
        let domain = sums == nil ? Self.domain : Self.sumsDomain
        return SignedAnswer.signed(writer.bytes, domain: domain, request: request, by: identity)
    }

    package static func verified(
        _ bytes: [UInt8], from node: NodeID, request: Bytes32, count: Int, withSums: Bool = false
    ) throws(MessageError) -> ProofResponse {
        do {
            var reader = try WireReader(bytes, expecting: withSums ? .sumsResponse : .proofOfStorageResponse)
            guard try reader.id(NodeID.self) == node else { throw MessageError.misdirected }
            let time = try reader.timestamp()
            guard Int(try reader.integer(UInt16.self)) == count else { throw MessageError.malformed }
            var answers: [ProofAnswer] = []
            for _ in 0..<count {
                switch try reader.integer(UInt8.self) {
                case 0:
                    answers.append(
                        .proof(withSums ? Bytes32() : try reader.bytes32(), try Standing(from: &reader)))
                case 1: answers.append(.unknown)
                case 2: answers.append(.damaged)
                case 4: answers.append(.missing)
                case 3: answers.append(.busy)
                default: throw MessageError.malformed
                }
            }
            let sums = withSums ? try ProofSums(from: &reader) : nil
            let domain = withSums ? sumsDomain : domain
            try SignedAnswer.finish(&reader, of: bytes, domain: domain, request: request, by: node)
            return ProofResponse(node: node, time: time, answers: answers, sums: sums)
        } catch { throw MessageError(error) }
    }
}

extension ProofSums {
    package func write(to writer: inout WireWriter) { for sum in sums + [tag] { writer.put(sum) } }

    package init(from reader: inout WireReader) throws(WireError) {
        var numbers: [UInt64] = []
        for _ in 0...BlockSums.width {
            let number = try reader.integer(UInt64.self)
            guard number < BlockSums.modulus else { throw .outOfRange("a sum") }
            numbers.append(number)
        }
        self.init(sums: Array(numbers.dropLast()), tag: numbers[BlockSums.width])
    }
}
