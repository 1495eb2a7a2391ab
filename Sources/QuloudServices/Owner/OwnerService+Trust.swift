import QuloudCore
import QuloudSystem

/// Keys to this owner's vaults that other nodes hold, for others.
extension OwnerService {
    /// Has nodes hold the key to a vault together from now on, in the place of those that did.
    func entrust(_ vault: String, to trustees: [NodeID], needed: Int, as owner: String) async throws -> TrustRound {
        try requireRight()
        let record = try await GiveDeeds(context).newTrust(of: vault, to: trustees, needed: needed, as: owner)
        try await propose([.trustMade(record)])
        return try await tend(vault)
    }

    /// Nobody gives the key to a vault any more. Who had it sees nothing new.
    func endTrust(of vault: String) async throws -> TrustRound {
        try await trusts.taking {
            let state = try await requiredTrust(of: vault)
            try await rotate(vault) { _ in }
            let ended = TrustRecord(
                vault: vault, owner: state.record.owner, epoch: state.record.epoch,
                vaultEpoch: state.record.vaultEpoch, needed: 0, trustees: [])
            try await propose(state.entitlements.map { .entitlementEnded($0.id) } + [.trustMade(ended)])
        }
        return try await tend(vault)
    }

    func entitle(_ entitlement: Entitlement, to vault: String) async throws -> TrustRound {
        let state = try await requiredTrust(of: vault)
        guard state.entitlements.count < Deed.entitlementsMax else {
            throw Failure(.failed, "\(vault) has as many readers as there can be", hint: "end one of them first")
        }
        guard !state.entitlements.contains(where: { $0.key == entitlement.key }) else {
            throw Failure(
                .failed, "\(entitlement.name) may read \(vault) already",
                hint: "to change the terms, end that first: quloud vault entitle \(vault) --end \(entitlement.name)")
        }
        try await propose([.entitled(vault: vault, entitlement)])
        return try await tend(vault)
    }

    /// Whoever had the key reads nothing that is backed up from now on.
    func end(_ entitlement: EntitlementID, to vault: String) async throws -> TrustRound {
        try await trusts.taking {
            let state = try await requiredTrust(of: vault)
            _ = try await shutOut(state, saying: [.entitlementEnded(entitlement)])
        }
        return try await tend(vault)
    }

    /// New keys for whoever stays. They and what is said come into the log together: after an interruption the right stands as it was, or is over.
    private func shutOut(_ state: TrustState, saying facts: [CustodyFact]) async throws -> TrustRecord {
        let record = state.record
        try await rotate(record.vault) { _ in }
        let next = try await GiveDeeds(context).newTrust(
            of: record.vault, to: record.trustees, needed: record.needed, as: record.owner)
        try await propose(facts + [.trustMade(next)])
        return next
    }

    /// Trustees forget that it was asked for.
    func veto(_ entitlement: Entitlement, to vault: String) async throws -> TrustRound {
        var vetoed = entitlement
        vetoed.changes &+= 1
        try await propose([.entitled(vault: vault, vetoed), .keyVetoed(vetoed.id)])
        return try await tend(vault)
    }

    /// What was signed with keys that this owner has no more: the node gives trustees new deeds under the new ones.
    func forgetTrustees() async {
        for vault in (try? await context.catalog.trustedVaults().sorted()) ?? [] {
            guard let record = try? await context.catalog.trust(of: vault)?.record else { continue }
            _ = try? await GiveDeeds(context).takeBack(record, from: Set(record.trustees))
        }
    }

    func requiredTrust(of vault: String) async throws -> TrustState {
        guard let state = try await context.catalog.trust(of: vault) else {
            throw Failure(
                .notFound, "no node holds a key to the vault \(vault)",
                hint: "name those that are to: quloud vault trust \(vault) FRIEND")
        }
        return state
    }

