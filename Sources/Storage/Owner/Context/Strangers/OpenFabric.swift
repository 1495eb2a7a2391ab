import QuloudCore
import Synchronization

/// A member's fabric when it also stores with strangers, whom it reaches under its alias in another account.
///
/// Trouble in that account makes strangers look offline, and never holds up work with friends.
package final class OpenFabric: OwnerFabric {
    private struct Offer {
        let sealed: [UInt8]
        var isPublished = false
    }

    private struct Mailbox {
        var offers: [ChunkID: Offer] = [:]
        var isShared = false
    }

    private let friends: any OwnerFabric
    private let others: any OwnerFabric
    private let strangers: Strangers
    private let pass: @Sendable (Int, MailboxID) async -> Void
    private let note: @Sendable (Note) -> Void
    private let mailboxes = Mutex<[MailboxID: Mailbox]>([:])
    private let lastFailure = Mutex<FabricError?>(nil)

    private static let mark = "strangers "

    /// - Parameters:
    ///   - others: opens a mailbox when it is first used.
    ///   - pass: applies the limits on uploads.
    package init(
        friends: any OwnerFabric, others: any OwnerFabric, _ strangers: Strangers,
        pass: @escaping @Sendable (Int, MailboxID) async -> Void, note: @escaping @Sendable (Note) -> Void
    ) {
        self.friends = friends
        self.others = others
        self.strangers = strangers
        self.pass = pass
        self.note = note
    }

    package func brokerTime() async throws(FabricError) -> Timestamp { try await friends.brokerTime() }
    package func open(_ mailbox: MailboxID) async throws(FabricError) { try await friends.open(mailbox) }

    package func close(_ mailbox: MailboxID) async {
        await friends.close(mailbox)
        if mailboxes.withLock({ $0.removeValue(forKey: mailbox) })?.isShared == true { await others.close(mailbox) }
    }

    /// Strangers get the bytes only with a ticket.
    package func publish(_ sealed: [UInt8], as chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) {
        mailboxes.withLock { $0[mailbox, default: Mailbox()].offers[chunk] = Offer(sealed: sealed) }
        try await friends.publish(sealed, as: chunk, in: mailbox)
    }

    package func has(_ chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) -> Bool {
        if offer(chunk, mailbox)?.isPublished == true, (try? await others.has(chunk, in: mailbox)) == false {
            return false
        }
        return try await friends.has(chunk, in: mailbox)
    }

    package func free(_ chunks: [ChunkID], in mailbox: MailboxID) async {
        mailboxes.withLock { for chunk in chunks { $0[mailbox]?.offers[chunk] = nil } }
        await friends.free(chunks, in: mailbox)
        if isShared(mailbox) { await others.free(chunks, in: mailbox) }
    }

    /// Open calls go to friends alone.
    package func publish(_ tickets: [Ticket]) async throws(FabricError) {
        let parts = Dictionary(grouping: tickets) { ticket in
            if case .node(let node) = ticket.address { strangers.isListed(node) } else { false }
        }
        if let own = parts[false] { try await friends.publish(own) }
        guard let foreign = parts[true] else { return }
        await attempt { () throws(FabricError) in
            for ticket in foreign {
                for (request, _) in Instalment.unverified(ticket.request) {
                    try await share(request.chunk, in: request.mailbox)
                }
                try await others.publish([ticket])
            }
        }
    }

    package func receipts(in mailbox: MailboxID, limit: Int, wait: Duration) async throws(FabricError) -> [Delivery] {
        guard isShared(mailbox) else { return try await friends.receipts(in: mailbox, limit: limit, wait: wait) }
        let own = try await friends.receipts(in: mailbox, limit: limit, wait: wait / 2)
        guard own.count < limit else { return own }
        let foreign = await attempt { () throws(FabricError) in
            try await others.receipts(in: mailbox, limit: limit - own.count, wait: wait / 2)
        }
        return own
            + (foreign ?? []).map { Delivery(payload: $0.payload, attempt: $0.attempt, token: Self.mark + $0.token) }
    }

    package func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError) {
        let foreign = deliveries.filter { $0.token.hasPrefix(Self.mark) }.map {
            Delivery(payload: $0.payload, attempt: $0.attempt, token: String($0.token.dropFirst(Self.mark.count)))
        }
        try await friends.settle(deliveries.filter { !$0.token.hasPrefix(Self.mark) }, settlement)
        if !foreign.isEmpty { try await others.settle(foreign, settlement) }
    }

    package func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        if strangers.contains(node) {
            await attempt { () throws(FabricError) in try await strangers.refresh(ifOlderThan: .seconds(600)) }
        }
        guard strangers.isListed(node) else {
            return try await friends.ask(node, kind, timeout: timeout, request: request, accept: accept)
        }
        guard kind.isForStrangers else { throw FabricError(.nobody, "node \(node.short) is a stranger") }
        do {
            return try await others.ask(node, kind, timeout: timeout, request: request, accept: accept)
        } catch {
            guard error.isOfBroker || error.kind == .denied else { throw error }
            // Nobody is to blame while the whole broker is away.
            _ = try await friends.brokerTime()
            throw FabricError(.nobody, "cannot reach strangers: \(error)")
        }
    }

    package func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> [Answer] {
        let own = try await friends.askAll(kind, patience: patience, limit: limit, request: request) { bytes in
            if var reader = try? WireReader(bytes, expecting: .announce), let node: NodeID = try? reader.id() {
                strangers.note(neighbour: node)
            }
            return accept(bytes)
        }
        guard own.count < limit, !Task.isCancelled else { return own }
        let foreign = await attempt { () throws(FabricError) in
            try await strangers.refresh(ifOlderThan: .seconds(2))
            return try await others.askAll(
                kind, patience: patience, limit: limit - own.count, request: request, accept: accept)
        }
        return own + (foreign ?? [])
    }

    private func offer(_ chunk: ChunkID, _ mailbox: MailboxID) -> Offer? {
        mailboxes.withLock { $0[mailbox]?.offers[chunk] }
    }
    private func isShared(_ mailbox: MailboxID) -> Bool { mailboxes.withLock { $0[mailbox]?.isShared == true } }

    private func share(_ chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) {
        guard let waiting = offer(chunk, mailbox), !waiting.isPublished else { return }
        await pass(waiting.sealed.count, mailbox)
        try await others.publish(waiting.sealed, as: chunk, in: mailbox)
        mailboxes.withLock {
            $0[mailbox]?.isShared = true
            $0[mailbox]?.offers[chunk]?.isPublished = true
        }
        if offer(chunk, mailbox) == nil { await others.free([chunk], in: mailbox) }
    }

    /// Reports a failure once, and returns nil for it.
    @discardableResult
    private func attempt<Value>(_ work: () async throws(FabricError) -> Value) async -> Value? {
        do { return try await work() } catch {
            if !Task.isCancelled, lastFailure.withLock({ exchange(&$0, with: error) })?.kind != error.kind {
                note(Note(.brokerDelayed, "cannot reach strangers: \(error)"))
            }
            return nil
        }
    }
}
