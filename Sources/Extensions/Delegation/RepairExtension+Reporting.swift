import QuloudCore
import QuloudMembership
import QuloudOwner
import QuloudServices

extension RepairExtension {
    /// How long a token is still listed after it has ended.
    private static let shownFor: Duration = .seconds(30 * 86_400)

    func report(of owner: OwnerService) async throws -> DelegatesReport {
        var report = DelegatesReport()
        let now = owner.context.time.now
        let tokens = owner.context.settings.readsOnly ? [] : try await owner.context.catalog.repairTokens()
        for member in Set(tokens.map(\.token.terms.delegate)).sorted() {
            let one = try await self.report(on: member, of: owner)
            let isRecent = now.since(Timestamp(milliseconds: one.revokedAt ?? one.expiresAt)) < Self.shownFor
            // An owner that was away for long must still hear that its token has expired.
            if isRecent || one.state == .expired || !one.unconfirmed.isEmpty { report.given.append(one) }
        }
        let held = try await delegate?.tokens.all() ?? []
        for one in held where held.last(where: { $0.token.owner == one.token.owner })?.token == one.token {
            guard now.since(one.end == nil ? one.token.terms.expires : one.heardAt) < Self.shownFor else { continue }
            report.held.append(await self.report(on: one, of: owner))
        }
        return report
    }

    func report(on member: NodeID, of owner: OwnerService) async throws -> GivenTokenReport {
        let (name, now) = (await owner.peerNaming(), owner.context.time.now)
        let tokens = try await owner.context.catalog.repairTokens().filter { $0.token.terms.delegate == member }
        guard let newest = tokens.last(where: { $0.revokedAt == nil }) ?? tokens.last else {
            throw Failure.noRepairToken(name(member))
        }
        let token = newest.token
        var report = GivenTokenReport(
            token: token.id.description, node: member.description, name: name(member),
            state: newest.revokedAt != nil ? .revoked : token.isExpired(at: now) ? .expired : .active,
            issuedAt: token.terms.issued.milliseconds, expiresAt: token.terms.expires.milliseconds,
            revokedAt: newest.revokedAt?.milliseconds)
        report.isFromEarlierMachine = token.owner != owner.context.ownNode
        report.olderHolders = try await owner.holdersWithoutRepair().map(name).sorted()
        if let roster = friends.roster { report.hasLeft = roster.names[member] == nil }
        if report.state == .active, !report.hasLeft {
            if !owner.context.settings.matches(token.terms) { report.hasOldSettings = true }
            report.problem = await given.problems[token.id]
            report.rebuildsPieces = try await given.rebuildsPieces(token.id)
            if let listing = try await given.listing(of: token.id) {
                (report.listedAt, report.chunks, report.pieces) = (
                    listing.at.milliseconds, listing.chunks, listing.pieces
                )
                report.isCurrent = try await listing.head == (owner.context.catalog.head()?.sequence ?? 0)
            }
        }
        var (confirmed, waiting): (Set<NodeID>, Set<NodeID>) = ([], [])
        for revoked in tokens where revoked.revokedAt != nil && !revoked.token.isExpired(at: now) {
            let progress = try await revocations.progress(of: revoked.token, in: owner)
            confirmed.formUnion(progress.confirmed)
            waiting.formUnion(progress.waiting)
            report.otherMembers = Set(report.otherMembers + progress.unseen.map(name)).sorted()
        }
        report.confirmed = confirmed.subtracting(waiting).map(name).sorted()
        report.unconfirmed = waiting.map(name).sorted()
        return report
    }

    private func report(on held: HeldToken, of owner: OwnerService) async -> HeldTokenReport {
        let (name, time, token) = (await owner.peerNaming(), owner.context.time, held.token)
        let ended: RepairTokenState? = held.end.map { $0 == .revoked ? .revoked : .declined }
        return HeldTokenReport(
            token: token.id.description, node: token.owner.description, name: name(token.owner),
            state: ended ?? (token.isExpired(at: time.now) ? .expired : .active),
            expiresAt: token.terms.expires.milliseconds, ownerSeenAt: held.heardAt.milliseconds,
            isOwnerAway: await delegate?.isOwnerAway(token, at: time.uptime) ?? false, chunks: held.entries,
            auditedAt: held.auditedAt?.milliseconds, restored: held.totals.restored, unrepaired: held.totals.short,
            unchecked: held.totals.unchecked,
            refusals: held.totals.refusals.sorted { $0.key < $1.key }.map {
                .init(holder: name($0.key), reason: $0.value.name)
            }, isListRefused: delegate?.tokens.isListRefused(token.id) == true ? true : nil)
    }
}

extension Failure {
    static func noRepairToken(_ name: String) -> Failure {
        Failure(.notFound, "there is no repair token for \(name)", hint: "run `quloud delegate` to list the tokens")
    }
}

extension OwnerSettings {
    /// A token has whole seconds, and a shortened label.
    fileprivate func matches(_ terms: RepairToken.Terms) -> Bool {
        let own = [lease, guardFor, grace, coverWithin].map(\.components.seconds)
        let signed = [terms.lease, terms.guardFor, terms.grace, terms.auditPeriod].map(\.components.seconds)
        return own == signed && site.asLabel == terms.site
    }
}
