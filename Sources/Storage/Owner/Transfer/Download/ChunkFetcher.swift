import QuloudCore
import Synchronization

package struct ChunkUnavailable: Error, Sendable, Equatable {
    package let chunk: ChunkID
    /// Nodes that were asked, and how they failed.
    package let attempts: [String]

    /// A holder had other bytes than the chunk's id stands for.
    package var metDamage = false
}

/// Gets sealed chunks back from holders. What comes is checked against its id before anything looks at it; what is
/// missing, wrong or slow is asked of the next holder.
package struct ChunkFetcher: Sendable {
    let context: OwnerContext
    private let requests: NodeRequests

    package init(_ context: OwnerContext) { self.init(exactly: context.withoutWaiting) }

    private init(exactly context: OwnerContext) {
        self.context = context
        requests = NodeRequests(context)
    }

    /// The plaintext of a chunk.
    package func open(_ ref: ChunkRef) async throws -> OpenedChunk {
        if let local = try await local(ref.id) { return try SealedChunk.open(local, ref: ref) }
        let opened = try await fromHolders(ref.handle, size: ref.sealedSize, ref: ref) { sealed in
            Result { () throws(SealError) in try SealedChunk.open(checked: sealed, ref: ref) }
        }
        return try opened.get()
    }

    /// The sealed chunk: from the catalog where it is kept locally, else from any holder.
    package func sealed(_ chunk: ChunkHandle) async throws -> IdentifiedChunk {
        if let local = try await local(chunk.id) { return local }
        return try await fromHolders(chunk)
    }

    private func local(_ chunk: ChunkID) async throws -> IdentifiedChunk? {
        guard context.settings.usesKeptChunks else { return nil }
        return try await context.catalog.sealed(chunk).flatMap { IdentifiedChunk($0, id: chunk) }
    }

    /// From holders only.
    package func fromHolders(_ chunk: ChunkHandle) async throws -> IdentifiedChunk {
        try await fromHolders(chunk) { IdentifiedChunk(Array($0), checkedFor: chunk.id) }
    }

    /// How hard holders are looked for.
    enum Effort: Sendable {
        /// Those that are known to have it and answer are asked once.
        case known
        /// Everybody is asked who has it, and the silent are waited for.
        case anywhere
    }

    /// A piece, which is a chunk like any other.
    func piece(_ piece: CatalogChunk, _ effort: Effort) async throws -> [UInt8] {
        var search = Search(size: piece.sealedSize)
        // A disk that a friend handed back has pieces.
        if let copy = try await fromStores(context.stores.attached, piece.handle, &search, { Array($0) }) {
            return copy
        }
        return try await copy(of: piece.handle, size: piece.sealedSize, effort) { Array($0) }
    }

    /// - Parameters:
    ///   - size: about how many bytes will come, if that is known.
    ///   - ref: of the same chunk: with it, chunks are found that lie in pieces and are not in the catalog yet.
    ///   - body: gets the sealed bytes where they lie, checked against the chunk's id.
    private func fromHolders<Value: Sendable>(
        _ chunk: ChunkHandle, size: Int = 0, ref: ChunkRef? = nil,
        _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws -> Value {
        guard context.policy.asksHolders else { throw ChunkUnavailable(chunk: chunk.id, attempts: []) }
        let stores = context.stores.attached.isEmpty ? StoreOrder() : try await storeOrder(for: chunk.id)
        var search = Search(size: size)
        if let value = try await fromStores(stores.first, chunk, &search, body) { return value }
        do {
            return try await fromPeers(chunk, size: size, ref: ref, body)
        } catch  where !Task.isCancelled && !context.stores.isEmpty {
            if let value = try await fromStores(stores.last, chunk, &search, body) { return value }
            guard let lost = error as? ChunkUnavailable else { throw error }
            let away = context.stores.all.filter { $0.attached == nil }.map(\.absence)
            throw ChunkUnavailable(
                chunk: lost.chunk, attempts: search.attempts + away + lost.attempts,
                metDamage: lost.metDamage || search.metDamage)
        }
    }

    private func fromPeers<Value: Sendable>(
        _ chunk: ChunkHandle, size: Int, ref: ChunkRef?, _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws -> Value {
        // Each piece was checked, and nothing else can come of them.
        do {
            if let joined = try await joined(chunk.id, ref) { return joined.withUnsafeBytes(body) }
        } catch let lost as ChunkUnavailable {
            // Somebody may have all of it from another time.
            guard try await !peerReplicas(of: chunk.id).isEmpty else { throw lost }
            do {
                return try await copy(of: chunk, size: size, .anywhere, body)
            } catch is ChunkUnavailable { throw lost }
        }
        return try await copy(of: chunk, size: size, .anywhere, body)
    }

    private func peerReplicas(of chunk: ChunkID) async throws(CatalogError) -> [Replica] {
        try await context.catalog.replicas(of: [chunk])[chunk, default: []].filter { context.stores.isPeer($0.node) }
    }

    private func copy<Value: Sendable>(
        of chunk: ChunkHandle, size: Int, _ effort: Effort,
        _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws -> Value {
        var search = Search(size: size)
        let partial = context.partialBroadcasts
        let order = bestFirst(try await peerReplicas(of: chunk.id))
        for round in 0..<(effort == .known ? 1 : 2) {
            // A delegate may have replaced the silent holders, so others are looked for before those are waited for.
            if round > 0, order.contains(where: { $0.state.counts && context.silence.isSilent($0.node) }) {
                let known = Set(order.map(\.node))
                let found = try? await located(
                    chunk, known: known, answers: context.attendance.answering,
                    within: Locator(context).patience(for: 1))
                for (node, patience) in found ?? [] where !known.contains(node) {
                    if case .success(let value) = try await ask(node, for: chunk, patience, &search, body) {
                        return value
                    }
                }
            }
            for replica in order {
                guard let patience = patience(with: replica, isAgain: round > 0) else { continue }
                switch try await ask(replica.node, for: chunk, patience, &search, body) {
                case .success(let value): return value
                case .failure(let error): await judge(replica, error)
                }
            }
        }
        guard effort == .anywhere else {
            throw ChunkUnavailable(chunk: chunk.id, attempts: search.attempts, metDamage: search.metDamage)
        }
        // At first nobody is waited for who did not answer lately; strangers may have used up those answers.
        let answering = context.attendance.answering
        let (usual, nodes) = (Locator(context).patience(for: 1), Set(order.map(\.node)))
        var rounds: [(answers: Int?, patience: Duration)] = answering == nil ? [] : [(answering, usual)]
        rounds.append((nil, usual))
        // Whoever reads what somebody else owns knows no holder, and has nothing but their answers.
        if context.isReader { rounds.append((nil, context.settings.placement.headPatience)) }
        for (limit, span) in rounds {
            for (node, patience) in try await located(chunk, known: nodes, answers: limit, within: span) {
                guard !search.refusing.contains(node) else { continue }
                if case .success(let value) = try await ask(node, for: chunk, patience, &search, body) { return value }
            }
        }
        if let value = try await askBusy(for: chunk, &search, body) { return value }
        if let value = try await askSlow(order, for: chunk, &search, body) { return value }
        // The chunk is not lost because those that could be asked do not have it.
        if search.isIncomplete || context.partialBroadcasts != partial, let patient = context.waitingForBroker {
            return try await ChunkFetcher(exactly: patient).copy(of: chunk, size: size, effort, body)
        }
        context.attendance.faults.noteFailure()
        throw ChunkUnavailable(chunk: chunk.id, attempts: search.attempts, metDamage: search.metDamage)
    }

    struct Search {
        var busy: Set<NodeID> = []
        var attempts: [String] = []
        /// Nodes that answered, and did not give it.
        var refusing: Set<NodeID> = []
        /// A holder without a link could not be asked, because the broker is away.
        var isIncomplete = false
        var metDamage = false
        let size: Int
    }

    /// - Throws: what keeps everybody from being asked.
    func ask<Value: Sendable>(
        _ node: NodeID, for chunk: ChunkHandle, _ patience: Duration, _ search: inout Search,
        _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws -> Result<Value, any Error> {
        let start = context.time.uptime
        do {
            let value = try await retrieve(chunk, from: node, patience, size: search.size, body)
            context.silence.note(answering: node)
            return .success(value)
        } catch {
            try Task.checkCancellation()
            if let error = error as? FabricError, error.isOfBroker {
                guard await context.reachesOthersWithoutBroker() else { throw error }
                search.isIncomplete = true
            } else if (error as? FabricError)?.isSilence == true {
                context.silence.note(silent: node, after: context.time.uptime - start)
            } else {
                search.refusing.insert(node)
                if error as? RetrievalError == .busy { search.busy.insert(node) }
                if [.wrongBytes, .damaged].contains(error as? RetrievalError) { search.metDamage = true }
            }
            search.attempts.append("\(context.stores[node]?.store.name ?? node.short): \(Self.describe(error))")
            return .failure(error)
        }
    }

    /// Nodes that say now that they have the chunk, and how long each is worth waiting for. Node ids are free, so strangers that
    /// say so and are silent cost little, and only once for all chunks.
    private func located(
        _ chunk: ChunkHandle, known: Set<NodeID>, answers: Int?, within span: Duration
    ) async throws -> [(NodeID, Duration)] {
        let locator = Locator(context)
        let found = try await locator.find([chunk], answers: answers, within: span)
        context.seenLeases.note(found.receipts[chunk.id, default: []], now: context.time.now)
        let nodes = found.receipts[chunk.id, default: []].map(\.receipt.node)
        let awaited = context.settings.awaited?.nodes ?? []
        let strangers = nodes.filter { !known.contains($0) && (awaited.contains($0) || !context.silence.isSilent($0)) }
            .map { (draw: context.entropy.unit(), node: $0) }.sorted { $0.draw < $1.draw }.prefix(Self.strangersMax)
        return nodes.filter(known.contains).map { ($0, NodeSilence.patience - NodeSilence.first) }
            + strangers.map { ($0.node, awaited.contains($0.node) ? NodeSilence.patience : NodeSilence.first) }
    }
    private static let strangersMax = 32

    /// The node's link gets the time that it needs on top of the patience with the node.
    private func retrieve<Value: Sendable>(
        _ chunk: ChunkHandle, from node: NodeID, _ patience: Duration, size: Int,
        _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws -> Value {
        let isLocal = context.stores[node].map { !$0.store.site.isBucket } ?? context.links?.isLocal(node)
        let limit = isLocal == true ? nil : context.limits.down
        try await limit?.pass(size)
        let (pace, time) = (context.paces.giving, context.time)
        let timeout = patience + pace.allowance(for: Limits.sealedChunkSizeMax, at: node)
        let start = time.uptime
        let passage = pace.begin(size > 0 ? size : Limits.sealedChunkSizeMax, at: node, now: start)
        do {
            let value = try await requests.retrieve(chunk, from: node, timeout: timeout) { bytes in
                limit?.charge(bytes.count - size)
                return body(bytes)
            }
            pace.end(passage, at: node, now: time.uptime)
            return value
        } catch let error as FabricError where error.kind == .timeout {
            pace.giveUp(passage, at: node)
            if !pace.isKnown(node) { context.silence.note(abandoned: size, at: node, askedAt: start) }
            throw error
        } catch {
            if (error as? FabricError)?.isOfBroker == true { limit?.charge(-size) }
            pace.forget(passage, at: node)
            throw error
        }
    }

    /// The fastest first, of those that nobody doubts; equals in random order, so that the load spreads.
    private func bestFirst(_ replicas: [Replica]) -> [Replica] {
        replicas.map { replica -> (rank: (Int, Int, Double), replica: Replica) in
            let (pace, draw) = (context.paces.giving.rank(of: replica.node), context.entropy.unit())
            // It is not marked silent if the broker failed with it, as a cluster does for some seconds.
            if context.links?.isAbsent(replica.node) == true { return ((3, pace, draw), replica) }
            return switch replica.state {
            case .valid: ((0, pace, draw), replica)
            case .unproved: ((0, pace, 1 + draw), replica)
            case .suspect: ((1, pace, draw), replica)
            case .lost: ((2, pace, draw), replica)
            }
        }.sorted { $0.rank < $1.rank }.map(\.replica)
    }

    /// Who is silent is waited for once those that answer have failed. `nil`: not to be asked this time.
    private func patience(with replica: Replica, isAgain: Bool) -> Duration? {
        guard isAgain else { return context.silence.isSilent(replica.node) ? nil : NodeSilence.first }
        return replica.state.counts ? context.silence.patience(with: replica.node) : nil
    }

    func judge(_ replica: Replica, _ error: any Error) async {
        guard let fault = RetrievalFault(replica, error) else { return }
        context.attendance.faults.note(fault)
        // A restore goes on without its own notes.
        _ = try? await context.apply(verdicts: [fault.change(to: replica, context.terms)])
    }

    static func describe(_ error: any Error) -> String {
        switch error {
        case RetrievalError.wrongBytes: "sent corrupt data"
        case RetrievalError.notHeld: "does not have it"
        case RetrievalError.damaged: "reports that its replica is damaged"
        case RetrievalError.busy: "could not read it"
        case let error as FabricError: error.description
        default: "failed"
        }
    }
}

extension ChunkUnavailable: ExplainedError {
    package var failure: Failure {
        let reasons = attempts.isEmpty ? "no holder is known to have it" : attempts.joined(separator: "; ")
        return Failure(
            .failed, "cannot fetch chunk \(chunk.short): \(reasons)",
            hint: "start the holders that store it and try again; `quloud audit` shows which holders are offline")
    }
}
