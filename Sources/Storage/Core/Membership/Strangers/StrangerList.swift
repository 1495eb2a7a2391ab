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

    /// Each change of a login reloads the broker.
    private static let changesPerHour = 6
    /// Of the last hour, by the stranger or member; nil for a new stranger.
    private var changes: [NodeID?: [Timestamp]] = [:]

    package init(strangers: [Stranger] = [], aliases: [NodeID: StrangerPass] = [:], expelled: Set<Bytes32> = []) {
        self.strangers = strangers
        self.aliases = aliases
        self.expelled = expelled
    }

    /// Whoever has a seat gets it back, even if the door is closed or the network is full.
    /// - Returns: false if only the proof of work is missing.
    package mutating func join(
        _ pass: StrangerPass, seat secret: Bytes32, workBits: Int?, by policy: DoorPolicy, at now: Timestamp
    ) throws(StrangerRefusal) -> Bool {
        let seat = SHA256.hash(secret.bytes)
        guard expelled.isDisjoint(with: [seat, pass.node.value]) else { throw .expelled }
        if let index = strangers.firstIndex(where: { $0.seat == seat }) ?? index(of: pass.node) {
            try replace(index, with: pass, at: now)
            return true
        }
        guard policy.isOpen else { throw .closed }
        guard strangers.count < policy.strangersMax else { throw .full }
        guard recent(of: nil, at: now).count < policy.joinsPerHour else { throw .busy }
        guard let workBits, workBits >= policy.workBits else { return false }
        changes[nil] = recent(of: nil, at: now) + [now]
        strangers.append(Stranger(seat: seat, pass: pass, joined: now, seen: now))
        return true
    }

    package mutating func enrol(_ alias: StrangerPass, of node: NodeID, at now: Timestamp) throws(StrangerRefusal) {
        guard aliases[node] != alias else { return }
        changes[node] = try counted(for: node, at: now)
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
        if isExpelled { expelled.formUnion([stranger.seat, node.value]) }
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

    private mutating func replace(_ index: Int, with pass: StrangerPass, at now: Timestamp) throws(StrangerRefusal) {
        var stranger = strangers[index]
        guard stranger.pass != pass else { return }
        let count = try counted(for: stranger.pass.node, at: now)
        for node in [stranger.pass.node, pass.node] { remove(node, isExpelled: false) }
        changes[pass.node] = count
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
