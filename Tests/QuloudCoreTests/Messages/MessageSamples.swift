import QuloudCrypto
import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore

/// One message of each kind, and how its receiver checks it.
struct MessageSample: Sendable, CustomTestStringConvertible {
    let name: String
    let bytes: [UInt8]
    /// True when the bytes are taken for what was sent; throws when they are refused.
    let isTakenAsSent: @Sendable ([UInt8]) throws -> Bool
    var testDescription: String { name }

    static func all() throws -> [MessageSample] {
        try ownership() + [
            storeRequest(), receiptEnvelope(), proofRequest(), proofResponse(), standingResponse(),
            announcement(), outcome(), head(), headHeld(), presence(), witnessRequest(), witnessResponse(),
        ] + openRequests()
    }

    static func storeRequest() throws -> MessageSample {
        let keys = try Fixture.owner()
        let request = try Fixture.storeRequest(keys)
        let bytes = try request.signed(with: keys.ownership.keys(of: request.chunk), entropy: FixedEntropy())
        return MessageSample(name: "store_request", bytes: bytes) { try StoreRequest.verified($0) == request }
    }

    static func directStoreRequest() throws -> MessageSample {
        let keys = try Fixture.owner()
        let request = try Fixture.storeRequest(keys, for: Fixture.node().id, excluded: [])
        let bytes = try request.signed(with: keys.ownership.keys(of: request.chunk), entropy: FixedEntropy())
        return MessageSample(name: "store_request_to_one_node", bytes: bytes) {
            try StoreRequest.verified($0) == request
        }
    }

    static func receiptEnvelope() throws -> MessageSample {
        let node = try Fixture.node()
        let mailbox = try Fixture.owner().mailbox(number: 9)
        let receipts = try [Fixture.chunk, Fixture.otherChunk].map {
            try Fixture.receipt(node, chunk: $0).signed(by: node.identity)
        }
        let bytes = try ReceiptEnvelope.seal(receipts, to: MailboxID(mailbox.publicKey))
        return MessageSample(name: "store_acks", bytes: bytes) { bytes in
            let opened = try ReceiptEnvelope.open(bytes, with: mailbox)
            return opened.forged == 0 && opened.genuine == receipts
        }
    }

    static func ownership() throws -> [MessageSample] {
        let keys = try Fixture.owner()
        let node = try Fixture.node().id
        let chunks = [Fixture.chunk, Fixture.otherChunk]
        let all: [(OwnershipRequest.Terms, NodeID?)] = [
            (.retrieve, node), (.locate(answerTo: .numbered(8)), nil),
            (.renew(lease: .seconds(5000), guardFor: .seconds(4000)), node),
            (.release, node), (.commit(winners: [.numbered(1), .numbered(2)], of: .numbered(9)), node),
            (.keepHead(try headPut(Fixture.context(for: node), chunks)), node),
        ]
        return try all.map { terms, node in
            let chunks = Array(chunks.prefix(terms.kind.chunksMax))
            let request = OwnershipRequest(terms, context: Fixture.context(for: node), chunks: chunks)
            let byRetrieval = request.kind == .retrieveRequest || request.kind == .locateRequest
            let claims = try chunks.map {
                byRetrieval ? try keys.own.retrievalKeys(of: $0) : try keys.ownership.keys(of: $0)
            }
            let bytes = try request.signed(
                with: { (chunk) throws(CryptoError) in
                    byRetrieval ? try keys.own.retrievalKeys(of: chunk) : try keys.ownership.keys(of: chunk)
                }, entropy: FixedEntropy())
            return MessageSample(name: "\(request.kind)", bytes: bytes) { bytes in
                let (parsed, proofs) = try OwnershipRequest.parse(bytes, as: request.kind)
                let holds = parsed.chunks.indices.allSatisfy { index in
                    index < claims.count
                        && proofs.holds(at: index, chunk: parsed.chunks[index], key: claims[index].publicPoint)
                }
                if case .keepHead(let put) = parsed.terms { _ = try put.verified(in: parsed) }
                return parsed == request && holds
            }
        }
    }

    private static func headPut(_ context: RequestContext, _ chunks: [ChunkID]) throws -> HeadPut {
        HeadPut.signed(
            try head().bytes, replacing: SHA256.hash([3]), context: context, chunks: chunks,
            by: try Fixture.owner().head)
    }

    static func proofRequest() throws -> MessageSample {
        let keys = try Fixture.owner()
        let node = try Fixture.node()
        let request = ProofRequest(
            context: Fixture.context(for: node.id), seed: Bytes32([UInt8](repeating: 9, count: 32)) ?? Bytes32(),
            chunks: [Fixture.chunk, Fixture.otherChunk])
        let pairwise = try request.chunks.map {
            try node.pairwiseKey(ownershipKey: keys.ownership.keys(of: $0).publicPoint, chunk: $0)
        }
        let bytes = request.tagged { $0 == Fixture.chunk ? pairwise[0] : pairwise[1] }
        return MessageSample(name: "proof_of_storage_request", bytes: bytes) { bytes in
            let (parsed, tags) = try ProofRequest.parse(bytes)
            let holds = parsed.chunks.indices.allSatisfy { index in
                index < 2 && tags.holds(at: index, chunk: parsed.chunks[index], key: pairwise[index])
            }
            return parsed == request && holds
        }
    }

