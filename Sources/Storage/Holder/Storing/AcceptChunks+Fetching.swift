import QuloudCore

/// Fetching the chunks of tickets that were chosen, and writing them.
extension AcceptChunks {
    func fetch(_ candidates: [Candidate], into batch: inout Batch) async {
        var failure: BlobStoreError?
        // One moment for all, so that they stand alike and share a row.
        let now = context.time.now
        let endStreams = (context.fabric as? any StreamingFabric)?.expect(candidates.map { ($0.request, $0.member) })
        defer { endStreams?() }
        await withTaskGroup(of: (Candidate, Fetched).self) { group in
            var rest = candidates[...]
            let writer = batch.writer
            func fetchNext() {
                guard let candidate = rest.popFirst() else { return }
                group.addTask { (candidate, await fetch(candidate, into: writer, at: now)) }
                if rest.isEmpty { lastFetchBegan() }
            }
            for _ in 0..<pace.fetchesAtOnce { fetchNext() }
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
        for own in Dictionary(grouping: candidates, by: \.delivery.token).sorted(by: { $0.key < $1.key }) {
            pace.note(own.value.reduce(0) { $0 + $1.request.size })
        }
        batch.failure = failure
    }

    private enum Fetched: Sendable {
        case written(Holding, SignedReceipt)
        /// The broker no longer has it, or has other bytes: the owner issues it again if it is still wanted.
        case gone
        case failed
        case unwritten(BlobStoreError)
    }

    /// Written at once: the bytes are still near the processor, and a whole batch of them never lies in memory.
    private func fetch(_ candidate: Candidate, into writer: PackWriter, at now: Timestamp) async -> Fetched {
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
                return Result { try wrap(sealed, candidate, at: now) }
            }??.get()
            pace.gate.arrived(passage)

        } catch {
            pace.gate.failed(passage)
            return .failed
        }
        guard let wrapped else { return .gone }
        do throws(BlobStoreError) {
            return .written(try await wrapped.chunk.write(to: writer, for: candidate.member), wrapped.receipt)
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
        let chunk: WrappedChunk
        let receipt: SignedReceipt
    }

    private func wrap(_ sealed: UnsafeRawBufferPointer, _ candidate: Candidate, at now: Timestamp) throws -> Wrapped {
        let request = candidate.request
        let leaseUntil = now.advanced(by: context.settings.lease(asked: request.lease))
        let terms = HoldingTerms(request: request, from: candidate.member, leaseUntil: leaseUntil, storedAt: now)
        let guardedUntil = GuardRule.end(request.guardFor, lease: leaseUntil.since(now), from: now)
        return Wrapped(
            chunk: try WrappedChunk(
                sealed, chunk: request.chunk, terms: terms, guardedUntil: guardedUntil, by: context.keys),
            receipt: context.receipt(
                chunk: request.chunk, terms: terms, leaseUntil: leaseUntil, mailbox: request.mailbox))
    }
}