    /// All of them, one after the other. One that fails keeps nobody from the others.
    package func tendTrusts() async throws {
        var failure: (any Error)?
        for vault in try await context.catalog.trustedVaults().sorted() {
            do { _ = try await tend(vault) } catch {
                try Task.checkCancellation()
                failure = failure ?? error
            }
        }
        if let failure { throw failure }
    }

    /// Brings log, trustees and readers' list up to date with each other, and hears who came for the key. May be repeated, and goes on where it was
    /// interrupted.
    func tend(_ vault: String) async throws -> TrustRound {
        try await trusts.taking {
            guard let state = try await renewed(vault) else {
                try await writeCustody()
                let untold = try await takeBack(vault, keeping: [])
                trusts.note(nil, of: vault)
                return TrustRound(untold: untold)
            }
            let deeds = GiveDeeds(context)
            if let fact = try await deeds.unlogged(state) { try await propose([fact]) }
            try await writeCustody()
            var round = TrustRound(state, try await deeds.run(state))
            // Trustees that saw a longer log, which was lost since, take the deed again once it stands behind that.
            if round.answers.contains(where: { $0.outcome == .older }) {
                try await propose([try await deeds.fact(of: state)])
            }
            try await list(state.record)
            try await writeCustody()
            try await ListVault(context).spread(state.record)
            try await learn(from: round, try await deeds.trust(state))
            round.untold = try await takeBack(vault, keeping: Set(state.record.trustees))
            trusts.note(round, of: vault)
            return round
        }
    }

    /// With a new secret if the vault has new keys since, or somebody's right is over.
    private func renewed(_ vault: String) async throws -> TrustState? {
        guard let state = try await context.catalog.trust(of: vault) else { return nil }
        let now = context.time.now
        let over = state.entitlements.filter { $0.until.map { $0 <= now } ?? false }
        var next = state.record
        if !over.isEmpty {
            next = try await shutOut(state, saying: over.map { .entitlementEnded($0.id) })
        } else if try await GiveDeeds(context).isOutdated(state.record) {
            next = try await GiveDeeds(context).newTrust(
                of: vault, to: next.trustees, needed: next.needed, as: next.owner)
            try await propose([.trustMade(next)])
        }
        return TrustState(record: next, entitlements: state.entitlements.filter { !over.contains($0) })
    }

    private func list(_ record: TrustRecord) async throws {
        let lister = ListVault(context.forNewWork())
        let now = try await lister.state(of: record)
        guard trusts.listed(record) != now else { return }
        let fact = try await changingHistory({ _ in }) { try await lister.place(record) }
        if try await context.catalog.lastLeaf(of: .vaultListed, about: record.vault)?.entry().fact != fact {
            try await propose([fact])
        }
        trusts.note(listed: now, record)
    }

    /// Who asked, who got a part, and to whom entitlements were handed on.
    private func learn(from round: TrustRound, _ trust: VaultTrust) async throws {
        var given: [CustodyEntry] = []
        var handed: [Entitlement] = []
        for answer in round.answers {
            for one in answer.cases {
                guard let entitlement = round.entitlements.first(where: { $0.id == one.entitlement }) else { continue }
                if let moment = one.givenAt, try await isWorthNoting(moment, entitlement.id, by: answer.node) {
                    given.append(
                        CustodyEntry(.keyGiven(entitlement.id, by: answer.node, at: moment), at: moment))
                }
                let isNew = !(round.entitlements + handed).contains {
                    $0.key == one.successor(of: entitlement, in: trust)?.signingKey
                }
                guard let successor = one.successor(of: entitlement, in: trust), isNew,
                    !handed.contains(where: { $0.id == entitlement.id })
                else { continue }
                var next = entitlement
                (next.name, next.key) = (successor.name, successor.signingKey)
                next.changes &+= 1
                handed.append(next)
            }
        }
        if !given.isEmpty { try await context.catalog.propose(given) }
        if !handed.isEmpty, let record = round.record {
            // Whoever had it before is shut out. The next round gives the others the new key.
            let state = TrustState(record: record, entitlements: round.entitlements)
            _ = try await shutOut(state, saying: handed.map { .entitled(vault: record.vault, $0) })
        }
        for request in round.requests where trusts.isNews(request) {
            logger.tell(
                .keyAsked, "\(request.entitlement.name) asks for the key to vault \(request.vault)",
                [.vault: .string(request.vault), .person: .string(request.entitlement.name)])
        }
    }

