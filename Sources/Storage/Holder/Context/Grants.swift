import QuloudCore
import QuloudRuntime
import Synchronization

/// How much of a node's disk a member may fill.
package struct Grant: Sendable, Equatable {
    package var bytes: Int64
    /// By when it is to have moved away what is over; nil: that stays.
    package var returnBy: Timestamp?

    package init(bytes: Int64, returnBy: Timestamp? = nil) { (self.bytes, self.returnBy) = (bytes, returnBy) }
}

/// The quotas of the members that have one of their own.
package final class Grants: Sendable {
    private let file: StateFile<[NodeID: Grant]>?
    /// nil until the file has been read.
    private let state = Mutex<[NodeID: Grant]?>(nil)

    /// - Parameter directory: nil keeps nothing.
    package init(in directory: StateDirectory? = nil) { file = directory?.grants }

    /// Empty while the file is damaged.
    package var all: [NodeID: Grant] { known ?? [:] }

    /// nil while the file is damaged.
    package var known: [NodeID: Grant]? { state.withLock { try? loaded(&$0) } }

    /// - Parameter grant: `nil` for what everybody gets.
    package func set(_ grant: Grant?, for member: NodeID) throws {
        try state.withLock { state in
            var grants = try loaded(&state)
            grants[member] = grant
            try file?.write(grants)
            state = grants
        }
    }

    private func loaded(_ state: inout [NodeID: Grant]?) throws -> [NodeID: Grant] {
        let grants = try state ?? file?.read() ?? [:]
        state = grants
        return grants
    }
}

extension StateDirectory {
    /// Each line has a node id, bytes, and perhaps the time in milliseconds by which the excess is to be moved away.
    fileprivate var grants: StateFile<[NodeID: Grant]> {
        let remedy =
            "members cannot store more until you put back an undamaged copy, or delete it and grants.sum and set "
            + "each quota again with `quloud quota NAME SIZE`"
        var file = StateFile<[NodeID: Grant]>(lines: "grants", in: self, remedy: remedy) { fields in
            let numbers = fields.dropFirst().compactMap { Int64($0) }
            guard (2...3).contains(fields.count), numbers.count == fields.count - 1, numbers[0] >= 0,
                let node = NodeID(hex: fields[0])
            else { return nil }
            let end = numbers.dropFirst().first.map(Timestamp.init(milliseconds:))
            return (node, Grant(bytes: numbers[0], returnBy: end))
        } encode: { node, grant in
            "\(node) \(grant.bytes)\(grant.returnBy.map { " \($0.milliseconds)" } ?? "")"
        }
        file.hasChecksum = true
        return file
    }
}

extension HolderContext {
    /// What a member may fill in all; nil without a limit. A quota that cannot be read allows nothing.
    package func grant(of member: NodeID) -> Int64? {
        guard let known = grants.known else { return 0 }
        return known[member]?.bytes ?? settings.grantBytes
    }

    /// What a member may still fill of it; below zero when it has more than it may.
    func grantLeft(to member: NodeID, _ usage: [[UInt8]: MemberUsage]) -> Int64 {
        let tags = quotaTags(of: member)
        // Far enough below zero to leave no reserve for small chunks.
        guard !tags.isEmpty else { return .min / 2 }
        guard let grant = grant(of: member) else { return .max / 2 }
        return tags.compactMap { usage[$0] }.reduce(grant) { $0 - $1.storedBytes - settings.overhead(of: $1.chunks) }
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
