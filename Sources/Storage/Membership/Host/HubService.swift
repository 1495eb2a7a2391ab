import QuloudCore

/// What a node does for those whose broker it runs: lets them in, knows their names, and lets them go.
package actor HubService {
    package enum GuestOutcome: Sendable, Equatable {
        case joined(Member)
        case guessed, ended
    }

    package nonisolated let host: FabricHost
    /// What this node, too, calls the others.
    package nonisolated let friends: FriendBook
    private var book: HostRecord
    /// As members get it.
    package private(set) var roster: [UInt8] = []
    /// Where the broker is reached now, the main address first. Never empty.
    package private(set) var addresses: [String]
    /// Addresses that the roster still lists, because they may come back.
    private var formerAddresses: [String] = []
    private var coHosts: [String]
    /// Explains why members outside this network may not reach an address; nil if nothing is known against it.
    package nonisolated let warning: @Sendable (String) -> String?
    /// Who has the newest one, by the token in their subjects.
    private var informed: Set<String> = []
    private let door: Door
    private let time: any TimeSource
    private let save: @Sendable (HostRecord) throws -> Void
    private let admit: @Sendable ([Member], _ isDoorOpen: Bool) async throws -> Void
    package nonisolated let retire: @Sendable (RetiredNode) async throws -> Void
    private let grant: @Sendable (Int64, Member) async throws -> Void
    private let record: @Sendable (MemberList) async -> Void
    private let recording = AsyncLock()
    private let admitting = AsyncLock()
    /// Guests that have used up their invitations, and may still be waiting for an answer.
    private var lingerers = 0
    /// What another machine tells members, that was brought back from the same words and runs a broker, too.
    package private(set) var rival: Roster?
    private var lastNumber = UInt16.random(in: 0..<99)
    private var outcomes: [UInt16: Promise<GuestOutcome>] = [:]
    /// Guests that were let in may ask once more.
    private static let lingering: Duration = .seconds(10)

    /// - Parameters:
    ///   - save: makes the book durable.
    ///   - admit: has the broker know its members by now, and let guests speak or not.
    ///   - retire: stops counting on a member that left or was replaced.
    ///   - grant: sets a member's quota on this node.
    ///   - record: has the custody log say who the members are.
    package init(
        _ host: FabricHost, book: HostRecord, coHosts: [String] = [], friends: FriendBook = FriendBook(),
        time: any TimeSource,
        save: @escaping @Sendable (HostRecord) throws -> Void,
        admit: @escaping @Sendable ([Member], _ isDoorOpen: Bool) async throws -> Void,
        retire: @escaping @Sendable (RetiredNode) async throws -> Void = { _ in },
        grant: @escaping @Sendable (Int64, Member) async throws -> Void = { _, _ in },
        record: @escaping @Sendable (MemberList) async -> Void = { _ in },
        warning: @escaping @Sendable (String) -> String? = { _ in nil }
    ) {
        self.friends = friends
        self.warning = warning
        (addresses, self.coHosts) = ([host.address], coHosts)
        (self.retire, self.record) = (retire, record)
        self.grant = grant
        self.host = host
        self.book = book
        self.time = time
        self.save = save
        self.admit = admit
        door = Door(book.invitations, over: host.channel)
        let listed = BrokerAddresses(announced: book.nextAddress, main: host.address, coHosts: coHosts)
        roster = Self.roster(of: book, host, listed, time.now, for: friends)
    }

    package var members: [Member] { book.list.members.sorted { $0.name < $1.name } }
    package var list: MemberList { book.list }
    private var hostName: String { book.hostName ?? host.name }
    /// Where the broker will be reached, and which members know.
    package var move: (address: String, informed: Set<NodeID>)? {
        guard let address = book.nextAddress, !addresses.contains(address) else { return nil }
        return (address, Set(book.list.members.map(\.node).filter { informed.contains($0.token) }))
    }

    /// The address that invitations name.
    package var invitationAddress: String { book.nextAddress ?? addresses[0] }

    private var listed: BrokerAddresses {
        BrokerAddresses(
            announced: book.nextAddress, main: addresses[0], others: addresses + formerAddresses, coHosts: coHosts)
    }

    /// Lists these addresses of the broker in the roster.
    /// - Returns: the addresses that it lists now, without the target of a move.
    @discardableResult
    package func advertise(_ current: [String], former: [String] = []) -> [String] {
        if !current.isEmpty { (addresses, formerAddresses) = (current, former) }
        let new = listed
        // If the number differs, `settle` is about to issue a roster.
        if let old = friends.roster, old.number == book.list.number, old.addresses != new.listed {
            // The number stays: a list that was lost or restored must not look newer than the members' rosters.
            let issued = max(time.now, old.issued.advanced(by: .milliseconds(1)))
            roster = Self.roster(of: book, host, new, issued, for: friends)
        }
        return [new.main] + new.others.filter { !coHosts.contains($0) }
    }

    private static func roster(
        of book: HostRecord, _ host: FabricHost, _ addresses: BrokerAddresses, _ now: Timestamp, for friends: FriendBook
    ) -> [UInt8] {
        let roster = Roster(
            number: book.list.number, issued: now, host: host.node, hostName: book.hostName ?? host.name,
            addresses: addresses.listed, members: book.list.members)
        friends.learn(roster)
        return roster.signed(by: host.signing)
    }

    /// - Parameter replacing: the guest takes the place of the member with that name, if there is one.
    package func invite(
        _ name: String, isTicket: Bool, within span: Duration, replacing: Bool = false, quotaBytes: Int64? = nil
    ) async throws -> Invitation {
        if let complaint = SnapshotNotes.complaint(aboutName: name) {
            throw Failure(.usage, "the name \"\(name)\" \(complaint)")
        }
        let replaced = replacing ? book.list.members.first { $0.name == name }?.node : nil
        guard !isTaken(name, besides: replaced) else {
            throw Failure(
                .usage, "there is already a member named \(name)",
                hint:
                    "choose another name; if that member's machine is lost, use Replace machine in the web UI, or add --replace"
            )
        }
        // A roster has no room for more, and the other members would never hear of them.
        let expected = door.invitations.count { $0.name != name && $0.replaces == nil }
        guard replaced != nil || book.list.members.count + expected < Roster.membersMax else {
            throw Failure(
                .failed, "cannot invite \(name): a network has at most \(Roster.membersMax) members and invitations",
                hint: "remove one with `quloud friends remove`, or start a second network")
        }
        // Who is invited again has lost the code.
        for old in door.invitations where old.name == name { void(old, .ended) }
        // Not the last one again: who still has that code would void this invitation with it.
        let taken = Set(door.invitations.map(\.code.number))
        let numbers = (1...99 as ClosedRange<UInt16>).map { (lastNumber + $0 - 1) % 99 + 1 }
        guard let number = numbers.first(where: { !taken.contains($0) }) else {
            throw Failure(
                .failed, "too many invitations are open", hint: "wait until some have been used or have expired")
        }
        lastNumber = number
        let invitation = Invitation(
            code: .random(number: number, isTicket: isTicket), name: name, expires: time.now.advanced(by: span),
            replaces: replaced, quotaBytes: quotaBytes)
        door.open(invitation)
        outcomes[number] = Promise()
        try await settle()
        Task { [weak self, time] in
            try? await time.sleep(for: span)
            await self?.end(invitation)
        }
        return invitation
    }

    /// Waits for whoever comes with the invitation.
    package func guest(of number: UInt16) async throws -> GuestOutcome {
        guard let outcome = outcomes[number] else { return .ended }
        return try await outcome.value()
    }

    /// The answer to a member who says what it was told of the fabric, or nothing: what there is to know now. To one who goes, too.
    package func answer(_ message: [UInt8], from member: NodeID) async throws -> [UInt8] {
        if message == Farewell.encoded {
            try await letGo(member)
        } else {
            if !message.isEmpty { _ = try await learn(from: message) }
            informed.insert(member.token)
        }
        return roster
    }

    /// Its login ends a little later, so that it hears the answer.
    private func letGo(_ member: NodeID) async throws {
        try await retire(RetiredNode(member, name: friends.name(of: member) ?? ""))
        book.list.remove(member)
        try save(book)
        Task { [weak self, time] in
            try? await time.sleep(for: .seconds(1))
            try? await self?.settle()
        }
    }

    /// True when somebody knew more of the members than this node did.
    private func learn(from known: [UInt8]) async throws -> Bool {
        let theirs = try host.verified(known)
        if theirs.host != host.node, theirs.issued > book.list.gathering?.since ?? Timestamp(milliseconds: 0) {
            rival = theirs
        } else if theirs.host == host.node, theirs.number > rival?.number ?? .max {
            // Members go by this one's word again.
            rival = nil
        }
        guard book.list.learn(from: theirs, at: time.now) else { return false }
        if theirs.host != host.node, book.list.isGathering(at: time.now), book.hostName == nil {
            book.hostName = theirs.hostName
        }
        try await settle()
        return true
    }

    /// The answer to what came to the door; nil for silence.
    package func answer(_ message: [UInt8]) async throws -> [UInt8]? {
        if (try? WireReader(message, expecting: .roster)) != nil {
            // A member whose login is not known any more, since this machine took the place of another.
            return try await learn(from: message) ? roster : JoinRefusal.notInvited.encoded
        }
        switch try door.answer(message, now: time.now) {
        case .reply(let reply): return reply
        case .guessed(let invitation, let reply):
            void(invitation, .guessed)
            try await settle(afterwards: true)
            return reply
        case .guest(let card, let invitation, _) where card.node == host.node:
            // This node itself.
            void(invitation, .ended)
            return JoinRefusal.notInvited.encoded
        case .guest(let card, let invitation, let visit):
            let member = Member(name: invitation.name, node: card.node, login: card.login, joined: time.now)
            // Before it has a login.
            if let bytes = invitation.quotaBytes { try await grant(bytes, member) }
            if let old = invitation.replaces, old != member.node {
                try await retire(RetiredNode(old, name: member.name, successor: member.node))
                book.list.remove(old)
            }
            book.list.admit(member)
            try await settle(afterwards: true)
            void(invitation, .joined(member))
            return try door.reply(host.welcome(member, as: hostName), to: visit)
        }
    }

    /// Has the broker read its files anew.
    package func reload() async throws { try await settle() }

    /// Who was invited, and has not come yet.
    package var invited: [Invitation] { door.invitations.sorted { $0.name < $1.name } }

    /// Takes an invitation back. False when nobody of that name is invited.
    package func withdraw(_ name: String) async throws -> Bool {
        guard let invitation = door.invitations.first(where: { $0.name == name }) else { return false }
        void(invitation, .ended)
        try await settle()
        return true
    }

    package func remove(_ name: String) async throws -> Member {
        let member = try member(name)
        book.list.remove(member.node)
        try await settle()
        return member
    }

    /// Returns once the custody log knows the members as they are now, and holders know of removals if any is online.
    package func recordMembers() async {
        guard (try? await recording.lock()) != nil else { return }
        defer { recording.unlock() }
        await record(book.list)
    }

    /// After a recovery: keeps out nodes that the lost host had removed, whatever rosters or an old copy of the list say.
    /// - Parameter removed: when each was removed.
    package func exclude(_ removed: [NodeID: Timestamp]) async throws {
        let isGathering = book.list.isGathering(at: time.now)
        // A list that was never lost may know of a later invitation that the custody log lacks.
        let returned = book.list.members.filter { member in
            removed[member.node].map { isGathering || member.joined <= $0 } ?? false
        }
        let unwanted = Set(isGathering ? Array(removed.keys) : returned.map(\.node))
        guard !unwanted.isEmpty else { return }
        book.list.exclude(unwanted)
        try await settle()
        for member in returned { try await retire(RetiredNode(member.node, name: member.name)) }
    }

    package func escrowKeepers(for words: HeadKey) -> Set<NodeID> { book.escrowKeepers(for: words) }

    package func note(_ member: NodeID, keepsEscrow: Bool, for words: HeadKey) throws {
        var keepers = book.escrowKeepers(for: words)
        guard keepers.contains(member) != keepsEscrow else { return }
        keepers.formSymmetricDifference([member])
        (book.escrow.words, book.escrow.keepers) = (words, keepers)
        try save(book)
    }

    package func rename(_ name: String, to new: String) async throws {
        let member = try member(name)
        if let complaint = SnapshotNotes.complaint(aboutName: new) {
            throw Failure(.usage, "the name \"\(new)\" \(complaint)")
        }
        guard !isTaken(new, besides: member.node) else {
            throw Failure(.usage, "there is already a member named \(new)")
        }
        book.list.rename(member.node, to: new)
        try await settle()
    }

    /// Tells members where the broker will be, before it is there; nil: nowhere else.
    package func announce(move address: String?) async throws {
        book.nextAddress = address
        book.list.renumber()
        try await settle()
    }

    /// Lists the addresses of the cluster's other servers in the roster.
    package func announce(coHosts addresses: [String]) async throws {
        coHosts = addresses
        book.list.renumber()
        try await settle()
    }

    /// People hardly hear the difference between "garden" and "Garden".
    private func isTaken(_ name: String, besides node: NodeID? = nil) -> Bool {
        ([(host.node, hostName)] + book.list.members.map { ($0.node, $0.name) }).contains {
            $0.0 != node && $0.1.lowercased() == name.lowercased()
        }
    }

    private func member(_ name: String) throws -> Member {
        guard let member = book.list.members.first(where: { $0.name == name }) else {
            throw Failure(
                .notFound, "there is no member named \(name)", hint: "run `quloud friends` to list the members")
        }
        return member
    }

    private func void(_ invitation: Invitation, _ outcome: GuestOutcome) {
        door.close(invitation.code.number, now: time.now)
        outcomes[invitation.code.number]?.fulfil(.success(outcome))
    }

    private func end(_ invitation: Invitation) async {
        guard door.invitations.contains(invitation) || outcomes[invitation.code.number]?.current == nil else { return }
        void(invitation, .ended)
        try? await settle()
    }

    /// - Parameter afterwards: the door closes a little later, so that a guest hears the answer.
    private func settle(afterwards: Bool = false) async throws {
        book.invitations = door.invitations
        try save(book)
        if friends.roster?.number != book.list.number {
            roster = Self.roster(of: book, host, listed, time.now, for: friends)
            informed = []
        }
        if afterwards { lingerers += 1 }
        defer {
            if afterwards {
                Task { [weak self, time] in
                    try? await time.sleep(for: Self.lingering)
                    await self?.endLingering()
                }
            }
        }
        // The change is saved, so the broker must get it even if the caller is cancelled.
        try await Task { try await tellBroker() }.value
    }

    private func endLingering() async {
        lingerers -= 1
        if lingerers == 0, door.invitations.isEmpty { try? await settle() }
    }

    /// One call at a time, each with the newest state, so that no earlier change overtakes a later one.
    private func tellBroker() async throws {
        try await admitting.lock()
        defer { admitting.unlock() }
        try await admit(
            book.list.members, lingerers > 0 || !book.invitations.isEmpty || book.list.isGathering(at: time.now))
    }
}
