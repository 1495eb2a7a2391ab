import QuloudCore
import QuloudCrypto

/// What a holder stores for one member.
package struct MemberHoldings: Sendable, Equatable {
    package let tag: [UInt8]
    /// `nil` for a member that took over its chunks after a recovery, and has been silent since this node started.
    package let node: NodeID?
    package let usage: MemberUsage
    package let quota: Int64?
    /// By when it was asked to move away what exceeds its quota.
    package let returnBy: Timestamp?
    /// When its last lease ends, if it has stopped renewing.
    package let lapsesAt: Timestamp?

    /// Names the member in commands: its node id, or else its tag.
    package var id: String { node?.description ?? Hex.encode(tag) }
    /// Its node finds too little of its quota left to upload here.
    package var isFull: Bool { quota.map { $0 - usage.storedBytes < Announcement.roomMin } ?? false }

    private static let cacheFor: Duration = .seconds(600)

    package static func all(in context: HolderContext) async throws -> [MemberHoldings] {
        let last = try await lastLeases(in: context)
        var members: [MemberHoldings] = []
        for (tag, usage) in try await context.index.usageByMember() {
            let node = try await node(tagged: tag, in: context)
            let lapsing = last.first { holding in
                guard holding.memberTag == tag, let terms = context.terms(of: holding) else { return false }
                return LeaseRule.isLapsing(
                    end: holding.leaseUntil, lease: terms.leaseUntil.since(terms.storedAt), now: context.time.now)
            }
            members.append(
                MemberHoldings(
                    tag: tag, node: node, usage: usage,
                    quota: node.map { context.grant(of: $0) } ?? context.settings.grantBytes,
                    returnBy: node.flatMap { context.grants.all[$0]?.returnBy },
                    lapsesAt: usage.neededBytes > 0 ? lapsing?.leaseUntil : nil))
        }
        return members.sorted { $0.id < $1.id }
    }

    private static func lastLeases(in context: HolderContext) async throws -> [Holding] {
        let uptime = context.time.uptime
        if let cached = context.members.lastLeases(since: uptime - cacheFor) { return cached }
        let found = try await context.index.lastLeases(before: context.time.now.advanced(by: LeaseRule.warningMax))
        if !found.isEmpty { context.members.keep(lastLeases: found, at: uptime) }
        return found
    }

    private static func node(tagged tag: [UInt8], in context: HolderContext) async throws -> NodeID? {
        if let known = context.members.node(tagged: tag) { return known }
        let sample = try await context.index.stock(of: tag, after: nil, before: Timestamp(milliseconds: .max), limit: 1)
        let candidates = Array(context.grants.all.keys) + sample.compactMap { context.terms(of: $0)?.member }
        guard let node = candidates.first(where: { context.keys.memberTag($0) == tag }) else { return nil }
        context.members.note(node, as: tag)
        return node
    }
}
