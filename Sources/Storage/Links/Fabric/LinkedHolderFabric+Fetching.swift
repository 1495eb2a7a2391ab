import QuloudCore
import Synchronization

extension LinkedHolderFabric {
    private struct Fetched {
        let bytes: [UInt8]
        /// They were found to have the chunk's id.
        let isChecked: Bool
    }
    private enum Outcome {
        case bytes(Fetched)
        case relay
        /// This process of the owner did not supply it; another one may.
        case nothing
    }

    /// Another holder may itself still be waiting for the chunk, so it gets what the owner's line needs on top.
    private static let chainPatience: Duration = .seconds(8)

    package func fetch<Value: Sendable>(
        _ chunk: ChunkID, from postbox: Postbox, _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws(FabricError) -> Value? {
        try await fetchChecked(chunk, from: postbox) { bytes, _ in body(bytes) }
    }

    package func fetchChecked<Value: Sendable>(
        _ chunk: ChunkID, from postbox: Postbox, _ body: @Sendable (UnsafeRawBufferPointer, _ isGenuine: Bool) -> Value
    ) async throws(FabricError) -> Value? {
        if let bytes = await takeStreamed(chunk, from: postbox), SealedChunk.id(of: bytes) == chunk {
            return bytes.withUnsafeBytes { body($0, true) }
        }
        let matching = tickets(for: chunk, from: postbox)
        // An owner that calls the lanes has put the chunk on the relay.
        if let ticket = matching.filter({ $0.request.node != nil }).max(by: { $0.request.issued < $1.request.issued }),
            let fetched = await fetchOverLinks(ticket)
        {
            return fetched.bytes.withUnsafeBytes { body($0, fetched.isChecked || SealedChunk.id(of: $0) == chunk) }
        }
        return try await fetchFromRelay(chunk, from: postbox, size: matching.first?.request.size ?? 0) {
            body($0, SealedChunk.id(of: $0) == chunk)
        }
    }

    /// A holder fetches only for a ticket that it has verified, so a sole match needs no second check.
    private func tickets(for chunk: ChunkID, from postbox: Postbox) -> [HeldTicket] {
        let matching = state.withLock { state in
            state.tickets.values.joined().filter {
                $0.owner == postbox.member && $0.request.chunk == chunk && $0.request.mailbox == postbox.mailbox
            }
        }
        return matching.count == 1 ? matching : matching.filter { (try? StoreRequest.verified($0.bytes)) != nil }
    }

    private func fetchOverLinks(_ ticket: HeldTicket) async -> Fetched? {
        let sessions = links.sessions(with: ticket.owner)
        guard !sessions.isEmpty else { return nil }
        // Before the owner is asked, because from then on it may send other holders here.
        let forwarded = cache.expect(ticket.request)
        defer { forwarded.fulfil(.success([])) }
        for session in sessions {
            switch await fetch(ticket, fromOwnerOn: session) {
            case .bytes(let fetched):
                forwarded.fulfil(.success(fetched.bytes))
                return fetched
            case .relay: return nil
            case .nothing: continue
            }
        }
        return nil
    }

    private func fetch(_ ticket: HeldTicket, fromOwnerOn session: LinkSession) async -> Outcome {
        var source = state.withLock { $0.paces.firstSource(from: ticket.owner, now: links.time.uptime) }
        let members = links.state.withLock(\.members.count)
        if !SupplyRule.isWorthChaining(size: ticket.request.size, members: members) { source = .owner }
        if source == .any, links.isLineBusy(for: ticket.request.mailbox) { source = .anyAfterOthers }
        while true {
            let request = ChunkRequest(
                chunk: ticket.request.chunk, mailbox: ticket.request.mailbox, source: source,
                relay: state.withLock { $0.paces.relay(comparedWith: ticket.owner, now: links.time.uptime) })
            switch try? await receive(.get(request), ticket.request.size, on: session, timeout: LinkPace.longest) {
            case .answer(let bytes): return .bytes(Fetched(bytes: bytes, isChecked: false))
            case .directions(.relay): return .relay
            case .directions(.holders(let holders)) where source.allowsHolders:
                for holder in holders {
                    guard let bytes = await fetch(ticket, fromHolder: holder) else { continue }
                    return .bytes(Fetched(bytes: bytes, isChecked: true))
                }
                source = SupplyRule.source(linkedToChain: holders.contains { links.holderSession($0) != nil })
            default: return .nothing
            }
        }
    }

    private func fetch(_ ticket: HeldTicket, fromHolder holder: NodeID) async -> [UInt8]? {
        let (owner, size, time) = (ticket.owner, ticket.request.size, links.time)
        guard state.withLock({ $0.paces.isWorthAsking(holder, insteadOf: owner, now: time.uptime) }),
            let session = await links.holderSession(holder, waiting: .ifPromising)
        else { return nil }
        let allowance = state.withLock { $0.paces.allowance(from: owner, now: time.uptime) }
        let timeout = Self.chainPatience + (allowance ?? .zero)
        let response: LinkMessage?
        do {
            response = try await receive(.question(.chain, ticket.bytes), size, on: session, timeout: timeout)
        } catch { return nil }
        // The owner's line may be to blame, and this holder is about to find out how slow that is.
        if response == .answer([]) || response == nil && allowance == nil { return nil }
        guard case .answer(let bytes) = response, bytes.count == size, SealedChunk.id(of: bytes) == ticket.request.chunk
        else {
            state.withLock { $0.paces.noteFailure(of: holder, now: time.uptime) }
            return nil
        }
        state.withLock { $0.paces.noteChained(for: owner, now: time.uptime) }
        return bytes
    }

    /// Asks for a chunk of `size` bytes within the download limit, and notes the pace at which it comes.
    private func receive(
        _ request: LinkMessage, _ size: Int, on session: LinkSession, timeout: Duration
    ) async throws -> LinkMessage? {
        let booked = session.isLocal ? 0 : size
        if booked > 0 { try await limits.down.pass(booked) }
        let response = try await session.request(request, timeout: timeout)
        guard let response, case .answer(let bytes) = response.message, !bytes.isEmpty else {
            if booked > 0 { limits.down.charge(-booked) }
            return response?.message
        }
        let now = links.time.uptime
        state.withLock { $0.paces.note(bytes.count, took: response.took, from: .node(session.peer), now: now) }
        return response.message
    }

    private func fetchFromRelay<Value: Sendable>(
        _ chunk: ChunkID, from postbox: Postbox, size: Int, _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws(FabricError) -> Value? {
        let passage: LinkPace.Passage
        do {
            if links.settings.relayLimits() == nil { try await limits.down.pass(size) }
            passage = try await relayGate.enter(size)
        } catch { throw FabricError(.failed, "cancelled") }
        let value: Value?
        do throws(FabricError) { value = try await relay.fetch(chunk, from: postbox, body) } catch {
            relayGate.failed(passage)
            throw error
        }
        guard value != nil else {
            relayGate.failed(passage)
            return nil
        }
        relayGate.arrived(passage)
        if let speed = relayGate.speed {
            let (took, now) = (Duration.seconds(Double(size) / speed), links.time.uptime)
            state.withLock { $0.paces.note(size, took: took, from: .relay, now: now) }
        }
        return value
    }
}
