import QuloudConfiguration
import QuloudCore
import QuloudFiles
import QuloudHolder
import QuloudNotifications
import QuloudRuntime
import QuloudServices

/// Stores peers' chunks.
struct HolderComponent: Component {
    let name = ComponentName.holder
    let needs = [ComponentName.links]
    let follows = [ComponentName.connection, .sharing, .delegation, .jobs, .rooms, .owner]
    let environment: NodeEnvironment
    let network: NodeNetwork
    let grants: Grants
    let absences: Absences
    let router: RequestRouter
    let extensions: ExtensionList
    let owner: Latest<OwnerRole?>
    let slot: Latest<HolderRole?>
    let lateCheck = LateCheck()

    func apply(_ new: Configuration, replacing old: Configuration) -> Bool {
        var applied = old.holder
        applied.capacity = new.holder.capacity
        applied.reserveFree = new.holder.reserveFree
        applied.grant = new.holder.grant
        applied.trash = new.holder.trash
        applied.auditRate = new.holder.auditRate
        applied.trustee = new.holder.trustee
        guard applied == new.holder, environment.isSolitary(new) == environment.isSolitary(old) else { return false }
        slot.value?.service.context.liveSettings.set(settings(new))
        return true
    }

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        guard configuration.holder.enabled, !environment.isSolitary(configuration) else {
            return network.noteServing(false)
        }
        let role: HolderRole
        do { role = try await open(configuration) } catch {
            network.noteServing(false)
            throw error
        }
        network.noteServing(true)
        let twin = try await role.run(in: slot, startup) {
            async let watching: Void? = missedWatch(configuration.holder.whenMissed, of: role.context)?.run()
            try await role.finishOpening(with: lateCheck)
            await watching
            // Nothing but cancellation ends a member's holder.
            try await Promise<Void>().value()
        }
        guard let twin else { return }
        throw FatalFailure(
            Failure(
                .locked, "another process is running as node \(twin.node.short), with a copy of its node.key",
                hint: "stop the other process, or create a new node here with `quloud init` and a different --data-dir")
        )
    }

    private func open(_ configuration: Configuration) async throws -> HolderRole {
        guard let transport = network.transport.value else { throw CancellationError() }
        try configuration.requireBucket()
        try environment.directory.checkFileSystem(configuration.holder)
        await network.holder.want()
        // Reports a damaged file before a member asks.
        _ = grants.known
        var limits = transport.limits
        // The links apply the limit on downloads themselves.
        if transport.links != nil { limits = LinkLimits(up: limits.up, down: LinkLimits.none(SystemTime()).down) }
        let own = OwnMailboxes { try await owner.value?.mailboxes.map(\.id) ?? [] }
        return try await HolderRole.open(
            configuration.holder, IndexOpening(directory: environment.directory, log: environment.logger.noting),
            keys: environment.keys, lateCheck: environment.isDaemon ? lateCheck : nil, logger: environment.logger
        ) { index, medium in
            HolderContext(
                keys: environment.keys, index: index, heads: medium.heads, blobs: medium.blobs,
                fabric: transport.holder,
                time: SystemTime(), entropy: SystemEntropy(), settings: settings(configuration),
                isOwn: { await own.contains($0) }, limits: limits,
                departure: Departure(in: environment.directory.state),
                grants: grants, absences: absences, witnessing: configuration.holder.witness ? index : nil,
                requestHandlers: { extensions.requestHandlers }, router: router, note: environment.logger.noting)
        }
    }

    private func settings(_ configuration: Configuration) -> HolderSettings {
        var settings = HolderSettings(configuration)
        if network.links != nil { settings.desks = HolderSettings.desksWithLinks }
        return settings
    }

    private func missedWatch(_ command: String, of context: HolderContext) -> MissedWatch? {
        guard !command.isEmpty else { return nil }
        return MissedWatch(
            absences, time: context.time, since: context.startedAt, command: command, commands: ShellCommands(),
            friends: environment.friends, logger: environment.logger)
    }
}

/// Answers peers' jobs, rooms and tables whether or not a holder runs, from the moment that peers have a reason to ask.
struct RequestsComponent: Component {
    let name = ComponentName.requests
    let needs = [ComponentName.links, .owner]
    let follows = [ComponentName.connection, .holder]
    let network: NodeNetwork
    let router: RequestRouter
    let extensions: ExtensionList
    let owner: Latest<OwnerRole?>

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        guard let fabric = network.transport.value?.holder, let service = owner.value?.service else { return }
        startup.ready()
        try await extensions.awaitRequests(for: service)
        await network.holder.want()
        var routes = RequestRouter.Routes { kind in
            guard let handler = extensions.requestHandlers[kind] else { return nil }
            return { try await handler($0, router, nil) }
        }
        routes.isFallback = true
        await router.routing(routes) {
            // The connection component reports a broker that is away.
            repeat { try? await router.listen(on: fabric) } while (try? await Task.sleep(for: .seconds(1))) != nil
        }
    }
}
