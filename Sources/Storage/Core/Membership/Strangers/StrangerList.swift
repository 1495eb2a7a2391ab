import QuloudCrypto

/// The limits that the host of an open network has set.
package struct DoorPolicy: Sendable, Equatable {
    package var isOpen = false
    package var strangersMax = 32
    package var joinsPerHour = 10
    package var workBits = 24

    package init() {}
}

/// Who may use the strangers' account of a broker, and the rules for entering it: pure.
package struct StrangerList: Sendable, Equatable {
    package struct Stranger: Sendable, Equatable {
        /// The hash of its secret.
        package var seat: Bytes32
        package var pass: StrangerPass
        package var joined: Timestamp
        package var seen: Timestamp

        package init(seat: Bytes32, pass: StrangerPass, joined: Timestamp, seen: Timestamp) {
            self.seat = seat
            self.pass = pass
            self.joined = joined
            self.seen = seen
        }
    }

    package struct Login: Sendable, Equatable {
        package let pass: StrangerPass
        package let roles: Set<MemberRole>
        /// Whose limits apply; nil for a member's alias.
        package let stranger: NodeID?
    }

    package private(set) var strangers: [Stranger]
    /// By the member or stranger that has it.
    package private(set) var aliases: [NodeID: StrangerPass]
    /// Seats and node ids.
    package private(set) var expelled: Set<Bytes32>
    /// Seats and node ids whose expulsion the host has undone. Each admits one join, which lifts the other half.
    package private(set) var pardoned: Set<Bytes32> = []

    /// The ids under which a stranger or member has stored before. Their data still counts against its quotas.
    package private(set) var formerIDs: [NodeID: Set<NodeID>]
    /// Of the last hour, by the stranger or member; nil for a new stranger.
    package private(set) var changes: [NodeID?: [Timestamp]]

    /// Each change of a login reloads the broker.
    private static let changesPerHour = 6
    /// How many ids one seat can have in its life.
    package static let idsMax = 32

    package init(
        strangers: [Stranger] = [], aliases: [NodeID: StrangerPass] = [:], expelled: Set<Bytes32> = [],
        formerIDs: [NodeID: Set<NodeID>] = [:], changes: [NodeID?: [Timestamp]] = [:], pardoned: Set<Bytes32> = []
    ) {
        self.pardoned = pardoned
        self.strangers = strangers
        self.aliases = aliases
        self.expelled = expelled
        self.formerIDs = formerIDs
        self.changes = changes
    }

    /// A stranger gets its seat back, even if the door is closed or the network is full. A seat that has used up its
    /// ids joins as a new stranger does, because that is the price of a new quota.
    /// - Returns: false if only the proof of work is missing.
    package mutating func join(
        _ pass: StrangerPass, seat secret: Bytes32, workBits: Int?, by policy: DoorPolicy, at now: Timestamp
    ) throws(StrangerRefusal) -> Bool {
        let seat = SHA256.hash(secret.bytes)
        let isPardoned = usePardon(for: [seat, pass.node.value])
        guard expelled.isDisjoint(with: [seat, pass.node.value]) else { throw .expelled }
        let known = strangers.first { $0.seat == seat } ?? strangers.first { $0.pass.node == pass.node }
        if let known, ids(of: known.pass.node).union(ids(of: pass.node)).count <= Self.idsMax {
            try replace(known, with: pass, at: now)
            return true
        }
        if !isPardoned {
            guard policy.isOpen else { throw .closed }
            guard known != nil || strangers.count < policy.strangersMax else { throw .full }
            guard recent(of: nil, at: now).count < policy.joinsPerHour else { throw .busy }
            guard let workBits, workBits >= policy.workBits else { return false }
            changes[nil] = recent(of: nil, at: now) + [now]
        }
        for node in [known?.pass.node, pass.node].compactMap(\.self) { remove(node, isExpelled: false) }
        strangers.append(Stranger(seat: seat, pass: pass, joined: now, seen: now))
        return true
    }

    package mutating func enrol(_ alias: StrangerPass, of node: NodeID, at now: Timestamp) throws(StrangerRefusal) {
        guard aliases[node] != alias else { return }
        let count = try counted(for: node, at: now)
        // Only a member's alias stores anything.
        if let old = aliases[node]?.node, !contains(node) {
            let former = formerIDs[node, default: []].union([old]).subtracting([alias.node])
            guard former.count < Self.idsMax else { throw .busy }
            formerIDs[node] = former
        }
        changes[node] = count
        aliases[node] = alias
    }

    /// - Returns: whether its seat has changed.
    package mutating func note(_ node: NodeID, seat secret: Bytes32?, at now: Timestamp) throws(StrangerRefusal) -> Bool
    {
        guard let index = index(of: node) else { return false }
        strangers[index].seen = now
        guard let seat = secret.map({ SHA256.hash($0.bytes) }), !strangers.contains(where: { $0.seat == seat }) else {
            return false
        }
        changes[node] = try counted(for: node, at: now)
        strangers[index].seat = seat
        return true
    }

    package mutating func remove(_ node: NodeID, isExpelled: Bool) {
        guard let index = index(of: node) else { return }
        let stranger = strangers.remove(at: index)
        aliases[node] = nil
        changes[node] = nil
        formerIDs[node] = nil
        guard isExpelled else { return }
        expelled.formUnion([stranger.seat, node.value])
        pardoned.subtract(expelled)
    }

    /// Lets an expelled stranger join again, even if the door is closed or the network is full.
    /// - Parameter id: its node id or its seat. The list does not know which belong together.
    package mutating func pardon(_ id: Bytes32) {
        if expelled.remove(id) != nil { pardoned.insert(id) }
    }

    private mutating func usePardon(for ids: Set<Bytes32>) -> Bool {
        guard !pardoned.isDisjoint(with: ids) else { return false }
        pardoned.subtract(ids)
        expelled.subtract(ids)
        return true
    }

    /// Ends a recovery of the host: those whom the lost one had expelled go again, and the others' return uses up no
    /// joins.
    /// - Parameter earlier: seats and node ids.
    /// - Returns: the aliases of those who went.
    package mutating func resume(expelling earlier: Set<Bytes32>, pardoning: Set<Bytes32> = []) -> [NodeID] {
        var earlier = earlier
        pardoned.formUnion(pardoning)
        for ids in strangers.map({ Set([$0.seat, $0.pass.node.value]) }) where usePardon(for: ids) {
            earlier.subtract(ids)
        }
        let returned = strangers.filter { !earlier.isDisjoint(with: [$0.seat, $0.pass.node.value]) }.map(\.pass.node)
        let holders = returned.compactMap { aliases[$0]?.node }
        for node in returned { remove(node, isExpelled: true) }
        expelled.formUnion(earlier)
        changes[nil] = nil
        return holders
    }

    /// The ids whose data counts against one quota with this one's, itself included. Empty for an id that may store
    /// nothing.
    package func quotaGroup(of id: NodeID, members: Set<NodeID>) -> [NodeID] {
        var owners = strangers.map { (node: $0.pass.node, current: $0.pass.node) }
        owners += members.sorted().compactMap { node in aliases[node].map { (node: node, current: $0.node) } }
        let owner = owners.first { $0.current == id } ?? owners.first { formerIDs[$0.node]?.contains(id) == true }
        guard let owner else { return [] }
        return formerIDs[owner.node, default: []].union([owner.current]).sorted()
    }

    package func contains(_ node: NodeID) -> Bool { index(of: node) != nil }

    /// A member's alias ends with its membership.
    package func logins(members: Set<NodeID>) -> [Login] {
        var logins = strangers.map { Login(pass: $0.pass, roles: [.own], stranger: $0.pass.node) }
        for (node, alias) in aliases.sorted(by: { $0.key < $1.key }) {
            if members.contains(node) {
                logins.append(Login(pass: alias, roles: [.own, .hold], stranger: nil))
            } else if contains(node) {
                logins.append(Login(pass: alias, roles: [.hold], stranger: node))
            }
        }
        return logins
    }

    /// Never the asker's own machine. A member gets no members' aliases, or one disk could count twice.
    package func holders(for asker: NodeID, members: Set<NodeID>) -> [NodeID] {
        let own = contains(asker) ? asker : nil
        let others = logins(members: members).filter { $0.roles.contains(.hold) && $0.stranger != own }
        return others.map(\.pass.node).sorted()
    }

    private func index(of node: NodeID) -> Int? { strangers.firstIndex { $0.pass.node == node } }

    private func ids(of node: NodeID) -> Set<NodeID> { formerIDs[node, default: []].union([node]) }

    private mutating func replace(_ old: Stranger, with pass: StrangerPass, at now: Timestamp) throws(StrangerRefusal) {
        var stranger = old
        guard stranger.pass != pass else { return }
        let count = try counted(for: stranger.pass.node, at: now)
        let former = ids(of: stranger.pass.node).union(ids(of: pass.node)).subtracting([pass.node])
        for node in [stranger.pass.node, pass.node] { remove(node, isExpelled: false) }
        changes[pass.node] = count
        formerIDs[pass.node] = former
        stranger.pass = pass
        stranger.seen = now
        strangers.append(stranger)
    }

    private func counted(for node: NodeID, at now: Timestamp) throws(StrangerRefusal) -> [Timestamp] {
        let earlier = recent(of: node, at: now)
        guard earlier.count < Self.changesPerHour else { throw .busy }
        return earlier + [now]
    }

    private func recent(of node: NodeID?, at now: Timestamp) -> [Timestamp] {
        changes[node, default: []].filter { $0 <= now && now.since($0) < .seconds(3600) }
    }
}
