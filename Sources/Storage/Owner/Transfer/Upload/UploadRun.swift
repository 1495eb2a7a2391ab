import QuloudCore

/// Drives one upload: a backup, a repair, the filling of a store, or an export. The caller says what is missing where,
/// and one `Placer` for each target uploads it.
///
/// A target is in one of three states. While it is *working*, it sets the pace: a chunk is taken only when every
/// working target has room for it. It has *finished* once the run is closed and its last chunk is settled. It is *left
/// out* after an error of its own, or when `StallRule` finds that it makes no progress. The run then goes on without
/// it, and a later repair gives it what it has missed. The run fails when its last target is left out.
///
/// A chunk goes only to the targets within its reach. The others still take a backup's manifest and history, but
/// cannot keep the run going.
final class UploadRun: Sendable {
    private let context: OwnerContext
    private let purpose: UploadPurpose
    private let placers: [Placer]
    private let ledger: UploadLedger
    private let delaysOthers: Bool
    /// Of the stores that took no data when the run began.
    private let absentStores: [Failure]
    /// Why targets were left out, in that order.
    private let failures = Latest<[(isOfPeers: Bool, error: any Error)]>([])
    private let reach: Reach
    /// The targets within that, by number.
    private let meant: [Int]

    /// - Parameters:
    ///   - memoryMax: of the sealed chunks under way.
    ///   - reach: of the file content that is to come.
    ///   - delaysOthers: work for other destinations waits for the end of this run.
    ///   - confirmed: told of each batch of replicas whose receipts are on record.
    ///   - concluded: told of each chunk that no target works on any more, with the content that it has secured.
    init(
        _ context: OwnerContext, to targets: [UploadTarget], for purpose: UploadPurpose, memoryMax: Int,
        within reach: Reach = .everywhere, delaysOthers: Bool = false,
        confirmed: @escaping @Sendable (_ replicas: Int, UploadTarget) -> Void,
        concluded: @escaping @Sendable (_ securedBytes: Int) -> Void = { _ in }
    ) async throws {
        let meant = targets.indices.filter { targets[$0].isWithin(reach) }
        guard !meant.isEmpty else { throw Failure.noStore(context.stores, within: reach) }
        let ledger = UploadLedger(concluded: concluded)
        var placers: [Placer] = []
        for (number, target) in targets.enumerated() {
            let mailbox = try await OwnerMailbox.fresh(context)
            let placer = Placer(context, to: target, for: purpose, mailbox: mailbox, memoryMax: memoryMax) {
                confirmed($0, target)
            } concluded: { chunk, isThere in
                ledger.conclude(chunk, at: number, isThere: isThere)
            }
            placers.append(placer)
        }
        self.context = context
        self.purpose = purpose
        self.placers = placers
        self.ledger = ledger
        self.delaysOthers = delaysOthers
        absentStores = context.stores.obstacles
        (self.reach, self.meant) = (reach, meant)
    }

    /// How many replicas of the replication factor own stores take.
    func replicasInStores(within reach: Reach) -> Int {
        placers.count { !$0.target.isPeers && $0.target.countsTowardsQuorum && $0.target.isWithin(reach) }
    }

    // MARK: Feeding

    /// Takes a chunk when the targets that lack it have room. False if it is being uploaded already.
    /// - Parameters:
    ///   - content: the bytes of files that it secures.
    ///   - stores: what each own store gets.
    ///   - peers: what the peers get: the whole chunk, or the pieces that `family` lacks.
    @discardableResult
    func upload(
        _ chunk: ChunkID, content: Int = 0, stores: Placer.Order? = nil, peers: [Placer.Order]? = nil,
        family: MissingPieces? = nil
    ) async throws -> Bool {
        let reach = (family?.whole ?? stores?.chunk ?? peers?.first?.chunk)?.reach ?? .everywhere
        let lacking = placers.indices.filter {
            placers[$0].target.isWithin(reach) && (placers[$0].target.isPeers ? peers != nil : stores != nil)
        }
        guard let open = ledger.begin(chunk, bytes: content, at: Set(lacking)) else { return false }
        for number in open.sorted() {
            let placer = placers[number]
            if !placer.target.isPeers, let stores {
                try await placer.place([stores], of: nil)
            } else if let peers, !peers.isEmpty {
                try await placer.place(peers, of: family)
            } else {
                // The peers have all pieces already.
                ledger.conclude(chunk, at: number, isThere: true)
            }
        }
        return true
    }

    /// True while the chunk is being uploaded: `bytes` more of content are secured with it.
    func joins(_ chunk: ChunkID, bytes: Int) -> Bool { ledger.joins(chunk, bytes: bytes) }

    /// The bytes that the slowest working target may have under way.
    var window: Int { meant.reduce(.max) { min($0, placers[$1].window.value) } }

    /// Returns once every chunk so far is settled. Nothing may be uploaded until `resume`.
    func flush() async throws {
        _ = try await placers.concurrently { [placers] placer in
            // A placer that fails here fails in `drive` too, which decides whether the run goes on.
            do { try await placer.flush() } catch  where placers.count > 1 && Self.problem(error) != nil {}
        }
        // What a failed placer had is concluded a moment later.
        while !ledger.isEmpty { try await context.time.sleep(for: .milliseconds(20)) }
    }

