import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// Keeps the newest catalog head of each owner that has a chunk here, and hands it to whoever asks: it is sealed and signed,
/// and tells a stranger no more than how often it changed.
///
/// Heads that others took the place of are remembered for a while: whoever takes over an owner's machine can sign new ones.
///
/// A head lives as long as one of the chunks that it was put with: a chunk speaks for one head, so heads cost as much room as
/// chunks, and nobody can take all places with heads that are made up.
struct KeepHeads: Sendable {
    let context: HolderContext

    init(_ context: HolderContext) { self.context = context }

    /// Answers a `head_get`.
    func answer(_ question: Question) async throws -> [UInt8]? {
        let request = try OpenRequest.parse(question.request, as: .headGet)
        try context.router.requireFresh(request.context, in: question)
        guard let key = Bytes32(request.body.prefix(Bytes32.count)), request.body.count <= Bytes32.count + 1 else {
            throw MessageError.malformed
        }
        let (heads, wantsEarlier) = (context.heads, request.body.count > Bytes32.count)
        return held(
            try await heads.head(for: HeadKey(key)),
            earlier: wantsEarlier ? try await heads.earlierHeads(for: HeadKey(key)) : [], question)
    }

    /// Takes a head if it extends the one kept, and says which is kept then.
    /// - Parameter holdings: chunks that whoever puts it has here.
    func keep(
        _ put: HeadPut, _ head: CatalogHead, vouchedBy holdings: [Voucher], _ question: Question
    ) async throws -> [UInt8]? {
        guard !holdings.isEmpty, isWithinBudget(head.key, question) else {
            return held(try await context.heads.head(for: head.key), question)
        }
        // Somebody else may put one at the same time: then the rule is asked again.
        for _ in 0..<4 {
            let kept = try await context.heads.head(for: head.key)
            let isSame = kept == put.head
            let known = kept.flatMap { try? CatalogHead.verified($0) }.map { ($0, SHA256.hash(kept ?? [])) }
            guard isSame || HeadRule.takes(head, replacing: put.replaced, kept: known) else { break }
            let isKept = try await context.heads.keep(
                put.head, for: head.key, vouchedBy: holdings, replacing: kept, at: context.time.now)
            if isKept { break }
        }
        return held(try await context.heads.head(for: head.key), question)
    }

    private func isWithinBudget(_ key: HeadKey, _ question: Question) -> Bool {
        !context.settings.isForStrangers
            || context.headBudget.allows(key, from: question.sender, at: context.time.uptime)
    }

    private func held(_ head: [UInt8]?, earlier: [[UInt8]] = [], _ question: Question) -> [UInt8] {
        HeadHeld(node: context.keys.id, time: context.time.now, head: head ?? [], earlier: earlier).signed(
            by: context.keys.identity, request: SHA256.hash(question.request))
    }
}
