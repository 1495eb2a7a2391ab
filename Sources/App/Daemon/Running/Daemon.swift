import QuloudConfiguration
import QuloudControl
import QuloudCore
import QuloudFiles
import QuloudNotifications
import QuloudPage
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// `quloud node`: the node's components under a supervisor, and the control socket.
package struct Daemon: Sendable {
    /// The configuration's file, which the web UI edits.
    package var file: String?
    package var setup: SetupMode.Handover?
    /// Ends at once when the broker is away, instead of waiting for it.
    package var requiresBroker = false
    /// Applies the settings that belong to the process: its log's format and its priority.
    package var configureProcess: @Sendable (Configuration) -> Void = { _ in }
    /// Each element asks for a reload.
    package var reloads = AsyncStream<Void> { $0.finish() }

    private let logger: Logger
    private let load: @Sendable () throws -> Configuration

    /// - Parameter load: reads the configuration.
    package init(logger: Logger, load: @escaping @Sendable () throws -> Configuration) {
        self.logger = logger
        self.load = load
    }

    /// Runs until `stop` returns.
    /// - Parameter ready: called once the node has started, with lines for the operator.
    /// - Throws: `Failure`.
    package func run(
        _ configuration: Configuration, until stop: @escaping @Sendable () async -> Void,
        ready: @escaping @Sendable ([String]) -> Void
    ) async throws {
        try await QuloudNode.explained {
            try configuration.directory.requireNode()
            try configuration.directory.requireUser()
            let hold = try await DirectoryHold.awaiting(configuration.directory, logger: logger)
            defer { hold.close() }
            let node = try Node(configuration, for: .daemon(requiresBroker: requiresBroker), under: hold)
            try await run(node, until: stop, ready: ready)
        }
    }

    private func run(
        _ node: Node, until stop: @escaping @Sendable () async -> Void, ready: @escaping @Sendable ([String]) -> Void
    ) async throws {
        let environment = node.environment
        let logger = environment.logger
        let reloader = Reloader(of: node, file: file, load: load)
        let runner = DaemonRunner(node: node, reloader: reloader)
        let control = try ControlServer(
            path: environment.directory.controlSocket, service: runner, operations: NodeExtensions.operations)
        let supervisor = Supervisor(
            ownComponents(runner) + node.components, settings: environment.configuration.value, states: node.states,
            time: SystemTime(), note: logger.noting, willStop: node.operations.release)
        reloader.supervisor.fulfil(.success({ [weak supervisor] in supervisor }))
        let failure = await withTaskGroup(of: (any Error)?.self) { group in
            group.addTask {
                do { try await supervisor.watch() } catch { return error }
                return nil
            }
            group.addTask {
                await stop()
                return nil
            }
            group.addTask {
                await announce(node, ready)
                await untilCancelled()
                return nil
            }
            group.addTask {
                await reloadWhenAsked(reloader, logger)
                await untilCancelled()
                return nil
            }
            group.addTask {
                await followRecovery(node, reloader)
                await untilCancelled()
                return nil
            }
            group.addTask {
                await finishReplacements(runner)
                await untilCancelled()
                return nil
            }
            defer { group.cancelAll() }
            return await group.next() ?? nil
        }
        logger.tell(.nodeStopping, "node stopping")
        if failure == nil { await node.owner.value?.service.checkpointBackups() }
        await control.drain()
        await node.operations.close()
        if failure == nil, let owner = node.owner.value?.service {
            for one in node.extensions.all { await one.finish(for: owner) }
        }
        await supervisor.stop()
        logger.tell(.nodeStopped, "node stopped")
        if let failure { throw failure }
    }

    private func ownComponents(_ runner: DaemonRunner) -> [any Component<Configuration>] {
        let node = runner.node
        let environment = node.environment
        var pageRunner = runner
        pageRunner.origin = .page
        let handover = setup?.directory == environment.directory.path ? setup : nil
        let administration = file.map {
            PageAdministration(of: pageRunner, file: $0, directory: environment.directory, reloader: runner.reloader)
        }
        return [
            ProcessComponent(node: node, configure: configureProcess),
            PageComponent(
                environment: environment, node: pageRunner, jobs: PageJobs(pageRunner),
                access: handover?.access ?? environment.directory.pageAccess(), administration: administration,
                last: Latest(handover?.page), slot: runner.page),
            NotificationComponent(
                watching: runner, state: environment.directory.state, journal: node.hold.journal,
                board: node.hold.hooks,
                logger: environment.logger),
        ]
    }

    private func announce(_ node: Node, _ ready: ([String]) -> Void) async {
        // Commands and browsers get answers from here on, although the node may wait for its broker for long yet.
        guard (try? await node.states.awaitStart(of: [.page])) != nil else { return }
        ServiceManager.tellReady()
        guard (try? await node.states.awaitStart()) != nil else { return }
        if let file {
            await ConfigurationCopy(in: node.environment.directory).update(from: file, logger: node.environment.logger)
        }
        let isOwner = node.owner.value != nil
        let isHolder = node.holder.value != nil
        let roles = [isOwner ? "owner" : nil, isHolder ? "holder" : nil].compactMap(\.self)
        node.environment.logger.tell(
            .nodeStarted, roles.isEmpty ? "node started" : "node started as \(roles.joined(separator: " and "))",
            [
                .nodeID: .string(node.environment.keys.id.description), .owner: .bool(isOwner),
                .holder: .bool(isHolder), .dataDirectory: .string(node.environment.directory.path),
            ])
        ready(await node.network.provider.value?.joinLines() ?? [])
    }

    /// Ends once a recovery has the settings of its last source, and the owner has decided on those that it withholds.
    /// A component could not do this, since it reloads.
    private func followRecovery(_ node: Node, _ reloader: Reloader) async {
        let upkeep = { RecoveryUpkeep(node.owner.value?.service, node.environment) }
        var backoff = Backoff(.seconds(2), upTo: .seconds(600))
        let isWaiting = { node.environment.directory.keepsSavedSettings(against: node.environment.configuration.value) }
        while isWaiting() {
            guard (try? await Task.sleep(for: backoff.next())) != nil else { return }
            let hasWorked = await upkeep()?.takeLateSettings(into: file) { _ = try await reloader.reload() }
            if hasWorked != false { backoff.reset() }
            if !isWaiting() { await upkeep()?.proposeSettings() }
        }
    }

    private func finishReplacements(_ runner: DaemonRunner) async {
        guard let file else { return }
        var scheduled = runner
        scheduled.origin = .schedule
        let directory = runner.node.environment.directory
        await PageAdministration(of: scheduled, file: file, directory: directory, reloader: runner.reloader)
            .finishReplacements(of: runner.node)
    }

    private func reloadWhenAsked(_ reloader: Reloader, _ logger: Logger) async {
        for await _ in reloads {
            do { _ = try await reloader.reload() } catch {
                logger.tell(.configurationRefused, "cannot reload the configuration", because: error)
            }
        }
    }
}

/// The settings that belong to no other component, all of which apply in place.
private struct ProcessComponent: Component {
    let name = ComponentName.process
    let node: Node
    let configure: @Sendable (Configuration) -> Void

    func run(with configuration: Configuration, _ startup: Startup) async throws {
        take(configuration)
        startup.ready()
        await untilCancelled()
    }

    func apply(_ new: Configuration, replacing old: Configuration) -> Bool {
        take(new)
        return true
    }

    private func take(_ new: Configuration) {
        configure(new)
        node.network.rateRules.set(new.limits.rules)
        node.background.require(new.limits.onlyIf)
        if new != node.environment.configuration.value { node.environment.configuration.set(new) }
    }
}
