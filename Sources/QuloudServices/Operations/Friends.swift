import QuloudCore

/// `quloud friends`: who is in the fabric.
package struct FriendsRequest: Operation {
    package static let name = "friends"
    package static let fabricNeed = FabricNeed.never

    package init() {}

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> FriendsReport {
        var report = try await members(of: node)
        try await report.addUsage(of: node)
        return report
    }

    private func members(of node: NodeServices) async throws -> FriendsReport {
        guard node.hub == nil else { return try await FriendsReport(node.requiredHub()) }
        await node.askForFriends()
        guard let roster = node.friends.roster else { return try await FriendsReport(node.requiredHub()) }
        let host = FriendReport(name: roster.hostName, node: roster.host.description, joinedAt: nil)
        return FriendsReport(friends: [host] + roster.members.map(FriendReport.init), isHere: node.node.description)
    }
}

/// `quloud friends remove`: ends the friend's login, once nothing depends on its copies.
package struct RemoveFriendRequest: Operation {
    package static let name = "remove-friend"
    package static let fabricNeed = FabricNeed.never

    package var friend: String
    /// Removes it at once, even if it has the only copies.
    package var isForced: Bool?
    package init(_ friend: String, isForced: Bool = false) { (self.friend, self.isForced) = (friend, isForced) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> FriendReport {
        let hub = try node.requiredHub()
        if await !hub.members.contains(where: { $0.name == friend }), try await hub.withdraw(friend) {
            return FriendReport(name: friend, node: "", joinedAt: nil)
        }
        if isForced != true, let owner = try? node.owner(), !owner.context.settings.readsOnly,
            let member = await hub.members.first(where: { $0.name == friend })
        {
            let stranded = try await owner.evacuate(member.node, observer: OperationEvent.observer(emit))
            guard stranded == 0 else {
                throw Failure(
                    .partly,
                    "\(friend) was not removed: \(stranded) of your chunks could not be restored without it, and no other "
                        + "holder took them",
                    hint:
                        "invite another friend first; quloud status --if-lost \(friend) lists the files, and --force removes "
                        + "\(friend) anyway")
            }
        }
        let member = try await hub.remove(friend)
        var report = FriendReport(member)
        report.copiesGivenUp = try await (try? node.owner())?.giveUp([member.node])
        await hub.recordMembers()
        return report
    }
}

/// `quloud friends rename`.
package struct RenameFriendRequest: Operation {
    package static let name = "rename-friend"
    package static let fabricNeed = FabricNeed.never

    package var friend: String
    package var newName: String
    package init(_ friend: String, to newName: String) { (self.friend, self.newName) = (friend, newName) }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> FriendsReport {
        let hub = try node.requiredHub()
        try await hub.rename(friend, to: newName)
        return await FriendsReport(hub)
    }
}

package struct FriendsReport: Codable, Sendable, Equatable {
    package var friends: [FriendReport]
    /// This node, where somebody else runs the broker.
    package var isHere: String?
    /// Where the broker will be reached.
    package var nextAddress: String?
    /// Invitations that nobody has taken up yet.
    package var invited: [Invited]?

    package struct Invited: Codable, Sendable, Equatable {
        package var name: String
        package var expiresAt: Int64
    }

    package init(friends: [FriendReport], isHere: String? = nil, nextAddress: String? = nil) {
        (self.friends, self.isHere, self.nextAddress) = (friends, isHere, nextAddress)
    }

    init(_ hub: HubService) async {
        let move = await hub.move
        self.init(
            friends: await hub.members.map { member in
                var friend = FriendReport(member)
                friend.knowsNextAddress = move?.informed.contains(member.node)
                return friend
            }, nextAddress: move?.address)
        invited = await hub.invited.map { Invited(name: $0.name, expiresAt: $0.expires.milliseconds) }
    }
}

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
        guard let member = node.friends.node(called: friend) else {
            throw Failure(.notFound, "nobody is called \(friend)", hint: "quloud friends lists them")
        }
        let end = returnWithinSeconds.map { holder.time.now.advanced(by: .seconds(min(max($0, 0), 1e9))) }
        try holder.grants.set(bytes.map { Grant(bytes: $0, returnBy: end) }, for: member)
        await (try? node.owner())?.note(.grantChanged(member, name: friend, bytes: bytes.map { UInt64(clamping: $0) }))
        var report = FriendsReport(friends: [FriendReport(name: friend, node: member.description, joinedAt: nil)])
        try await report.addUsage(of: node)
        return report.friends[0]
    }
}

extension FriendsReport {
    /// What this node and each friend keep for each other.
    fileprivate mutating func addUsage(of node: NodeServices) async throws {
        let holder = node.holder?.context
        let given = try await holder?.index.usageByMember() ?? [:]
        let taken = try await (try? node.owner())?.context.catalog.summary().byNode ?? []
        let records = try await (try? node.owner())?.context.records() ?? [:]
        for index in friends.indices {
            guard let member = NodeID(hex: friends[index].node) else { continue }
            if let holder {
                friends[index].keptHereBytes = given[holder.keys.memberTag(member)]?.storedBytes ?? 0
                friends[index].grantBytes = holder.grant(of: member)
                friends[index].returnBy = holder.grants.all[member]?.returnBy?.milliseconds
            }
            friends[index].keepsForUsBytes = taken.first { $0.node.id == member }?.sealedBytes
            friends[index].record = records[member].map(OwnerStatus.Record.init)
        }
    }
}

/// `quloud hub move`: tells the friends where the broker will be, before it is there.
package struct MoveHubRequest: Operation {
    package static let name = "move-hub"
    package static let fabricNeed = FabricNeed.never

    /// `host:port`; nil: it stays where it is.
    package var address: String?
    package init(to address: String?) { self.address = address }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> FriendsReport {
        let hub = try node.requiredHub()
        try await hub.announce(move: address)
        return await FriendsReport(hub)
    }
}

package struct FriendReport: Codable, Sendable, Equatable {
    package var name: String
    package var node: String
    /// nil for whoever runs the broker.
    package var joinedAt: Int64?
    package var knowsNextAddress: Bool?
    /// What this node keeps for it, and how much it may fill at most.
    package var keptHereBytes: Int64?
    package var grantBytes: Int64?
    /// By when it is to have moved away what is over.
    package var returnBy: Int64?
    package var keepsForUsBytes: Int64?
    /// Copies of this node's chunks that it had when it was let go.
    package var copiesGivenUp: Int?
    /// How it did in the last 30 days.
    package var record: OwnerStatus.Record?

    package init(name: String, node: String, joinedAt: Int64?) {
        (self.name, self.node, self.joinedAt) = (name, node, joinedAt)
    }

    init(_ member: Member) {
        self.init(name: member.name, node: member.node.description, joinedAt: member.joined.milliseconds)
    }
}
