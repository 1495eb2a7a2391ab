import QuloudCore
import QuloudMembership
import QuloudOwner
import QuloudRuntime
import QuloudServices

/// Delivers the owner's revocations to every holder, including those that join later, until the tokens expire.
actor Revocations {
    struct Progress: Sendable {
        var confirmed: Set<NodeID>
        var waiting: Set<NodeID>
        /// Holders of older releases. They accept no token, and are told in case they are upgraded.
        var older: Set<NodeID>
        /// Members that may be holders, but have never announced themselves to this owner.
        var unseen: Set<NodeID>
    }

    private let records: RepairRecords
    private let friends: FriendBook
    private let turn = AsyncLock()
    /// By uptime.
    private var triedAt: [RepairTokenID: Duration] = [:]

    init(_ records: RepairRecords, friends: FriendBook) {
        self.records = records
        self.friends = friends
    }

    /// Marks tokens as revoked in the custody log. `retry` then tells the holders.
    func record(_ tokens: [GivenToken], by owner: OwnerService) async throws {
        for var given in tokens where given.revokedAt == nil {
            given.revokedAt = owner.context.time.now
            try await owner.propose([given.fact])
        }
    }

    /// Tells the delegate last, because it deletes its list, and with it the news for the owner.
    func revoke(_ tokens: [GivenToken], by owner: OwnerService) async throws {
        for given in tokens { triedAt[given.token.id] = owner.context.time.uptime }
        try await record(tokens, by: owner)
        let valid = tokens.filter { !$0.token.isExpired(at: owner.context.time.now) }
        for given in valid {
            // Also those that have confirmed before, since a holder can lose its records.
            let progress = try await progress(of: given.token, in: owner)
            let holders = progress.waiting.union(progress.confirmed).union(progress.unseen)
            try await tell(holders.subtracting([given.token.terms.delegate]), of: given, by: owner)
        }
        for given in valid {
            if given.revokedAt == nil, given.token.owner == owner.context.ownNode {
                await owner.learnLastNews(of: given.token)
            }
            try await tell([given.token.terms.delegate], of: given, by: owner)
        }
    }

    func retry(for owner: OwnerService) async throws {
        let time = owner.context.time
        for given in try await owner.context.catalog.repairTokens()
        where given.revokedAt != nil && !given.token.isExpired(at: time.now) {
            let pause = min(DelegateRule.interval(given.token.terms), RetryRule.longestPause)
            guard triedAt[given.token.id].map({ time.uptime - $0 >= pause }) ?? true else { continue }
            triedAt[given.token.id] = time.uptime
            let progress = try await progress(of: given.token, in: owner)
            try await tell(progress.waiting.union(progress.older).union(progress.unseen), of: given, by: owner)
        }
    }

    func progress(of token: RepairToken, in owner: OwnerService) async throws -> Progress {
        let known = Set(try await owner.context.catalog.nodes().map(\.id) + [token.terms.delegate])
        var holders = known
        if let roster = friends.roster, !roster.members.isEmpty {
            holders = Set([roster.host] + roster.members.filter { $0.roles.contains(.hold) }.map(\.node))
        }
        let confirmed = try await confirmed(token.id)
        holders.subtract(confirmed.union([token.owner]))
        let older = try await owner.holdersWithoutRepair().intersection(holders)
        return Progress(
            confirmed: confirmed, waiting: holders.intersection(known).subtracting(older), older: older,
            unseen: holders.subtracting(known))
    }

    private func tell(_ nodes: Set<NodeID>, of given: GivenToken, by owner: OwnerService) async throws {
        let responses = try await RepairLine(owner.context, token: given.token).ask(
            nodes, .revoke(secret: given.secret))
        let done = responses.filter { $0.value == .done }.keys
        guard !done.isEmpty else { return }
        try await turn.lock()
        defer { turn.unlock() }
        let all = try await confirmed(given.token.id).union(done).sorted()
        try await records.write("confirmed-\(given.token.id)") { @Sendable writer in
            writer.put(counted: all) { $0.put($1) }
        }
    }

    private func confirmed(_ id: RepairTokenID) async throws -> Set<NodeID> {
        let nodes = try await records.read("confirmed-\(id)") { @Sendable reader in
            try reader.counted { try $0.id(NodeID.self) }
        }
        return Set(nodes ?? [])
    }
}

extension OwnerService {
    /// Holders that said so. One that merely missed the question about its version is not among them.
    func holdersWithoutRepair() async throws -> Set<NodeID> {
        let older = try await context.catalog.summary().byNode.filter { holder in
            guard let profile = holder.profile, !profile.has(.repair) else { return false }
            return profile.version == ProgramVersion.unnumbered || !profile.features.isEmpty
        }
        return Set(older.map(\.node.id))
    }
}
