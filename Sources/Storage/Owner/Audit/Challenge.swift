import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// One request to one holder for proofs of many chunks, with all that it takes to check the response.
struct Challenge: Sendable {
    struct Chunk: Sendable {
        let id: ChunkID
        let sealedSize: Int
        /// What the owner and this holder share for the chunk.
        let key: [UInt8]
    }

    enum Check: Sendable {
        /// An aggregate proof, which is checked without any of the data. Each request has a new seed.
        case sums(ProofFactors, [ChunkID: ProofSums.Part])
        /// A proof of each chunk, which is checked against `D` of its reference copy under this seed.
        case digests([ChunkID: Bytes32], seed: Bytes32)
    }

    /// What a holder has given away about one chunk.
    struct Verdict: Sendable {
        let chunk: Chunk
        let evidence: LossRule.Evidence
        /// nil unless the chunk was proved.
        var standing: Standing?

        var wasRead: Bool { evidence == .proof || evidence == .wrongProof }
        var isTrashed: Bool { standing?.trashedUntil != nil }
    }

    struct Response: Sendable {
        let verdicts: [Verdict]
        /// False for a wrong aggregate proof. Its verdicts are evidence only if there is just one.
        var holds = true
        let isAggregate: Bool
        var took = Duration.zero
    }

    let node: NodeID
    let chunks: [Chunk]
    let check: Check

    var isAggregate: Bool { if case .sums = check { true } else { false } }

    /// nil if the holder does not respond.
    /// - Parameter isPatient: waits as long as a holder may read.
    func ask(by context: OwnerContext, isPatient: Bool) async throws -> Response? {
        let (pace, start) = (context.destinations[node].paces.proof, context.time.uptime)
        let bytes = chunks.reduce(0) { $0 + $1.sealedSize }
        let usual = ProofPace.usualTimeout(forReading: bytes)
        // Its rate limit may still be paying for the last chunk of the challenge before.
        let learnt = pace.speed == nil ? .zero : pace.allowance(for: bytes + Limits.sealedChunkSizeMax)
        let timeout = isPatient ? ProofPace.longTimeout : min(usual + learnt, ProofPace.longTimeout)
        guard var response = try await send(by: context, timeout: timeout) else { return nil }
        response.took = context.time.uptime - start
        let read = response.verdicts.filter(\.wasRead).reduce(0) { $0 + $1.chunk.sealedSize }
        if let time = ProofPace.sampleTime(of: read, took: response.took, usualTimeout: usual, speed: pace.speed) {
            context.destinations.measure(node) { paces in
                let passage = paces.proof.begin(read, now: start)
                paces.proof.end(passage, now: start + time)
            }
        }
        return response
    }

    private func send(by context: OwnerContext, timeout: Duration) async throws -> Response? {
        let seed = if case .digests(_, let seed) = check { seed } else { context.entropy.bytes32() }
        let keys = Dictionary(chunks.map { ($0.id, $0.key) }, uniquingKeysWith: { $1 })
        let expires = Latest(Timestamp(milliseconds: 0))
        let response = try await context.peers.answer(from: node, .prove, timeout: timeout) { head in
            expires.set(head.expires)
            let request = ProofRequest(context: head, seed: seed, chunks: chunks.map(\.id), wantsSums: isAggregate)
            return request.tagged { keys[$0, default: []] }
        } accept: {
            try? ProofResponse.verified(Array($0), from: node, request: $1, count: chunks.count, withSums: isAggregate)
        }
        guard let response else { return nil }
        let holds = holds(response, seed: seed)
        let verdicts = zip(chunks, response.answers).map { chunk, answer in
            verdict(on: chunk, answer, sumsHold: holds, expires: expires.value)
        }
        return Response(verdicts: verdicts, holds: holds, isAggregate: isAggregate)
    }

    /// Whether the sums, if any were asked for, are those of the chunks that the holder says it has.
    private func holds(_ response: ProofResponse, seed: Bytes32) -> Bool {
        guard case .sums(let factors, let parts) = check else { return true }
        let claimed = zip(chunks, response.answers).compactMap { chunk, answer in
            if case .proof = answer { parts[chunk.id] } else { nil }
        }
        return factors.hold(response.sums ?? ProofSums(), of: claimed, seed: seed, node: node)
    }

    private func verdict(on chunk: Chunk, _ answer: ProofAnswer, sumsHold: Bool, expires: Timestamp) -> Verdict {
        switch answer {
        case .busy: return Verdict(chunk: chunk, evidence: .excuse)
        case .unknown, .missing: return Verdict(chunk: chunk, evidence: .denial)
        case .damaged: return Verdict(chunk: chunk, evidence: .damage)
        case .proof(let proof, let standing):
            let isRight = sumsHold && matches(proof, of: chunk, expires: expires)
            return Verdict(chunk: chunk, evidence: isRight ? .proof : .wrongProof, standing: isRight ? standing : nil)
        }
    }

    private func matches(_ proof: Bytes32, of chunk: Chunk, expires: Timestamp) -> Bool {
        guard case .digests(let digests, let seed) = check else { return true }
        guard let digest = digests[chunk.id] else { return false }
        let expected = StorageProof.answer(
            key: chunk.key, chunk: chunk.id, node: node, seed: seed, expires: expires, digest: digest)
        return proof.constantTimeEquals(expected)
    }
}
