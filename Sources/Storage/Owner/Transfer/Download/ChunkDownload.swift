import QuloudCore

/// The attempts to get one chunk, or one piece.
///
/// First each destination that may have it is asked once, in the order that the table gives, and silent ones are passed
/// over. Only if none returns it is anybody waited for. So a destination that hangs costs one timeout while another can
/// serve. Each step returns nil if it did not get the chunk.
struct ChunkDownload<Value: Sendable> {
    private(set) var context: OwnerContext
    /// The uptime at which the work began that needs the chunk.
    let workStart: Duration
    let chunk: ChunkHandle
    /// 0 if it is not known.
    let size: Int
    private let body: @Sendable (UnsafeRawBufferPointer) -> Value
    private let outages: Outages

    private var replicas: [Replica]?
    /// The destinations that may have it, best first.
    private(set) var known: [NodeID] = []
    /// Why each destination that was asked did not return it the last time.
    private var failures: [NodeID: any Error] = [:]
    private var metDamage = false
    /// A holder without a link could not be asked, because the broker is away.
    private(set) var isIncomplete = false
    /// What keeps all peers from being asked. Own stores are asked all the same.
    var networkError: FabricError?

    /// - Parameter replicas: as the catalog has them, if they were just read.
    init(
        _ fetcher: ChunkFetcher, _ chunk: ChunkHandle, size: Int, replicas: [Replica]? = nil,
        body: @escaping @Sendable (UnsafeRawBufferPointer) -> Value
    ) {
        (context, workStart) = (fetcher.context, fetcher.start)
        (self.chunk, self.size, self.body) = (chunk, size, body)
        self.replicas = replicas
        outages = context.client.outagesFromNow()
    }

    var destinations: SharedDestinationTable { context.destinations }
    var hasPeers: Bool { known.contains(where: isPeer) }

    private func isPeer(_ node: NodeID) -> Bool { destinations[node].kind.isPeer }

    /// An own store may have more than the catalog knows, until it says that it does not.
    func mayHaveIt(_ node: NodeID) -> Bool { isPeer(node) ? isCounting(node) : !hasRefused(node) }

    /// Whether it answered, and did not return it.
    func hasRefused(_ node: NodeID) -> Bool {
        guard let error = failures[node] as? FabricError else { return failures[node] != nil }
        return !error.isSilence && !error.isOfBroker
    }

    /// The destinations that could not read it just now.
    var busy: Set<NodeID> { Set(failures.filter { $0.value as? RetrievalError == .busy }.keys) }

    /// Own stores that were not open when their turn came.
    var closed: Set<NodeID> {
        context.stores.ids.filter { node in
            failures[node].map { ($0 as? FabricError)?.kind == .nobody } ?? !known.contains(node)
        }
    }

    /// Whether the catalog counts on the destination for this chunk.
    func isCounting(_ node: NodeID) -> Bool { replicas?.contains { $0.node == node && $0.state.counts } == true }

    /// Own stores are asked whatever the catalog says of them, since that costs next to nothing.
    mutating func askStores(includingBilled: Bool) async throws -> Value? {
        let stores = context.stores.attached.map { (id: $0.id, status: $0.status) }.filter(\.status.answersPromptly)
        for isBilled in includingBilled ? [false, true] : [false] {
            for store in stores where store.status.kind.isBilled == isBilled {
                if let value = try await askUnlessSilent(store.id) { return value }
            }
        }
        return nil
    }

    /// Asks the peers that the catalog names, and the own stores that were not asked yet.
    mutating func askKnown() async throws -> Value? {
        known = bestFirst(try await loadReplicas())
        for node in known where failures[node] == nil {
            if let value = try await askUnlessSilent(node) { return value }
        }
        return nil
    }

