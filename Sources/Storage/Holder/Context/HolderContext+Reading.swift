import QuloudCore

/// What reading a held chunk back gave.
enum HeldBytes: Sendable {
    case sealed([UInt8])
    /// The store is the right one, and the bytes are not in it.
    case missing
    /// The bytes are there, and wrong.
    case damaged
    /// The disk did not answer, or the store is not there: nothing is said about the chunk.
    case unreadable
}

/// What lies on the disk for a holding.
private enum Found: Sendable {
    case right(sealed: [UInt8], stored: Int)
    case wrong
    case nothing
    case unreadable(BlobStoreError)

    /// Whether the index has to change.
    func isNews(to state: Holding.State) -> Bool {
        switch self {
        case .right: !state.isWhole
        case .wrong: state != .damaged
        case .nothing: state != .missing
        case .unreadable: false
        }
    }

    var isGone: Bool { if case .nothing = self { true } else { false } }

    /// Of a store that is there.
    var failure: BlobStoreError? { if case .unreadable(let error) = self, error.kind != .absent { error } else { nil } }

    var heldBytes: HeldBytes {
        switch self {
        case .right(let sealed, _): .sealed(sealed)
        case .wrong: .damaged
        case .nothing: .missing
        case .unreadable: .unreadable
        }
    }
}

extension HolderContext {
    /// Reads, unwraps and checks a held chunk, and records what has changed: damage and loss, and that bytes which were given
    /// up are right after all. What was judged once is looked at anew each time.
    func read(_ holding: Holding, _ terms: HoldingTerms) async -> HeldBytes {
        let found = await find(holding, terms)
        if holding.state.isWhole { await probe(after: found, of: holding) }
        guard found.isNews(to: holding.state) else { return heard(found) }
        return await changes.changing([holding.key]) {
            // It may have been removed or stored anew since it was looked up.
            guard let known = try? await index.holdings(of: [holding.chunk]) else { return .unreadable }
            guard let current = known[holding.chunk]?.first(where: { $0.key == holding.key }) else { return .missing }
            return await reconcile(current, terms)
        }
    }

    /// One blob is gone or unreadable. Some others tell whether it is the whole store, which owners must learn at once.
    private func probe(after found: Found, of holding: Holding) async {
        guard found.isGone || found.failure != nil, watch.mayProbe(at: time.uptime) else { return }
        var others: [Found] = []
        for other in (try? await sample(besides: holding)) ?? [] {
            guard let terms = terms(of: other) else { continue }
            others.append(await find(other, terms))
        }
        if found.isGone, others.count(where: \.isGone) * 8 >= others.count { watch.lostMany(at: time.now) }
        if let failure = found.failure, !others.isEmpty, others.allSatisfy({ $0.failure != nil }) {
            watch.cannotRead(failure.description)
        }
    }

    /// Owners ask nothing of a store that cannot be read, so it has to find out by itself when that is over.
    func retryReading() async throws {
        guard watch.fault == .unreadable, watch.mayProbe(at: time.uptime) else { return }
        for record in try await index.packs(.after(nil), limit: Self.probed) where watch.fault == .unreadable {
            guard let holding = try await index.holdings(in: [record.pack]).first(where: \.state.isWhole),
                let terms = terms(of: holding)
            else { continue }
            _ = await read(holding, terms)
        }
    }

    /// From as many packs as possible. Their names are random, so those that follow are a fair sample.
    private func sample(besides holding: Holding) async throws -> [Holding] {
        let pack = holding.place.pack
        let following = try await index.packs(.after(pack), limit: Self.probed)
        let first = try await index.packs(.after(nil), limit: Self.probed - following.count).filter { $0.pack <= pack }
        let packs = (following + first).map(\.pack)
        var sample: [Holding] = []
        for pack in packs {
            let whole = try await index.holdings(in: [pack]).filter { $0.state.isWhole && $0.key != holding.key }
            sample += whole.sorted { $0.key < $1.key }.prefix(Self.probed / packs.count)
        }
        return sample
    }

    private static let probed = 16

    /// The terms of a row, if they fit the rest of it.
    package func terms(of holding: Holding) -> HoldingTerms? { RowTerms.open(holding, by: keys) }

    /// Whether a holding's blob is right, without recording anything. Throws if the store does not say.
    package func isIntact(_ holding: Holding) async throws(BlobStoreError) -> Bool {
        guard let terms = terms(of: holding) else { return false }
        switch await find(holding, terms) {
        case .right: return true
        case .wrong, .nothing: return false
        case .unreadable(let error): throw error
        }
    }

