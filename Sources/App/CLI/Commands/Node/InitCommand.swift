import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation

/// `quloud init`: keys, databases and a configuration.
struct InitCommand: Command {
    var dataDirectory: String?
    var broker: String?
    var login = BrokerLogin()
    var quorum: Int?
    var listen: String?
    var owner = true
    var holder = true
    var force = false
    var mapsPorts = false

    /// What was given, for the configuration file.
    var overrides: [ConfigurationOverride] {
        var overrides: [ConfigurationOverride] = []
        func add(_ key: String, _ value: String?, _ flag: String) {
            if let value { overrides.append(ConfigurationOverride(key: key, value: value, flag: flag)) }
        }
        add("node.data_dir", dataDirectory, "--data-dir")
        add("fabric.broker", broker, "--broker")
        add("broker.listen", listen, "--listen")
        add("links.map_ports", mapsPorts ? "true" : nil, "--map-ports")
        add("holder.enabled", holder ? nil : "false", "--no-holder")
        add("owner.enabled", owner ? nil : "false", "--no-owner")
        add("owner.quorum", quorum.map(String.init), "--replicas")
        return overrides + login.overrides
    }

    static let definition = CommandDefinition(
        name: "init", summary: "create the keys and configuration for a new node",
        options: [
            Option("data-dir", value: "DIR"), Option("broker", value: "ADDRESS"),
            Option("replicas", value: "N", alias: "quorum"),
            Option("listen", value: "ADDRESS"), Option("no-owner"), Option("no-holder"), Option("force"),
            Option("map-ports"),
        ] + BrokerLogin.options,
        help: """
            Usage: quloud init [options]

            Creates a new node's keys (mode 0600), data directory and a short configuration file, and shows
            its 24-word recovery phrase. Write the phrase down: if you lose this machine, you cannot recover
            your backups without it. If any step fails, nothing is created and no keys are left behind.

            Options:
              --data-dir DIR      folder for keys, databases and the data stored for members
                                  (default: ~/.local/share/quloud, or /var/lib/quloud for root)
              --broker ADDRESS    broker to use: nats://HOST:PORT, tls://HOST:PORT, or "embedded" to run one
                                  on this node (default: "embedded")
            \(BrokerLogin.help)
              --listen ADDRESS    address that the embedded broker listens on (default: 127.0.0.1:0)
              --map-ports         ask the router (UPnP) to forward the broker's port and the link port to this
                                  machine, which opens them to the internet
              --replicas N        number of replicas of your data, each on a different holder, 1 to 8
                                  (default: 3)
              --no-owner          do not back up this machine
              --no-holder         do not store data for members
              --force             overwrite an existing configuration file. Existing keys are never replaced

            Examples:
              quloud init
              quloud init --broker tls://nas.example:4222 --data-dir /srv/quloud
              quloud init --no-owner --config /etc/quloud/node.toml
            """
    ) { arguments throws(UsageError) in
        let quorum = try arguments.setting("replicas", for: "owner.quorum").flatMap { Int($0) }
        let command = InitCommand(
            dataDirectory: try arguments.setting("data-dir", for: "node.data_dir"),
            broker: try arguments.setting("broker", for: "fabric.broker"), login: try BrokerLogin(arguments),
            quorum: quorum,
            listen: try arguments.setting("listen", for: "broker.listen"), owner: !arguments.flag("no-owner"),
            holder: !arguments.flag("no-holder"), force: arguments.flag("force"), mapsPorts: arguments.flag("map-ports")
        )
        if let broker = command.broker, broker != "embedded", command.listen != nil {
            throw UsageError(
                "--listen applies only to the embedded broker, but --broker names an external one",
                hint: "use only one of them")
        }
        if !command.owner, !command.holder, let broker = command.broker, broker != "embedded" {
            throw UsageError(
                "--no-owner and --no-holder together leave the node with no role", hint: "use only one of them"
            )
        }
        return command
    }
}

extension InitCommand {
    func run(_ session: Session) async throws {
        let node = try session.newNode(overriding: overrides, replacing: force)
        let words = try await QuloudNode.initialise(
            node.configuration, overriding: overrides, configurationFile: node.file, force: force)
        let made = NewNode(
            configuration: node.file, dataDirectory: node.configuration.node.dataDirectory, words: words)
        session.output.result(
            made,
            text: session.options.quiet
                ? made.grid
                : made.text(
                    flag: session.flag(for: node.file), start: session.startCommand(for: node.file),
                    recovery: session.recoveryInstructions(node.configuration, in: node.file)))
        await PhraseCheck.run(words, session)
    }
}
