import QuloudPresentation
import QuloudSystem

/// `quloud help`
struct HelpCommand: Command {
    /// The name of a command; nil: the whole program.
    var topic: String?
    /// A manual page instead, as man(1) reads it.
    var manual: ManualPage?

    var worksAsNode: Bool { false }

    func run(_ session: Session) async throws {
        if let manual { return session.output.result(["manual": .string(manual.text)], text: manual.text) }
        let text = Self.text(on: topic)
        let manuals = ManualPage.all.map { JSONValue.string($0.file) }
        session.output.result(["help": .string(text), "manuals": .array(manuals)], text: text)
    }

    /// What the program is for.
    static let description = """
        Backs up folders onto holders that need not be trusted, and keeps sealed chunks for others.
        """

    static let examples = [
        "quloud init --broker tls://nas.example:4222", "quloud backup ~/Documents",
        "quloud restore latest --to /srv/restored", "quloud help backup",
    ]

    /// The help on a command, or on the whole program.
    static func text(on topic: String?) -> String {
        if let definition = topic.flatMap({ CommandDefinition.named($0) }) {
            return definition.help + "\n\n" + globalOptions + "\n"
        }
        let width = CommandDefinition.all.map(\.name.count).max() ?? 0
        let commands = CommandDefinition.all.map { definition in
            let gap = String(repeating: " ", count: width - definition.name.count + 2)
            return "  \(definition.name)\(gap)\(definition.summary)"
        }
        return """
            Usage: quloud COMMAND [arguments] [options]

            \(description)

            Commands:
            \(commands.joined(separator: "\n"))

            \(globalOptions)

            Exit status:
              \(ExitStatus.lines(width: 90).joined(separator: "\n  "))

            Examples:
              \(examples.joined(separator: "\n  "))

            """
    }

    static let globalOptions = """
        Global options:
          --config FILE, -c   the configuration (default: $QULOUD_CONFIG, ./node.toml,
                              ~/.config/quloud/node.toml, /etc/quloud/node.toml)
          --json              results and errors as JSON, one object per line
          --quiet, -q         results and errors only; nothing where all went well
          --progress json     how far it is, as JSON on standard error, once a second; the signal
                              USR1 has a line written at any time
          --verbose, -v       more detail; may be repeated
          --help, -h          show the help on a command
          --version           show the version
        """

    static let definition = CommandDefinition(
        name: "help", summary: "show the help on a command",
        options: [Option("man", value: "PAGE")],
        help: """
            Usage: quloud help [COMMAND]
                   quloud help --man PAGE

            Shows the list of commands, or how to call one of them.

            Options:
              --man PAGE          a manual page as man(1) reads it; with --json, help lists them all

            Examples:
              quloud help
              quloud help restore
              quloud help --man quloud-restore.1 | man -l -
            """
    ) { arguments throws(UsageError) in
        let topic = try arguments.nextIfAny("COMMAND")
        if let topic, CommandDefinition.named(topic) == nil { throw CommandLineParser.unknownCommand(topic) }
        guard let name = arguments.value("man") else { return HelpCommand(topic: topic) }
        guard topic == nil, let page = ManualPage.all.first(where: { $0.file == name }) else {
            throw UsageError("there is no manual page \(name)", hint: "write for example --man quloud-backup.1")
        }
        return HelpCommand(manual: page)
    }
}
