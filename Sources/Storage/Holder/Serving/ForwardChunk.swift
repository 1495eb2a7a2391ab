import QuloudCore

/// Gives a chunk to another holder that shows the owner's ticket for it, so that the owner need not upload it again.
struct ForwardChunk: Sendable {
    private let context: HolderContext

    init(_ context: HolderContext) { self.context = context }

    /// The encrypted chunk, or no bytes if it is not here.
    func answer(_ question: Question) async throws -> [UInt8] {
        let ticket = try StoreRequest.shown(in: question, now: context.time.now)
        let key = context.keys.holdingKey(chunk: ticket.chunk, ownershipKey: ticket.ownershipKey)
        let holdings = try await context.index.holdings(of: [ticket.chunk])[ticket.chunk, default: []]
        guard let holding = holdings.first(where: { $0.key == key }), !holding.isOver(at: context.time.now),
            let terms = context.terms(of: holding), case .sealed(let bytes) = await context.read(holding, terms)
        else { return [] }
        if !question.isLocal { try await context.limits.up.pass(bytes.count) }
        return bytes
    }
}
