import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// Answers storage challenges: reads every byte of every chunk asked for, in the order of the disk.
struct ProveStorage: Sendable {
    let context: HolderContext

    /// Nobody waits longer for an answer: what is not read by then is not read for it.
    private static let readingMax: Duration = .seconds(120)

    init(_ context: HolderContext) { self.context = context }

    func answer(_ question: Question) async throws -> [UInt8]? {
        let (request, tags) = try ProofRequest.parse(question.request)
        try context.router.requireFresh(request.context, in: question)
        guard !context.ignoresChallenges() else { return nil }
        let absent: ProofAnswer = context.mayLackRows ? .busy : .unknown
        let claims = try await claims(request, tags)
        let start = context.time.uptime
        var answers = [ProofAnswer](repeating: absent, count: claims.count)
        var sums = request.wantsSums ? ProofSums() : nil
        let held = claims.enumerated().compactMap { position, claim in claim.map { (position, $0) } }
        var read: [BlobPlace] = []
        var waiting = held.sorted { $0.1.holding.place < $1.1.holding.place }[...]
        var bytes = await self.read(waiting.first?.1, since: start)
        while let (position, claim) = waiting.popFirst() {
            // The disk works while the processor does. Only one read at a time keeps them in the disk's order.
            let following = waiting.first?.1
            async let next = self.read(following, since: start)
            answers[position] = prove(claim, from: bytes, request, &sums)
            if answers[position] != .busy { read.append(claim.holding.place) }
            bytes = await next
        }
        // Without the note, the scrub reads them once more.
        try? await context.proofReads.note(read, in: context.index, at: context.time.now)
        return ProofResponse(node: context.keys.id, time: context.time.now, answers: answers, sums: sums).signed(
            by: context.keys.identity, request: SHA256.hash(question.request))
    }

    private typealias Claim = ProvedClaim<[UInt8]>

    private func claims(_ request: ProofRequest, _ tags: ProofRequest.Tags) async throws -> [Claim?] {
        try await context.claims(on: request.chunks, in: request.context) { index, chunk, terms -> [UInt8]? in
            guard let key = try? context.keys.pairwiseKey(ownershipKey: terms.ownershipKey, chunk: chunk) else {
                return nil
            }
            return tags.holds(at: index, chunk: chunk, key: key) ? key : nil
        }
    }

    private func read(_ claim: Claim?, since start: Duration) async -> HeldBytes {
        guard let claim, context.time.uptime - start <= Self.readingMax else { return .unreadable }
        return await context.readToProve(claim.holding, claim.terms)
    }

    private func prove(
        _ claim: Claim, from bytes: HeldBytes, _ request: ProofRequest, _ sums: inout ProofSums?
    ) -> ProofAnswer {
        switch bytes {
        case .damaged: return .damaged
        case .missing: return .missing
        case .unreadable: return .busy
        case .sealed(let sealed):
            let (chunk, node, standing) = (claim.holding.chunk, context.keys.id, Standing(of: claim.holding))
            if sums != nil {
                let isSealed = sealed.withUnsafeBytes { sums?.add($0, chunk, seed: request.seed, node: node) } ?? false
                return isSealed ? .proof(Bytes32(), standing) : .busy
            }
            let digest = StorageProof.digest(seed: request.seed, chunk: claim.holding.chunk, sealed: sealed)
            return .proof(
                StorageProof.answer(
                    key: claim.key, chunk: claim.holding.chunk, node: context.keys.id, seed: request.seed,
                    expires: request.context.expires, digest: digest), Standing(of: claim.holding))
        }
    }
}
