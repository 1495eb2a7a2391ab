import QuloudCore
import QuloudCrypto

/// The owner's side of the fabric, on a NATS server with JetStream. Uses two connections of its own: every node asked
/// learns the inbox of the connection that asks, and that must not be the one to which the broker delivers.
package final class JetStreamRelay: Relay {
    let link: FabricLink
    let asking: NATSConnection
    /// The way to the broker's store.
    private let gate: PacedGate
    let identity: Ed25519.KeyPair
    var member: NodeID { NodeID(identity.publicKey) }
    private let freeing: FreeingQueue
    private let receipts: ReceiptSorter
    private let exchange: LinkRequester

    private init(_ link: FabricLink, asking: NATSConnection, _ identity: Ed25519.KeyPair) {
        self.link = link
        self.asking = asking
        self.identity = identity
        freeing = FreeingQueue(NodeID(identity.publicKey), link)
        receipts = ReceiptSorter(NodeID(identity.publicKey), link)
        exchange = LinkRequester(over: asking, as: identity)
        let start = ContinuousClock.now
        gate = PacedGate(Limits.sealedChunkSizeMax...link.settings.unconfirmedBytesMax) { .now - start }
    }

    deinit { freeing.stop() }

    /// Connects, checks that the broker will do, and makes the streams that are missing.
    /// - Parameter identity: signs what it sends.
    /// - Throws: `unreachable`, `denied`, `unsuitable`, with what to do about it.
    package static func connect(
        to broker: NATSSettings, as identity: Ed25519.KeyPair, settings: FabricSettings = FabricSettings(),
        log: @escaping FabricLog = { _ in }
    ) async throws(FabricError) -> JetStreamRelay {
        let link = try await FabricLink.open(broker, settings, log: log)
        do throws(NATSError) {
            return JetStreamRelay(link, asking: try await .connect(broker), identity)
        } catch {
            await link.connection.close()
            throw FabricError(error)
        }
    }

    /// The connection, for its state and events.
    package var connection: NATSConnection { link.connection }

    /// Ends everything that is under way and closes the connection.
    package func shutDown() async {
        freeing.stop()
        async let closed: Void = asking.close()
        await link.connection.close()
        await closed
    }

    /// Sends a `link` request.
    /// - Returns: whether `accept` took a response; false if the node is offline, or silent for `patience`.
    /// - Throws: `denied` for a member without the owner role, which leaves the connection as it is; `unreachable`.
    package func exchangeAddresses(
        with node: NodeID, patience: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Bool
    ) async throws(FabricError) -> Bool {
        try await exchange.run(with: node, patience: patience, request: request, accept: accept)
    }

    // MARK: - Mailboxes

    package func open(_ mailbox: MailboxID) async throws(FabricError) {
        try await startFreeing(for: mailbox)
        try await receipts.open(mailbox)
    }

    func startFreeing(for mailbox: MailboxID) async throws(FabricError) {
        guard freeing.open(mailbox) else { return }
        // What an earlier process took delivery of, only a new consumer delivers again at once.
        try? await link.jetStream.deleteConsumer(freeing.consumer.stream, freeing.consumer.name)
        link.provisioning.forget(freeing.consumer)
        try await link.repairing(freeing.consumer) { () throws(NATSError) in }
        freeing.start()
    }

    /// What is left in the mailbox goes in the background.
    func stopFreeing(for mailbox: MailboxID) {
        Task { [freeing] in await freeing.close(mailbox, isPurged: false) }
    }

    package func close(_ mailbox: MailboxID) async {
        let postbox = Postbox(member, mailbox)
        await freeing.close(
            mailbox, isPurged: await purge(FabricSubjects.dataStream, FabricSubjects.data(in: postbox)))
        await receipts.close(
            mailbox, isPurged: await purge(FabricSubjects.receiptStream, FabricSubjects.receipts(in: postbox)))
    }

    private func purge(_ stream: String, _ filter: String) async -> Bool {
        (try? await link.jetStream.purge(stream, filter: filter)) != nil
    }

    // MARK: - Chunks

    package func publish(_ sealed: [UInt8], as chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) {
        let subject = FabricSubjects.data(chunk, in: Postbox(member, mailbox))
        let place = FreeingQueue.Place(mailbox: mailbox, chunk: chunk)
        freeing.keep(place)
        for _ in 0..<3 {
            do throws(FabricError) {
                return try await send(sealed, to: subject)
            } catch {
                if error.kind == .full || error.kind == .denied { freeing.notPublished(place) }
                guard error.kind == .occupied else { throw error }
            }
            // Gone again (nil), or right already, or to be moved out of the way.
            guard let found = try await read(subject) else { continue }
            if found == sealed { return }
            guard SealedChunk.id(of: found) != chunk, await freeing.evict(place, within: .seconds(3)) else {
                break
            }
        }
        throw FabricError(
            .occupied,
            "cannot upload chunk \(chunk.short): the broker has different data under its id, which cannot be removed")
    }

    /// No more at a time than the link carries in some seconds.
    private func send(_ sealed: [UInt8], to subject: String) async throws(FabricError) {
        let passage: LinkPace.Passage
        do { passage = try await gate.enter(sealed.count) } catch { throw .cancelled }
        do throws(FabricError) {
            try await link.publish(sealed, to: subject)
            gate.arrived(passage)
        } catch {
            gate.failed(passage)
            throw error
        }
    }

    package func has(_ chunk: ChunkID, in mailbox: MailboxID) async throws(FabricError) -> Bool {
        let subject = FabricSubjects.data(chunk, in: Postbox(member, mailbox))
        do throws(FabricError) {
            return try await link.repairing { () throws(NATSError) in
                try await link.jetStream.holds(FabricSubjects.dataStream, subject)
            }
        } catch {
            // Whoever may not inspect the stream may read from it.
            guard error.kind == .denied else { throw error }
            return try await read(subject) != nil
        }
    }

    package func free(_ chunks: [ChunkID], in mailbox: MailboxID) async {
        await freeing.free(chunks.map { FreeingQueue.Place(mailbox: mailbox, chunk: $0) })
    }

    private func read(_ subject: String) async throws(FabricError) -> [UInt8]? {
        try await link.repairing { () throws(NATSError) in
            try await link.jetStream.directGet(FabricSubjects.dataStream, lastFor: subject)?.payload
        }
    }

    // MARK: - Queues

    package func publish(_ tickets: [Ticket]) async throws(FabricError) {
        try await forAll(tickets) { [link, identity, member] ticket async throws(FabricError) in
            let subject = FabricSubjects.ticket(ticket.chunk, to: ticket.address, from: member)
            try await link.publish(MemberSignature.sign(ticket.request, for: subject, by: identity), to: subject)
        }
    }

    package func receipts(
        in mailbox: MailboxID, limit: Int, wait: Duration
    ) async throws(FabricError) -> [Delivery] {
        try await receipts.take(from: mailbox, limit: limit, wait: wait).compactMap { message in
            guard let token = message.reply, let delivery = JetStreamDelivery(message) else { return nil }
            return Delivery(payload: message.payload, attempt: Int(clamping: delivery.deliveries), token: token)
        }
    }

    package func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError) {
        try await link.settle(deliveries, settlement)
    }
}
