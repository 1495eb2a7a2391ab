import QuloudCore
import QuloudHolder
import QuloudOwner

/// Delegated repair, with this node's three parts in it: owner, delegate and holder.
package struct RepairExtension: NodeExtension {
    /// They are in `StorageOperations`, which is read before a node has its keys.
    package static let operations: [any Operation.Type] = []

    let given: GivenTokens
    let revocations: Revocations
    /// nil on a node that cannot send requests, because it has no working owner role.
    let delegate: Delegate?
    let revoked: RevokedTokens
    let incoming = IncomingCopies()
    let friends = Latest<FriendBook?>(nil)

    package init(_ keys: NodeKeys, store: any RepairStore, canBeDelegate: Bool) {
        let records = RepairRecords(store, keys: keys)
        revocations = Revocations(records, friends: friends)
        given = GivenTokens(keys, records, revocations)
        delegate = canBeDelegate ? Delegate(records) : nil
        revoked = RevokedTokens(records)
    }

    /// Extensions are opened before the node's `FriendBook` exists.
    package func use(_ book: FriendBook) { friends.set(book) }

    package var requestHandlers: [QuestionKind: RequestHandler] {
        [.repair: { try await answer($0, at: $1, replays: $2) }]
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
