import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudTestKit
import Synchronization

/// A holder that runs the ordinary program, over a store that lies, and changes what it answers.
final class CheatingHolder: Sendable {
    /// What it heard and said of earlier questions.
    private struct Memory {
        var proofs: [ChunkID: ProofAnswer] = [:]
        var sums = ProofSums()
        var answer: [UInt8] = []
    }

    let keys: NodeKeys
    let index = InMemoryChunkIndex()
    let store: CheatingStore
    private let connection: SimulatedConnection
    private let context: HolderContext
    private let plan = Mutex<(plan: CheatingStore.Plan, accomplice: CheatingHolder)?>(nil)
    private let memory = Mutex(Memory())
    private let work = Mutex<[Task<Void, Never>]>([])

    /// - Parameter auditRate: bytes in a second.
    init(
        _ number: UInt8, _ fabric: SimulatedFabric, _ clock: NodeClock, auditRate: Int64? = nil,
        over line: SimulatedLine? = nil
    ) throws {
        keys = try NodeKeys(secret: SecretBytes(copying: [UInt8](repeating: number, count: 32)))
        store = CheatingStore(keys)
        connection = fabric.holder(keys.id, over: line)
        var settings = HolderSettings()
        (settings.reserveFreeBytes, settings.auditRate) = (0, auditRate)
        context = HolderContext(
            keys: keys, index: index, heads: index, blobs: store, fabric: connection, time: clock,
            entropy: SeededEntropy(seed: UInt64(number)), settings: settings, isOwn: { _ in false },
            note: LimitWatch.take)
    }

    func serve() {
        let (context, honest) = (context, AnswerQuestions(context))
        work.withLock { tasks in
            tasks = [
                Task { await AcceptChunks(context).run() },
                Task { [connection, keys] in
                    try? await connection.serve(as: keys.id) { [weak self] question in
                        guard let answer = await honest.answer(question) else { return nil }
                        return await self?.changed(answer, to: question) ?? answer
                    }
                },
            ]
        }
    }

    func end() { for task in work.withLock({ $0 }) { task.cancel() } }

    /// - Parameter accomplice: has everything, and gives what it has.
    func cheat(_ cheat: Cheat, of chunks: Set<ChunkID>, with accomplice: CheatingHolder) {
        let another: @Sendable (ChunkID) async -> [UInt8]? = { [weak self] chunk in
            guard cheat == .borrows else { return try? await self?.kept(besides: chunks) }
            // Where no copy is like another it takes what it gets.
            if let same = try? await accomplice.kept(as: chunk) { return same }
            return try? await accomplice.kept(besides: [])
        }
        let plan = CheatingStore.Plan(cheat: cheat, chunks: chunks, another: another)
        store.follow(plan)
        self.plan.withLock { $0 = (plan, accomplice) }
    }

    /// Has everything again, and says so.
    func repent(_ holdings: [Holding]) async throws {
        store.follow(nil)
        plan.withLock { $0 = nil }
        try await index.commit(holdings)
    }

    private func kept(as chunk: ChunkID) async throws -> [UInt8]? {
        guard let holding = try await index.holdings(of: [chunk])[chunk]?.first else { return nil }
        return try await store.sealed(holding.key)?.bytes
    }

    /// The largest: files are all of one size there.
    private func kept(besides chunks: Set<ChunkID>) async throws -> [UInt8]? {
        let others = try await index.holdings(after: nil, limit: 10_000).filter { !chunks.contains($0.chunk) }
        guard let holding = others.max(by: { $0.size < $1.size }) else { return nil }
        return try await store.sealed(holding.key)?.bytes
    }

    /// All blobs that it has now.
    func losesEverything() async throws {
        store.inner.empty()
    }

    // MARK: Answers

    private func changed(_ answer: [UInt8], to question: Question) async -> [UInt8] {
        guard question.kind == .prove else { return answer }
        let hash = SHA256.hash(question.request)
        if let request = try? StockRequest.parse(question.request) {
            guard request.wish == .sums,
                case .sums(let sums)? = try? StockResponse.verified(answer, from: keys.id, request: hash).content
            else { return remembering(answer) }
            let shown = await self.shown(sums, of: nil, seed: request.seed)
            return remembering(
                StockResponse(node: keys.id, time: request.context.issued, .sums(shown)).signed(
                    by: keys.identity, request: hash), instead: answer)
        }
        guard let request = try? ProofRequest.parse(question.request).request,
            let response = try? ProofResponse.verified(
                answer, from: keys.id, request: hash, count: request.chunks.count, withSums: request.wantsSums)
        else { return answer }
        let answers = zip(request.chunks, response.answers).map { shown($1, of: $0) }
        var sums: ProofSums?
        if let honest = response.sums { sums = await shown(honest, of: request.chunks, seed: request.seed) }
        return remembering(
            ProofResponse(node: keys.id, time: response.time, answers: answers, sums: sums).signed(
                by: keys.identity, request: hash), instead: answer)
    }

    /// Gives out an old answer if that is the way, and keeps this one otherwise.
    private func remembering(_ answer: [UInt8], instead honest: [UInt8]? = nil) -> [UInt8] {
        let replays = plan.withLock { $0?.plan.cheat } == .replays
        return memory.withLock { memory in
            guard !replays else { return memory.answer }
            memory.answer = honest ?? answer
            return answer
        }
    }

    private func shown(_ answer: ProofAnswer, of chunk: ChunkID) -> ProofAnswer {
        guard case .proof = answer else { return answer }
        guard let (plan, accomplice) = plan.withLock({ $0 }), plan.chunks.contains(chunk) else {
            memory.withLock { $0.proofs[chunk] = answer }
            return answer
        }
        let source = plan.cheat == .stale ? self : plan.cheat == .others ? accomplice : nil
        return source?.memory.withLock { $0.proofs[chunk] } ?? answer
    }

    /// - Parameter asked: `nil` for everything that it keeps.
    private func shown(_ sums: ProofSums, of asked: [ChunkID]?, seed: Bytes32) async -> ProofSums {
        guard let (plan, accomplice) = plan.withLock({ $0 }) else {
            memory.withLock { $0.sums = sums }
            return sums
        }
        switch plan.cheat {
        case .stale: return memory.withLock(\.sums)
        case .others: return accomplice.memory.withLock(\.sums)
        case .sums:
            // The program added up what the store showed of these.
            var shown = sums
            for chunk in plan.chunks.sorted() where asked?.contains(chunk) ?? true {
                guard let bytes = try? await kept(as: chunk),
                    let zeros = plan.cheat.bytes(insteadOf: bytes, another: nil)
                else { continue }
                var added = ProofSums()
                _ = zeros.withUnsafeBytes { added.add($0, chunk, seed: seed, node: keys.id) }
                shown = shown.replacing(added, by: Sealed.madeUp(bytes, chunk, seed: seed, node: keys.id))
            }
            return shown
        case .letsGo, .zeros, .bit, .swaps, .replays, .excuses, .borrows: return sums
        }
    }
}
