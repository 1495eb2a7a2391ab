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
        let holder = try node.requiredHolder().context
        let summary = try await HoldingSummary.of(holder)
        let needed = summary.chunks[.stored, default: 0]
        guard needed == 0 || isForced else {
            throw Failure(
                .partly, "owners still need \(needed) of the chunks that this node keeps",
                hint: holder.departure.end == nil
                    ? "quloud node drain asks them to move away first"
                    : "leave it running until quloud holdings tells of none; --force gives them up now")
        }
        if let end = summary.trashEnds, end > holder.time.now, !isForced {
            let days = Int((end.since(holder.time.now).inSeconds / 86_400).rounded(.up))
            throw Failure(
                .partly, "owners may take back what they let go here for another \(days) d",
                hint: "the node deletes it by itself then; --force deletes it now")
        }
        if holder.departure.end == nil { try holder.departure.set(holder.time.now) }
        return try await DrainReport(holder, removed: Retire(holder, takesAll: isForced).run())
    }
}
