import QuloudCore
import Synchronization

/// How much of a node's disk a member may fill.
package struct Grant: Sendable, Equatable {
    package var bytes: Int64
    /// By when it is to have moved away what is over; nil: that stays.
    package var returnBy: Timestamp?

    package init(bytes: Int64, returnBy: Timestamp? = nil) { (self.bytes, self.returnBy) = (bytes, returnBy) }
}

/// The grants of those who have one of their own.
package final class Grants: Sendable {
    private let state: Mutex<[NodeID: Grant]>
    private let keep: @Sendable ([NodeID: Grant]) throws -> Void

    /// - Parameters:
    ///   - grants: as they were kept.
    ///   - keep: makes a change durable.
    package init(
        _ grants: [NodeID: Grant] = [:], keep: @escaping @Sendable ([NodeID: Grant]) throws -> Void = { _ in }
    ) {
        state = Mutex(grants)
        self.keep = keep
    }

    package var all: [NodeID: Grant] { state.withLock { $0 } }

    /// - Parameter grant: `nil` for what everybody gets.
    package func set(_ grant: Grant?, for member: NodeID) throws {
        try state.withLock { state in
            var grants = state
            grants[member] = grant
            try keep(grants)
            state = grants
        }
    }
}

extension HolderContext {
    /// What a member may fill in all; nil without a limit.
    package func grant(of member: NodeID) -> Int64? { grants.all[member]?.bytes ?? settings.grantBytes }

    /// What a member may still fill of it; below zero when it has more than it may.
    func grantLeft(to member: NodeID, _ usage: [[UInt8]: MemberUsage]) -> Int64 {
        guard let grant = grant(of: member) else { return .max / 2 }
        return grant - (usage[keys.memberTag(member)]?.storedBytes ?? 0)
    }

    /// What a member is to move away, and by when; nil when everything may stay.
    func notice(to member: NodeID, _ usage: [[UInt8]: MemberUsage]) -> LeaveNotice? {
        if let end = departure.end { return LeaveNotice(by: end) }
        guard let grant = grants.all[member], let end = grant.returnBy else { return nil }
        let over = (usage[keys.memberTag(member)]?.neededBytes ?? 0) - grant.bytes
        return over > 0 ? LeaveNotice(by: end, bytes: over) : nil
    }

    /// What may go before its guard ends, since its owner was asked to move it away.
    func askedBack() async throws(ChunkIndexError) -> AskedBack {
        if departure.end != nil { return AskedBack(isEverything: true) }
        let asked = grants.all.filter { $0.value.returnBy != nil }.keys
        guard !asked.isEmpty else { return AskedBack() }
        let usage = try await index.usageByMember()
        return AskedBack(
            bytes: Dictionary(
                uniqueKeysWithValues: asked.map { member in
                    (keys.memberTag(member), notice(to: member, usage)?.bytes ?? 0)
                }))
    }
}

/// How much each member may let go although it is guarded: copies at other nodes stay so.
struct AskedBack {
    var isEverything = false
    /// By the members' tags.
    var bytes: [[UInt8]: Int64] = [:]

    func covers(_ holding: Holding) -> Bool {
        isEverything || holding.memberTag.map { bytes[$0, default: 0] > 0 } ?? false
    }

    mutating func note(gone holding: Holding) {
        if let tag = holding.memberTag, let left = bytes[tag] { bytes[tag] = left - Int64(holding.storedSize) }
    }
}
