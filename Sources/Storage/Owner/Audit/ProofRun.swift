import QuloudCore

/// Puts challenges to one holder, and narrows down the aggregate proofs that fail. It asks one at a time, because a
/// hard disk reads two at once at a fraction of the speed.
struct ProofRun: Sendable {
    /// The chunks for which no response came.
    struct Unanswered: Sendable {
        var chunks: [ChunkID] = []
        /// The holder could not be asked, so this says nothing about it.
        var isUnasked = false
    }

    let context: OwnerContext
    /// Waits as long as a holder may read.
    var isPatient = false
    /// After so many challenges in a row without a response, the others are not sent.
    var missesMax = 1
    var bisectionTime = Bisection<Challenge.Chunk>.timeMax
    /// Replaces an aggregate challenge that failed, before anything is bisected. Per-chunk proofs find the bad chunks
    /// in one request, and do not depend on the tags.
    var recheck: (@Sendable (Challenge) async throws -> [Challenge])?

    /// Every chunk gets one verdict, or is returned.
    /// - Parameter take: gets the responses that are evidence.
    func run(
        _ challenges: [Challenge], take: @Sendable (Challenge.Response) async throws -> Void
    ) async throws -> Unanswered {
        var (unanswered, misses) = (Unanswered(), 0)
        for challenge in challenges {
            let isAsked = misses < missesMax && !unanswered.isUnasked
            let left = isAsked ? try await settle(challenge, take) : Unanswered(chunks: challenge.chunks.map(\.id))
            misses = left.chunks.isEmpty ? 0 : misses + 1
            unanswered.chunks += left.chunks
            unanswered.isUnasked = unanswered.isUnasked || left.isUnasked
        }
        return unanswered
    }

    private func settle(
        _ challenge: Challenge, _ take: @Sendable (Challenge.Response) async throws -> Void
    ) async throws -> Unanswered {
        var bisection = Bisection(challenge.chunks, within: bisectionTime)
        while let chunks = bisection.next {
            try Task.checkCancellation()
            let part = Challenge(node: challenge.node, chunks: chunks, check: challenge.check)
            let asked = try await unlessOutOfReach { try await part.ask(by: context, isPatient: isPatient) }
            guard let response = asked ?? nil else {
                return Unanswered(chunks: bisection.open.map(\.id), isUnasked: asked == nil)
            }
            if !response.holds, let recheck {
                var second = self
                second.recheck = nil
                return try await second.run(try await recheck(part), take: take)
            }
            if bisection.note(holds: response.holds, after: response.took) == .settled { try await take(response) }
        }
        // A holder that draws out the search has not proved the rest, and loses it after the grace period.
        let abandoned = bisection.open.map { Challenge.Verdict(chunk: $0, evidence: .excuse) }
        if !abandoned.isEmpty { try await take(Challenge.Response(verdicts: abandoned, isAggregate: true)) }
        return Unanswered()
    }
}
