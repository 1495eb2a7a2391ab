import QuloudConfiguration
import QuloudCore
import QuloudDiscovery
import QuloudMembership
import QuloudRuntime
import QuloudSystem

/// What a user has been given to join a network with.
package enum JoinTicket: Sendable, Equatable {
    /// - Parameter address: nil to find it on the local network.
    case invitation(address: HostAndPort?, InviteCode)
    case link(OpenLink, at: HostAndPort, isPseudonymous: Bool)

    package init(link text: String, isPseudonymous: Bool) throws(Failure) {
        guard let link = OpenLink(text), let address = HostAndPort(link.address, defaultPort: HostAndPort.brokerPort)
        else {
            throw Failure(
                .usage, "this is not a complete link",
                hint: "a link is quloud://HOST:PORT/ followed by 64 digits and letters")
        }
        self = .link(link, at: address, isPseudonymous: isPseudonymous)
    }
}

extension QuloudNode {
    /// Joins at `address`, or without one wherever the invitation is open on the local network. Whoever announces the number may be a
    /// stranger: only one that cannot be reached leads to the next, since a code is good for one guess.
    ///
    /// - Parameters:
    ///   - overriding: what was given on the command line, for the configuration file.
    ///   - recovering: a new node gets no new owner: one comes back from these words afterwards.
    ///   - isForced: a broker host gives up its own network.
    package static func join(
        with ticket: JoinTicket, _ configuration: Configuration,
        overriding: [ConfigurationOverride], configurationFile: String, recovering words: [String]?,
        isForced: Bool = false
    ) async throws -> Joined {
        var setup = NodeSetup(
            configuration: configuration, overriding: overriding, file: configurationFile, isForRecovery: words != nil)
        let root = try words.map { try TypedWords.root($0) }
        let ticket = root.map(RootSecret.isPseudonym) == true ? try pseudonymous(ticket) : ticket
        try check(ticket, for: configuration)
        switch ticket {
        case .invitation(let address, let code):
            return try await join(anyOf: address, with: code, setup, isForced: isForced)
        case .link(let link, let address, let isPseudonymous):
            let seat = try root.map { link.seat(of: try OwnerKeys(root: $0)) }
            let joining = OpenJoining(link: link, address: address, isPseudonymous: isPseudonymous, seat: seat)
            setup.makesPseudonym = isPseudonymous
            var joined = try await explained { try await join(joining, setup, isForced: isForced) }
            joined.isNewcomer = !joining.hadSeat.value
            return joined
        }
    }

    private static func pseudonymous(_ ticket: JoinTicket) throws(Failure) -> JoinTicket {
        guard case .link(let link, let address, _) = ticket else { throw PseudonymRefusal.naming.failure }
        return .link(link, at: address, isPseudonymous: true)
    }

    /// A node is either a member or a stranger, and a pseudonym must have no past.
    private static func check(_ ticket: JoinTicket, for configuration: Configuration) throws(Failure) {
        let directory = configuration.directory
        guard directory.hasNode, !directory.isSettingUp else { return }
        let second = "create a second node with another --config and --data-dir"
        let current = OpenLink(configuration.strangers.link)
        guard case .link(let link, _, let isPseudonymous) = ticket else {
            // A key with a passphrase is checked when the owner opens it.
            let root = try? SecretFile.owner.read(directory.ownerKey)
            if configuration.strangers.isPseudonymous || root.map(RootSecret.isPseudonym) == true {
                throw Failure(.usage, "an invitation would give this pseudonymous node a name", hint: second)
            }
            guard current != nil else { return }
            throw Failure(.usage, "this node is in an open network", hint: "run `quloud leave` first")
        }
        if isPseudonymous, !configuration.strangers.isPseudonymous {
            throw Failure(.usage, "an existing node cannot become pseudonymous: others may know its keys", hint: second)
        }
        if configuration.fabric.broker != .embedded && current?.authority != link.authority
            || configuration.hostsStrangers
        {
            throw Failure(.usage, "this node is in a network already", hint: "leave that first, or \(second)")
        }
    }

    private static func join(anyOf address: HostAndPort?, with code: InviteCode, _ setup: NodeSetup, isForced: Bool)
        async throws -> Joined
    {
        var hosts = if let address { [address] } else { try await hosts(inviting: code.number) }
        while true {
            let joining = Joining(address: hosts.removeFirst(), code: code)
            do {
                return try await explained { try await join(joining, setup, isForced: isForced) }
            } catch let failure as Failure where failure.kind == .fabricUnreachable && !hosts.isEmpty {}
        }
    }

    /// With the node that is here, or else with a new one.
    private static func join(_ joining: any NetworkEntry, _ setup: NodeSetup, isForced: Bool) async throws -> Joined {
        let directory = setup.directory
        let friends = try directory.state.members.read()?.list.members ?? []
        guard isForced || friends.isEmpty || setup.configuration.fabric.broker != .embedded else {
            let names = friends.map(\.name).sorted().joined(separator: ", ")
            throw Failure(
                .usage, "cannot join another network: this node runs the broker for \(names)",
                hint: "invite the other machine instead, or first remove each member with "
                    + "`quloud friends remove NAME`; if they have followed a takeover, add --force")
        }
        let joining = setup.isForRecovery ? BrokerRestart.Entry(entry: joining) : joining
        let fabric = joining.overrides(in: directory)
        var setup = setup
        setup.overriding.removeAll { given in fabric.contains { $0.key == given.key } }
        setup.overriding += fabric
        guard directory.hasNode, !directory.isSettingUp else {
            let made = try await setup.initialise(force: false, joining: joining)
            guard let hostName = made.hostName else { throw JoinError.garbled }
            return Joined(hostName: hostName, words: made.words)
        }
        let hostName = try await joining.run(in: directory)
        if ProcessUser.owner(of: setup.file) != nil {
            try ConfigurationEdit.set(fabric, in: setup.file)
        } else {
            // A new machine with a saved node.key.
            _ = try await setup.initialise(force: true)
        }
        if isForced { try directory.state.forgetHosting() }
        return Joined(hostName: hostName, words: nil)
    }

    /// Where an invitation with this number is open on the local network: addresses to try one after the other.
    ///
    /// - Throws: `Failure`.
    package static func hosts(inviting number: UInt16) async throws(Failure) -> [HostAndPort] {
        let found: [String]
        do throws(DiscoveryError) {
            found = try await InvitationSearch.find(number: Int(number), within: .seconds(5))
        } catch {
            throw Failure(
                .usage, "cannot search the local network: \(error.description)", hint: "quloud join ADDRESS CODE")
        }
        let hosts = found.compactMap { HostAndPort($0, allowingPortZero: false) }
        guard hosts.isEmpty else { return hosts }
        throw Failure(
            .notFound, "no open invitation with number \(number) found on the local network",
            hint: "check the number; if the broker host is not on your local network, run `quloud join ADDRESS CODE`")
    }
}
