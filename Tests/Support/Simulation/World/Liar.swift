import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Synchronization

/// What a holder that lies answers.
final class Liar: Sendable {
    private struct Memory {
        var proof: [UInt8]?
        var head: [UInt8]?
        var checkpoint: [UInt8]?
        var others: [ProofAnswer] = []
        var envelopes: [(mailbox: MailboxID, bytes: [UInt8])] = []
    }
    private let keys: NodeKeys
    private let memory = Mutex(Memory())

    init(keys: NodeKeys) { self.keys = keys }

    /// It keeps nothing of what it is given.
    func isHollow(_ lie: Lie?) -> Bool {
        switch lie {
        case .hollow, .copycat, .madeUp: true
        case .replay: memory.withLock { $0.proof != nil }
        default: false
        }
    }

    func answer(
        _ question: Question, lie: Lie?, honest: (Question) async -> [UInt8]?, _ world: World
    ) async -> [UInt8]? {
        guard let lie else { return await honest(question) }
        switch (lie, question.kind) {
        case (.mute, .prove):
            world.tally.fault(lie.fault)
            return nil
        case (.busy, .prove):
            world.tally.fault(lie.fault)
            return signed(question) { _ in .busy }
        case (.replay, .prove):
            if let old = memory.withLock(\.proof) {
                world.tally.fault(lie.fault)
                return old
            }
            let answer = await honest(question)
            if answer != nil {
                memory.withLock { $0.proof = answer }
                world.oracle.discards(keys.id)
            }
            return answer
        case (.copycat, .prove):
            world.tally.fault(lie.fault)
            let others = world.provedByOthers(than: keys.id)
            return signed(question) { index in others.isEmpty ? .busy : others[index % others.count] }
        case (.madeUp, .prove):
            world.tally.fault(lie.fault)
            let proof = SHA256.hash(question.request)
            let standing = Standing(leaseUntil: Timestamp(milliseconds: .max))
            return signed(question) { _ in .proof(proof, standing) }
        case (.wrongBytes, .retrieve):
            world.tally.fault(lie.fault)
            guard var bytes = await honest(question), !bytes.isEmpty else { return nil }
            bytes[bytes.count / 2] ^= 1
            return bytes
        case (.staleHead, .head), (.staleHead, .keep):
            let request = SHA256.hash(question.request)
            let answer = await honest(question)
            guard let answer, let held = try? HeadHeld.verified(answer, from: keys.id, request: request),
                !held.head.isEmpty
            else { return answer }
            let head = memory.withLock { memory in
                if memory.head == nil { memory.head = held.head }
                if memory.head != held.head { world.tally.fault(lie.fault) }
                return memory.head
            }
            return HeadHeld(node: keys.id, time: held.time, head: head ?? []).signed(
                by: keys.identity, request: request)
        case (.staleHead, .witness): return await staleCheckpoint(question, honest, world)
        default: return await honest(question)
        }
    }

    /// It cosigns the first state of the log that it saw, whatever came since.
    private func staleCheckpoint(
        _ question: Question, _ honest: (Question) async -> [UInt8]?, _ world: World
    ) async -> [UInt8]? {
        let request = SHA256.hash(question.request)
        guard let answer = await honest(question),
            let response = try? WitnessResponse.verified(answer, from: keys.id, request: request),
            !response.latest.isEmpty
        else { return nil }
        let latest = memory.withLock { memory in
            let first = memory.checkpoint ?? response.latest
            memory.checkpoint = first
            return first
        }
        if latest != response.latest { world.tally.state("stale checkpoint shown") }
        return WitnessResponse(node: keys.id, time: response.time, key: response.key, latest: latest).signed(
            by: keys.identity, request: request)
    }

    private func signed(_ question: Question, _ answer: (Int) -> ProofAnswer) -> [UInt8]? {
        guard let (request, _) = try? ProofRequest.parse(question.request) else { return nil }
        return ProofResponse(
            node: keys.id, time: request.context.issued, answers: request.chunks.indices.map(answer),
            sums: request.wantsSums ? ProofSums() : nil
        ).signed(by: keys.identity, request: SHA256.hash(question.request))
    }

    func overhears(_ crossing: Crossing) {
        guard crossing.kind == .receipts, let mailbox = crossing.mailbox, crossing.sender != keys.id else { return }
        memory.withLock { memory in
            memory.envelopes.append((mailbox, crossing.bytes))
            if memory.envelopes.count > 2 { memory.envelopes.removeFirst() }
        }
    }

    /// Repeats the envelopes of others.
    func repeatOthers(_ connection: SimulatedConnection, _ world: World) async {
        world.overhear { [weak self] in self?.overhears($0) }
        while !Task.isCancelled {
            try? await world.scheduler.sleep(for: .milliseconds(700))
            let overheard = memory.withLock { memory in
                defer { memory.envelopes = [] }
                return memory.envelopes
            }
            for (mailbox, bytes) in overheard {
                world.tally.fault(Lie.parrot.fault)
                try? await connection.send(bytes, to: Postbox(keys.id, mailbox))
            }
        }
    }
}

/// The fabric as a holder uses it that lies.
struct LyingFabric: HolderFabric {
    let inner: any HolderFabric
    let liar: Liar
    let lie: @Sendable () -> Lie?
    let world: World

    func waiting(for node: NodeID) async throws(FabricError) -> [TicketAddress: Int] {
        try await inner.waiting(for: node)
    }
    func tickets(
        from address: TicketAddress, limit: Int, wait: Duration
    ) async throws(FabricError) -> [Delivery] {
        let taken = try await inner.tickets(from: address, limit: limit, wait: wait)
        guard lie() == .swallow, !taken.isEmpty else { return taken }
        world.tally.fault(Lie.swallow.fault)
        try await inner.settle(taken, .done)
        return []
    }
    func settle(_ deliveries: [Delivery], _ settlement: Settlement) async throws(FabricError) {
        try await inner.settle(deliveries, settlement)
    }
    func fetch<Value: Sendable>(
        _ chunk: ChunkID, from postbox: Postbox, _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws(FabricError) -> Value? {
        try await inner.fetch(chunk, from: postbox, body)
    }
    func send(_ receipts: [UInt8], to postbox: Postbox) async throws(FabricError) {
        try await inner.send(receipts, to: postbox)
    }
    func call<Answer: Sendable>(
        _ node: NodeID, patience: Duration, request: @Sendable (ReturnAddress) -> [UInt8],
        accept: @Sendable ([UInt8]) -> Answer?
    ) async throws(FabricError) -> Answer? {
        try await inner.call(node, patience: patience, request: request, accept: accept)
    }
    func serve(
        as node: NodeID, answer: @escaping @Sendable (Question) async -> [UInt8]?
    ) async throws(FabricError) {
        try await inner.serve(as: node) { question in
            await liar.answer(question, lie: lie(), honest: answer, world)
        }
    }
}