    private func bestFirst(_ replicas: [Replica]) -> [NodeID] {
        let peers = replicas.filter { isPeer($0.node) }.map { ($0.node, Optional($0.state)) }
        let ranked = (peers + context.stores.attached.map { ($0.id, nil) }).map { node, state in
            var order = destinations[node].downloadOrder(of: state, draw: context.entropy.unit())
            // It is not marked silent if the broker failed with it, as a cluster does for some seconds.
            if context.links?.isAbsent(node) == true { order.lateness = .max }
            return (node: node, order: order)
        }
        return ranked.sorted { $0.order < $1.order }.map(\.node)
    }

    private mutating func loadReplicas() async throws(CatalogError) -> [Replica] {
        if replicas == nil { replicas = try await context.catalog.replicas(of: [chunk.id])[chunk.id] ?? [] }
        return replicas ?? []
    }

    private mutating func askUnlessSilent(_ node: NodeID) async throws -> Value? {
        var isSilent: Bool { destinations[node].downloadWait.isSilent(at: context.time.uptime) }
        guard !isSilent else { return nil }
        let timeout = destinations[node].kind.firstDownloadTimeout
        if destinations[node].isOnTrial {
            let (gate, bytes) = (destinations.trialGate(of: node), expectedBytes)
            try await gate.enter(bytes)
            defer { gate.leave(bytes) }
            if destinations[node].isOnTrial { return isSilent ? nil : try await ask(node, within: timeout) }
        }
        return try await ask(node, within: timeout)
    }

    var expectedBytes: Int { size > 0 ? size : Limits.sealedChunkSizeMax }

    /// Asks one destination, and tells the table how that went.
    mutating func ask(_ node: NodeID, within timeout: Duration) async throws -> Value? {
        guard networkError == nil || !isPeer(node) else { return nil }
        let start = context.time.uptime
        let earlier = failures[node] as? RetrievalError
        do {
            let value = try await retrieve(from: node, within: timeout)
            destinations.apply(.delivered, to: node)
            if earlier == .busy { destinations.apply(.recovered, to: node) }
            return value
        } catch {
            try Task.checkCancellation()
            failures[node] = error
            switch error {
            case let error as FabricError where error.isOfBroker:
                let leavesOthers = await context.client.unasked(after: error) == .somePeers
                if leavesOthers { isIncomplete = true } else { networkError = error }
            case let error as FabricError where error.isSilence:
                destinations.apply(.download(.timedOut(after: context.time.uptime - start)), to: node)
            case let refusal as RetrievalError: try await note(refusal, by: node, isNews: refusal != earlier)
            default: break
            }
            return nil
        }
    }

    /// Has further requests wait for the peers that could not be asked. False if there are none, or that is no use.
    mutating func beginWaitingForUnasked() -> Bool {
        guard isIncomplete || !outages.everybodyHeard, let patient = context.client.patientPolicy else { return false }
        (context, isIncomplete) = (context.with(patient), false)
        return true
    }

    private mutating func note(_ refusal: RetrievalError, by node: NodeID, isNews: Bool) async throws(CatalogError) {
        if refusal != .wrongBytes { destinations.apply(.download(.answered), to: node) }
        if refusal == .wrongBytes || refusal == .damaged { metDamage = true }
        if refusal == .busy { destinations.apply(.busy(nil), to: node) }
        guard isNews, let replica = try await loadReplicas().first(where: { $0.node == node }),
            let fault = RetrievalFault(replica, refusal)
        else { return }
        context.faults.note(fault)
        // A restore goes on without its own notes.
        _ = try? await context.apply(verdicts: [fault.change(to: replica, context.terms)])
    }

