import QuloudCore
import QuloudCrypto
import Synchronization

/// The holder's side of the fabric, on a NATS server with JetStream. Uses a connection of its own.
package final class JetStreamHolderFabric: HolderFabric {
    let link: FabricLink
    let identity: Ed25519.KeyPair
    var member: NodeID { NodeID(identity.publicKey) }
    private let exchange: LinkRequester
    private let mayInspectStream = Atomic(true)
    private let wereLanesBusy = Atomic(false)

    private init(_ link: FabricLink, _ identity: Ed25519.KeyPair) {
        self.link = link
        self.identity = identity
        exchange = LinkRequester(over: link.connection, as: identity)
    }

    /// Connects, checks that the broker will do, and makes the streams that are missing.
    /// - Parameter identity: signs what it sends.
    /// - Throws: `unreachable`, `denied`, `unsuitable`, with what to do about it.
    package static func connect(
        to broker: NATSSettings, as identity: Ed25519.KeyPair, settings: FabricSettings = FabricSettings(),
        log: @escaping FabricLog = { _ in }
    ) async throws(FabricError) -> JetStreamHolderFabric {
        JetStreamHolderFabric(try await .open(broker, settings, log: log), identity)
    }

    /// The connection, for its state and events.
    package var connection: NATSConnection { link.connection }

    /// Ends everything that is under way and closes the connection.
    package func shutDown() async {
        await link.connection.close()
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

    // MARK: - Tickets

    /// One question for each queue that may have tickets, all at once: a list of all consumers grows with the number of
    /// nodes.
    package func waiting(for node: NodeID) async throws(FabricError) -> [TicketAddress: Int] {
        var addresses = (0..<Limits.lanes).map { TicketAddress.lane($0) } + [.node(node)]
        // Asking each queue also creates the consumers that are missing.
        let areKnown = addresses.allSatisfy {
            link.provisioning.isKnown(FabricConsumers.tickets($0, wait: link.settings.ticketWait))
        }
        // Not while the lanes are busy, since the server would then list every ticket in them.
        if areKnown, !wereLanesBusy.load(ordering: .relaxed), let stream = try await inspectStream() {
            if stream.isEmpty { return [:] }
            if stream.areLanesEmpty { addresses = [.node(node)] }
        }
        let answers = await withTaskGroup(of: Waiting.self) { group in
            for address in addresses {
                group.addTask { await Waiting(address: address, tickets: self.pending(at: address)) }
            }
            return await group.reduce(into: []) { $0.append($1) }
        }
        var counts: [TicketAddress: Int] = [:]
        for answer in answers {
            let tickets = try answer.tickets.get()
            if tickets > 0 { counts[answer.address] = tickets }
        }
        wereLanesBusy.store(counts.keys.contains { $0 != .node(node) }, ordering: .relaxed)
        return counts
    }

    private struct Waiting: Sendable {
        let address: TicketAddress
        let tickets: Result<Int, FabricError>
    }

    /// nil if this login may not find out.
    private func inspectStream() async throws(FabricError) -> (isEmpty: Bool, areLanesEmpty: Bool)? {
        guard mayInspectStream.load(ordering: .relaxed) else { return nil }
        do throws(FabricError) {
            let contents = try await link.repairing { [link] () throws(NATSError) in
                try await link.jetStream.contents(of: FabricSubjects.ticketStream, FabricSubjects.laneTickets)
            }
            return (contents.total == 0, contents.matching.isEmpty)
        } catch {
            guard error.kind == .denied, link.connection.state.link == .connected else { throw error }
            mayInspectStream.store(false, ordering: .relaxed)
            return nil
        }
    }

    private func pending(at address: TicketAddress) async -> Result<Int, FabricError> {
        let consumer = FabricConsumers.tickets(address, wait: link.settings.ticketWait)
        let asked = ContinuousClock.now
        do throws(FabricError) {
            let info = try await link.repairing(consumer) { [link] () throws(NATSError) in
                try await link.jetStream.consumerInfo(consumer.stream, consumer.name)
            }
            if case .node = address, info.pending > 0, info.waiting == 0 { await renewPull(consumer, lostAt: asked) }
            return .success(Int(clamping: info.pending))
        } catch {
            return .failure(error)
        }
    }

    /// Tickets are waiting and the server knows of no pull, so one that this side has long been waiting on is lost.
    private func renewPull(_ consumer: FabricConsumer, lostAt moment: ContinuousClock.Instant) async {
        // A pull that was just served ends by itself in this time.
        guard (try? await Task.sleep(for: NATSCore.handingOver)) != nil else { return }
        link.jetStream.abandonPulls(consumer.stream, consumer.name, startedBefore: moment - .seconds(2))
    }

    package func tickets(
        from address: TicketAddress, limit: Int, wait: Duration
    ) async throws(FabricError) -> [Delivery] {
        let consumer = FabricConsumers.tickets(address, wait: link.settings.ticketWait)
        return try await link.tickets(consumer, limit: limit, wait: wait)
    }

    package func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError) {
        try await link.settle(deliveries, settlement)
    }

    // MARK: - Chunks and receipts

    package func fetch<Value: Sendable>(
        _ chunk: ChunkID, from postbox: Postbox, _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws(FabricError) -> Value? {
        let subject = FabricSubjects.data(chunk, in: postbox)
        // A replica of the stream may be a moment behind what its owner was told.
        for pause in [100, 300, 600, 0] {
            let found = try await link.repairing { () throws(NATSError) in
                try await link.jetStream.directGet(FabricSubjects.dataStream, lastFor: subject)
            }
            if let found { return found.withPayload(body) }
            guard pause > 0 else { break }
            do { try await Task.sleep(for: .milliseconds(pause)) } catch { throw .cancelled }
        }
        return nil
    }

    package func send(_ receipts: [UInt8], to postbox: Postbox) async throws(FabricError) {
        try await link.publish(receipts, to: FabricSubjects.receipt(to: postbox, from: member))
    }
}
