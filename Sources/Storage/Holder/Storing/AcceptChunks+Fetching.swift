import QuloudCore

/// Fetching the chunks of tickets that were chosen, and writing them.
extension AcceptChunks {
    func fetch(_ candidates: [Candidate], into batch: inout Batch) async {
        var failure: BlobStoreError?
        await withTaskGroup(of: (Candidate, Fetched).self) { group in
            var rest = candidates[...]
            let blobs = batch.blobs
            func fetchNext() {
                guard let candidate = rest.popFirst() else { return }
                group.addTask { (candidate, await fetch(candidate, into: blobs)) }
                if rest.isEmpty { lastFetchBegan() }
            }
            for _ in 0..<4 { fetchNext() }
            while let (candidate, fetched) = await group.next() {
                switch fetched {
                case .written(let holding, let receipt):
                    batch.holdings.append(holding)
                    batch.receipts.append((candidate.postbox, receipt, candidate.delivery))
                    batch.done.append(candidate.delivery)
                case .gone: batch.done.append(candidate.delivery)
                case .failed: batch.later.append((candidate.delivery, .later(.seconds(2))))
                case .unwritten(let error):
                    failure = error
                    batch.later.append((candidate.delivery, Self.afterFailure))
                }
                // A disk that did not take one is not sent more.
                if failure == nil { fetchNext() }
            }
            for candidate in rest { batch.later.append((candidate.delivery, Self.afterFailure)) }
        }
        if let failure { context.note(Note(.chunksRefused, "cannot write chunks for peers: \(failure)")) }
    }

    private enum Fetched: Sendable {
        case written(Holding, SignedReceipt)
        /// The broker no longer has it, or has other bytes: the owner issues it again if it is still wanted.
        case gone
        case failed
        case unwritten(BlobStoreError)
    }

    /// Written at once: the bytes are still near the processor, and a whole batch of them never lies in memory.
    private func fetch(_ candidate: Candidate, into blobs: any BlobBatch) async -> Fetched {
        let request = candidate.request
        let wrapped: Wrapped?
        let passage: LinkPace.Passage
        do {
            try await context.limits.down.pass(request.size)
            passage = try await pace.gate.enter(request.size)
        } catch { return .failed }
        do {
            wrapped = try await fetchChecked(request.chunk, from: candidate.postbox) {
                sealed, isGenuine -> Result<Wrapped, any Error>? in
                guard sealed.count == request.size, isGenuine else {
                    context.counters.drop(.foreign)
                    return nil
                }
                return Result { try wrap(sealed, candidate) }
            }??.get()
            pace.gate.arrived(passage)
            pace.note(request.size)
        } catch {
            pace.gate.failed(passage)
            return .failed
        }
        guard let wrapped else { return .gone }
        do throws(BlobStoreError) {
            try await blobs.add(wrapped.blob)
            return .written(wrapped.holding, wrapped.receipt)
        } catch { return .unwritten(error) }
    }

    private func fetchChecked<Value: Sendable>(
        _ chunk: ChunkID, from postbox: Postbox, _ body: @Sendable (UnsafeRawBufferPointer, _ isGenuine: Bool) -> Value
    ) async throws(FabricError) -> Value? {
        if let fabric = context.fabric as? any CheckingFabric {
            return try await fabric.fetchChecked(chunk, from: postbox, body)
        }
        return try await context.fabric.fetch(chunk, from: postbox) { body($0, SealedChunk.id(of: $0) == chunk) }
    }

    private struct Wrapped: Sendable {
        let blob: NamedBlob
        let holding: Holding
        let receipt: SignedReceipt
    }

    private func wrap(_ sealed: UnsafeRawBufferPointer, _ candidate: Candidate) throws -> Wrapped {
        let request = candidate.request
        let now = context.time.now
        let leaseUntil = now.advanced(by: min(request.lease, context.settings.leaseMax))
        let terms = HoldingTerms(
            request: request, from: candidate.member, leaseUntil: leaseUntil, storedAt: now)
        let sealedTerms = try terms.sealed(by: context.keys, key: candidate.key)
        let blob = try StoredBlob.wrap(
            sealed, chunk: request.chunk, terms: terms, sealedTerms: sealedTerms, keys: context.keys)
        let holding = Holding(
            key: candidate.key, chunk: request.chunk, size: sealed.count, storedSize: blob.count,
            sealedTerms: sealedTerms, groupTag: context.keys.groupTag(request.group), leaseUntil: leaseUntil,
            storedAt: now, guardedUntil: GuardRule.end(request.guardFor, lease: leaseUntil.since(now), from: now),
            memberTag: context.keys.memberTag(candidate.member))
        return Wrapped(
            blob: NamedBlob(name: candidate.key, bytes: blob), holding: holding,
            receipt: context.receipt(
                chunk: request.chunk, terms: terms, leaseUntil: leaseUntil, mailbox: request.mailbox))
    }
}
