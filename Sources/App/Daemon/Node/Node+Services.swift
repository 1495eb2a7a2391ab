import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudLinks
import QuloudMembership
import QuloudNotifications
import QuloudRuntime
import QuloudServices

extension Node {
    /// What operations work with.
    var services: NodeServices {
        let configuration = environment.configuration.value
        let directory = environment.directory
        var services = NodeServices(
            node: environment.keys.id, dataDirectory: directory.path, isRunning: environment.isDaemon,
            owner: { [self] () throws(Failure) in
                guard let role = try use(.owner, owner) else { throw noOwner }
                return role.service
            },
            openTarget: { (root, overwrite) throws(TreeError) in try FileRestoreTree(root: root, overwrite: overwrite)
            },
            openScratch: { (place, overwrite) throws(TreeError) in
                try FileRestoreScratch(for: place, overwrite: overwrite)
            },
            openStream: { PipedTree(name: $0.name.bytes, pipe: $0.pipe.bytes) },
            openStore: { try await DiskNode(folder: $0.text).open() }, holderStatus: holderStatus,
            machineStatus: machineStatus)
        services.roles.holder = { [self] () throws(Failure) in try use(.holder, holder)?.service }
        services.roles.hub = { [self] () throws(Failure) in try use(.hosting, hosting)?.hub?.service }
        services.friends = environment.friends
        services.extensions = extensions
        services.journal = hold.journal
        services.hooks = hold.hooks
        services.notifying = configuration.notifies.map(Hook.init)
        services.host = configuration.node.shownName
        services.now = { SystemTime().now }
        services.keepsOwner = directory.hasOwner
        services.cards = .onDisk
        services.restoreHold = RestoreHold(in: directory.state)
        services.restoreAdvice = Container.restoreAdvice
        services.helper = directory.helper(isDaemon: environment.isDaemon)
        services.openDisk = { [node = services.node] in
            try await DiskNode(folder: $0.text).openForExport(by: node, besides: configuration, note: $1)
        }
        services.savedHeads = { await SavedHeads($0, in: directory.heads).saved() }
        services.openCatalog = { try await directory.scratchCatalog() }
        addLinks(to: &services)
        addStrangers(to: &services, configuration)
        guard environment.isDaemon else { return services }
        services.roles.hosting = { [self] () throws(Failure) in try use(.hosting, hosting) }
        services.operations = operations
        services.board = board
        if case .waiting(let reason) = states[.connection] { services.waiting = "for its broker: \(reason)" }
        if configuration.fabric.broker != .embedded, directory.hasJoined {
            services.askForFriends = follower.ask
            services.sayFarewell = follower.leave
        }
        return services
    }

    private func addStrangers(to services: inout NodeServices, _ configuration: Configuration) {
        let open = network.strangers
        services.isStranger = configuration.isStranger
        if configuration.isStranger, environment.isDaemon {
            services.roles.holder = { [self] () throws(Failure) in try use(.strangerStore, strangerStore)?.service }
        } else if environment.isDaemon, StrangerStore(configuration).isNeeded {
            services.roles.strangerStore = { [self] () throws(Failure) in
                try use(.strangerStore, strangerStore)?.service
            }
        }
        services.strangerFacts = {
            var facts = StrangerStatus()
            facts.isStranger = configuration.isStranger
            facts.isPseudonymous = configuration.strangers.isPseudonymous
            facts.offer = await StrangerStore(configuration).status(self.strangerStore.value?.service.context)
            if let failure = self.states.failures.first(where: { $0.name == .strangerStore }) {
                facts.offer?.problem = Failure(explaining: failure.error).message
            }
            return facts
        }
        if configuration.isStranger, let line = open.line.value {
            services.sayFarewell = { _ = try await line.ask(Farewell.encoded) }
        }
        guard configuration.hostsStrangers, environment.isDaemon else { return }
        services.roles.strangerDesk = { [self] () throws(Failure) in try use(.strangerDoor, open.desk) }
        services.openLink = { [network] in
            try network.provider.value?.hub?.link(at: $0, number: configuration.strangers.linkNumber)
        }
    }

    private func addLinks(to services: inout NodeServices) {
        if let links = network.links { services.surveyLinks = { await links.survey() } }
        services.guests = { [network] in network.peers.value.guests }
        services.admitGuest = { [network] node, end in
            try network.peers.change { book in
                book.guests = book.guests.filter { $0.value > SystemTime().now }
                book.guests[node] = end
            }
            network.links?.closeStrangers()
        }
    }

    @Sendable private func holderStatus() async throws -> HolderStatus? {
        let configuration = environment.configuration.value
        guard environment.isDaemon else {
            guard configuration.holder.enabled, !environment.isSolitary(configuration) else { return nil }
            return try await HolderRole.offlineStatus(configuration, directory: environment.directory)
        }
        return try await (try? use(.holder, holder))?.status(isBrokerAway: network.facts?.isAway == true)
    }

    @Sendable private func machineStatus() async -> MachineStatus {
        let surroundings = Surroundings(
            configuration: environment.configuration.value, directory: environment.directory)
        var status = surroundings.status(network.facts)
        status.links = network.linksStatus
        status.brokerCrowd = network.crowd.value.report(at: SystemTime().uptime)
        if environment.isDaemon { status.hub = await hosting.value?.status(isFresh: false) }
        if status.hub?.isCluster == true, status.hub?.isWorking == false { status.isBrokerAway = true }
        status.recoveryGaps = await RecoveryUpkeep((try? use(.owner, owner))?.service, environment)?.gaps()
        let failures = states.failures.map { MachineStatus.ComponentFailure($0.name, Failure(explaining: $0.error)) }
        let damaged = environment.directory.state.damagedFiles()
        let starting = states.starting
        status.failures = failures.isEmpty ? nil : failures
        status.damagedFiles = damaged.isEmpty ? nil : damaged
        status.starting = starting.isEmpty ? nil : starting
        return status
    }

    /// Why there is none.
    private var noOwner: Failure {
        if environment.hasOwner(environment.configuration.value) {
            // A role that fails withdraws its service before the supervisor learns why.
            guard states[.owner] == .off else { return .starting }
            return Failure(.notFound, "this node started without its owner role", hint: "run `quloud reload`")
        }
        guard !environment.directory.isRecovering else {
            return Failure(
                .notFound, "the recovery in \(environment.directory.path) did not finish",
                hint: "run `quloud recover` again with your recovery phrase")
        }
        return Failure(
            .notFound, "this node has no owner role",
            hint: environment.configuration.value.owner.enabled
                ? "\(environment.directory.ownerKey) is missing: \(DataDirectory.fixHint)"
                : "set [owner] enabled = true, then run `quloud recover` with your recovery phrase")
    }
}
