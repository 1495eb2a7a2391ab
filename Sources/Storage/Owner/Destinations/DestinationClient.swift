import QuloudCore
import QuloudRuntime
import Synchronization

/// The owner's only way to its destinations. It picks the channel for each, and deals with a broker that is away.
///
/// An own store or an export's disk is asked within the process. A stranger is asked in the strangers' account of the
/// broker. A member is asked over a link if there is one, and through the broker otherwise. While the broker is away, a
/// request waits for it, goes on over links, or fails at once, as the `RequestPolicy` says. Such a failure is never
/// taken for a holder's silence. Answers and silences go into the `DestinationTable`.
///
/// Each channel keeps the deadline that it is given, because only it can tell a slow line or disk from a dead one.
package struct DestinationClient: Asking, Broadcast {
    /// What all clients of a process share.
    final class Network: Sendable {
        let broker: BrokerChannel
        /// nil where everything goes through the broker.
        let links: (any DirectLinks)?
        let table: SharedDestinationTable
        let watch = BrokerWatch()
        let outage = OutageClock()
        /// Times the outages in which no holder is linked either.
        let isolation = OutageClock()
        /// Counts the broadcasts that only the linked holders heard.
        let partialBroadcasts = Atomic(0)

        init(broker: BrokerChannel, links: (any DirectLinks)?, table: SharedDestinationTable) {
            self.table = table
            self.broker = broker
            self.links = links
        }
    }

    /// As in `OwnerSettings`.
    struct Settings: Sendable {
        let brokerPatience: Duration
        let linkPatience: Duration
        let hasBroker: Bool
        let isAlone: Bool
        let strangers: Strangers?
        var refusesChanges = false
    }

    /// The way to an own store, or why there is none now; nil for any other node.
    typealias StoreChannel = @Sendable (NodeID) throws(FabricError) -> (any HolderChannel)?

    let network: Network
    let settings: Settings
    let policy: RequestPolicy
    let time: any TimeSource
    let storeChannel: StoreChannel
    let hasOpenStores: @Sendable () -> Bool

    static let noNetwork = FabricError(.nobody, "this node is not in a network")

    var members: any HolderChannel { network.links ?? network.broker }

    // MARK: One node

    package func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, timeout: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable (UnsafeRawBufferPointer) -> Answer?
    ) async throws(FabricError) -> Answer {
        try refuseChange(kind, request)
        if let disk = policy.exportDisk, disk.node == node {
            return try await disk.channel.ask(node, kind, timeout: timeout, request: request, accept: accept)
        }
        if let store = try storeChannel(node) {
            try requireReadable(node, for: kind)
            // Whether a store hangs is found by looking at its medium, which also finds when that is over.
            return try await recording(kind, to: node, countsSilence: false) { () throws(FabricError) in
                try await store.ask(node, kind, timeout: timeout, request: request, accept: accept)
            }
        }
        guard !settings.isAlone else { throw Self.noNetwork }
        // A download goes on to the next holder soon, and a short timeout proves nothing.
        let counts = policy.countsSilence && kind != .retrieve && timeout >= DestinationKind.member.busyDeadline
        return try await recording(kind, to: node, countsSilence: counts) { () throws(FabricError) in
            try await despiteOutage { () throws(FabricError) in
                try await route(to: node, kind) { (channel) throws(FabricError) in
                    try await channel.ask(node, kind, timeout: timeout, request: request, accept: accept)
                }
            }
        }
    }

    /// A store that is known not to work costs no wait. A download may have no other source, and is let through.
    private func requireReadable(_ store: NodeID, for kind: QuestionKind) throws(FabricError) {
        let record = network.table[store]
        guard kind != .retrieve, !record.mayRead else { return }
        throw FabricError(.nobody, record.cause?.message ?? "the store does not respond")
    }

    /// Tells the table how a request went, if every holder answers its kind: other requests go to any node, and older
    /// holders ignore a greeting.
    private func recording<Answer: Sendable>(
        _ kind: QuestionKind, to node: NodeID, countsSilence: Bool, _ request: () async throws(FabricError) -> Answer
    ) async throws(FabricError) -> Answer {
        guard kind.isForStrangers, kind != .hello else { return try await request() }
        do {
            let answer = try await request()
            network.table.apply(.answered, to: node)
            return answer
        } catch {
            if error.isSilence { network.table.apply(.unanswered(error, counts: countsSilence), to: node) }
            throw error
        }
    }

    // MARK: Every node

    /// What was heard before the broker went away counts: whoever answered need not answer again.
    package func askAll<Answer: Sendable>(
        _ kind: QuestionKind, patience: Duration, limit: Int, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> [Answer] {
        try refuseChange(kind, request)
        // `accept` takes each node's answer only once, so those from before a failure have to be kept.
        let heard = Gathered<Answer>()
        @Sendable func keep(_ bytes: [UInt8]) -> Answer? {
            let answer = accept(bytes)
            if let answer { heard.add(answer) }
            return answer
        }
        @Sendable func askThose(on broker: BrokerChannel) async throws(FabricError) {
            let left = limit - heard.all.count
            guard left > 0 else { return }
            _ = try await broker.askAll(kind, patience: patience, limit: left, request: request) { bytes in
                if broker === network.broker { settings.strangers?.noteNeighbour(announcing: bytes) }
                return keep(bytes)
            }
        }
        @Sendable func askBroker() async throws(FabricError) {
            try await broadcast(wantsMore: { heard.all.count < limit }, askThose)
        }
        func askPatiently() async throws(FabricError) {
            let cancellation = try await wait.retrying { () throws(FabricError) -> FabricError? in
                let before = heard.all.count
                do throws(FabricError) { try await askBroker() } catch {
                    // A caller that has heard enough cancels, and its answers show that the broker works.
                    guard Task.isCancelled, heard.all.count > before else { throw error }
                    return error
                }
                return nil
            }
            if let cancellation { throw cancellation }
        }
        if let (node, disk) = policy.exportDisk {
            _ = try? await disk.ask(node, kind, timeout: patience, request: request) { keep(Array($0)) }
        }
        guard !settings.isAlone, heard.all.count < limit else { return heard.all }
        guard let links = fallbackLinks else {
            try await askPatiently()
            return Array(heard.all.prefix(limit))
        }
        // A holder that has lost the broker hears only its link.
        var asksLinks = kind == .announce
        do throws(FabricError) { try await askBroker() } catch {
            guard error.isOfBroker else { throw error }
            asksLinks = try await isLinkedBeforeBrokerReturns(links)
            if !asksLinks { try await askPatiently() }
            if asksLinks { network.partialBroadcasts.add(1, ordering: .sequentiallyConsistent) }
        }
        if asksLinks, case let left = limit - heard.all.count, left > 0 {
            _ = await links.askLinked(kind, patience: patience, limit: left, request: request, accept: keep)
        }
        return Array(heard.all.prefix(limit))
    }

    /// A node without a network goes by its own clock.
    package func brokerTime() async throws(FabricError) -> Timestamp {
        guard !settings.isAlone else { return time.now }
        return try await wait.retrying { () throws(FabricError) in try await network.broker.brokerTime() }
    }
}
