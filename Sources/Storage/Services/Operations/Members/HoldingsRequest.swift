import QuloudCore
import QuloudHolder

/// `quloud holdings`: what this node keeps for others.
package struct HoldingsRequest: Operation {
    package static let name = "holdings"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> HoldingsReport {
        let holder = try node.mainHolder()
        let summary = try await HoldingSummary.of(holder.context)
        let counts = holder.context.counters.values
        func kept(_ state: Holding.State) -> HoldingsReport.Kept {
            HoldingsReport.Kept(chunks: summary.chunks[state, default: 0], bytes: summary.bytes[state, default: 0])
        }
        return HoldingsReport(
            stored: kept(.stored), trashed: kept(.trashed), damaged: kept(.damaged),
            missing: summary.chunks[.missing, default: 0], runs: summary.runs,
            oldestAt: summary.oldest?.milliseconds, newestAt: summary.newest?.milliseconds,
            firstLeaseEndsAt: summary.firstLeaseEnds?.milliseconds,
            lastLeaseEndsAt: summary.lastLeaseEnds?.milliseconds, proved: counts.proved, retrieved: counts.retrieved,
            lastProvedAt: counts.lastProved?.milliseconds, leavesAt: holder.context.departure.end?.milliseconds,
            capacityBytes: holder.context.settings.capacityBytes, freeBytes: try await holder.context.freeBytes(),
            members: try await MemberHoldings.all(in: holder.context).map { HeldMember($0).named(by: node.friends) },
            witnessKey: try await holder.context.witnessKey()?.text, strangers: await node.strangerFacts().offer)
    }
}
