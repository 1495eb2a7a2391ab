import Glibc
import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudRuntime
import QuloudServices
import QuloudSystem

/// `quloud node`: the daemon.
struct NodeCommand: Command {
    var requiresBroker = false

    static let definition = CommandDefinition(
        name: "node", summary: "run the daemon, or drain and retire this node",
        options: [Option("require-broker"), Option("by", value: "DURATION"), Option("cancel"), Option("force")],
        help: """
            Usage: quloud node [options]
                   quloud node drain [--by DURATION] | drain --cancel
                   quloud node retire [--force]

            Runs the daemon in the foreground, with the roles that the configuration enables, and logs to
            standard error. SIGTERM or SIGINT stops it; a second signal stops it immediately. SIGHUP reloads the
            configuration, like `quloud reload`. If the broker is unreachable at startup, the daemon logs that
            and waits.

            Without a configuration, it starts in setup mode: it serves a setup wizard on port 7856 of all
            addresses (or at QULOUD_PAGE_LISTEN), and prints a one-time link to it.

            drain       ask members to move their data off the running node. They upload it elsewhere, and
                        release the replicas here once the new ones are verified
            retire      delete the data that the running node stores for members, once they no longer need it

            Options:
              --require-broker    exit with status 20 if the broker is unreachable at startup, and with 10
                                  if there is no configuration
              --by DURATION       drain: how long members have to move their data (default: 14d)
              --cancel            drain: stop draining and return to normal service
              --force             retire: delete everything now, including the trash and data that members
                                  still need

            Examples:
              quloud node --config /etc/quloud/node.toml
              quloud node drain --by 7d
              QULOUD_LOG_LEVEL=debug quloud node
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.nextIfAny("ACTION")
        try arguments.require(["by": ["drain"], "cancel": ["drain"], "force": ["retire"]], for: action ?? "")
        guard let action else { return NodeCommand(requiresBroker: arguments.flag("require-broker")) }
        if arguments.flag("require-broker") {
            throw UsageError(
                "--require-broker applies only to `quloud node` without an action", hint: arguments.helpHint)
        }
        switch action {
        case "drain":
            try arguments.refuseBoth("by", "cancel")
            let span = try arguments.duration("by", in: .zero ... .days(366)) ?? .days(14)
            let request = DrainRequest(within: arguments.flag("cancel") ? nil : span)
            return OperationCommand(request, result: { $0.text(.current) })
        case "retire":
            return OperationCommand(RetireRequest(isForced: arguments.flag("force")), result: { $0.text(.current) })
        default: throw arguments.unknown(action: action)
        }
    }
}

extension NodeCommand {
    func run(_ session: Session) async throws {
        StartNotice.record(nil)
        do { try await start(session) } catch {
            StartNotice.record(Failure(explaining: error))
            throw error
        }
    }

    private func start(_ session: Session) async throws {
        // First, because SIGHUP would end a process that is still starting.
        let (reloads, hangUps) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingNewest(1))
        let handler = SignalHandler(SIGHUP) { hangUps.yield() }
        defer { withExtendedLifetime(handler) {} }
        let setup = try requiresBroker ? nil : session.setupMode()
        let firstLogger = session.nodeLogger(try setup?.log ?? session.existingNode().configuration.log)
        let signals = await Signals.listen()
        let stopped = Promise<Void>()
        // Goes on while the node stops, for the second signal.
        let listener = Task {
            for await signal in signals.stops {
                if stopped.current != nil { Signals.exitInterrupted() }
                firstLogger.tell(.nodeSignalled, "signal received", [.signal: .integer(Int(signal.number))])
                stopped.fulfil(.success(()))
            }
        }
        // Releasing the signals would give them back to their default action.
        defer { withExtendedLifetime(signals) { listener.cancel() } }
        guard let setup else { return try await serve(session, after: nil, firstLogger, reloads, until: stopped) }
        let handover = try await setup.run(logger: firstLogger, isStopped: { stopped.current != nil }) {
            session.showSetup($0, firstLogger)
        }
        guard let handover else { return }
        let logger = session.nodeLogger(try session.existingNode().configuration.log)
        try await serve(session, after: handover, logger, reloads, until: stopped)
    }

    private func serve(
        _ session: Session, after handover: SetupMode.Handover?, _ logger: Logger, _ reloads: AsyncStream<Void>,
        until stopped: Promise<Void>
    ) async throws {
        let configuration = try session.existingNode().configuration
        for warning in configuration.warnings { session.output.side("warning: \(warning)") }
        var daemon = Daemon(logger: logger) { try session.existingNode().configuration }
        daemon.file = try session.existingFile()
        daemon.setup = handover
        daemon.requiresBroker = requiresBroker
        daemon.configureProcess = { configuration in
            logger.adoptFormat(of: session.nodeLogger(configuration.log))
            ProcessPriority.set(nice: configuration.limits.nice, disk: configuration.limits.disk.priority)
        }
        // Before the broker starts, which inherits the priority.
        daemon.configureProcess(configuration)
        daemon.reloads = reloads
        try await daemon.run(configuration) {
            _ = try? await stopped.value()
        } ready: { lines in
            session.showReady(lines, logger)
        }
    }
}

extension Session {
    /// nil if there is a node to run, or an error to report.
    fileprivate func setupMode() throws -> SetupMode? {
        let file = try existingFile()
        guard FileAccess.exists(file) else {
            let mode = try SetupMode(file: file, environment: environment, paths: paths)
            // Then the path is more likely mistyped than meant for a second node.
            return mode.findsKeys && file != usualFile ? nil : mode
        }
        // The environment may be valid only together with the file.
        let mode = try? SetupMode(file: file, environment: environment, paths: paths)
        return mode?.isNeeded == true ? mode : nil
    }

    /// A service's output goes to the journal, which is no place for the link.
    fileprivate func showSetup(_ invitation: PageInvitation?, _ logger: Logger) {
        guard let invitation, !ServiceManager.isPresent else {
            return showReady(["This node is not set up yet. Run `quloud page` for a link to the setup wizard."], logger)
        }
        showReady(["This node is not set up yet. Open the link below in a browser.", invitation.text], logger)
    }

    /// As configured, with less or more when the command line says so.
    fileprivate func nodeLogger(_ log: Configuration.Log) -> Logger {
        var log = log
        if options.quiet { log.level = max(log.level, .warning) }
        if options.verbosity > 0 { log.level = .debug }
        if options.json { log.format = .json }
        return log.logger(environment: environment)
    }

    /// For the operator: as lines to copy from, or as log lines where a program reads them.
    fileprivate func showReady(_ lines: [String], _ logger: Logger) {
        guard !options.quiet, lines.contains(where: { !$0.isEmpty }) else { return }
        for line in lines {
            if logger.style == .json {
                logger.tell(.nodeReady, "ready", [.text: .string(line)])
            } else {
                output.side(line)
            }
        }
    }
}

extension DiskPriority {
    fileprivate var priority: ProcessPriority.Disk {
        switch self {
        case .normal: .normal
        case .low: .low
        case .idle: .idle
        }
    }
}