    static func proofResponse() throws -> MessageSample {
        let node = try Fixture.node()
        let proof = Bytes32([UInt8](repeating: 0xC3, count: 32)) ?? Bytes32()
        let response = ProofResponse(
            node: node.id, time: Fixture.now,
            answers: [
                .proof(proof, Standing(leaseUntil: Fixture.lease)), .unknown, .damaged, .busy,
                .proof(proof, Fixture.trashed),
            ])
        let hash = SHA256.hash([1])
        let bytes = response.signed(by: node.identity, request: hash)
        return MessageSample(name: "proof_of_storage_response", bytes: bytes) {
            try ProofResponse.verified($0, from: node.id, request: hash, count: 5) == response
        }
    }

    static func standingResponse() throws -> MessageSample {
        let node = try Fixture.node()
        let answers: [StandingAnswer] = [
            .done(Standing(leaseUntil: Fixture.lease)), .refused, .damaged, .done(Fixture.trashed),
        ]
        let response = StandingResponse(node: node.id, time: Fixture.now, answers: answers)
        let hash = SHA256.hash([1])
        let bytes = response.signed(by: node.identity, request: hash)
        return MessageSample(name: "standing_response", bytes: bytes) {
            try StandingResponse.verified($0, from: node.id, request: hash, count: 4) == response
        }
    }

    static func announcement() throws -> MessageSample {
        let node = try Fixture.node()
        let announcement = Announcement(
            node: node.id, time: Fixture.now, agreementKey: node.agreementKey, version: "1.0", label: "rack 1",
            capacityBytes: 1 << 40, freeBytes: 1 << 39, uptime: .seconds(77),
            notice: LeaveNotice(by: Fixture.now.advanced(by: .seconds(86_400)), bytes: 5000))
        let hash = SHA256.hash([1])
        let bytes = announcement.signed(by: node.identity, request: hash)
        return MessageSample(name: "announce", bytes: bytes) {
            try Announcement.verified($0, request: hash) == announcement
        }
    }

    static func outcome() throws -> MessageSample {
        let node = try Fixture.node()
        let outcome = Outcome(node: node.id, time: Fixture.now, codes: [.done, .refused, .damaged, .busy])
        let hash = SHA256.hash([1])
        let bytes = outcome.signed(by: node.identity, request: hash)
        return MessageSample(name: "outcome", bytes: bytes) {
            try Outcome.verified($0, from: node.id, request: hash) == outcome
        }
    }

    static func headHeld() throws -> MessageSample {
        let node = try Fixture.node()
        let held = HeadHeld(node: node.id, time: Fixture.now, head: try head().bytes)
        let hash = SHA256.hash([1])
        let bytes = held.signed(by: node.identity, request: hash)
        return MessageSample(name: "headHeld", bytes: bytes) {
            try HeadHeld.verified($0, from: node.id, request: hash) == held
        }
    }

    /// A checkpoint of the owner over five entries, and the proof that it extends one over three.
    private static func checkpoint() throws -> (note: SignedNote, proof: [Bytes32]) {
        let owner = try Fixture.owner()
        let tree = MerkleTree((0..<5).map { MerkleHash.leaf([UInt8($0)]) })
        return (
            Checkpoint(of: owner.headKey, size: tree.size, root: tree.root).signed(by: owner.head),
            tree.consistencyProof(from: 3) ?? []
        )
    }

    static func witnessRequest() throws -> MessageSample {
        let (note, proof) = try checkpoint()
        let request = WitnessRequest(
            context: Fixture.context(for: try Fixture.node().id), owner: try Fixture.owner().headKey,
            note: note.encoded,
            from: 3, proof: proof)
        return MessageSample(name: "witness_request", bytes: request.signed(by: try Fixture.owner().head)) {
            try WitnessRequest.verified($0) == request
        }
    }

    static func witnessResponse() throws -> MessageSample {
        let node = try Fixture.node()
        var (note, _) = try checkpoint()
        let refused = note.encoded
        let keys = try node.witness(named: SHA256.hash([3]))
        note.add(Cosignature.sign(note, at: Fixture.now, as: Cosignature.name(of: node.id), with: keys))
        let response = WitnessResponse(
            node: node.id, time: Fixture.now, key: keys.publicKey, latest: note.encoded, refused: refused)
        let hash = SHA256.hash([1])
        let bytes = response.signed(by: node.identity, request: hash)
        return MessageSample(name: "witness_response", bytes: bytes) {
            try WitnessResponse.verified($0, from: node.id, request: hash) == response
        }
    }

    static func presence() throws -> MessageSample {
        let node = try Fixture.node()
        let claim = PresenceClaim(node: node.id, incarnation: SHA256.hash([3]), since: Fixture.now)
        let hash = SHA256.hash([1])
        let bytes = claim.signed(by: node.identity, request: hash)
        return MessageSample(name: "presence", bytes: bytes) {
            try PresenceClaim.verified($0, from: node.id, request: hash) == claim
        }
    }

    static func head() throws -> MessageSample {
        let keys = try Fixture.owner()
        let head = CatalogHead(
            key: keys.headKey, sequence: 12, previous: SHA256.hash([2]), issued: Fixture.now,
            sealedContent: testBytes(150))
        let bytes = head.signed(by: keys.head)
        return MessageSample(name: "catalog head", bytes: bytes) { try CatalogHead.verified($0) == head }
    }

    static func openRequests() throws -> [MessageSample] {
        let node = try Fixture.node().id
        let all: [(MessageKind, NodeID?, [UInt8])] = [
            (.announceRequest, nil, []), (.headGet, nil, testBytes(32)), (.presenceRequest, node, testBytes(32)),
        ]
        return all.map { kind, node, body in
            let request = OpenRequest(kind, context: Fixture.context(for: node), body: body)
            return MessageSample(name: "\(kind)", bytes: request.encoded) {
                try OpenRequest.parse($0, as: kind) == request
            }
        }
    }
}