    /// Once an hour at most: a trustee may say what it likes, and the log keeps it for ever.
    private func isWorthNoting(_ moment: Timestamp, _ id: EntitlementID, by node: NodeID) async throws -> Bool {
        let catalog = context.catalog
        let said = try await catalog.entries(.keyGiven, about: id.hex) + catalog.proposals(limit: .max).map(\.entry)
        let last = said.compactMap { entry -> Timestamp? in
            if case .keyGiven(id, node, let last) = entry.fact { last } else { nil }
        }.max()
        let isOfNow = moment.since(context.time.now) <= Limits.clockSkew
        return isOfNow && (last.map { moment.since($0) >= .seconds(3600) } ?? true)
    }

    /// Former trustees are to forget what they had. Returns those that did not say that they have.
    private func takeBack(_ vault: String, keeping trustees: Set<NodeID>) async throws -> Set<NodeID> {
        let entries = try await context.catalog.entries(.trustMade, about: vault).map(\.fact)
        let records = entries.compactMap { if case .trustMade(let record) = $0 { record } else { TrustRecord?.none } }
        trusts.note(holding: trustees, vault)
        let former = Set(records.flatMap(\.trustees)).subtracting(trustees).subtracting(trusts.told(vault))
        guard let last = records.last, !former.isEmpty else { return [] }
        let told = try await GiveDeeds(context).takeBack(last, from: former)
        trusts.note(told: told, vault)
        return former.subtracting(told)
    }
}

/// What came of telling the trustees of one vault.
package struct TrustRound: Sendable {
    package private(set) var record: TrustRecord?
    package private(set) var entitlements: [Entitlement] = []
    package private(set) var answers: [DeedHeld] = []
    /// Former trustees that may have a part still.
    package fileprivate(set) var untold: Set<NodeID> = []

    init(untold: Set<NodeID>) { self.untold = untold }

    init(_ state: TrustState, _ answers: [DeedHeld]) {
        (record, entitlements) = (state.record, state.entitlements)
        self.answers = answers.sorted { $0.node < $1.node }
    }

    /// They have the newest deed.
    package var informed: Set<NodeID> { Set(answers.filter { $0.outcome == .held }.map(\.node)) }

    /// Somebody who came for the key, and by when it is given.
    package struct Request: Sendable, Equatable {
        package let entitlement: Entitlement
        package let vault: String
        /// Of the trustee who was asked first.
        package let askedAt: Timestamp
        /// When as many as are needed will give their parts, by what is known; `nil` while too few were asked.
        package let readyAt: Timestamp?
        /// Trustees that say that they have given their parts.
        package let given: Int
        package let needed: Int
    }

    package var requests: [Request] {
        guard let record else { return [] }
        return entitlements.compactMap { entitlement in
            // Each trustee speaks for itself, and once.
            let cases = answers.compactMap { $0.cases.first { $0.entitlement == entitlement.id && $0.askedAt != nil } }
            let asked = cases.compactMap(\.askedAt).sorted()
            guard let first = asked.first else { return nil }
            let due = asked.map { $0.advanced(by: entitlement.delay) }
            return Request(
                entitlement: entitlement, vault: record.vault, askedAt: first,
                readyAt: due.count >= record.needed ? due[record.needed - 1] : nil,
                given: cases.count { $0.givenAt != nil }, needed: record.needed)
        }
    }
}
