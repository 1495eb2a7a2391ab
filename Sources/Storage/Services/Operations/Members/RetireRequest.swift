import QuloudCore
import QuloudHolder

/// `quloud node retire`: deletes what this node kept for others.
package struct RetireRequest: Operation {
    package static let name = "retire"
    package static let fabricNeed = FabricNeed.never

    /// Also what owners still need, or may still take back.
    package var isForced: Bool

    package init(isForced: Bool = false) { self.isForced = isForced }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> DrainReport {
        try await node.refuseWhileStoringForStrangers(to: "retire")
        let holder = try node.requiredHolder().context
        let summary = try await HoldingSummary.of(holder)
        let needed = summary.chunks[.stored, default: 0]
        guard needed == 0 || isForced else {
            throw Failure(
                .partly, "cannot retire: members still need \(Wording.count(needed, "chunk")) stored on this node",
                hint: holder.departure.end == nil
                    ? "run `quloud node drain` first, so that the owners move their data"
                    : "keep the daemon running until `quloud holdings` shows no stored chunks, or add --force "
                        + "to delete them now")
        }
        if let end = summary.trashEnds, end > holder.time.now, !isForced {
            let days = Int((end.since(holder.time.now).inSeconds / 86_400).rounded(.up))
            throw Failure(
                .partly,
                "cannot retire yet: members can still reclaim chunks from the trash for "
                    + "\(Wording.count(days, "more day"))",
                hint: "wait until the node empties the trash, or add --force to delete it now")
        }
        if holder.departure.end == nil { try holder.departure.set(holder.time.now) }
        return try await DrainReport(holder, removed: Retire(holder, takesAll: isForced).run())
    }
}
