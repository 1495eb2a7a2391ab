import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// Asks holders in an owner's place, by a card that it gave. Nothing is recorded, and nobody is judged: whoever asks tells the owner.
package struct CardAudit: Sendable {
    /// What became of the copies at one node.
    package struct Outcome: Sendable, Equatable {
        package var proved = 0
        /// The node says so itself, or its proof is wrong.
        package var lost: [ChunkID] = []
        /// No answer, or none yet.
        package var open = 0
        /// The open copies were not asked for: the broker is away, and the node has no link.
        package var isUnasked = false
        /// It has let a question go by, and is asked nothing more.
        fileprivate var isSilent = false
    }

    private let file: AuditCardFile
    /// Of the node that asks.
    private let context: OwnerContext

    package init(_ file: AuditCardFile, by context: OwnerContext) { (self.file, self.context) = (file, context) }

    private struct Copy: Sendable {
        let chunk: AuditCard.Chunk
        let key: [UInt8]
        var part: ProofSums.Part { chunk.part }
    }

    /// - Throws: `WireError` if the file is no token.
    package func run() async throws -> [NodeID: Outcome] {
        var outcomes: [NodeID: Outcome] = [:]
        try await file.read { card, chunks in
            var places: [NodeID: [Copy]] = [:]
            for chunk in chunks {
                for copy in chunk.copies { places[copy.node, default: []].append(Copy(chunk: chunk, key: copy.key)) }
            }
            let asked = try await Array(places).concurrently { [outcomes] node, copies in
                (node, try await ask(node, for: copies, of: card, after: outcomes[node, default: Outcome()]))
            }
            outcomes.merge(asked) { $1 }
        }
        return outcomes
    }

    /// Batch by batch.
    private func ask(_ node: NodeID, for copies: [Copy], of card: AuditCard, after earlier: Outcome) async throws
        -> Outcome
    {
        let outcome = Latest(earlier)
        var left = ProofRun.Unanswered(chunks: copies.map(\.part.id), isUnasked: earlier.isUnasked)
        if !earlier.isSilent {
            let challenges = challenges(to: node, for: copies, of: card)
            left = try await ProofRun(context: context, isPatient: true).run(challenges) { response in
                outcome.update { $0.count(response.verdicts) }
            }
        }
        var result = outcome.value
        result.open += left.chunks.count
        (result.isSilent, result.isUnasked) = (!left.chunks.isEmpty, left.isUnasked)
        return result
    }

    private func challenges(to node: NodeID, for copies: [Copy], of card: AuditCard) -> [Challenge] {
        let epochs = Dictionary(grouping: copies, by: \.chunk.epoch).sorted { $0.key < $1.key }
        let bytesMax = context.proofBytes(at: node)
        return epochs.flatMap { ProofPace.batches(of: $0.value, bytesMax: bytesMax, size: \.part.sealedSize) }.map {
            batch in
            let chunks = batch.map { Challenge.Chunk(id: $0.part.id, sealedSize: $0.part.sealedSize, key: $0.key) }
            let parts = Dictionary(batch.map { ($0.part.id, $0.part) }, uniquingKeysWith: { $1 })
            return Challenge(node: node, chunks: chunks, check: .sums(card.factors(of: batch[0].chunk), parts))
        }
    }
}

extension CardAudit.Outcome {
    fileprivate mutating func count(_ verdicts: [Challenge.Verdict]) {
        for verdict in verdicts {
            switch verdict.evidence {
            case .proof: proved += 1
            case .excuse: open += 1
            case .wrongProof, .denial, .damage: lost.append(verdict.chunk.id)
            }
        }
    }
}