    /// The same for a proof: at the pace that the operator allows, and counted.
    func readToProve(_ holding: Holding, _ terms: HoldingTerms) async -> HeldBytes {
        guard budget?.allows(.audit) != false else { return .unreadable }
        try? await reading.pass(holding.size)
        let held = await read(holding, terms)
        budget?.count(held, of: holding, for: .audit)
        guard case .sealed = held else { return held }
        let now = time.now
        counters.update {
            $0.proved += 1
            $0.lastProved = now
        }
        return held
    }

    /// Examines a holding before it gets another receipt. Its lock must be held.
    ///
    /// An owner asks again for replicas that it could not audit, so these reads count as audits, or a limit would save
    /// nothing. The repeated requests of a running backup are exempt.
    func settle(_ holding: Holding, _ terms: HoldingTerms) async -> HeldBytes {
        let budget = time.now.since(holding.storedAt) > .seconds(86_400) ? budget : nil
        guard budget?.allows(.audit) != false else { return .unreadable }
        let held = await reconcile(holding, terms)
        budget?.count(held, of: holding, for: .audit)
        return held
    }

    /// Examines a holding, and brings its row in line with the disk. Its lock must be held.
    private func reconcile(_ holding: Holding, _ terms: HoldingTerms) async -> HeldBytes {
        let found = await find(holding, terms)
        let held = heard(found)
        switch found {
        case .right(_, let stored) where !holding.state.isWhole:
            return await takeBack(holding, stored: stored) ? held : .unreadable
        case .wrong where holding.state != .damaged:
            do throws(BlobStoreError) {
                _ = try await blobs.room()
            } catch {
                // The wrong bytes may have come from whatever is in the store's place.
                if error.kind == .absent { return heard(.unreadable(error)) }
            }
            await mark(holding, .damaged)
        case .nothing where holding.state != .missing:
            guard !holding.state.isWhole || watch.isGone(holding.place.pack) else { return .unreadable }
            await mark(holding, .missing)
        case .right, .wrong, .nothing, .unreadable: break
        }
        return held
    }

    /// The node's own seal covers all bytes and the chunk id that they had when it was made: hashing them again would tell
    /// nothing more.
    private func find(_ holding: Holding, _ terms: HoldingTerms) async -> Found {
        do throws(BlobStoreError) {
            let size = StoredBlob.size(forSealed: min(holding.size, Limits.sealedChunkSizeMax))
            guard let blob = try await blobs.read(size, at: holding.place) else { return .nothing }
            watch.isUnarchived(holding.place.pack)
            // Its pack ends before it.
            if blob.isEmpty, holding.place.offset > 0 { return .nothing }
            let sealed = try? StoredBlob.unwrap(
                blob, expecting: holding.chunk, ownershipKey: terms.ownershipKey, keys: keys)
            return sealed.map { .right(sealed: $0, stored: blob.count) } ?? .wrong
        } catch {
            if error.isArchived, error.kind != .absent {
                watch.isArchived(holding.place.pack, error.description, at: time.now)
            }
            return .unreadable(error)
        }
    }

    /// Tells the watch of the store, and answers.
    private func heard(_ found: Found) -> HeldBytes {
        watch.advanced(at: time.uptime)
        switch found {
        case .right, .wrong: watch.answered(endsAbsence: budget == nil)
        case .nothing: break
        case .unreadable(let error):
            counters.update { $0.unreadable += 1 }
            if error.kind == .absent { watch.isAbsent(error) }
        }
        return found.heldBytes
    }

    /// False when that could not be done durably.
    private func takeBack(_ holding: Holding, stored: Int) async -> Bool {
        var right = holding
        right.storedSize = stored
        right.state = holding.trashedUntil == nil ? .stored : .trashed
        do {
            // A store that gave up may show a name that a power cut takes back.
            _ = try await blobs.room()
            try await index.commit([right])
        } catch {
            return false
        }
        counters.update { $0.takenBack += 1 }
        note(
            Note(
                .chunkRight, subject: holding.chunk.short,
                "a chunk that was marked damaged or missing is intact, and was reinstated"))
        return true
    }

    /// Marks a holding as lost. Its lock must be held.
    private func mark(_ holding: Holding, _ state: Holding.State) async {
        let isMissing = state == .missing
        counters.update { if isMissing { $0.missing += 1 } else { $0.damaged += 1 } }
        note(
            Note(
                isMissing ? .chunkMissing : .chunkDamaged, subject: holding.chunk.short,
                isMissing
                    ? "the chunk's blob is missing from the store"
                    : "the chunk's blob is damaged"))
        var lost = holding
        lost.state = state
        if isMissing { lost.storedSize = 0 }
        try? await index.commit([lost])
    }
}
