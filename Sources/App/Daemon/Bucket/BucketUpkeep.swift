import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudRuntime
import QuloudS3
import QuloudSQLite
import QuloudServices
import QuloudSystem

/// Opens a holder's bucket in the background, completes the index from it, and checks it for as long as the node runs.
actor BucketUpkeep: RemoteStore {
    nonisolated let bucket: ConfiguredBucket
    nonisolated let gate: BucketGate
    nonisolated let heads: BucketHeads
    nonisolated let attempted = Promise<Void>()
    nonisolated let indexed = Promise<Void>()
    private let client: S3Client
    /// Nil until a response has suggested it, and the service was asked.
    nonisolated let isVersioned = Latest<Bool?>(nil)
    private let opening: IndexOpening
    private let opened: IndexOpening.Opened
    private var store: BucketBlobStore?
    private var savedReads: MonthlyReads
    /// Each probe is an upload.
    private var probePauses = Backoff(.seconds(1), upTo: .seconds(900))
    private var nextProbe = Duration.zero

    /// Providers bill every request, so a healthy bucket is checked rarely.
    private static let checkEvery: Duration = .seconds(60)

    init(_ bucket: ConfiguredBucket, _ opening: IndexOpening, _ opened: IndexOpening.Opened) {
        let reads = ReadsFile(opening.directory).read(limit: bucket.readLimit)
        let client = S3Client(bucket.settings, time: opening.time)
        let gate = BucketGate(
            place: bucket.place, budget: ReadBudget(limit: bucket.readLimit, from: reads) { ReadsFile.month },
            time: opening.time)
        heads = BucketHeads(opened.index, in: opening.directory.heads, client: client, gate: gate)
        self.bucket = bucket
        self.client = client
        self.gate = gate
        self.opening = opening
        self.opened = opened
        savedReads = reads
        if !opened.mayLackRows { indexed.fulfil(.success(())) }
    }

    func maintain(_ context: HolderContext) async {
        var backoff = Backoff(.seconds(1), upTo: Self.checkEvery)
        while !Task.isCancelled {
            let failure = gate.nextFailure()
            let isWell = await check(context)
            guard !Task.isCancelled else { break }
            // Makes the holder log a change of state.
            _ = try? await context.freeBytes()
            attempted.fulfil(.success(()))
            await saveReads()
            if isWell { backoff.reset() }
            try? await context.time.sleep(for: backoff.next())
            if isWell { try? await failure.wait(atMost: Self.checkEvery, context.time) }
        }
        // Commits are not cancelled, and must not hold up the node's stop.
        client.close()
    }

    func saveReads() async {
        let reads = gate.budget.reads
        guard reads != savedReads else { return }
        do {
            try await ReadsFile(opening.directory).write(reads)
            savedReads = reads
        } catch {
            opening.log(Note(.storeTroubled, subject: "store", "cannot save this month's read volume: \(error)"))
        }
    }

    private func check(_ context: HolderContext) async -> Bool {
        do {
            // Read each time, so that a new key needs no restart.
            client.use(try await bucket.credentials())
            let store = try await open(as: context.keys.id)
            try await store.requirePresent()
            gate.set(.success(store))
            if indexed.current == nil {
                gate.writeFailure = nil
                try await opening.complete(opened, in: context)
                try await heads.recall()
                indexed.fulfil(.success(()))
            }
        } catch {
            let isArchived = (error as? BlobStoreError)?.isArchived == true
            gate.set(.failure(BlobStoreError(.absent, ConfiguredBucket.explain(error), isArchived: isArchived)))
            return false
        }
        // The watch keeps what is still archived.
        try? await context.lookAtArchivedPacks()
        if isVersioned.value == nil, client.hasSeenVersions { isVersioned.set(try? await client.keepsVersions()) }
        // The gate keeps the reason of a failure.
        return (try? await resumeWriting()) != nil
    }

    private func resumeWriting() async throws {
        if let failure = gate.writeFailure {
            guard opening.time.uptime >= nextProbe else { throw failure }
            nextProbe = opening.time.uptime + probePauses.next()
            try await gate.using(toWrite: true) { @Sendable [client] _ in
                // As large as a blob, or a full bucket might accept it.
                try await client.put("probe", [UInt8](repeating: 0, count: StoredBlob.sizeMax))
                // A key that may not delete can still write, and the next probe replaces this one.
                try? await client.delete("probe")
            }
            gate.writeFailure = nil
        }
        try await heads.upload()
        probePauses.reset()
    }

    /// In the order of `StoreOpening`: marker, note, index.
    private func open(as node: NodeID) async throws -> BucketBlobStore {
        if let store { return store }
        let (index, directory) = (opened.index, opening.directory)
        let (notes, marker) = (StoreOpening(directory: directory, blobs: bucket.place), BucketMarker(client))
        let known = try await index.storeID()
        let noted = try notes.note(besides: known)
        let expected = known ?? noted
        let found = try await marker.find(for: node, expecting: expected)
        if found == nil, expected != nil {
            // A store without chunks may begin again anywhere.
            guard try await index.usage().chunks == 0, !directory.isRebuilding else {
                throw try StorePlace(directory).refusal(of: bucket.place, "is empty, but this node stores chunks")
            }
        }
        let id = found ?? expected ?? StoreID(SystemEntropy().bytes32())
        try await marker.write(id, for: node)
        let new = BucketBlobStore(client, id: id)
        try await StorePlace(directory).move(to: bucket.place, new, index: index)
        if noted != id { try await DataDirectory.files.run { try notes.write(id) } }
        if known != id { try await index.belong(to: id) }
        try await heads.markAll()
        store = new
        return new
    }
}
