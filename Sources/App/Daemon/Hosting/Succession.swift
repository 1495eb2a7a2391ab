import Glibc
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudNATS
import QuloudServices

/// The result of `quloud hub takeover` or `quloud hub follow`.
package struct SuccessionReport: Codable, Sendable, Equatable {
    package var formerHost: String
    package var host: String
    /// The new broker's address; nil if its node is not running yet.
    package var address: String?
    /// The other members of the network.
    package var members: [String]
}

/// Moves a member from a broker host that is gone to a new one: itself, or another member.
///
/// The old roster is replaced last, so a command that was interrupted can be repeated.
package struct Succession: Sendable {
    private let configuration: Configuration
    private let directory: DataDirectory
    private let keys: NodeKeys
    private let known: RosterFile.Content
    private let roster: Roster

    package init(_ configuration: Configuration) throws {
        self.configuration = configuration
        directory = DataDirectory(path: configuration.node.dataDirectory)
        try directory.requireNode()
        keys = try NodeKeys(secret: SecretFile.node.read(directory.nodeKey))
        guard !configuration.runsSharedBroker else {
            throw Failure(
                .usage, "this node is a broker host already",
                hint: "to give that up, get an invitation from the other host and run `quloud join --force`")
        }
        guard let known = try RosterFile(directory).read(), let roster = known.roster else {
            throw Failure(
                .notFound, "this node has no member list, so it has no network to continue",
                hint: "run this command on a node that joined by invitation")
        }
        (self.known, self.roster) = (known, roster)
    }

    /// Silence proves nothing, but an answer shows that the command is a mistake.
    package func requireSilentHost() async throws {
        let provider = try await NATSProvider.open(configuration, directory: directory, as: keys.identity) { _ in }
        do throws(FabricError) {
            _ = try await provider.askHost(HostMessage([]))
        } catch {
            try Task.checkCancellation()
            guard error.kind == .denied else { return }
            throw Failure(
                .usage, "the broker of \(roster.hostName) is running, but does not accept this node",
                hint: "ask for a new invitation, or add --force to continue without \(roster.hostName)")
        }
        throw Failure(
            .usage, "the broker host \(roster.hostName) is online",
            hint: "add --force to continue without it; the copies that it stores will no longer count")
    }

    /// - Parameter reconfigure: applies settings, and takes them back if the node cannot start with them.
    package func takeOver(
        listen: String, publicHost: String?, reconfigure: ([ConfigurationOverride]) async throws -> Void
    ) async throws -> SuccessionReport {
        _ = try await ServerBinary.find(
            configured: configuration.broker.server.isEmpty ? nil : configuration.broker.server)
        var future = configuration.broker
        (future.listen, future.publicHost) = (listen, publicHost ?? future.publicHost)
        guard future.isShared else {
            throw Failure(
                .usage, "members could not log in to a broker with these settings",
                hint: "listen on an address other than loopback, and unset [broker] tls_cert_file")
        }
        let others = roster.members.filter { $0.node != keys.id }
        var book = HubService.Book(MemberList(others, number: 1))
        book.hostName = roster.names[keys.id]
        try directory.forgetHosting()
        try keepFormerRoster()
        try directory.takeover.write(
            TakeoverRecord(
                formerKey: known.fabricKey.hex, formerNumber: roster.number, awaited: others.map(\.node.description)))
        try MemberFile(directory).write(book)
        let own = [("broker.listen", listen)] + (publicHost.map { [("broker.public_host", $0)] } ?? [])
        try await reconfigure(Joining.none + own.map { .init(key: $0.0, value: $0.1, flag: "takeover") })
        return SuccessionReport(
            formerHost: roster.hostName, host: book.hostName ?? configuration.node.shownName,
            members: others.map(\.name).sorted())
    }

    package func successor(named name: String) throws(Failure) -> NodeID {
        guard name != roster.hostName else {
            throw Failure(.usage, "\(name) is this node's broker host already", hint: "see `quloud hub status`")
        }
        guard let member = roster.members.first(where: { $0.name == name && $0.node != keys.id }) else {
            throw Failure(
                .notFound, "there is no other member named \(name)", hint: "run `quloud friends` to list the members")
        }
        return member.node
    }

    package func follow(
        _ name: String, at addresses: [String], isForced: Bool, configurationFile: String
    ) async throws -> SuccessionReport {
        let successor = try successor(named: name)
        let trial = directory.authority + ".new"
        defer { unlink(trial) }
        let (address, authority, notice) = try await find(successor, name, at: addresses)
        try AtomicFile.write(authority, to: Array(trial.utf8), permissions: 0o644, replacing: true)
        var broker = NATSSettings(
            urls: ["tls://\(address)"], credentials: .nkeySeedFile(directory.login),
            tls: .init(authorityFile: trial, serverName: FabricKeys.brokerName))
        broker.inbox = FabricPermissions.inbox(of: keys.id)
        let told: [UInt8]
        do throws(FabricError) {
            told = try await BrokerDoor.ask(HostMessage([]), as: keys.identity, at: broker).content
        } catch {
            guard error.kind == .denied else { throw error }
            throw Failure(
                .fabricUnreachable, "\(name) does not have this node in its member list",
                hint: "run `quloud invite NAME` on \(name), then `quloud join` here")
        }
        let new = try Roster.verified(told, by: notice.fabricKey)
        try requireRemovalsKept(in: new, notice, by: name)
        let unknown = roster.members.filter { new.names[$0.node] == nil }.map(\.name)
        guard isForced || unknown.isEmpty || notice.formerNumber >= roster.number else {
            throw Failure(
                .partly, "\(name) took over with an older member list, in which \(Wording.subject(unknown)) missing",
                hint: "have \(name) invite them first, or add --force to give up the copies that they store")
        }
        try keepFormerRoster()
        try AtomicFile.write(authority, to: Array(directory.authority.utf8), permissions: 0o644, replacing: true)
        try ConfigurationEdit.set(
            [.init(key: "fabric.broker", value: broker.urls[0], flag: "follow")], in: configurationFile)
        unlink(directory.escrow)
        try RosterFile(directory).write(told, of: notice.fabricKey)
        return SuccessionReport(
            formerHost: roster.hostName, host: new.hostName, address: address,
            members: new.members.filter { $0.node != keys.id }.map(\.name).sorted())
    }

    /// A successor that missed a removal would let that member in again. No flag overrides this.
    private func requireRemovalsKept(in new: Roster, _ notice: TakeoverNotice, by name: String) throws(Failure) {
        guard notice.formerNumber < roster.number else { return }
        let removed = new.members.filter { roster.names[$0.node] == nil && $0.joined <= roster.issued }.map(\.name)
        guard !removed.isEmpty else { return }
        let commands = removed.map { "`quloud friends remove \(Wording.argument($0))`" }.joined(separator: " and ")
        throw Failure(
            .usage, "\(name) took over with an older member list, in which \(Wording.subject(removed)) not removed yet",
            hint: "run \(commands) on \(name), then follow again")
    }

    /// Comes as a guest: this node logs in only where the successor has signed for the certificate.
    private func find(
        _ successor: NodeID, _ name: String, at addresses: [String]
    ) async throws -> (String, [UInt8], TakeoverNotice) {
        var reasons: [String] = []
        for address in addresses {
            let url = "tls://\(address)"
            do {
                let shown = try await BrokerDoor.authority(at: url)
                let bytes = try await askForNotice(at: url, trusting: shown)
                let notice = try TakeoverNotice.verified(bytes, from: successor, continuing: known.fabricKey)
                guard notice.authority == Certificates.fingerprint(pem: shown) else { throw MessageError.foreign }
                return (address, shown, notice)
            } catch let error as FabricError where error.kind == .unreachable {
                reasons.append(error.description)
            } catch  where error is MessageError || error is FabricError {
                try Task.checkCancellation()
                reasons.append("the broker at \(address) shows no takeover that \(name) has signed")
            }
        }
        throw Failure(
            .fabricUnreachable, ["cannot follow \(name)"] + reasons,
            hint: "check that \(name) has run `quloud hub takeover` and that its port is open; to use another "
                + "address, run `quloud hub follow \(Wording.argument(name)) ADDRESS`; if this node has followed "
                + "before, it needs `quloud invite NAME --replace` there and `quloud join` here")
    }

    /// A host that has just started opens its door a moment after its port.
    private func askForNotice(at url: String, trusting authority: [UInt8]) async throws -> [UInt8] {
        let end = ContinuousClock.now + .seconds(10)
        while true {
            do {
                return try await NATSProvider.visit(url, trusting: authority, scratch: directory.authority + ".guest") {
                    try await $0.ask(TakeoverNotice.request(for: known.fabricKey))
                }
            } catch let error as FabricError where error.kind != .unreachable && .now < end {
                try await Task.sleep(for: .milliseconds(500))
            }
        }
    }

    private func keepFormerRoster() throws {
        try RosterFile(formerIn: directory).write(known.bytes, of: known.fabricKey)
    }

    /// The node's part, when it next opens: the copies on the former host stop counting.
    static func complete(
        _ configuration: Configuration, in directory: DataDirectory, node: NodeID,
        _ retirement: () throws -> NodeRetirement
    ) async throws {
        guard let former = try RosterFile(formerIn: directory).read() else { return }
        var remaining: Set<NodeID> = [node]
        var obsolete = [directory.offer.path, directory.clusterPlan]
        if configuration.runsSharedBroker {
            remaining.formUnion(try MemberFile(directory).read().list.members.map(\.node))
            obsolete += [directory.roster, directory.authority, directory.login, directory.escrow]
        } else if let now = try RosterFile(directory).read(), now.fabricKey != former.fabricKey, let new = now.roster {
            remaining.formUnion(new.names.keys)
        } else {
            return
        }
        for (gone, name) in former.roster?.names ?? [:] where !remaining.contains(gone) {
            try await retirement().retire(RetiredNode(gone, name: name))
        }
        for path in obsolete + [directory.formerRoster] { _ = try AtomicFile.remove(Array(path.utf8)) }
    }

    /// Deletes the files of a takeover whose settings were taken back.
    package func abandon() throws {
        try directory.forgetHosting()
        unlink(directory.formerRoster)
    }
}