    /// The destination's line gets the time that it needs on top of the timeout.
    private func retrieve(from node: NodeID, within timeout: Duration) async throws -> Value {
        let (kind, time, size, body) = (destinations[node].kind, context.time, size, body)
        let isLocal = kind.isPeer ? context.links?.isLocal(node) == true : kind.isOnThisMachine
        let limit = isLocal ? nil : context.limits.down
        try await limit?.pass(size)
        let start = time.uptime
        let timeout = timeout + destinations[node].downloadAllowance
        let passage = destinations.measure(node) { $0.download.begin(expectedBytes, now: start) }
        do {
            let value = try await NodeRequests(context).retrieve(chunk, from: node, timeout: timeout) { bytes in
                limit?.charge(bytes.count - size)
                return body(bytes)
            }
            let end = time.uptime
            destinations.measure(node) { $0.download.end(passage, now: end) }
            return value
        } catch {
            let isLate = (error as? FabricError)?.kind == .timeout
            if (error as? FabricError)?.isOfBroker == true { limit?.charge(-size) }
            destinations.measure(node) { isLate ? $0.download.giveUp(passage) : $0.download.forget(passage) }
            if isLate || Task.isCancelled, destinations[node].isOnTrial {
                destinations.apply(.download(.abandoned(bytes: size, askedAt: start)), to: node)
            }
            throw error
        }
    }

    /// Names each destination that may have the chunk, with its cause.
    /// - Parameter pieces: why the chunk could not be put together.
    func failure(besides pieces: ChunkUnavailable? = nil) -> any Error {
        if let networkError { return networkError }
        let absent = context.stores.all.filter { $0.attached == nil }
        let silent = known.filter { failures[$0] == nil && mayHaveIt($0) }
        let nodes = Set(failures.keys).union(silent).subtracting(absent.map(\.id)).sorted()
        let attempts = nodes.map(reason)
        let hints = (nodes + absent.map(\.id)).map { destinations[$0] }.filter { !$0.answersPromptly }.compactMap(
            \.cause?.hint)
        var seen: Set<String> = []
        return ChunkUnavailable(
            chunk: chunk.id,
            attempts: ((pieces?.attempts ?? []) + attempts + absent.map(\.absence)).filter { seen.insert($0).inserted },
            metDamage: metDamage || pieces?.metDamage == true, hint: hints.first,
            isLost: absent.isEmpty && pieces?.isLost != false && isBeyondWaiting)
    }

    /// A reader's catalog says nothing of who has the chunk.
    private var isBeyondWaiting: Bool {
        guard !context.isReader, !isIncomplete, busy.isEmpty else { return false }
        return known.allSatisfy { hasRefused($0) || isGone($0) }
    }

    private func isGone(_ node: NodeID) -> Bool { isPeer(node) && !isCounting(node) }

    /// Why a destination did not return the chunk.
    private func reason(of node: NodeID) -> String {
        let (name, record) = (context.name(of: node), destinations[node])
        if isGone(node), !hasRefused(node) { return "\(name) was removed or declared lost" }
        if record.isIncompatible { return "\(name) uses an incompatible protocol" }
        // A store that is at fault says why; its holder only says that it cannot read.
        let knowsBetter = isPeer(node) ? record.state == .refused : !record.answersPromptly
        if knowsBetter, let cause = record.cause { return "\(name): \(cause.message)" }
        guard let error = failures[node] else {
            return "\(name) \(record.state == .away ? "is offline" : "does not respond")"
        }
        switch error {
        case RetrievalError.wrongBytes: return "\(name) sent corrupt data"
        case RetrievalError.notHeld:
            // A store's index lacks the chunks of packs that could not be read.
            let unread = context.stores[node]?.record.failures.of(.listing)?.problem
            return unread.map { "\(name) cannot find it: \($0)" } ?? "\(name) does not have it"
        case RetrievalError.damaged: return "\(name) reports that its replica is damaged"
        case RetrievalError.busy:
            guard record.isStoreUnusable, let fault = record.reportedStore.faultText else {
                return "\(name) could not read it"
            }
            return "\(name) could not read it, and its store is unusable: \(fault)"
        case let error as FabricError where error.kind == .timeout: return "\(name) does not respond"
        case let error as FabricError where error.kind == .nobody && isPeer(node): return "\(name) is offline"
        case let error as FabricError: return "\(name): \(error.description)"
        default: return "\(name): \(Failure(explaining: error).message)"
        }
    }
}
