import QuloudCore
import QuloudCrypto
import Synchronization

/// Seals plaintext chunks on several tasks, and hands those that are not stored yet to the placer.
package final class SealingStage: Sendable {
    private struct Job: Sendable {
        let plaintext: ArraySlice<UInt8>
        let source: [SourcePart]
        let purpose: ChunkPurpose
        let vault: VaultKeys
        let slot: ChunkSlot

        /// Bytes of files.
        var content: Int { purpose == .data ? plaintext.count : 0 }
    }

    /// What is sealed for, unless something else is said.
    package let vault: VaultKeys
    private let context: OwnerContext
    private let run: UploadRun
    private let progress: ProgressMeter<BackupProgress>
    private let gate: ByteGate
    private let jobs = WorkQueue<Job>()
    private let recent = Mutex(RecentChunks())

    init(
        _ context: OwnerContext, vault: VaultKeys, run: UploadRun, progress: ProgressMeter<BackupProgress>
    ) {
        self.vault = vault
        self.context = context
        self.run = run
        self.progress = progress
        gate = ByteGate(capacity: Self.share(of: context.settings.memoryMax))
    }

    /// Plaintext that may wait. It counts twice against a run's memory, since slices keep their read buffers alive.
    static func share(of memoryMax: Int) -> Int { memoryMax / 8 }

    /// Takes plaintext when there is room for it. Its reference appears in `slot`.
    @discardableResult
    package func submit(
        _ plaintext: ArraySlice<UInt8>, source: [SourcePart], purpose: ChunkPurpose, in other: VaultKeys? = nil,
        into slot: ChunkSlot = ChunkSlot()
    ) async throws -> ChunkSlot {
        // On a slow line, a long queue would only delay the end of a slice.
        gate.resize(to: min(Self.share(of: context.settings.memoryMax), run.window / 3))
        try await gate.enter(plaintext.count)
        jobs.put(Job(plaintext: plaintext, source: source, purpose: purpose, vault: other ?? vault, slot: slot))
        return slot
    }

    /// Returns once all that was submitted is with the placer.
    func flush() async throws {
        let whole = Self.share(of: context.settings.memoryMax)
        try await gate.enter(whole)
        // Other work may run before the next chunk comes, so only the catalog knows what is stored then.
        recent.withLock { $0 = RecentChunks() }
        gate.leave(whole)
    }

    package func close() { jobs.close() }

    var manifestSizes: ChunkSizes { context.settings.manifestSizes }

    /// Whoever reads waits for those who place.
    var isFull: Bool { gate.isFull }

    /// One worker; several may run. Returns when the stage is closed and empty.
    package func work() async throws {
        var sealers: [EpochID: ChunkSealer] = [:]
        while let job = await jobs.take().first {
            defer { gate.leave(job.plaintext.count) }
            do {
                let known = sealers[job.vault.epoch]
                let sealer = if let known { known } else { try await context.sealer(for: job.vault) }
                sealers[job.vault.epoch] = sealer
                try await process(job, with: sealer)
            } catch {
                job.slot.fulfil(.failure(error))
                throw error
            }
        }
        try Task.checkCancellation()
    }

    private func process(_ job: Job, with sealer: ChunkSealer) async throws {
        let digest = job.plaintext.withUnsafeBytes { SHA256.tree($0) }
        let fingerprint = job.vault.fingerprint(of: digest)
        let first = recent.withLock { $0.claim(fingerprint, for: job.slot) }
        if let first {
            let place = try await first.value()
            progress.update { $0.knownChunks += 1 }
            if !run.joins(place.ref.id, bytes: job.content) { secure(job) }
            job.slot.fulfil(.success(place))
            return
        }
        var isSealed = false
        defer { recent.withLock { $0.finish(fingerprint, isSealed: isSealed) } }
        var known = try await context.catalog.chunks(with: [fingerprint])[fingerprint]
        if known?.plainSize != job.plaintext.count { known = nil }
        if let known, try await isStored(known, for: job) {
            progress.update { $0.knownChunks += 1 }
            job.slot.fulfil(.success(SealedPlace(ref: known.ref, digest: digest)))
            return
        }
        let sealed = try await seal(job, fingerprint: fingerprint, lost: known, with: sealer)
        isSealed = true
        job.slot.fulfil(.success(SealedPlace(ref: sealed.ref, digest: digest, pieces: sealed.pieces)))
    }

    /// Being placed counts: its receipts are on their way, and what does not come is reported at the end.
    private func isStored(_ chunk: CatalogChunk, for job: Job) async throws -> Bool {
        // One with a replica may be on its way to the others.
        if run.joins(chunk.id, bytes: job.content) { return true }
        guard try await context.areWithinReach([chunk]) else { return false }
        // The repair at the end of the backup takes it to the further destinations.
        if !chunk.reach.covers(reach(of: job)) {
            try await context.catalog.widenReach(of: [chunk.id], to: reach(of: job))
        }
        secure(job)
        return true
    }

    private func reach(of job: Job) -> Reach { job.purpose == .data ? context.settings.reach : .everywhere }

    private func secure(_ job: Job) {
        progress.update { $0.securedBytes += Int64(job.content) }
    }

    /// A chunk that was lost everywhere is made again as it was if it can be: snapshots before this one name it.
    private func sealed(
        _ plaintext: ArraySlice<UInt8>, _ fingerprint: Fingerprint, lost: CatalogChunk?, _ sealer: ChunkSealer
    ) throws -> SealedChunk {
        if let lost, let recipe = lost.recipe {
            let again = try sealer.seal(plaintext, fingerprint: fingerprint, by: recipe)
            if again.id == lost.id { return again }
        }
        return try sealer.seal(plaintext, fingerprint: fingerprint)
    }

    private func seal(
        _ job: Job, fingerprint: Fingerprint, lost: CatalogChunk?, with sealer: ChunkSealer
    ) async throws -> (ref: ChunkRef, pieces: PieceList?) {
        let sealed = try sealed(job.plaintext, fingerprint, lost: lost, sealer)
        let known = try await context.catalog.chunks([sealed.id])[sealed.id]
        let isCut =
            job.purpose == .data && reach(of: job).includesMembers && sealed.bytes.count >= context.settings.cutFrom
        // A chunk stays as it was: snapshots before this one say how it lies.
        let pieces = known.map(\.pieces) ?? (isCut ? context.settings.pieces : nil)
        let isHistory = job.vault.epoch == context.keys.own.epoch
        let copies = isHistory ? context.settings.historyCopies : context.settings.copies
        var chunk = CatalogChunk(
            id: sealed.id, epoch: sealed.epoch, fingerprint: fingerprint, contentKey: sealed.contentKey,
            plainSize: sealed.plainSize,
            sealedSize: sealed.bytes.count, purpose: job.purpose, recipe: sealed.recipe,
            quorum: pieces?.total ?? copies, createdAt: context.time.now)
        (chunk.pieces, chunk.reach) = (pieces, reach(of: job))
        if let known, try await isStored(known, for: job) {
            // Known by id but not by fingerprint: learnt in a recovery.
            try await context.catalog.prepare([PreparedChunk(chunk: chunk, source: job.source)])
            progress.update { $0.knownChunks += 1 }
            if job.purpose == .metadata { try await context.catalog.keepSealed(sealed.bytes, of: sealed.id) }
            return (sealed.ref, nil)
        }
        let (isNew, list) = try await place(chunk, sealed, job.source)
        if isNew {
            progress.update {
                $0.newChunks += 1
                $0.newSealedBytes += Int64(sealed.bytes.count)
                if chunk.reach.includesMembers { $0.replicasWanted += chunk.quorum }
            }
        }
        if job.purpose == .metadata { try await context.catalog.keepSealed(sealed.bytes, of: sealed.id) }
        return (sealed.ref, list)
    }

    /// `isNew` is false when it is being placed already.
    private func place(
        _ chunk: CatalogChunk, _ sealed: SealedChunk, _ source: [SourcePart]
    ) async throws -> (isNew: Bool, pieces: PieceList?) {
        let content = chunk.purpose == .data ? chunk.plainSize : 0
        let whole = PreparedChunk(chunk: chunk, source: source)
        guard let missing = try await MissingPieces(chunk, in: context.catalog) else {
            let copies = chunk.quorum - run.replicasInStores(within: chunk.reach)
            let peers = copies > 0 ? [Placer.Order(whole: chunk, fresh: sealed, news: whole, copies: copies)] : nil
            let stores = Placer.Order(whole: chunk, fresh: sealed, news: whole)
            return (try await run.upload(chunk.id, content: content, stores: stores, peers: peers), nil)
        }
        let (orders, pieces) = missing.orders(
            from: sealed.bytes, proofs: try await context.vaults.ownership(of: chunk.epoch).proofs, source: source,
            excluded: Set(missing.replicas.filter(\.state.counts).map(\.node)))
        let stores = Placer.Order(whole: chunk, fresh: sealed, news: orders.first?.news ?? whole)
        let isNew = try await run.upload(chunk.id, content: content, stores: stores, peers: orders, family: missing)
        return (isNew, pieces)
    }
}
