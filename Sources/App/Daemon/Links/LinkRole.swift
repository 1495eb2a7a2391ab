import QuloudCore
import QuloudFiles
import QuloudLinks
import QuloudServices
import QuloudSystem
import QuloudTLS

/// The direct links, wired to their adapters.
struct LinkRole: Sendable {
    let links: PeerLinks
    let reachability: Reachability
    /// The node was recovered over links and has not joined a network since, so it has no broker.
    let isRescued: Bool
    private let book: PeerBook
    private let listener: TLSListener?
    private let host: Latest<NodeID?>
    private let note: @Sendable (Note) -> Void
    private let following = Latest<Task<Void, Never>?>(nil)

    /// Whether only rescuers can be reached, given that there are any.
    static func lacksNetwork(_ configuration: Configuration, _ directory: DataDirectory) -> Bool {
        configuration.fabric.broker == .embedded && !configuration.runsSharedBroker && !RosterFile(directory).isThere
    }

    /// nil where links are turned off, or there is no roster to tell members from strangers.
    static func open(
        _ configuration: Configuration, directory: DataDirectory, keys: NodeKeys, book: PeerBook,
        provider: NATSProvider?, isDaemon: Bool, isRescued: Bool, logger: Logger
    ) async throws -> LinkRole? {
        let hasRoster = provider?.hub != nil || RosterFile(directory).isThere || MemberFile(directory).isThere
        guard configuration.links.enabled, isRescued || hasRoster else { return nil }
        let carrier = try TLSCarrier(identity: keys.identity)
        let listener = isDaemon && !isRescued ? try listen(configuration, carrier, logger.noting) : nil
        let reachability = Reachability(
            configuration, node: keys.id, linkPort: listener?.port,
            brokerPort: provider?.hub == nil ? nil : await provider?.port, logger: logger)
        let host = Latest<NodeID?>(nil)
        var settings = LinkSettings()
        settings.serves = isDaemon && configuration.holder.enabled
        settings.isBesideDaemon = configuration.links.isBesideDaemon
        settings.allowsLoopback = configuration.isBrokerOnLoopback && !isRescued
        settings.relayLimits = provider?.relayLimits
        settings.network = { reachability.own }
        settings.knownHosts = { $0 == host.value ? provider?.brokerHosts ?? [] : [] }
        let links = PeerLinks(
            as: keys.identity, over: carrier, settings: settings, book: book, time: SystemTime(),
            entropy: SystemEntropy(), note: logger.noting)
        let role = LinkRole(
            links: links, reachability: reachability, isRescued: isRescued, book: book, listener: listener, host: host,
            note: logger.noting)
        if let own = listener?.endpoint {
            let isAny = own.ip.bytes.allSatisfy { $0 == 0 }
            links.noteOwnEndpoint(isAny ? Endpoint(IPAddress(bytes: [127, 0, 0, 1]) ?? own.ip, port: own.port) : own)
        }
        role.learn(FriendBook(directory, node: keys.id, name: configuration.node.shownName).roster)
        return role
    }

    /// Two nodes on one machine must both start, so the usual port gives way to any other. A configured one does not.
    private static func listen(
        _ configuration: Configuration, _ carrier: TLSCarrier, _ note: (Note) -> Void
    ) throws -> TLSListener? {
        if let address = HostAndPort(configuration.links.listen, allowingPortZero: true) {
            let host = address.host == "0.0.0.0" ? "::" : address.host
            do throws(ListenError) { return try TLSListener(carrier, host: host, port: address.port) } catch {
                // A VPN may come up later or not at all, and backups and the broker must not wait for it.
                guard error.lacksAddress else { throw error }
                note(Note(.linkPortFailed, "\(error); peers can connect once this machine has that address"))
                return try TLSListener(carrier, host: host, port: address.port, awaitsAddress: true)
            }
        }
        let (host, port) = configuration.isBrokerOnLoopback ? ("127.0.0.1", 0) : ("::", QuloudNode.linkPort)
        do { return try TLSListener(carrier, host: host, port: port) } catch {
            let other = try? TLSListener(carrier, host: host, port: 0)
            let consequence = other.map { "using port \($0.port) instead" } ?? "peers cannot connect to this node"
            note(Note(.linkPortFailed, "\(error); \(consequence)"))
            return other
        }
    }

    /// There were links before, so the node is of use without its broker.
    var knowsPeers: Bool { book.value.peers.values.contains { $0.linkedOn > 0 } }

    var status: LinksStatus {
        let paths = links.paths
        var status = LinksStatus(
            port: listener?.port, addresses: reachability.own.addresses, paths: paths, advice: reachability.advice)
        status.dropSourcePorts(of: paths)
        return status
    }

    var isLinked: Bool {
        links.paths.values.contains { path in
            guard case .direct = path else { return false }
            return true
        }
    }

    /// Follows the roster until `close`, and exchanges addresses over one role's connection to the broker.
    func start<Side>(following friends: FriendBook, over fabric: ConnectedFabric<Side>) {
        links.use(fabric.exchangeAddresses)
        reachability.note(seenByBroker: fabric.clientIP())
        let (rosters, changes) = (friends.changes(), fabric.linkChanges())
        learn(friends.roster)
        following.set(
            Task {
                await withDiscardingTaskGroup { group in
                    group.addTask { for await _ in rosters { learn(friends.roster) } }
                    for await change in changes {
                        reachability.note(seenByBroker: fabric.clientIP())
                        links.noteRelay(isAway: change != .back)
                    }
                }
            })
        if fabric.broker().isAway { links.noteRelay(isAway: true) }
    }

    /// The daemon's part: accepts links, and keeps them. Runs until cancelled.
    func run() async {
        listener?.start(
            admits: links.admits, accepted: links.accept,
            failed: { [note] in note(Note(.linkPortFailed, "cannot accept direct links: \($0)")) })
        let moves = reachability.changes()
        await withDiscardingTaskGroup { [links, reachability] group in
            group.addTask { await links.run() }
            group.addTask { await reachability.run(members: { links.members }, found: { links.found($0, at: $1) }) }
            for await _ in moves { links.noteMove() }
        }
    }

    func close() {
        following.value?.cancel()
        listener?.close()
        links.close()
    }

    private func learn(_ roster: Roster?) {
        if isRescued {
            return links.setMembers(Dictionary(uniqueKeysWithValues: book.value.rescuers.map { ($0, [.hold]) }))
        }
        guard let roster else { return }
        host.set(roster.host)
        let members = roster.members.map { ($0.node, $0.roles) } + [(roster.host, Set(MemberRole.allCases))]
        links.setMembers(Dictionary(members, uniquingKeysWith: { $1 }))
        endAdmissions(of: links.members)
    }

    /// A guest that has joined needs no admission, and must not fall back on it if it is removed.
    private func endAdmissions(of members: Set<NodeID>) {
        guard book.value.guests.keys.contains(where: { members.contains($0) }) else { return }
        do {
            try book.change { known in known.guests = known.guests.filter { !members.contains($0.key) } }
        } catch {
            note(Note(.linkPortFailed, "cannot save that a guest has joined: \(Failure(explaining: error).message)"))
        }
    }
}

extension LinksStatus {
    /// The port from which a peer dialled is arbitrary, and would be mistaken for the one that it listens on.
    mutating func dropSourcePorts(of paths: [NodeID: PeerPath]) {
        for (node, path) in paths {
            guard case .direct(let endpoint, _, let isIncoming) = path, isIncoming,
                let index = peers.firstIndex(where: { $0.node == node.description })
            else { continue }
            peers[index].address = endpoint.ip.description
        }
    }
}
