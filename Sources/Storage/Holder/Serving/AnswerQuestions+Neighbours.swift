import QuloudCore
import QuloudCrypto

/// Locating and renewing many chunks with a few proofs.
extension AnswerQuestions {
    func isOfNeighbours(_ question: Question) -> Bool {
        (try? WireReader(question.request, expecting: .neighbourRequest)) != nil
    }

    func neighbours(_ question: Question) async throws -> [UInt8] {
        let (request, proofs) = try parse(question, .neighbourRequest)
        // The kind of question decides who may send it.
        guard case .neighbours(let wanted) = request.terms, wanted.action.question == question.kind else {
            throw MessageError.malformed
        }
        let anchors = try await claims(request, proofs, by: \.ownershipKey).compactMap(\.?.holding)
        let found = try await holdings(of: wanted.chunks, beside: anchors)
        let answers: [StandingAnswer]
        switch wanted.action {
        case .locate: answers = found.map(standing)
        case .renew(let lease, let guardFor):
            let renewer = try await context.renewer(question.sender)
            answers = try await context.changes.changing(Set(found.compactMap(\.?.key))) {
                try await change(found, by: .renew(lease: lease, guardFor: guardFor), for: renewer)
            }
            context.members.leasesChanged()
        }
        return StandingResponse(node: context.keys.id, time: context.time.now, answers: answers).signed(
            by: context.keys.identity, request: SHA256.hash(question.request))
    }

    private func holdings(of chunks: [ChunkID], beside anchors: [Holding]) async throws -> [Holding?] {
        var found: [ChunkID: Holding] = [:]
        let wanted = Set(chunks)
        for (pack, own) in Dictionary(grouping: anchors, by: \.place.pack).sorted(by: { $0.key < $1.key }) {
            let (keys, uploads) = (Set(own.map(\.key)), Set(own.compactMap(\.upload)))
            for holding in try await context.index.holdings(in: [pack]) where wanted.contains(holding.chunk) {
                guard keys.contains(holding.key) || holding.upload.map(uploads.contains) == true else { continue }
                found[holding.chunk] = holding
            }
        }
        return chunks.map { found[$0] }
    }

    private func standing(_ holding: Holding?) -> StandingAnswer {
        guard let holding, !holding.isOver(at: context.time.now) else { return .refused }
        return holding.state.isWhole ? .done(Standing(of: holding)) : .damaged
    }
}

extension Holding {
    /// Equal for the chunks that one member sent in one run; nil for a row from before format 4.
    fileprivate var upload: [UInt8]? {
        let shared = RowTerms.split(sealedTerms).shared
        return shared.isEmpty ? nil : shared
    }
}
