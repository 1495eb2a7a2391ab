import QuloudCore
import QuloudRuntime

/// The mark of a recovered machine that hosts no network yet. The lost one may have hosted one, even if the backup that
/// was recovered is too old to say so.
package struct FormerMembers: Sendable, Equatable {
    /// Those that the lost machine is known to have removed.
    package var removed: Set<NodeID>

    package init(removed: Set<NodeID>) { self.removed = removed }

    /// The list with which the machine begins to host: former members can bring their rosters.
    package func list(at now: Timestamp) -> MemberList { MemberList(gathering: .init(since: now, removed: removed)) }
}

extension StateDirectory {
    /// One node id in each line.
    package var formerMembers: StateFile<FormerMembers> {
        StateFile("members.former", in: self, remedy: "delete it, and invite former members again") { bytes in
            let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
            let nodes = lines.compactMap { NodeID(hex: String($0)) }
            return nodes.count == lines.count ? FormerMembers(removed: Set(nodes)) : nil
        } encode: { former in
            former.removed.sorted().flatMap { ($0.description + "\n").utf8 }
        }
    }

    /// What a broker host starts with.
    package func hostRecord(at now: Timestamp) throws -> HostRecord {
        if let known = try members.read() { return known }
        guard let former = try formerMembers.read() else { return HostRecord() }
        let record = HostRecord(former.list(at: now))
        try members.write(record)
        try formerMembers.write(nil)
        return record
    }
}
