import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// Keys to this owner's vaults that other nodes hold, for others.
package struct TrustService: Sendable {
    let service: OwnerService
    let trusts: TrustWatch
    var context: OwnerContext { service.context }
    private var logger: Logger { service.logger }

    package init(_ service: OwnerService) throws(Failure) {
        self.service = service
        trusts = try service.extensions.required(.sharing, as: (any TrustWatcher).self).trusts
    }

    /// Nobody gives the key to a vault any more. Who had it sees nothing new.
    func endTrust(of vault: String) async throws -> TrustRound {
        try await listenToTrustees(of: vault)
        try await trusts.taking {
            let state = try await requiredTrust(of: vault)
            try await service.rotate(vault) { _ in }
            let ended = TrustRecord(
                vault: vault, owner: state.record.owner, epoch: state.record.epoch,
                vaultEpoch: state.record.vaultEpoch, needed: 0, trustees: [])
            try await service.propose(state.entitlements.map { .entitlementEnded($0.id) } + [.trustMade(ended)])
        }
        return try await tend(vault)
    }

    func entitle(_ entitlement: Entitlement, to vault: String) async throws -> TrustRound {
        let state = try await requiredTrust(of: vault)
        guard state.entitlements.count < Deed.entitlementsMax else {
            throw Failure(
                .failed, "vault \(vault) already has the maximum of \(Deed.entitlementsMax) readers",
                hint: "remove one first with `quloud vault entitle \(Wording.argument(vault)) --end PERSON`")
        }
        guard !state.entitlements.contains(where: { $0.key == entitlement.key }) else {
            throw Failure(
                .failed, "\(entitlement.name) already has access to vault \(vault)",
                hint:
                    "to change the terms, first run `quloud vault entitle \(Wording.argument(vault)) --end \(Wording.argument(entitlement.name))`"
            )
        }
        if entitlement.isJobsOnly, try await GiveDeeds(context).jobPolicy(of: vault).isEmpty {
            throw Failure(
                .notFound, "vault \(vault) allows no jobs yet",
                hint: "run `quloud job allow \(Wording.argument(vault))` first")
        }
        try await service.propose([.entitled(vault: vault, entitlement)])
        return try await tend(vault)
    }

    /// Whoever had the key reads nothing that is backed up from now on.
    func end(_ entitlement: EntitlementID, to vault: String) async throws -> TrustRound {
        try await listenToTrustees(of: vault)
        try await trusts.taking {
            let state = try await requiredTrust(of: vault)
            _ = try await shutOut(state, saying: [.entitlementEnded(entitlement)])
        }
        return try await tend(vault)
    }

    /// New keys for whoever stays. They and what is said come into the log together: after an interruption the right stands as it was, or is over.
    func shutOut(_ state: TrustState, saying facts: [CustodyFact]) async throws -> TrustRecord {
        let record = state.record
        try await service.rotate(record.vault) { _ in }
        let next = try await GiveDeeds(context).newTrust(
            of: record.vault, to: record.trustees, needed: record.needed, as: record.owner)
        try await service.propose(facts + [.trustMade(next)])
        return next
    }

    /// Cancels a request at the trustees. Also returns the parts of the key that they had given out before.
    func veto(
        _ id: EntitlementID, to vault: String
    ) async throws -> (round: TrustRound, given: [NodeID: Timestamp]) {
        let before = try await listenToTrustees(of: vault)
        let state = try await requiredTrust(of: vault)
        guard var vetoed = state.entitlements.first(where: { $0.id == id }) else {
            throw Failure(
                .notFound, "this person's access to vault \(vault) has already ended",
                hint: "run `quloud releases` to see past key disclosures")
        }
        vetoed.changes &+= 1
        try await service.propose([.entitled(vault: vault, vetoed), .keyVetoed(id)])
        let round = try await tend(vault)
        var given = try await loggedParts(givenFor: id, of: state.record)
        given.merge(before?.parts(givenFor: id) ?? [:], uniquingKeysWith: min)
        return (round, given)
    }

    /// Records the parts that trustees have given out, before a new deed makes them forget it. A failure is logged and
    /// not thrown, because it must not keep the owner from withdrawing a right.
    @discardableResult
    func listenToTrustees(of vault: String) async throws -> TrustRound? {
        guard try await context.catalog.trust(of: vault) != nil else { return nil }
        do { return try await tend(vault) } catch {
            try Task.checkCancellation()
            logger.tellFailure(of: "asking trustees", error, saying: "could not query the trustees of vault \(vault)")
            return nil
        }
    }

    /// What was signed with keys that this owner has no more: the node gives trustees new deeds under the new ones.
    func forgetTrustees() async {
        for vault in (try? await context.catalog.trustedVaults().sorted()) ?? [] {
            guard let record = try? await context.catalog.trust(of: vault)?.record else { continue }
            _ = try? await GiveDeeds(context).takeBack(record, from: Set(record.trustees))
        }
    }

    package func requiredTrust(of vault: String) async throws -> TrustState {
        guard let state = try await context.catalog.trust(of: vault) else {
            throw Failure(
                .notFound, "vault \(vault) has no trustees",
                hint: "choose them with `quloud vault trust \(Wording.argument(vault)) MEMBER...`")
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
                try await service.writeCustody()
                let untold = try await takeBack(vault, keeping: [])
                trusts.note(nil, of: vault)
                trusts.confirm(nil, of: vault)
                return TrustRound(untold: untold)
            }
            let deeds = GiveDeeds(context)
            if let fact = try await deeds.unlogged(state) { try await service.propose([fact]) }
            try await service.writeCustody()
            // Trustees cosign the checkpoint in the proofs of jobs only if they have witnessed it.
            if try await !deeds.jobPolicy(of: vault).isEmpty { try await service.askWitnesses() }
            let asked = context.time.now
            var round = TrustRound(state, try await deeds.run(state))
            var confirmation = TrusteeConfirmation(
                deed: try await deeds.hash(of: state), trustees: round.informed, at: asked,
                pointerKeepers: trusts.confirmation(of: vault)?.pointerKeepers ?? [])
            trusts.confirm(confirmation, of: vault)
            // Trustees that saw a longer log, which was lost since, take the deed again once it stands behind that.
            if round.answers.contains(where: { $0.outcome == .older }) {
                try await service.propose([try await deeds.fact(of: state)])
            }
            // First, because trustees report a part only once if the deed has changed, and publishing may fail.
            try await noteParts(givenIn: round, of: vault)
            // Until enough new trustees have confirmed, the old ones keep their parts and their key keeps its list.
            let keepsOld = try await isHandingOver(to: state.record) && round.informed.count < state.record.needed
            if !keepsOld, try await list(state.record) { confirmation.pointerKeepers = [] }
            try await service.writeCustody()
            confirmation.pointerKeepers.formUnion(try await ListVault(context).spread(state.record))
            trusts.confirm(confirmation, of: vault)
            try await learn(from: round, try await deeds.trust(state))
            round.untold =
                keepsOld
                ? try await formerTrustees(of: vault, besides: Set(state.record.trustees))
                : try await takeBack(vault, keeping: Set(state.record.trustees))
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
            try await service.propose([.trustMade(next)])
        }
        return TrustState(record: next, entitlements: state.entitlements.filter { !over.contains($0) })
    }

    /// Returns whether the vault has a new list.
    private func list(_ record: TrustRecord) async throws -> Bool {
        let lister = ListVault(context)
        let (now, omitted) = try await lister.state(of: record)
        trusts.note(omitted: omitted, of: record.vault)
        if trusts.listed(record) == now, try await listedEpoch(of: record.vault) == record.epoch { return false }
        let fact = try await service.changingHistory({ _ in }) { try await lister.place(record) }
        let isNew = try await context.catalog.lastLeaf(of: .vaultListed, about: record.vault)?.entry().fact != fact
        if isNew { try await service.propose([fact]) }
        trusts.note(listed: now, record)
        return isNew
    }

    /// Adds the parts that trustees have given out to the custody log, and reports keys that are complete by them.
    private func noteParts(givenIn round: TrustRound, of vault: String) async throws {
        var given: [CustodyEntry] = []
        for answer in round.answers {
            for one in answer.cases {
                let id = one.entitlement
                guard let moment = one.givenAt, try await wasEntitled(id, to: vault),
                    try await isWorthNoting(moment, id, by: answer.node)
                else { continue }
                given.append(CustodyEntry(.keyGiven(id, by: answer.node, at: moment), at: moment))
            }
        }
        guard !given.isEmpty else { return }
        let known = Set(try await keyDisclosures().map(\.id))
        try await context.catalog.propose(given)
        for one in try await keyDisclosures() where !known.contains(one.id) {
            logger.tell(
                .keyReleased, "\(one.person) obtained the key to vault \(one.vault)",
                [.vault: .string(one.vault), .person: .string(one.person)])
        }
    }

    /// Includes rights that have ended since.
    private func wasEntitled(_ id: EntitlementID, to vault: String) async throws -> Bool {
        let last = try await context.catalog.lastLeaf(of: .entitled, about: id.hex)
        guard case .entitled(let named, _)? = try last?.entry().fact else { return false }
        return named == vault
    }

    /// Who asked, and to whom entitlements were handed on.
    private func learn(from round: TrustRound, _ trust: VaultTrust) async throws {
        let transfers = TransferRule.transfers(in: round, trust)
        if !transfers.isEmpty, let record = round.record {
            // Whoever had it before is shut out. The next round gives the others the new key.
            let state = TrustState(record: record, entitlements: round.entitlements)
            _ = try await shutOut(state, saying: transfers.flatMap(\.facts))
            for transfer in transfers {
                logger.tell(
                    .keyTransferred, transfer.text,
                    [.vault: .string(record.vault), .person: .string(transfer.successor)])
            }
        }
        for request in round.requests where trusts.isNews(request) {
            logger.tell(
                .keyAsked, "\(request.entitlement.name) requested the key to vault \(request.vault)",
                [.vault: .string(request.vault), .person: .string(request.entitlement.name)])
        }
    }

    /// Once an hour at most: a trustee may say what it likes, and the log keeps it for ever.
    private func isWorthNoting(_ moment: Timestamp, _ id: EntitlementID, by node: NodeID) async throws -> Bool {
        let catalog = context.catalog
        let said = try await catalog.entries(.keyGiven, about: id.hex) + catalog.proposals(limit: .max).map(\.entry)
        let last = said.compactMap { entry -> Timestamp? in
            if case .keyGiven(id, node, let last) = entry.fact { last.ifPast(at: context.time.now) } else { nil }
        }.max()
        let isOfNow = moment.since(context.time.now) <= Limits.clockSkew
        return isOfNow && (last.map { moment.since($0) >= .seconds(3600) } ?? true)
    }

    /// Former trustees are to forget what they had. Returns those that did not say that they have.
    private func takeBack(_ vault: String, keeping trustees: Set<NodeID>) async throws -> Set<NodeID> {
        trusts.note(holding: trustees, vault)
        let former = try await formerTrustees(of: vault, besides: trustees)
        guard !former.isEmpty, let last = try await context.catalog.trustRecords(of: vault).last?.record else {
            return []
        }
        let told = try await GiveDeeds(context).takeBack(last, from: former)
        trusts.note(told: told, vault)
        return former.subtracting(told)
    }

    /// Nodes that may still hold a part of an earlier key.
    private func formerTrustees(of vault: String, besides trustees: Set<NodeID>) async throws -> Set<NodeID> {
        let all = try await context.catalog.trustRecords(of: vault).flatMap(\.record.trustees)
        return Set(all).subtracting(trustees).subtracting(trusts.told(vault))
    }
}
