import QuloudCore
import QuloudCrypto
import QuloudHolder
import QuloudMembership
import QuloudOwner
import QuloudRuntime
import QuloudServices

/// Delegated repair, with this node's three parts in it: owner, delegate and holder.
package struct RepairExtension: NodeExtension {
    package static let component = ComponentName.delegation
    package static let operations: [any Operation.Type] = [
        DelegatesRequest.self, AddDelegateRequest.self, RevokeDelegateRequest.self, DeclineTokenRequest.self,
    ]

    let given: GivenTokens
    let revocations: Revocations
    /// nil on a node that cannot send requests, because it has no working owner role.
    let delegate: Delegate?
    let revoked: RevokedTokens
    let incoming = IncomingCopies()
    let friends: FriendBook

    package init(_ keys: NodeKeys, store: any RepairStore, canBeDelegate: Bool, friends: FriendBook = FriendBook()) {
        self.friends = friends
        let records = RepairRecords(store, keys: keys)
        revocations = Revocations(records, friends: friends)
        given = GivenTokens(keys, records, revocations)
        delegate = canBeDelegate ? Delegate(records) : nil
        revoked = RevokedTokens(records)
    }

    /// Throws if the list of revoked tokens is damaged.
    package func checkRevocations() async throws { _ = try await revoked.contains(RepairTokenID(Bytes32())) }

    package var requestHandlers: [QuestionKind: RequestHandler] {
        let handler: RequestHandler = { question, _, holder in
            guard let holder else { return nil }
            return try await answer(question, at: holder)
        }
        return [.repair: handler]
    }

    package func periodicTasks(of owner: OwnerService) -> [PeriodicTask] {
        let tick = DelegateRule.tick
        return [
            PeriodicTask("updating delegates", title: "the update of a delegate's list", every: tick) { _ in
                try await given.tend(for: owner)
            },
            PeriodicTask("revoking repair tokens", title: "the revocation of a repair token", every: tick) { _ in
                try await revocations.retry(for: owner)
            },
            PeriodicTask("delegated repair", title: "a repair for another owner", after: tick, every: tick) { _ in
                try await repairForOthers(as: owner)
            },
        ]
    }

    package func repairForOthers(as node: OwnerService) async throws { try await delegate?.work(as: node) }

    package func add(to status: inout OwnerStatus, of owner: OwnerService) async throws {
        var report = DelegatesReport()
        // A damaged record must not hide the state of the backups.
        do { report = try await self.report(of: owner) } catch { report.problem = owner.explain(error).message }
        if report != DelegatesReport() { status.repairTokens = report }
    }

    package func handle(_ event: OwnerEvent, of owner: OwnerService) async throws {
        guard case .backedUpWithoutDaemon = event else { return }
        try await given.tend(for: owner, isForced: true)
        // Status lists the holders that have not confirmed.
        try? await revocations.retry(for: owner)
    }
}
