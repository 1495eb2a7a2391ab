import QuloudCore
import QuloudCrypto
import Synchronization

/// Passes peers' requests to whichever part of the node answers them. A request that exceeds a limit gets a
/// refusal, and one that fails any other check gets silence.
package final class RequestRouter: Sendable {
    package typealias Handler = @Sendable (Question) async throws -> [UInt8]?

    /// The requests that one part of the node answers.
    package struct Routes: Sendable {
        /// Other routes come first.
        package var isFallback = false
        package var dropped: @Sendable (MessageError) -> Void = { _ in }
        fileprivate let handler: @Sendable (QuestionKind) -> Handler?

        package init(_ handler: @escaping @Sendable (QuestionKind) -> Handler?) { self.handler = handler }
    }

    private let keys: NodeKeys
    private let time: any TimeSource
    private let note: @Sendable (Note) -> Void
    private let routes = Mutex<[(id: Int, routes: Routes)]>([])
    private let lastID = Atomic(0)
    private let oversized = Atomic(0)
    private let replays = ReplayCache()
    /// An owner that restores asks for twenty chunks at a time.
    private let turns = FairTurns<NodeID>(width: 8, waitingMax: 48)
    private let listening = AsyncLock()

    package init(as keys: NodeKeys, time: any TimeSource, note: @escaping @Sendable (Note) -> Void) {
        self.keys = keys
        self.time = time
        self.note = note
    }

    /// Answers by these routes for as long as `work` takes.
    package func routing<Value, Thrown>(
        _ added: Routes, while work: () async throws(Thrown) -> Value
    ) async throws(Thrown) -> Value {
        let id = lastID.add(1, ordering: .relaxed).newValue
        routes.withLock { $0.insert((id, added), at: added.isFallback ? $0.count : 0) }
        defer { routes.withLock { $0.removeAll { $0.id == id } } }
        return try await work()
    }

    /// Listens until cancelled or the fabric closes. Of several callers, one listens for all routes and the others wait.
    package func listen(on fabric: any HolderFabric) async throws(FabricError) {
        guard (try? await listening.lock()) != nil else { return }
        defer { listening.unlock() }
        try await fabric.serve(as: keys.id) { [self] question in
            let chosen = routes.withLock { $0 }.first { $0.routes.handler(question.kind) != nil }
            guard let chosen else { return nil }
            return await answer(question, by: chosen.routes)
        }
    }

    package func answer(_ question: Question, by routes: Routes) async -> [UInt8]? {
        guard let handler = routes.handler(question.kind) else { return nil }
        do {
            guard let sender = question.sender else { throw MessageError.badSignature }
            // It is what is left of a request that its sender's encoder found too large.
            guard !question.request.isEmpty else { throw MessageError.oversized }
            // A busy node must not look absent.
            if [.announce, .presence, .hello].contains(question.kind) { return try await handler(question) }
            guard await turns.enter(sender) else { throw MessageError.tooMany }
            defer { turns.leave(sender) }
            return try await handler(question)
        } catch let reason as MessageError {
            routes.dropped(reason)
            if reason == .oversized, let sender = question.sender { return refuse(question, from: sender) }
        } catch {
            // An own store gets its requests from this node.
            let reason = Failure(explaining: error).message
            note(Note(.questionFailed, "could not answer a request (\(question.kind.rawValue)): \(reason)"))
        }
        return nil
    }

    private func refuse(_ question: Question, from sender: NodeID) -> [UInt8] {
        noteOversized(question.kind.rawValue, from: sender)
        return RequestRefusal.signed(by: keys, request: SHA256.hash(question.request))
    }

    /// Logs the first such request, and ever fewer of the later ones, so that no member can flood the log.
    package func noteOversized(_ kind: String, from sender: NodeID) {
        let count = oversized.add(1, ordering: .relaxed).newValue
        guard count.nonzeroBitCount == 1 else { return }
        let text = "refused a \(kind) request that exceeds a limit of the protocol (\(count) since the start)"
        note(Note(.requestOversized, subject: "node \(sender.short)", text))
    }

    // MARK: Checks, for handlers once they have parsed a request

    /// The request is meant for this node and this return address, and has not expired.
    package func requireFresh(_ request: RequestContext, in question: Question) throws(MessageError) {
        try request.check(at: keys.id, question: question, now: time.now)
    }

    /// The request is fresh, and `signer` has not sent it before.
    package func admit(_ request: RequestContext, in question: Question, from signer: Bytes32) throws(MessageError) {
        try requireFresh(request, in: question)
        try replays.admit(request, by: [HoldingKey(signer)], from: question.sender, now: time.now)
    }

    /// A fresh request has not been answered before for any of the members whose holdings it proved a right to.
    package func admit(_ request: RequestContext, proving holdings: [HoldingKey]) throws(MessageError) {
        if !holdings.isEmpty { try replays.admit(request, by: holdings, now: time.now) }
    }
}
