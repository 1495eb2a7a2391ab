import QuloudCore

/// `quloud holdings`: what this node keeps for others.
package struct HoldingsRequest: Operation {
    package static let name = "holdings"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> HoldingsReport {
        let holder = try node.requiredHolder()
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
            members: try await MemberHoldings.all(in: holder.context).map { HeldMember($0).named(by: node.friends) })
    }
}

package struct HoldingsReport: Codable, Sendable, Equatable {
    package struct Kept: Codable, Sendable, Equatable {
        package var chunks: Int
        package var bytes: Int64
    }
    package var stored: Kept
    /// Let go by their owners, and not deleted yet.
    package var trashed: Kept
    package var damaged: Kept
    package var missing: Int
    /// Backups that they came with.
    package var runs: Int
    package var oldestAt: Int64?
    package var newestAt: Int64?
    package var firstLeaseEndsAt: Int64?
    package var lastLeaseEndsAt: Int64?
    /// Since the node started.
    package var proved: Int
    package var retrieved: Int
    package var lastProvedAt: Int64?
    /// When the node is to be empty; nil when it stays.
    package var leavesAt: Int64?
    package var capacityBytes: Int64
    package var freeBytes: Int64
    package var members: [HeldMember] = []
}

/// `quloud scrub`: reads every blob back now.
package struct ScrubRequest: Operation {
    package static let name = "scrub"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> ScrubReport {
        let holder = try node.requiredHolder()
        let chunks = try await holder.context.index.usage().chunks
        let start = holder.context.time.uptime
        let damaged = try await holder.scrubAll()
        return ScrubReport(
            chunks: chunks, damaged: damaged, seconds: (holder.context.time.uptime - start).inSeconds)
    }
}

package struct ScrubReport: Codable, Sendable, Equatable {
    package var chunks: Int
    /// Found damaged or gone now.
    package var damaged: Int
    package var seconds: Double
}

extension NodeServices {
    func requiredHolder() throws(Failure) -> HolderService {
        if let holder { return holder }
        throw Failure(
            .notFound, "no node is running here that keeps chunks for others",
            hint: "quloud node runs it; [holder] enabled says whether it keeps any")
    }
}
