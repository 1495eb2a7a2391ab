import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudServices

/// The owner's upkeep of the repair tokens that it has given: it keeps each delegate's list current.
actor GivenTokens {
    /// What a delegate last confirmed to have.
    struct Listing: Sendable {
        let at: Timestamp
        let head: UInt64
        let chunks: Int
        let pieces: Int
    }

    /// Changes when the list may have, and is cheap to get.
    private struct CatalogState: Equatable {
        let head: HeadRecord?
        let copies: [Int]
    }

    /// The last exchange with a delegate. Times are uptimes.
    private struct Exchange {
        var offeredAt: Duration
        var sent: (state: CatalogState, marks: [RepairPage.Mark], at: Duration)?
        /// Comparing a large catalog takes a while, and is given a tenth of the time at most.
        var restsUntil = Duration.zero
    }

    private let keys: NodeKeys
    private let records: RepairRecords
    private let revocations: Revocations
    private let turn = AsyncLock()
    private var exchanges: [RepairTokenID: Exchange] = [:]
    private(set) var problems: [RepairTokenID: String] = [:]
    private static let comparedEvery: Duration = .seconds(6 * 3600)

    init(_ keys: NodeKeys, _ records: RepairRecords, _ revocations: Revocations) {
        self.keys = keys
        self.records = records
        self.revocations = revocations
    }

    func give(to delegate: NodeID, for span: Duration, rebuildsPieces: Bool = false, by owner: OwnerService)
        async throws -> GivenToken
    {
        try await turn.lock()
        defer { turn.unlock() }
        let (settings, now, secret) = (owner.context.settings, owner.context.time.now, owner.context.entropy.bytes32())
        let terms = RepairToken.Terms(
            delegate: delegate, issued: now, expires: now.advanced(by: span), lease: settings.lease,
            guardFor: settings.guardFor, grace: settings.grace, auditPeriod: settings.coverWithin, site: settings.site)
        let given = GivenToken(try RepairToken(terms, revokedBy: secret, signedBy: keys.identity), secret: secret)
        try await owner.sync(for: given.token).requireRoom(rebuildsPieces: rebuildsPieces)
        _ = try await owner.sync(for: given.token).offer()
        if rebuildsPieces { try await records.write("rebuilds-\(given.token.id)") { @Sendable _ in } }
        for old in try await current(of: owner) where old.token.terms.delegate == delegate {
            await owner.learnLastNews(of: old.token)
        }
        try await owner.propose([given.fact])
        do {
            try await owner.writeCustody()
            try await update(given.token, isForced: true, by: owner)
        } catch {
            try Task.checkCancellation()
            problems[given.token.id] = owner.explain(error).message
        }
        return given
    }

    /// A delegate that is offline is no failure: status reports it.
    /// - Parameter isForced: do not wait until an exchange is due.
    func tend(for owner: OwnerService, isForced: Bool = false) async throws {
        try await turn.lock()
        defer { turn.unlock() }
        for token in try await current(of: owner).map(\.token) {
            do { try await update(token, isForced: isForced, by: owner) } catch {
                try Task.checkCancellation()
                problems[token.id] = owner.explain(error).message
            }
        }
    }

    func listing(of id: RepairTokenID) async throws -> Listing? {
        try await records.read("listed-\(id)") { @Sendable reader in
            try Listing(
                at: reader.timestamp(), head: reader.integer(), chunks: Int(reader.integer(UInt32.self)),
                pieces: Int(reader.integer(UInt32.self)))
        }
    }

    /// The choice is this machine's, which alone updates the token's list.
    func rebuildsPieces(_ id: RepairTokenID) async throws -> Bool {
        try await records.read("rebuilds-\(id)") { @Sendable _ in true } ?? false
    }

    private func recipes(for token: RepairToken, by owner: OwnerService) async throws -> RecipeMaker? {
        guard try await rebuildsPieces(token.id) else { return nil }
        let older = try await owner.context.catalog.repairTokens().prefix { $0.token != token }
        var earlier = older.last { $0.revokedAt == nil && $0.token.terms.delegate == token.terms.delegate }?.token
        if let id = earlier?.id, try await !rebuildsPieces(id) { earlier = nil }
        return RecipeMaker(owner.context, token: token, after: earlier, tree: owner.tree)
    }

    /// Includes an expired token until its delegate has told what it did.
    private func current(of owner: OwnerService) async throws -> [GivenToken] {
        var current: [GivenToken] = []
        for given in try await owner.context.catalog.repairTokens()
        where given.revokedAt == nil && given.token.owner == keys.id {
            if given.token.isExpired(at: owner.context.time.now),
                try await listing(of: given.token.id).map({ given.token.isExpired(at: $0.at) }) ?? true
            {
                continue
            }
            current.append(given)
        }
        return current
    }

    private func update(_ token: RepairToken, isForced: Bool, by owner: OwnerService) async throws {
        let (context, start) = (owner.context, owner.context.time.uptime)
        let last = exchanges[token.id]
        let interval = DelegateRule.interval(token.terms)
        let head = try await context.catalog.head()
        let hasNewHead = last?.sent?.state.head != head && start >= last?.restsUntil ?? .zero
        let pause = problems[token.id] != nil ? min(interval, RetryRule.longestPause) : hasNewHead ? .zero : interval
        guard isForced || last.map({ start - $0.offeredAt >= pause }) ?? true else { return }
        exchanges[token.id, default: Exchange(offeredAt: start)].offeredAt = start
        let sync = owner.sync(for: token)
        let marks = try await sync.offer(known: last?.sent?.marks ?? [])
        let copies = try await context.catalog.summary().byNode.map(\.replicas.counting)
        let state = CatalogState(head: head, copies: copies)
        if !isForced, let sent = last?.sent, sent.state == state, sent.marks == marks,
            start - sent.at < (marks.contains(where: \.hasNews) ? interval * 3 : Self.comparedEvery)
        {
            problems[token.id] = nil
            return
        }
        let recipes = try await recipes(for: token, by: owner)
        let news = try await owner.learn(marks, of: token)
        let sending = context.time.uptime
        let (chunks, pieces) = try await sync.send(over: marks, news, recipes: recipes)
        guard news.unread.isEmpty else { throw Failure(.partly, "the delegate's repairs are still being verified") }
        // Last, because the head must not lead to chunks that the list lacks.
        let confirmed = try await sync.offer(head, known: marks)
        try await records.write("listed-\(token.id)") { @Sendable writer in
            writer.put(context.time.now)
            writer.put(head?.sequence ?? 0)
            for count in [chunks, pieces] { writer.put(UInt32(clamping: count)) }
        }
        try await revokeTokens(replacedBy: token, of: owner)
        exchanges[token.id]?.sent = (state, confirmed, start)
        exchanges[token.id]?.restsUntil = sending + (context.time.uptime - sending) * 10
        problems[token.id] = nil
    }

    /// An old token stays valid until the delegate has the whole list of the new one.
    private func revokeTokens(replacedBy token: RepairToken, of owner: OwnerService) async throws {
        let older = try await owner.context.catalog.repairTokens().prefix { $0.token != token }
        try await revocations.record(older.filter { $0.token.terms.delegate == token.terms.delegate }, by: owner)
    }
}
