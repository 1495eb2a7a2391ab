import QuloudCore
import QuloudFiles
import QuloudPage
import QuloudServices
import QuloudSystem

extension QuloudNode {
    /// Runs the daemon until `stop` returns. `ready` is called once it serves, with lines for the operator (how a second
    /// machine joins, for example).
    ///
    /// - Throws: `Failure`.
    /// - Parameters:
    ///   - file: the configuration's, which the web UI edits.
    ///   - requiresBroker: ends at once when the broker is away, instead of waiting for it.
    ///   - load: reads the configuration again, when somebody asks for it.
    package static func run(
        _ configuration: Configuration, file: String? = nil, after setup: SetupMode.Handover? = nil,
        requiresBroker: Bool = false, logger: Logger,
        stop: @escaping @Sendable () async -> Void, load: @escaping @Sendable () throws -> Configuration,
        ready: @escaping @Sendable ([String]) -> Void
    ) async throws {
        try await explained {
            let asked = Promise<Bool>()
            let waiting = Task {
                await stop()
                asked.fulfil(.success(true))
            }
            defer { waiting.cancel() }
            let directory = DataDirectory(path: configuration.node.dataDirectory)
            try directory.requireNode()
            let hold = try await DirectoryHold.awaiting(directory)
            defer { hold.close() }
            let logger = hold.recording(logger)
            let setup = setup?.directory == directory.path ? setup : nil
            let access = setup?.access ?? LoginFile(directory).access(logger)
            let administration = file.map { PageAdministration(file: $0, directory: directory, load: load) }
            defer { administration?.cancel() }
            var (reload, before) = (Reload(configuration: configuration, load: load), Configuration?.none)
            var lastPage = setup?.page
            while true {
                let hasServed = Promise<Void>()
                let telling = Telling(reload.configuration, in: directory, hold, logger: logger)
                let page = await PageHost(
                    reload.configuration.page, in: directory, access: access, administration: administration,
                    after: lastPage, logger: logger)
                lastPage = page
                do {
                    try await serve(
                        reload, page, requiresBroker: requiresBroker && before == nil, under: hold, logger: logger,
                        until: asked
                    ) {
                        hasServed.fulfil(.success(()))
                        ready($0)
                    }
                    await telling.end()
                    await page.stop()
                } catch {
                    await telling.end()
                    await page.stop()
                    // A new configuration that does not work must not end a node that did.
                    guard let old = before, hasServed.current == nil else { throw error }
                    let reason = Failure(explaining: error).message
                    logger.tell(
                        .configurationRefused, "cannot start with the new configuration; reverting to the previous one",
                        [.error: .string(reason)])
                    (reload, before) = (
                        Reload(configuration: old, load: load, refused: (reload.configuration, reason)), nil
                    )
                    continue
                }
                guard asked.current == nil, let next = reload.next.current else { return }
                logger.tell(.configurationApplied, "configuration reloaded")
                (reload, before) = (Reload(configuration: next, load: load), reload.configuration)
            }
        }
    }

    /// Until the node is asked to stop, or to begin anew.
    private static func serve(
        _ reload: Reload, _ page: PageHost, requiresBroker: Bool, under hold: DirectoryHold, logger: Logger,
        until asked: Promise<Bool>,
        ready: @escaping @Sendable ([String]) -> Void
    ) async throws {
        let configuration = reload.configuration
        try configuration.requireBucket()
        let stage = DaemonStage(
            configuration, hold: hold, logger: logger, openPage: page.invite(), reload: reload.begin,
            isReloading: { reload.next.current != nil })
        let path = DataDirectory(path: configuration.node.dataDirectory).controlSocket
        let control = try ControlServer(path: path, service: stage, logger: logger)
        defer { control.close() }
        page.serve(stage, as: configuration.node.shownName)
        // It may wait for its broker for long yet, and answers meanwhile.
        ServiceManager.tellReady()
        let wait = BrokerWait(stage: stage, logger: logger, isRequired: requiresBroker)
        let opened = try await open(configuration, wait, hold, logger: logger, until: asked, or: reload.next)
        guard let assembly = opened else { return await control.drain() }
        var services = assembly.services(isDaemon: true)
        services.reload = reload.begin
        services.reportChanges(of: reload)
        services.askForFriends = {
            await Membership(assembly, logger: logger)?.ask()
        }
        if assembly.provider?.roster?.isThere == true, let askHost = assembly.askHost {
            services.sayFarewell = { _ = try await askHost(HostMessage(Farewell.encoded)) }
        }
        await RecoveryUpkeep(assembly)?.proposeSettings(logger)
        stage.serves(services, isLinked: { assembly.links?.isLinked == true })
        do {
            try await NodeDaemon(
                assembly: assembly, services: services, control: control, page: page, logger: logger
            ).run(
                stop: {
                    await withTaskGroup(of: Void.self) { group in
                        group.addTask { _ = try? await asked.value() }
                        group.addTask { _ = try? await reload.next.value() }
                        await group.next()
                        group.cancelAll()
                    }
                }, ready: ready)
        } catch {
            await assembly.close()
            throw error
        }
        await assembly.close()
    }

    /// Opening takes long when the index is made anew: `nil` when the node was asked to stop meanwhile.
    private static func open(
        _ configuration: Configuration, _ wait: BrokerWait, _ hold: DirectoryHold, logger: Logger,
        until asked: Promise<Bool>, or reloaded: Promise<Configuration>
    ) async throws -> NodeAssembly? {
        let opening = Task {
            try await wait.persisting(configuration) {
                try await NodeAssembly.open(configuration, for: .daemon(wait), logger: logger, under: hold)
            }
        }
        let watching = [
            Task { if (try? await asked.value()) != nil { opening.cancel() } },
            Task { if (try? await reloaded.value()) != nil { opening.cancel() } },
        ]
        defer { for task in watching { task.cancel() } }
        do {
            return try await opening.value
        } catch {
            guard asked.current != nil || reloaded.current != nil else { throw error }
            return nil
        }
    }
}
