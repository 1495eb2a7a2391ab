import QuloudCore
import QuloudHolder
import QuloudOwner

/// `quloud leave`: the node's login at a friend's broker ends.
package struct LeaveRequest: Operation {
    package static let name = "leave"
    package static let fabricNeed = FabricNeed.always

    /// Also while somebody needs what is here, or this node what is there.
    package var isForced: Bool
    package init(isForced: Bool = false) { self.isForced = isForced }

    /// For owners to move away what this node keeps.
    private static let notice: Duration = .seconds(14 * 86_400)

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> LeaveReport {
        guard try node.roles.hub() == nil else {
            throw Failure(
                .usage, "cannot leave: this node is the broker host",
                hint: "use `quloud friends remove` to remove a member, or `quloud hub move` to move the broker")
        }
        if !isForced, node.keepsOwner, (try? node.owner()) == nil {
            throw Failure(
                .partly, "cannot leave: the owner role is not running, and its backups may exist only in this network",
                hint: "check `quloud status`, or add --force to abandon the backups, which holders store until "
                    + "their leases expire")
        }
        guard let sayFarewell = node.sayFarewell else {
            throw Failure(
                .notFound, "cannot leave: the daemon is not running, or this node did not join by invitation",
                hint: "start the daemon with `quloud node`, or ask the broker's operator to remove this node's login")
        }
        if !isForced {
            try await node.refuseCoHost(node.node, to: "leave")
            try await node.refuseWhileStoringForStrangers(to: "leave")
            if let holder = try node.roles.holder()?.context { try await check(holder) }
            if let owner = try? node.owner() { try await check(owner) }
        }
        try await sayFarewell()
        // Whoever it joins next finds a node that stays.
        if node.holder?.context.departure.end != nil { try node.holder?.context.departure.set(nil) }
        return LeaveReport()
    }

    private func check(_ holder: HolderContext) async throws {
        let needed = try await HoldingSummary.of(holder).chunks[.stored, default: 0]
        guard needed > 0 else { return }
        if holder.departure.end == nil { try holder.departure.set(holder.time.now.advanced(by: Self.notice)) }
        throw Failure(
            .partly,
            "cannot leave yet: members still need \(Wording.count(needed, "chunk")) stored on this node, and are "
                + "being asked to move their data",
            hint: "keep the daemon running and try again when `quloud holdings` shows no stored chunks, or add "
                + "--force to leave now")
    }

    private func check(_ owner: OwnerService) async throws {
        let count = try await owner.context.catalog.allSnapshots().count
        let isInStore =
            try await owner.storeStatuses()?.contains {
                $0.isCurrent && $0.lackingChunks == 0 && !$0.isAway && $0.problem == nil && !$0.sharesDisk
            } == true
        guard count > 0, !isInStore else { return }
        throw Failure(
            .partly, "cannot leave: this node has \(Wording.count(count, "snapshot")) stored only in this network",
            hint: "attach an own store on another disk and let it fill, or add --force to abandon the snapshots, "
                + "which holders store until their leases expire")
    }
}

package struct LeaveReport: Codable, Sendable, Equatable {
    package init() {}
}
