import QuloudConfiguration
import QuloudCore
import QuloudCrypto
import QuloudFiles
import QuloudMembership
import QuloudNATS
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// Gives a machine that was recovered from a disk or bucket the lost one's role in its network.
extension NodeSetup {
    /// What the custody log says of that network.
    struct NetworkEstate: Sendable {
        let role: NetworkRole?
        let removed: Set<NodeID>

        init(_ catalog: any OwnerCatalog) async throws {
            role = try await catalog.networkRole()
            removed = Set(try await catalog.expelledMembers(orProposed: true).keys)
        }
    }

    /// A public name alone would start the broker on a random port, where no member looks. The stores know the old one.
    var awaitsFormerPort: Bool {
        let hasStores = !sources.isEmpty || !configuration.stores.isEmpty
        return configuration.runsSharedBroker && !isListenChosen && hasStores && !directory.state.members.exists
    }

    private var isListenChosen: Bool {
        overriding.contains { $0.key == "broker.listen" }
            || configuration.broker.listen != Configuration().broker.listen
    }

    /// A former host starts its broker, and recovers again with the members that reconnect. Every other role needs a
    /// step by the operator, which the report names.
    /// - Returns: the settings that make this machine the host.
    func rejoin(
        _ report: inout RecoverReport, _ estate: inout Estate, _ request: RecoverRequest, root: SecretBytes,
        logger: Logger, emit: @escaping Emit
    ) async throws -> [ConfigurationOverride] {
        guard !configuration.owner.readOnly else { return [] }
        guard configuration.fabric.broker == .embedded, !configuration.runsSharedBroker || awaitsFormerPort else {
            report.note(estate.network.role.flatMap { RejoinRule.network(of: $0, for: configuration) })
            return []
        }
        let paths = ConfigurationPaths.current(environment: Environment.all())
        let saved = try? PortableSettings(stored: estate.settings ?? [], paths: paths)
        let publicHost = publicHost(in: saved)
        var network = estate.network.role.flatMap { RejoinRule.network(of: $0, publicHost: publicHost) }
        defer { report.note(network) }
        try prepareHosting(estate.network, root: root)
        guard network?.role == .host, let listen = network?.address else { return [] }
        network?.problem = obstacle(toHostingAt: listen)
        guard network?.problem == nil else { return [] }

        let host = hosting(at: listen, publicHost: publicHost, withStrangers: saved?.storesWithStrangers == true)
        let hadMembers = directory.state.members.exists
        let text = "the lost machine hosted a network; starting its broker on \(listen)"
        emit(.note(NoteReport(isWarning: false, isNews: true, text: text)))
        network?.isResumed = true
        do {
            let first = report
            var again = request
            again.first = nil
            (report, estate) = try await host.setup.rebuild(
                again, isMarked: RootSecret.isPseudonym(root), logger: logger, emit: emit)
            report.seconds += first.seconds
            (report.first, report.firstProblem) = (first.first, first.firstProblem)
        } catch is HostRecovery.NobodyReturned {
            // The running node lets them in.
        } catch  where Task.isCancelled {
            if !hadMembers { try? directory.state.forgetHosting() }
            throw error
        } catch {
            // What the stores gave is worth keeping.
            network?.problem = Failure(explaining: error).message
            if await FormerCatalog(in: directory)?.isPhraseReplaced == true { report.noteReplacedPhrase() }
        }
        return host.settings
    }

    /// Whenever this machine begins to host, now or with *Start a network*, former members know it and are let in.
    private func prepareHosting(_ network: NetworkEstate, root: SecretBytes) throws {
        guard !directory.state.members.exists else { return }
        try directory.state.formerMembers.write(FormerMembers(removed: network.removed))
        guard let escrow = network.role?.escrow,
            let secret = FabricKeyEscrow.open(escrow, with: try OwnerKeys(root: root))
        else { return }
        try SecretFile.fabric.write(secret, to: directory.fabricKey, replacing: true)
    }

    private func publicHost(in saved: PortableSettings?) -> String {
        guard configuration.broker.publicHost.isEmpty else { return configuration.broker.publicHost }
        guard case .text(let name)? = saved?.values.first(where: { $0.key.path == PortableSettings.publicHost })?.value
        else { return "" }
        return name
    }

    private func obstacle(toHostingAt address: String) -> String? {
        // Its broker is off, or the members could not find it here.
        guard rescuers.isEmpty else { return "it was recovered directly from a holder" }
        guard !isListenChosen else { return "its broker is set to listen on \(configuration.broker.listen)" }
        guard let listen = HostAndPort(address, allowingPortZero: false) else { return "\(address) is not an address" }
        return RejoinRule.objection(toHostingAt: listen, beside: otherNode)
            ?? ListeningPort.obstacle(to: listen.port, on: listen.host)
    }

    /// A trial beside the real node must not take over its members while that is stopped.
    private var otherNode: String? {
        let usual = ConfigurationPaths.current(environment: Environment.all()).searchPath
        return usual.first { $0 != file && FileAccess.exists($0) }
    }

    private func hosting(at listen: String, publicHost: String, withStrangers: Bool) -> (
        setup: NodeSetup, settings: [ConfigurationOverride]
    ) {
        var setup = self
        setup.configuration.broker.listen = listen
        setup.configuration.broker.publicHost = publicHost
        // Strangers may have the backups even if no member returns.
        setup.isForMembersOnly = !withStrangers
        let settings = [("broker.listen", listen), (PortableSettings.publicHost, publicHost)].filter { !$0.1.isEmpty }
        return (setup, settings.map { ConfigurationOverride(key: $0.0, value: $0.1, flag: "recover") })
    }
}

extension RecoverReport {
    /// The operator must see the public name too, which an intruder may have chosen.
    mutating func list(_ hosting: [ConfigurationOverride], in file: String) {
        guard !hosting.isEmpty else { return }
        settings = settings ?? RestoredSettings(file: file)
        settings?.keys += hosting.map { "\(ConfigurationKey.named($0.key)?.shown.title ?? $0.key) = \"\($0.value)\"" }
    }
}
