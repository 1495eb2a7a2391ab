import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudRuntime
import QuloudS3
import QuloudSQLite
import QuloudServices
import QuloudSystem

/// Opens a holder's bucket in the background, completes the index from it, and checks it for as long as the node runs.
actor BucketUpkeep {
    nonisolated let bucket: ConfiguredBucket
    nonisolated let gate: BucketGate
    nonisolated let heads: BucketHeads
    /// Fulfilled when the first attempt to open the bucket has ended.
    nonisolated let attempted = Promise<Void>()
    /// Fulfilled once the index knows every blob. Until then, the holder would deny chunks that it has.
    nonisolated let indexed = Promise<Void>()
    private nonisolated let medium: S3Medium
    /// Nil until a response has suggested it, and the service was asked.
    nonisolated let isVersioned = Latest<Bool?>(nil)
    private let opening: IndexOpening
    private let index: SQLiteChunkIndex
    private var store: StoreID?
    private var savedReads: MonthlyReads
    /// Each probe is an upload.
    private var probePauses = Backoff(.seconds(1), upTo: .seconds(900))
    private var nextProbe = Duration.zero

    /// Providers bill every request, so a healthy bucket is checked rarely.
    private static let checkEvery: Duration = .seconds(60)

    init(_ bucket: ConfiguredBucket, _ opening: IndexOpening, _ index: SQLiteChunkIndex) {
        let reads = ReadsFile(opening.directory).read(limit: bucket.readLimit)
        let budget = ReadBudget(limit: bucket.readLimit, from: reads) { ReadsFile.month }
        medium = bucket.medium()
        gate = BucketGate(medium, place: bucket.place, budget: budget, time: opening.time)
        heads = BucketHeads(index, in: opening.directory.heads, medium: medium, gate: gate)
        self.bucket = bucket
        self.opening = opening
        self.index = index
        savedReads = reads
    }

    nonisolated var holderMedium: HolderMedium {
        var parts = HolderMedium(blobs: gate, heads: heads)
        parts.recallHeads = heads.recall
        parts.interrupt = medium.close
        parts.close = { await self.saveReads() }
        return parts
    }

    /// Runs until cancelled.
    func maintain(_ host: HolderHost) async {
        let context = host.context
        var backoff = Backoff(.seconds(1), upTo: Self.checkEvery)
        while !Task.isCancelled {
            let failure = gate.nextFailure()
            let isWell = await check(host)
            guard !Task.isCancelled else { break }
            // Makes the holder log a change of state.
            _ = try? await context.freeBytes()
            attempted.fulfil(.success(()))
            await saveReads()
            if isWell { backoff.reset() }
            try? await context.time.sleep(for: backoff.next())
            if isWell { try? await failure.wait(atMost: Self.checkEvery, context.time) }
        }
    }

    private func saveReads() async {
        let reads = gate.budget.reads
        guard reads != savedReads else { return }
        do {
            try await ReadsFile(opening.directory).write(reads)
            savedReads = reads
        } catch {
            opening.log(Note(.storeTroubled, subject: "store", "cannot save this month's read volume: \(error)"))
        }
    }

    private func check(_ host: HolderHost) async -> Bool {
        let context = host.context
        do {
            // This reads the credentials again, so that a new key needs no restart.
            let found = try await medium.identity()
            let id = try await open(as: context.keys.id)
            // The blob store says best what is wrong with the marker.
            if found != NodeID(id.value) { _ = try await medium.blobs.room() }
            gate.set(outage: nil)
            if !host.isComplete {
                gate.writeFailure = nil
                try await opening.complete(host)
            }
            indexed.fulfil(.success(()))
        } catch {
            let (text, known) = (ConfiguredBucket.explain(error), error as? BlobStoreError)
            gate.set(outage: BlobStoreError(.absent, text, cause: known?.cause, isArchived: known?.isArchived == true))
            return false
        }
        // The watch keeps what is still archived.
        try? await context.lookAtArchivedPacks()
        if isVersioned.value == nil { isVersioned.set(await medium.isVersioned()) }
        // The gate keeps the reason of a failure.
        return (try? await resumeWriting()) != nil
    }

    private func resumeWriting() async throws {
        if let failure = gate.writeFailure {
            guard opening.time.uptime >= nextProbe else { throw failure }
            nextProbe = opening.time.uptime + probePauses.next()
            try await gate.using(toWrite: true) { @Sendable [medium] _ in
                // As large as a blob, or a full bucket might accept it.
                try await medium.write([UInt8](repeating: 0, count: StoredBlob.sizeMax), as: "probe")
                // A key that may not delete can still write, and the next probe replaces this one.
                try? await medium.remove("probe")
            }
            gate.writeFailure = nil
        }
        try await heads.upload()
        probePauses.reset()
    }

    /// In the order of `StoreOpening`: marker, note, index.
    private func open(as node: NodeID) async throws -> StoreID {
        if let store { return store }
        let directory = opening.directory
        let notes = StoreOpening(directory: directory, blobs: bucket.place)
        let known = try await index.storeID()
        let noted = try notes.note(besides: known)
        let expected = known ?? noted
        let found = try await medium.findStore(of: node, expecting: expected)
        if found == nil, expected != nil {
            // A store without chunks may begin again anywhere.
            guard try await index.usage().chunks == 0, !directory.isRebuilding else {
                throw try StorePlace(directory).refusal(of: bucket.place, "is empty, but this node stores chunks")
            }
        }
        let id = found ?? expected ?? StoreID(SystemEntropy().bytes32())
        try await medium.claim(id, for: node)
        try await StorePlace(directory).move(to: bucket.place, medium.blobs, index: index)
        if noted != id { try await DataDirectory.files.run { try notes.write(id) } }
        if known != id { try await index.belong(to: id) }
        try await heads.markAll()
        store = id
        return id
    }
}