    func resume() async {
        for placer in placers { await placer.resume() }
    }

    /// Ends a slice if one is due, and lets other work go first. True if it did: the catalog may have changed then.
    func yields(by slices: Slices) async throws -> Bool {
        guard slices.isDue else { return false }
        slices.end()
        try await flush()
        try await slices.beginNext()
        await resume()
        return true
    }

    // MARK: Running

    /// Ends when all that `feed` uploads is stored or given up. If either side fails, it stops the other.
    /// The summary is of the peers, but for `failed`.
    func run<Value: Sendable>(
        _ feed: @escaping @Sendable () async throws -> Value
    ) async throws -> (value: Value, summary: PlacementSummary) {
        let drivers: [AsyncWork<Void>] = placers.indices.map { number in
            { try await self.context.releaseLock.uploading { try await self.drive(number) } }
        }
        let value = try await running(beside: drivers) {
            let value = try await feed()
            for placer in self.placers { await placer.close() }
            return value
        }
        var summary = await placers.first(where: \.target.isPeers)?.summary ?? PlacementSummary()
        summary.partial += max(0, summary.failed - ledger.failed)
        summary.failed = ledger.failed
        if let error = failures.value.first(where: \.isOfPeers)?.error {
            summary.peerProblem = Self.problem(error)
            summary.fewest = replicasInStores(within: reach)
        }
        return (value, summary)
    }

    /// Runs one target until it has finished or is left out.
    private func drive(_ number: Int) async throws {
        let placer = placers[number]
        let store = placer.target.store
        do {
            if purpose == .history, let holder = store?.attached {
                return try await holder.usingReserve { try await self.work(number) }
            }
            try await work(number)
            if let store, case let summary = await placer.summary, summary.replicas > 0, summary.failed == 0 {
                context.destinations.apply(.writeSucceeded, to: store.id)
            }
        } catch {
            try Task.checkCancellation()
            let failure =
                if let store { context.noteFailedWrite(error, at: store.store) } else {
                    Self.problem(error) == nil ? nil : error
                }
            guard let failure else { throw error }
            failures.update { $0.append((store == nil, failure)) }
            guard ledger.end(number) < placers.count, !meant.allSatisfy(ledger.hasEnded) else { throw failure }
            await placer.drop()
        }
    }

    /// Why the peers are left out; nil for an error that ends the whole run.
    private static func problem(_ error: any Error) -> String? {
        switch error {
        case is NoHolders: "no holder is online to accept data"
        case is TooFewHolders: "too few holders are online for erasure coding"
        case is DestinationsFull: "the holders are full"
        case let error as FabricError: error.kind == .unreachable ? "the broker is unreachable" : error.description
        default: nil
        }
    }

    // MARK: Explaining

    /// Throws `BackupError.unplaced` if no target took some chunk.
    func requireAll() async throws {
        guard ledger.failed > 0 else { return }
        let silent = await placers.first(where: \.target.isPeers)?.summary.silent ?? []
        throw BackupError.unplaced(chunks: ledger.failed, causes: try await context.causes(ofSilenceAt: silent))
    }

    /// Adds to the error that ended a run why the other destinations could not keep it going.
    func explaining(_ error: any Error) -> any Error {
        var causes = failures.value.map(\.error)
        if case BackupError.unplaced = error {
            causes.insert(error, at: 0)
        } else if !meant.allSatisfy(ledger.hasEnded) {
            // No destination is to blame.
            return error
        }
        // `forget` catches it, and frees space in another way.
        if purpose == .history, error is DestinationsFull { return error }
        causes += absentStores
        return causes.count > 1 ? UploadFailed(causes: causes) : error
    }

    // MARK: Watching

    private func work(_ number: Int) async throws {
        let placer = placers[number]
        // Peers that are the only target have the deadlines of `ChunkPlacement` and of the broker.
        guard placers.count > 1 || !placer.target.isPeers else { return try await placer.run() }
        try await running(until: { try await self.watch(number) }, placer.run)
    }

    /// Runs beside the placer, which may be stuck in a call. It counts its own pauses, so time in which this machine
    /// slept is not held against a target.
    private func watch(_ number: Int) async throws -> Never {
        let placer = placers[number]
        while true {
            try await context.time.sleep(for: StallRule.step)
            let wait = await placer.noteWaiting(StallRule.step)
            guard StallRule.isLate(wait) else { continue }
            let isHopeless = StallRule.isOverdue(wait) && !placer.target.isPeers
            guard await othersCanGoOn(without: number) || isHopeless else { continue }
            await placer.noteTooSlow()
            if placer.target.isPeers, let obstacle = placer.session.obstacle { throw obstacle }
            let silence = placer.target.isPeers ? "no holder has responded" : "it has not responded"
            throw FabricError(.timeout, "\(silence) for \(Wording.count(wait.idle.components.seconds, "second"))")
        }
    }

    private func othersCanGoOn(without number: Int) async -> Bool {
        var advancing: Set<Int> = []
        for other in placers.indices where other != number && !ledger.hasEnded(other) {
            if await placers[other].idle < StallRule.lately { advancing.insert(other) }
        }
        return delaysOthers || !advancing.isEmpty && ledger.canSpare(number, for: advancing)
    }
}
