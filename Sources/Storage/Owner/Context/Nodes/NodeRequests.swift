import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// The owner's requests to single nodes, put together, signed and checked. Renewals, releases and commits may name any
/// number of chunks.
package struct NodeRequests: Sendable {
    let context: OwnerContext

    package init(_ context: OwnerContext) { self.context = context }

    /// A sealed chunk from one node, checked against its id.
    package func retrieve(_ chunk: ChunkHandle, from node: NodeID, timeout: Duration) async throws -> IdentifiedChunk {
        try await retrieve(chunk, from: node, timeout: timeout) { IdentifiedChunk(Array($0), checkedFor: chunk.id) }
    }

    /// What `body` makes of a sealed chunk from one node, which was checked against its id; the memory is valid only during
    /// the call.
    func retrieve<Value: Sendable>(
        _ chunk: ChunkHandle, from node: NodeID, timeout: Duration, _ body: @Sendable (UnsafeRawBufferPointer) -> Value
    ) async throws -> Value {
        let cameWrong = Latest(false)
        let right = try await context.vaults.right(to: [chunk])
        do {
            return try await ask(node, .retrieve, .retrieve, [chunk.id], right.keys, timeout: timeout) {
                answer, request -> Result<Value, RetrievalError>? in
                if SealedChunk.id(of: answer) == chunk.id { return .success(body(answer)) }
                guard let outcome = try? Outcome.verified(Array(answer), from: node, request: request),
                    let code = outcome.codes.first
                else {
                    cameWrong.set(true)
                    return nil
                }
                return switch code {
                case .busy: .failure(.busy)
                case .damaged: .failure(.damaged)
                case .missing: .failure(.notHeld)
                case .refused, .done: .failure(.notHeld)
                }
            }.get()
        } catch let error as FabricError where error.kind == .timeout && cameWrong.value {
            throw RetrievalError.wrongBytes
        }
    }

    /// - Parameter run: the mailbox that the node's receipts came to.
    package func commit(_ chunks: [ChunkHandle], winners: [NodeID], of run: MailboxID, at node: NodeID) async throws {
        let timeout = Duration.seconds(5) + .milliseconds(10) * min(chunks.count, MessageKind.storeCommit.chunksMax)
        _ = try await change(node, .commit, .commit(winners: winners, of: run), chunks, timeout: timeout)
    }

    /// What the node says of each chunk, in their order: the lease that it granted, which may be shorter than what was asked.
    package func renew(_ chunks: [ChunkHandle], at node: NodeID) async throws -> [StandingAnswer] {
        try await change(
            node, .renew, .renew(lease: context.settings.lease, guardFor: context.settings.guardFor), chunks)
    }

    /// What a node with the feature `packs` says of those chunks that lie beside one of the `anchors`. It may well have the others too.
    package func neighbours(
        _ action: Neighbours.Action, _ chunks: [ChunkID], beside anchors: [ChunkHandle], at node: NodeID
    ) async throws -> [ChunkID: Standing] {
        // In order of id, which tells the holder nothing of files.
        let wanted = Neighbours(action, chunks: chunks.sorted())
        let right = try await context.vaults.claims(to: anchors)
        let response = try await ask(
            node, action.question, .neighbours(wanted), anchors.map(\.id).sorted(), right.keys, timeout: .seconds(30)
        ) { answer, request in
            try? StandingResponse.verified(Array(answer), from: node, request: request, count: chunks.count)
        }
        return zip(wanted.chunks, response.answers).reduce(into: [:]) { $0[$1.0] = $1.1.standing }
    }

    /// Asks a node to let go of chunks. Returns what it says of each, in their order.
    package func release(_ chunks: [ChunkHandle], at node: NodeID) async throws -> [StandingAnswer] {
        let shares = try await context.vaults.all().shares
        guard chunks.contains(where: { shares.contains($0.epoch) }) else {
            return try await change(node, .release, .release, chunks)
        }
        // Others have the keys of what was sealed for a share.
        var answers: [ChunkID: StandingAnswer] = [:]
        for (isShared, some) in Dictionary(grouping: chunks, by: { shares.contains($0.epoch) }) {
            let told = try await change(node, .release, isShared ? .discard : .release, some)
            for (chunk, answer) in zip(some, told) { answers[chunk.id] = answer }
        }
        return chunks.map { answers[$0.id] ?? .refused }
    }

    /// Sends as many requests as the chunks take.
    private func change(
        _ node: NodeID, _ kind: QuestionKind, _ terms: OwnershipRequest.Terms, _ chunks: [ChunkHandle],
        timeout: Duration = .seconds(30)
    ) async throws -> [StandingAnswer] {
        var answers: [StandingAnswer] = []
        for page in chunks.pages(of: terms.kind.chunksMax) {
            let right = try await context.vaults.claims(to: page)
            let response = try await ask(node, kind, terms, page.map(\.id), right.keys, timeout: timeout) {
                try? StandingResponse.verified(Array($0), from: node, request: $1, count: page.count)
            }
            answers += response.answers
        }
        return answers
    }

    /// - Parameters:
    ///   - keys: what the right to each chunk is proved with.
    ///   - accept: what an answer says, given the hash of the request; `nil` when it is none to this request.
    private func ask<Answer: Sendable>(
        _ node: NodeID, _ kind: QuestionKind, _ terms: OwnershipRequest.Terms, _ chunks: [ChunkID],
        _ keys: @escaping @Sendable (ChunkID) throws(CryptoError) -> ClaimKeys, timeout: Duration,
        accept: @Sendable (_ answer: UnsafeRawBufferPointer, _ request: Bytes32) -> Answer?
    ) async throws -> Answer {
        let peers = kind == .retrieve || kind == .locate ? context.peers(readingFrom: node) : context.peers
        let request: PeerClient.Request = {
            try OwnershipRequest(terms, context: $0, chunks: chunks).signed(with: keys, entropy: context.entropy)
        }
        return try await peers.ask(node, kind, timeout: timeout, request: request, accept: accept)
    }
}

package enum RetrievalError: Error, Sendable, Equatable {
    /// What came does not have the id that was asked for.
    case wrongBytes
    /// The node's signed word that it does not have the chunk, or that its copy is damaged.
    case notHeld, damaged
    case busy
}

extension OwnerContext {
    /// With the epochs that they were sealed in; without those that the catalog does not have.
    func handles(of chunks: [ChunkID]) async throws(CatalogError) -> [ChunkHandle] {
        let known = try await catalog.chunks(chunks)
        return chunks.compactMap { known[$0]?.handle }
    }
}
