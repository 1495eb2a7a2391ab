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
        guard node.hub == nil else {
            throw Failure(
                .usage, "this node runs the broker itself",
                hint: "quloud friends remove lets a friend go; quloud hub move takes the broker elsewhere")
        }
        if !isForced, node.keepsOwner, (try? node.owner()) == nil {
            throw Failure(
                .partly, "this node's owner is not at work, and may have backups with these friends and nowhere else",
                hint: "see quloud status; --force leaves them behind, until their leases end")
        }
        guard let sayFarewell = node.sayFarewell else {
            throw Failure(
                .notFound, "this node did not join anybody by an invitation, or does not run",
                hint: "start it with quloud node; else ask whoever runs the broker to end its login")
        }
        if !isForced {
            if let holder = node.holder?.context { try await check(holder) }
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
            "friends still need \(needed) of the chunks that this node keeps; their nodes are told to move them away",
            hint: "leave it running, and run this again once quloud holdings tells of none; --force leaves now")
    }

    private func check(_ owner: OwnerService) async throws {
        let count = try await owner.context.catalog.snapshots().count
        guard count > 0 else { return }
        throw Failure(
            .partly, "\(count) snapshots of this node are with these friends, and nowhere else",
            hint: "restore what you need, or back it up elsewhere; --force leaves them behind, until their leases end")
    }
}

package struct LeaveReport: Codable, Sendable, Equatable {
    package init() {}
}
