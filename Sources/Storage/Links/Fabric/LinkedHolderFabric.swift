import QuloudCore
import Synchronization

/// A holder's fabric that answers on links as on the relay, and fetches chunks from their owner or from other holders
/// before it tries the relay.
package final class LinkedHolderFabric: CheckingFabric {
    struct HeldTicket: Sendable {
        let owner: NodeID
        let request: StoreRequest
        let bytes: [UInt8]
        let since: Duration
    }
    struct State {
        /// By their deliveries' tokens, until they are settled. Their proofs are not verified.
        var tickets: [String: [HeldTicket]] = [:]
        var paces = SourcePaces()
        /// Chunks that were asked for in a stream, until they are fetched.
        var streamed: [StreamedChunk: (session: LinkSession, id: UInt32)] = [:]
        var streamRoom = StreamRule.bytesMax
    }

    /// No ticket is valid for longer.
    private static let ticketLife: Duration = .seconds(1800)

    let relay: any HolderFabric
    let links: PeerLinks
    let limits: LinkLimits
    let cache = ChainCache()
    /// All desks share the connection to the broker, which drops a client that is slow to take what it asked for.
    let relayGate: PacedGate
    let state = Mutex(State())

    /// - Parameter limits: it applies the one on downloads itself, since only it knows whether they cross the line.
    package init(_ relay: any HolderFabric, links: PeerLinks, limits: LinkLimits) {
        (self.relay, self.links, self.limits) = (relay, links, limits)
        let time = links.time
        relayGate = PacedGate(Limits.sealedChunkSizeMax...(4 * Limits.sealedChunkSizeMax)) { time.uptime }
    }

    package func waiting(for node: NodeID) async throws(FabricError) -> [TicketAddress: Int] {
        try await relay.waiting(for: node)
    }

    package func tickets(
        from address: TicketAddress, limit: Int, wait: Duration
    ) async throws(FabricError) -> [Delivery] {
        let deliveries = try await relay.tickets(from: address, limit: limit, wait: wait)
        let now = links.time.uptime
        guard !deliveries.isEmpty else { return [] }
        let held: [(String, [HeldTicket])] = deliveries.compactMap { delivery in
            guard let owner = delivery.sender else { return nil }
            let requests = Instalment.unverified(delivery.payload)
            return (delivery.token, requests.map { HeldTicket(owner: owner, request: $0, bytes: $1, since: now) })
        }
        state.withLock { state in
            state.tickets = state.tickets.filter { $0.value.contains { now - $0.since < Self.ticketLife } }
            state.tickets.merge(held) { $1 }
        }
        return deliveries
    }

    package func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError) {
        if settlement != .working {
            let done = state.withLock { state in deliveries.compactMap { state.tickets.removeValue(forKey: $0.token) } }
            for ticket in done.joined() { cache.remove(ticket.request) }
        }
        try await relay.settle(deliveries, settlement)
    }

    package func send(_ receipts: [UInt8], to postbox: Postbox) async throws(FabricError) {
        try await relay.send(receipts, to: postbox)
    }

    package func call<Answer: Sendable>(
        _ node: NodeID, patience: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> Answer? {
        try await relay.call(node, patience: patience, request: request, accept: accept)
    }

    package func serve(
        as node: NodeID, answer: @escaping @Sendable (Question) async -> [UInt8]?
    ) async throws(FabricError) {
        let overLinks: @Sendable (Question) async -> [UInt8]? = { [self] question in
            if question.kind == .chain, let bytes = await forward(question) { return bytes }
            return await answer(question)
        }
        links.state.withLock { [cache] state in
            state.answer = overLinks
            state.arrival = { _ = try? await cache.bytes(for: $0)?.value() }
        }
        var failure: FabricError?
        do throws(FabricError) {
            try await relay.serve(as: node) { [links] question in
                switch question.kind {
                case .link: await links.answer(linkRequest: question)
                case .chain: nil
                default: await answer(links.settings.relayLimits() == nil ? question : Self.asLocal(question))
                }
            }
        } catch { failure = error }
        // A relay that fails is tried again, and the links must go on working meanwhile.
        if Task.isCancelled {
            links.state.withLock { $0.answer = nil }
            for session in links.allSessions { await session.finishWork() }
        }
        if let failure { throw failure }
    }

    /// For a request over a broker that applies the upload limit itself.
    private static func asLocal(_ question: Question) -> Question {
        Question(
            kind: question.kind, request: question.request, returnAddress: question.returnAddress,
            sender: question.sender, isLocal: true)
    }

    /// A chunk that is on its way to the store; nil leaves the request to the store.
    private func forward(_ question: Question) async -> [UInt8]? {
        guard let ticket = try? StoreRequest.shown(in: question, now: links.time.now),
            let bytes = try? await cache.bytes(for: ticket)?.value(), !bytes.isEmpty
        else { return nil }
        if !question.isLocal { try? await limits.up.pass(bytes.count) }
        return bytes
    }
}
