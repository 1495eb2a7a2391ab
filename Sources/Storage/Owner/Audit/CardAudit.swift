import QuloudCore
import QuloudCrypto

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
    private static let bytesMax = 64 << 20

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
        var outcome = earlier
        guard !outcome.isSilent else {
            outcome.open += copies.count
            return outcome
        }
        var waiting = Dictionary(grouping: copies, by: \.chunk.epoch).values.flatMap(Self.batches)
        while let batch = waiting.popLast() {
            try Task.checkCancellation()
            let question = Self.question(to: node, for: batch, seed: context.entropy.bytes32())
            let start = context.time.uptime
            var response: ProofQuestion.Answer?
            do {
                response = try await question.ask(by: context)
            } catch {
                guard context.isOutOfReach(error, askedAt: start) else { throw error }
                outcome.isUnasked = true
            }
            guard let answer = response, let sums = answer.sums else {
                outcome.open += batch.count + waiting.reduce(0) { $0 + $1.count }
                outcome.isSilent = true
                break
            }
            let proved = batch.filter { answer.isProof(of: $0.part.id) }
            let isRight = card.factors(of: batch[0].chunk).hold(
                sums, of: proved.map(\.part), seed: question.seed, node: node)
            guard isRight || batch.count == 1 else {
                let middle = batch.count / 2
                waiting += [Array(batch[..<middle]), Array(batch[middle...])]
                continue
            }
            for copy in batch {
                switch answer.given[copy.part.id] {
                case .proof where isRight: outcome.proved += 1
                case nil, .busy: outcome.open += 1
                case .proof, .unknown, .damaged, .missing: outcome.lost.append(copy.part.id)
                }
            }
        }
        return outcome
    }

    private static func batches(_ copies: [Copy]) -> [[Copy]] {
        ProofQuestion.batches(of: copies, bytesMax: bytesMax) { $0.part.sealedSize }
    }

    private static func question(to node: NodeID, for copies: [Copy], seed: Bytes32) -> ProofQuestion {
        ProofQuestion(
            node: node, seed: seed, chunks: copies.map(\.part.id),
            keys: Dictionary(copies.map { ($0.part.id, $0.key) }, uniquingKeysWith: { $1 }), wantsSums: true,
            patience: ProofQuestion.longPatience)
    }
}
