import QuloudCore
import QuloudHolder
import QuloudMembership
import QuloudOwner

/// `quloud grant`: how much of this node's disk a friend may fill.
package struct GrantRequest: Operation {
    package static let name = "grant"
    package static let fabricNeed = FabricNeed.never

    package var friend: String
    /// nil: what everybody gets.
    package var bytes: Int64?
    /// In which what is over is to be moved away; nil: it stays.
    package var returnWithinSeconds: Double?
    package init(_ bytes: Int64?, to friend: String, returnWithin span: Duration? = nil) {
        (self.friend, self.bytes, returnWithinSeconds) = (friend, bytes, span?.inSeconds)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> FriendReport {
        let holder = try node.requiredHolder().context
        let member = try node.member(called: friend)
        let end = returnWithinSeconds.map { holder.time.now.advanced(by: .seconds(min(max($0, 0), 1e9))) }
        try holder.grants.set(bytes.map { Grant(bytes: $0, returnBy: end) }, for: member)
        await (try? node.owner())?.note(.grantChanged(member, name: friend, bytes: bytes.map { UInt64(clamping: $0) }))
        var report = FriendsReport(friends: [FriendReport(name: friend, node: member.description, joinedAt: nil)])
        try await report.addUsage(of: node)
        return report.friends[0]
    }
}
