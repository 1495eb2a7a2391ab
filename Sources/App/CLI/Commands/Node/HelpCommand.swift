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
        Backs up your folders to peers that you need not trust, and stores their encrypted backups.
        """

    static let examples = [
        "quloud init --broker tls://nas.example:4222", "quloud backup ~/Documents",
        "quloud restore latest --to ~/restored", "quloud help backup",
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
          --config FILE, -c   configuration file (default: $QULOUD_CONFIG, ./node.toml,
                              ~/.config/quloud/node.toml, /etc/quloud/node.toml)
          --json              print results and errors as JSON, one object per line
          --quiet, -q         print only results and errors, no success messages
          --progress json     report progress as JSON on standard error, once a second; SIGUSR1 prints
                              a progress line at any time
          --verbose, -v       print more detail; can be repeated
          --help, -h          show help for a command
          --version           show the version
        """

    static let definition = CommandDefinition(
        name: "help", summary: "show help for a command",
        options: [Option("man", value: "PAGE")],
        help: """
            Usage: quloud help [COMMAND]
                   quloud help --man PAGE

            Lists all commands, or shows how to use COMMAND.

            Options:
              --man PAGE          print a manual page in man(1) format; `quloud help --json` lists the pages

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
            throw UsageError(
                topic == nil ? "there is no manual page \(name)" : "COMMAND and --man cannot be combined",
                hint: "for example, run `quloud help --man quloud-backup.1`")
        }
        return HelpCommand(manual: page)
    }
}
