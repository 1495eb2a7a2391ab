import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// One question to one node for proofs of many chunks, under a fresh seed: the owner asks so, and whoever has its card.
struct ProofQuestion: Sendable {
    let node: NodeID
    let seed: Bytes32
    let chunks: [ChunkID]
    /// What the owner and this node share, for each chunk.
    let keys: [ChunkID: [UInt8]]
    let wantsSums: Bool
    let patience: Duration

    struct Answer: Sendable {
        let given: [ChunkID: ProofAnswer]
        let sums: ProofSums?
        let expires: Timestamp

        func isProof(of chunk: ChunkID) -> Bool { if case .proof = given[chunk] { true } else { false } }
    }

    /// As long as a node that reads slowly takes for as much as it reads for one question, and says what it did not come to.
    static let longPatience: Duration = .seconds(150)
    /// Long enough for a slow disk to read it all.
    static func patience(forReading bytes: Int) -> Duration {
        min(.seconds(10) + .milliseconds(bytes / 4000), longPatience)
    }

    /// How much one question asks of a node: what it reads in half a minute, if that is known to be less than usual.
    static func batchBytes(at node: NodeID, in context: OwnerContext) -> Int {
        let usual = context.settings.auditBatchBytes
        return context.paces.proving.speed(at: node).map { max(1, Int(min($0 * 30, Double(usual)))) } ?? usual
    }

    /// Splits chunks into as many questions as it takes. A batch ends with the chunk that brings it to `bytesMax`.
    static func batches<Chunk>(of chunks: [Chunk], bytesMax: Int, size: (Chunk) -> Int) -> [[Chunk]] {
        let chunksMax = MessageKind.sumsRequest.chunksMax
        var batches: [[Chunk]] = []
        var bytes = 0
        for chunk in chunks {
            if batches.isEmpty || bytes >= bytesMax || batches[batches.count - 1].count >= chunksMax {
                batches.append([])
                bytes = 0
            }
            batches[batches.count - 1].append(chunk)
            bytes += size(chunk)
        }
        return batches
    }

    /// `nil` when the node does not answer.
    func ask(by context: OwnerContext) async throws -> Answer? {
        let expires = Latest(Timestamp(milliseconds: 0))
        let response = try await context.peers.answer(from: node, .prove, timeout: patience) { head in
            expires.set(head.expires)
            let request = ProofRequest(context: head, seed: seed, chunks: chunks, wantsSums: wantsSums)
            return request.tagged { keys[$0, default: []] }
        } accept: {
            try? ProofResponse.verified(Array($0), from: node, request: $1, count: chunks.count, withSums: wantsSums)
        }
        guard let response else { return nil }
        let given = Dictionary(zip(chunks, response.answers), uniquingKeysWith: { first, _ in first })
        return Answer(given: given, sums: response.sums, expires: expires.value)
    }
}
