import QuloudConfiguration
import QuloudCore
import QuloudLinks
import QuloudMembership
import QuloudNATS
import QuloudPresentation
import QuloudReachability
import QuloudRuntime
import QuloudSystem

/// Connects the roles to the broker. A daemon that starts before its broker, as after a power cut, waits for it.
struct ConnectionComponent: Component {
    let name = ComponentName.connection
    let needs = [ComponentName.broker, .links]
    let follows = [ComponentName.linkPort, .coHost, .strangers]
    let environment: NodeEnvironment
    let network: NodeNetwork
    let coHost: Latest<CoHostService?>

    private var logger: Logger { environment.logger }
    private var hasStores: Bool { !environment.configuration.value.stores.isEmpty }
    private var isRequired: Bool { environment.purpose == .daemon(requiresBroker: true) }

    /// How long a command tries only the broker. Dialling without it fails for peers that have to dial back.
    private static let headStart: Duration = .seconds(2)
    private static let remindEvery: Duration = .seconds(600)

    /// A member that has joined again gets a new login without waiting for the old connection's next attempt.
    func apply(_ new: Configuration, replacing old: Configuration) -> Bool { network.facts?.isRefusing != true }

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        let isRescued = network.transport.value?.isRescued == true
        network.owner.isWanted.set(environment.hasOwner(configuration) && !isRescued)
        network.holder.isWanted.set(environment.isDaemon && configuration.holder.enabled)
        await network.disconnect(because: isRescued ? RescuedNode.noBroker : NodeNetwork.noBroker)
        guard let provider = network.provider.value else {
            if environment.isSolitary(configuration) { await network.disconnect(because: .notConnected) }
            startup.ready()
            return await untilCancelled()
        }
        var absence: FabricError?
        do {
            absence = try await connect(to: provider, startup)
        } catch {
            await network.disconnect(because: error as? FabricError ?? NodeNetwork.noBroker)
            network.links?.noteRelay(isAway: true)
            throw isRequired ? FatalFailure(error) : error
        }
        if !isRescued { network.absence.set(absence) }
        network.links?.noteRelay(isAway: absence != nil)
        network.reachability.note(seenByBroker: network.control.value?.connection.clientIP)
        startup.ready()
        await withDiscardingTaskGroup { [isAway = absence != nil] group in
            if !network.isCutOff.value {
                group.addTask { await network.holder.keepTrying(provider.holder) }
                group.addTask { await network.owner.keepTrying(provider.owner) }
            }
            await watch(isAway: isAway)
            await untilCancelled()
        }
        await network.disconnect(because: NodeNetwork.noBroker)
    }

    /// Returns why the broker is away, if the node can work without it.
    private func connect(to provider: NATSProvider, _ startup: Startup) async throws -> FabricError? {
        let isHost = await coHost.value?.isServing == true || provider.isClustered
        if let absence = try await isHost ? awaitCluster(provider) : awaitBroker(provider, startup) {
            await network.disconnect(because: absence)
            return absence
        }
        let dialling = Task { [links = environment.isDaemon ? nil : network.links] in
            try await Task.sleep(for: Self.headStart)
            _ = await links?.reachesAnyHolder()
        }
        defer { dialling.cancel() }
        do throws(FabricError) {
            try await network.holder.connectIfWanted(provider.holder)
            try await connectOwner(to: provider)
            return nil
        } catch {
            guard error.isOfBroker, !isRequired else { throw error }
            if environment.isDaemon { return error }
            if !hasStores, await network.links?.reachesAnyHolder() != true { throw error }
            network.isCutOff.set(true)
            return error
        }
    }

    private func connectOwner(to provider: NATSProvider) async throws(FabricError) {
        guard environment.isRecovery, !provider.isOwn else {
            return try await network.owner.connectIfWanted(provider.owner)
        }
        try await BrokerRestart.outlasting { () throws(FabricError) in
            try await network.owner.connectIfWanted(provider.owner)
        }
    }

    /// A host of a cluster never waits for long, because the others may need it to form the cluster.
    private func awaitCluster(_ provider: NATSProvider) async throws -> FabricError? {
        guard let error = try await provider.awaitCluster(for: .seconds(environment.isDaemon ? 12 : 20)) else {
            return nil
        }
        guard !isRequired else { throw error }
        // Co-hosts may need a recovering host's answer before the cluster can form. A command finds out again.
        guard environment.isDaemon else { return environment.isRecovery ? error : nil }
        logger.tell(.brokerAwaited, "waiting for the other hosts of the broker", [.reason: .string(error.description)])
        return error
    }

    /// Returns nil once the broker answers and has its streams, or at once why it does not if links can do the work.
    /// - Throws: what waiting does not mend, such as a login that is refused.
    private func awaitBroker(_ provider: NATSProvider, _ startup: Startup) async throws -> FabricError? {
        guard environment.isDaemon, !provider.isOwn else { return nil }
        let start = ContinuousClock.now
        var backoff = Backoff(.seconds(1), upTo: .seconds(15))
        var toldAt: ContinuousClock.Instant?
        while let error = try await attempt(provider, mayGoOn: network.knowsPeers && toldAt == nil) {
            let reason: Logger.Fields = [.reason: .string(error.description)]
            if network.knowsPeers, error.isOfBroker, toldAt == nil {
                logger.tell(.brokerAwaited, "waiting for the broker; direct links work meanwhile", reason)
                return error
            }
            await network.disconnect(because: .notConnected)
            startup.waiting(error.description)
            if toldAt.map({ .now - $0 >= Self.remindEvery }) ?? true {
                toldAt = .now
                logger.tell(.brokerAwaited, "waiting for the broker", reason)
            }
            try await Task.sleep(for: backoff.next())
        }
        guard toldAt != nil else { return nil }
        let waited = ContinuousClock.now - start
        logger.tell(
            .brokerAnswered, "connected to the broker after waiting \(HumanText.duration(waited))",
            [.seconds: .number(waited.inSeconds)])
        return nil
    }

    /// `nil` when the broker can be used, else why not yet.
    private func attempt(_ provider: NATSProvider, mayGoOn: Bool) async throws -> FabricError? {
        do throws(FabricError) {
            try await provider.prepare()
            return nil
        } catch {
            guard !isRequired else { throw error }
            // `RosterFollower` goes to the door once the node runs, so the links need not wait for that.
            if mayGoOn, error.isOfBroker { return error }
            let readmission = await provider.returns(after: error)
            guard error.isOfBroker || error.kind == .denied && readmission != .refused else { throw error }
            return error
        }
    }

    /// Tells the links and the log when the connection is lost, and when it is back.
    private func watch(isAway: Bool) async {
        var lostAt: ContinuousClock.Instant? = isAway ? .now : nil
        guard (try? await network.control.wait { $0 != nil }) != nil, let control = network.control.value else {
            return
        }
        func noteBack() {
            network.reachability.note(seenByBroker: control.connection.clientIP)
            network.links?.noteRelay(isAway: false)
            guard let since = lostAt, environment.isDaemon else { return }
            lostAt = nil
            logger.noting(Note(.brokerBack, "reconnected to the broker after \(HumanText.duration(.now - since))"))
        }
        let events = control.connection.events()
        if isAway { noteBack() }
        for await event in events {
            if case .reconnected = event { noteBack() }
            if case .greeted = event { network.reachability.note(seenByBroker: control.connection.clientIP) }
            guard case .disconnected(let error) = event else { continue }
            network.links?.noteRelay(isAway: true)
            guard lostAt == nil, environment.isDaemon else { continue }
            lostAt = .now
            let reason = error.detail.isEmpty ? error.description : error.detail
            logger.noting(Note(.brokerLost, "lost the connection to the broker: \(reason)"))
        }
    }
}
