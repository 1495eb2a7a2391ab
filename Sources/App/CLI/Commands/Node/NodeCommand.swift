import Glibc
import QuloudCore
import QuloudDaemon
import QuloudPresentation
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

            drain       ask peers to move their data off the running node. They upload it elsewhere, and
                        release the copies here once the new ones are verified
            retire      delete the data that the running node stores for peers, once they no longer need it

            Options:
              --require-broker    exit with status 20 if the broker is unreachable at startup
              --by DURATION       drain: how long peers have to move their data (default: 14d)
              --cancel            drain: stop draining and return to normal service
              --force             retire: delete everything now, including the trash and data that peers
                                  still need

            Examples:
              quloud node --config /etc/quloud/node.toml
              quloud node drain --by 7d
              QULOUD_LOG_LEVEL=debug quloud node
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.nextIfAny("ACTION")
        let homes = ["by": "drain", "cancel": "drain", "force": "retire"]
        for (option, home) in homes.sorted(by: { $0.key < $1.key }) where arguments.flag(option) && action != home {
            throw UsageError("--\(option) applies only to `quloud node \(home)`", hint: arguments.helpHint)
        }
        guard let action else { return NodeCommand(requiresBroker: arguments.flag("require-broker")) }
        if arguments.flag("require-broker") {
            throw UsageError(
                "--require-broker applies only to `quloud node` without an action", hint: arguments.helpHint)
        }
        switch action {
        case "drain": return try DrainCommand(arguments)
        case "retire": return RetireCommand(isForced: arguments.flag("force"))
        default: throw UsageError("node: unknown action \"\(action)\"", hint: arguments.helpHint)
        }
    }
}

extension NodeCommand {
    func run(_ session: Session) async throws {
        let configuration = try session.existingNode().configuration
        for warning in configuration.warnings { session.output.side("warning: \(warning)") }
        ProcessPriority.set(nice: configuration.limits.nice, disk: configuration.limits.disk.priority)
        let logger = session.nodeLogger(configuration.log)
        let signals = await Signals.listen()
        let (stop, stopping) = AsyncStream.makeStream(of: Void.self, bufferingPolicy: .bufferingOldest(1))
        // Goes on while the node stops, for the second signal.
        let listener = Task {
            var isStopping = false
            for await signal in signals.stops {
                if isStopping { Signals.exitInterrupted() }
                isStopping = true
                logger.tell(.nodeSignalled, "signal received", [.signal: .integer(Int(signal.number))])
                stopping.yield()
            }
        }
        // As service managers ask for it.
        let reload = SignalHandler(SIGHUP) {
            Task {
                do {
                    _ = try await QuloudNode.perform(ReloadRequest(), configuration: configuration, logger: logger) {
                        _ in
                    }
                } catch {
                    logger.tell(
                        .configurationRefused, "cannot reload the configuration",
                        [.error: .string(Failure(explaining: error).message)])
                }
            }
        }
        defer { withExtendedLifetime(reload) {} }
        // Releasing the signals would give them back to their default action.
        defer { withExtendedLifetime(signals) { listener.cancel() } }
        try await QuloudNode.run(configuration, requiresBroker: requiresBroker, logger: logger) {
            for await _ in stop { return }
        } load: {
            try session.existingNode().configuration
        } ready: { lines in
            session.showReady(lines, logger)
        }
    }
}

extension Session {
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
