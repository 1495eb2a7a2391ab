import QuloudConfiguration
import QuloudCore
import QuloudDiscovery
import QuloudMembership
import QuloudRuntime

extension QuloudNode {
    /// Joins at `address`, or without one wherever the invitation is open on the local network. Whoever announces the number may be a
    /// stranger: only one that cannot be reached leads to the next, since a code is good for one guess.
    ///
    /// - Parameters:
    ///   - overriding: what was given on the command line, for the configuration file.
    ///   - isForRecovery: a new node gets no new owner: one comes back from its words afterwards.
    ///   - isForced: a broker host gives up its own network.
    package static func join(
        anyOf address: HostAndPort?, with code: InviteCode, _ configuration: Configuration,
        overriding: [ConfigurationOverride], configurationFile: String, isForRecovery: Bool, isForced: Bool = false
    ) async throws -> Joined {
        var hosts = if let address { [address] } else { try await hosts(inviting: code.number) }
        let setup = NodeSetup(
            configuration: configuration, overriding: overriding, file: configurationFile, isForRecovery: isForRecovery)
        while true {
            let joining = Joining(address: hosts.removeFirst(), code: code)
            do {
                return try await explained { try await join(joining, setup, isForced: isForced) }
            } catch let failure as Failure where failure.kind == .fabricUnreachable && !hosts.isEmpty {}
        }
    }

    /// With the node that is here, or else with a new one.
    private static func join(_ joining: Joining, _ setup: NodeSetup, isForced: Bool) async throws -> Joined {
        let directory = setup.directory
        let friends = try directory.state.members.read()?.list.members ?? []
        guard isForced || friends.isEmpty || setup.configuration.fabric.broker != .embedded else {
            let names = friends.map(\.name).sorted().joined(separator: ", ")
            throw Failure(
                .usage, "cannot join another network: this node runs the broker for \(names)",
                hint: "invite the other machine instead, or first remove each member with "
                    + "`quloud friends remove NAME`; if they have followed a takeover, add --force")
        }
        let fabric = joining.overrides(in: directory)
        guard directory.hasNode, !directory.isSettingUp else {
            var setup = setup
            setup.overriding += fabric
            let made = try await setup.initialise(force: false, joining: joining)
            guard let welcome = made.welcome else { throw JoinError.garbled }
            return Joined(welcome: welcome, words: made.words)
        }
        let welcome = try await joining.run(in: directory)
        try ConfigurationEdit.set(fabric, in: setup.file)
        if isForced { try directory.state.forgetHosting() }
        return Joined(welcome: welcome, words: nil)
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
