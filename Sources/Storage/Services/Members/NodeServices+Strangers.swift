import QuloudCore
import QuloudMembership
import QuloudOwner

extension NodeServices {
    /// Draining moves only friends' data.
    func refuseWhileStoringForStrangers(to action: String) async throws(Failure) {
        guard await strangerFacts().offer != nil else { return }
        throw Failure(
            .partly, "cannot \(action) yet: this node has a store for strangers",
            hint:
                "run `quloud strangers offer 0`, which gives them time to move their data; add --now to delete it at once"
        )
    }

    /// - Parameter restorable: the backups that can be recovered with all holders, if that is known already.
    func strangerStatus(_ restorable: Recoverability? = nil) async throws -> StrangerStatus {
        var status = await strangerFacts()
        if let desk = try? roles.strangerDesk() {
            let policy = desk.policy.value
            status.door = .init(
                isOpen: policy.isOpen, count: await desk.list.strangers.count, countMax: policy.strangersMax)
        }
        status.copies = try await (try? owner())?.strangerCopies(restorable)
        return status
    }
}

extension OwnerService {
    package func holdingStrangers() async throws -> Set<NodeID> {
        try await context.holdingNodes().filter(context.isStranger)
    }

    fileprivate func strangerCopies(_ known: Recoverability?) async throws -> StrangerStatus.Copies? {
        guard context.settings.strangers != nil else { return nil }
        let strangers = try await holdingStrangers()
        var copies = StrangerStatus.Copies(holders: strangers.count)
        for holder in try await context.catalog.summary().byNode {
            if strangers.contains(holder.node.id) {
                copies.withStrangers += holder.replicas.counting
            } else {
                copies.withFriends += holder.replicas.counting
            }
        }
        guard !strangers.isEmpty else { return copies }
        let now = if let known { known } else { try await recoverability() }
        let recoverable = Set(now.backups.filter(\.survivesMachineLoss).map(\.name))
        let lost = try await recoverability(without: strangers).backups.filter { !$0.survivesMachineLoss }
        copies.dependent = lost.map(\.name).filter(recoverable.contains)
        return copies
    }
}
