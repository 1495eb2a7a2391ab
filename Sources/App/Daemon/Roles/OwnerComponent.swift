import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudMembership
import QuloudNotifications
import QuloudOwner
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// Backs up this machine.
struct OwnerComponent: Component {
    let name = ComponentName.owner
    let environment: NodeEnvironment
    let network: NodeNetwork
    let background: Background
    let board: WorkBoard
    let extensions: ExtensionList
    let retirement: NodeRetirement
    let slot: Latest<OwnerRole?>
    let lateCheck = LateCheck()
    let strangers = Latest<Strangers?>(nil)
    let keeper = Latest<StoreKeeper?>(nil)
    /// What the owner runs with.
    let applied = Latest(Configuration())
    let hasMetHolder = Latest(false)

    /// A daemon's owner also serves while the broker is away.
    var needs: [ComponentName] {
        environment.isDaemon || environment.purpose == .command(needsFabric: false) ? [.links] : [.links, .connection]
    }

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        guard environment.hasOwner(configuration), let transport = network.transport.value else { return }
        if network.control.value != nil, !transport.isRescued { await network.owner.want() }
        if environment.isDaemon, !transport.isRescued { network.owner.isWanted.set(true) }
        let role = try await OwnerRole.open(
            configuration, in: environment, lateCheck: environment.isDaemon ? lateCheck : nil
        ) { keys, catalog in
            await service(configuration, keys, catalog, over: transport)
        }
        if environment.isDaemon { _ = role.service.context.broker.listen(environment.logger.noting) }
        let stores = StoreKeeper(
            role.service.context, ports: StorePorts(environment), isDaemon: environment.isDaemon,
            mayWrite: !environment.isRecovery && !configuration.links.isBesideDaemon, note: environment.logger.noting)
        var failure: (any Error)?
        do {
            try await stores.configure(configuration.stores.compactMap(\.ownStore))
            if !environment.isDaemon, environment.purpose != .command(needsFabric: false) {
                await role.service.context.stores.lookAgain.value()
            }
            applied.set(configuration)
            keeper.set(stores)
            if try await !role.service.context.holdingNodes().isEmpty { meetHolder(role) }
            if environment.purpose == .command(needsFabric: true) { await lookForHolders(role) }
            if environment.isDaemon { role.service.sets.expectFirstBackups(at: role.service.context.time.uptime) }
            slot.set(role)
            do { try await retirement.catchUp() } catch {
                environment.logger.tellFailure(of: "retiring former members", error)
            }
            await giveUpFormerPeers(of: role.service, configuration)
            startup.ready()
            async let following: Void = followMembers(of: role)
            async let watching: Void = awaitFirstHolder(role)
            async let examining: Void = followSets(with: stores)
            try await role.finishOpening(with: lateCheck)
            await following
            await watching
            await examining
        } catch {
            failure = error
        }
        slot.set(nil)
        keeper.set(nil)
        await stores.close()
        await role.close()
        if let failure, !Task.isCancelled { throw failure }
    }

    func apply(_ new: Configuration, replacing old: Configuration) async throws -> Bool {
        guard let role = slot.value, new.owner.enabled, new.owner.readOnly == old.owner.readOnly else { return false }
        let service = role.service
        guard new.storesBesideFriends == old.storesBesideFriends, new.strangers.link == old.strangers.link else {
            // Out of reach from now on.
            if !new.isStranger, !new.owner.readOnly { _ = try await service.giveUp(service.holdingStrangers()) }
            return false
        }
        if !new.owner.readOnly { try await service.context.catalog.setQuorum(to: environment.replicas(new)) }
        if environment.isDaemon { service.sets.expectFirstBackups(at: service.context.time.uptime) }
        service.sets.all = new.sets
        let tree = FileSourceTree(timeout: new.owner.readTimeout)
        let folders = await folders(new, in: tree)
        try await keeper.value?.configure(new.stores.compactMap(\.ownStore))
        applied.set(new)
        role.current.set(service.reconfigured(settings(new), tree: tree, folders: folders, plan: .init(new)))
        if old.stores.isEmpty, !new.stores.isEmpty { service.sets.retryWithFirstStore() }
        await giveUpFormerPeers(of: role.service, new)
        return true
    }

    /// A node that has left its network cannot reach the copies there. They count again if it rejoins.
    private func giveUpFormerPeers(of service: OwnerService, _ configuration: Configuration) async {
        guard environment.isDaemon, environment.isSolitary(configuration), !configuration.owner.readOnly else { return }
        do { _ = try await service.giveUp(service.context.holdingNodes()) } catch {
            environment.logger.tellFailure(of: "retiring former members", error)
        }
    }

    /// With its first member, a node that was alone begins to ask for the quorum, which may then follow the
    /// members. Runs until cancelled.
    private func followMembers(of role: OwnerRole) async {
        await environment.friends.current.follow { _ in
            let (context, replicas) = (role.service.context, environment.replicas(applied.value))
            if replicas != context.settings.quorum, !context.settings.readsOnly {
                do { try await context.catalog.setQuorum(to: replicas) } catch {
                    environment.logger.tellFailure(of: "changing the replication factor", error)
                }
            }
            reconsiderQuorum(of: role)
        }
    }

    private func reconsiderQuorum(of role: OwnerRole) {
        let (service, settings) = (role.service, settings(applied.value))
        let old = service.context.settings
        guard settings.isAlone != old.isAlone || settings.quorum != old.quorum else { return }
        role.current.set(
            service.reconfigured(settings, tree: service.tree, folders: service.folders, plan: service.plan))
    }

    private func meetHolder(_ role: OwnerRole) {
        hasMetHolder.set(true)
        reconsiderQuorum(of: role)
    }

    /// A broker without a list of members does not say who has joined, so a node that is alone on it has to ask.
    private func lookForHolders(_ role: OwnerRole) async {
        let context = role.service.context
        guard context.settings.isAlone, applied.value.runsUnlistedBroker, network.facts?.isAway == false else { return }
        var settings = context.settings
        settings.isAlone = false
        do {
            if try await !Discovery(context.with(settings)).holders().isEmpty { meetHolder(role) }
        } catch {
            environment.logger.tellFailure(of: "looking for holders", error)
        }
    }

    /// Runs until cancelled.
    private func awaitFirstHolder(_ role: OwnerRole) async {
        guard environment.isDaemon else { return }
        await environment.configuration.follow { configuration in
            var backoff = Backoff(.seconds(1), upTo: .seconds(30))
            while configuration.runsUnlistedBroker, !configuration.stores.isEmpty, !hasMetHolder.value {
                await lookForHolders(role)
                guard (try? await Task.sleep(for: backoff.next())) != nil else { return }
            }
        }
    }

    /// A set may be moved onto the disk of a store, or away from it. Runs until cancelled.
    private func followSets(with stores: StoreKeeper) async {
        let examined = Latest(applied.value.backups.flatMap(\.paths))
        await environment.configuration.follow { configuration in
            let paths = configuration.backups.flatMap(\.paths)
            guard paths != examined.value else { return }
            do {
                try await stores.examineDisks()
                if !Task.isCancelled { examined.set(paths) }
            } catch {
                environment.logger.tellFailure(of: "checking the disks of own stores", error)
            }
        }
    }

    private func service(
        _ configuration: Configuration, _ keys: OwnerKeys, _ catalog: any OwnerCatalog,
        over transport: NodeNetwork.Transport
    ) async -> OwnerService {
        let directory = environment.directory
        strangers.set(network.strangers.strangers(for: keys, configuration, environment))
        let context = OwnerContext(
            keys: keys, catalog: catalog, broker: BrokerChannel(in: network.owner.slot), time: SystemTime(),
            entropy: SystemEntropy(), settings: settings(configuration), ownNode: environment.keys.id,
            limits: transport.limits, databases: DatabaseChild(folder: directory.copies), links: transport.linkedOwner,
            accounts: SystemAccounts())
        let tree = FileSourceTree(timeout: configuration.owner.readTimeout)
        let all = configuration.sets
        let sets = BackupSets(
            all, commands: ShellCommands(), afterCommands: AfterCommands(in: directory.state, for: all),
            failedFiles: FailedFiles(in: directory.state),
            sources: SetSources(
                dumps: DumpPrograms(directory) { [current = environment.configuration] in
                    current.value.holder.reserveFree
                },
                helper: directory.helper(isDaemon: environment.isDaemon)),
            cancelled: CancelledBackups(in: directory.state, for: all))
        var service = OwnerService(
            context, tree: tree, folders: await folders(configuration, in: tree), sets: sets,
            plan: .init(configuration),
            background: background, board: board, friends: environment.friends, extensions: extensions,
            logger: environment.logger)
        service.rehearsalPorts = RehearsalPorts(directory)
        service.runLog = RunLog(in: directory.state)
        return service
    }

    private func settings(_ configuration: Configuration) -> OwnerSettings {
        var settings = OwnerSettings(configuration)
        settings.strangers = strangers.value
        settings.quorum = environment.replicas(configuration)
        settings.isAlone = environment.isAlone(configuration, hasMetHolder: hasMetHolder.value)
        let isRescued = network.transport.value?.isRescued == true
        guard isRescued || network.isCutOff.value else { return settings }
        // This process will never have a broker, so it must not wait for one.
        settings.linkPatience = settings.brokerPatience
        settings.brokerPatience = .zero
        settings.hasBroker = !environment.isRecovery && !isRescued
        return settings
    }

    private func folders(_ configuration: Configuration, in tree: FileSourceTree) async -> OwnerService.OwnFolders {
        var folders = OwnerService.OwnFolders()
        let stores = configuration.stores.filter { $0.site.isDisk }.map { DiskMedium($0.place) }
        for path in [
            environment.directory.path, environment.directory.blobs(configuration.holder),
            StrangerStore(configuration).blobs,
        ] {
            folders.own.append(await tree.resolvePresent(Array(path.utf8)))
        }
        var storeFolders: [SystemPath] = []
        for store in stores { storeFolders.append(SystemPath.normalised(Array(await store.realFolder().utf8))) }
        folders.own += storeFolders
        folders.stalled = { [storeFolders] in
            let stalled = zip(stores, storeFolders).filter { store, _ in store.delay.value != nil }
            let paths = stalled.flatMap { store, folder in
                [folder, store.lastRealFolder.map { SystemPath($0.utf8) } ?? folder]
            }
            return paths + paths.flatMap(MountViews().otherNames)
        }
        folders.excludes = configuration.owner.excludes
        folders.home = HomeFolder(ConfigurationPaths.current(environment: Environment.all()).home)
        folders.host = configuration.node.shownName
        folders.mounts = { [own = folders.own] in
            let snapshots = MountTable.read().filter { $0.type == "fuse.quloud" }.map(\.folder)
            // A store that was away or busy above may have turned out to lie behind a link.
            let late = stores.compactMap(\.lastRealFolder).map { SystemPath($0.utf8) }.filter { !own.contains($0) }
            return snapshots + late + (own + late).flatMap(MountViews().otherNames)
        }
        return folders
    }
}

/// What the owner does by itself.
struct ScheduleComponent: Component {
    let name = ComponentName.schedule
    let needs = [ComponentName.owner]
    let follows = ComponentName.allCases.filter { ![.schedule, .holder, .strangerStore, .requests].contains($0) }
    let environment: NodeEnvironment
    let operations: OperationTable
    let owner: Latest<OwnerRole?>

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        guard let role = owner.value else { return }
        let hold = RestoreHold(in: environment.directory.state)
        let schedule = OwnerSchedule(following: role.current, operations: operations) { try hold.heldSets(among: $0) }
        await RecoveryUpkeep(role.service, environment)?.proposeSettings()
        startup.ready()
        await withDiscardingTaskGroup { group in
            group.addTask { await schedule.run() }
            group.addTask { await environment.directory.tidyHelperDaily() }
            await environment.configuration.follow { _ in
                await role.current.follow { await RecoveryUpkeep($0, environment)?.run() }
            }
        }
    }
}
