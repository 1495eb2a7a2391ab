import QuloudPresentation
import QuloudSystem

/// `quloud help`
struct HelpCommand: Command {
    /// The name of a command; nil: the whole program.
    var topic: String?
    /// A manual page instead, as man(1) reads it.
    var manual: ManualPage?
    var isFull = false

    var worksAsNode: Bool { false }

    func run(_ session: Session) async throws {
        if let manual { return session.output.result(["manual": .string(manual.text)], text: manual.text) }
        // Programs that ask for JSON get every command.
        let text = topic == nil && (isFull || session.options.json) ? Self.fullText : Self.text(on: topic)
        let manuals = ManualPage.all.map { JSONValue.string($0.file) }
        session.output.result(["help": .string(text), "manuals": .array(manuals)], text: text)
    }

    /// What the program is for.
    static let description = """
        Backs up your folders to disks, buckets and friends' machines, which it need not trust.
        """

    static let examples = [
        "quloud init", "quloud stores add usb /mnt/usb", "quloud backup ~/Documents",
        "quloud restore latest --to ~/restored", "quloud help backup",
    ]

    /// The help on a command, or the overview, which fits a terminal of 80 by 24.
    static func text(on topic: String?) -> String {
        if let definition = topic.flatMap({ CommandDefinition.named($0) }) {
            return definition.help + "\n\n" + globalOptions + "\n"
        }
        return """
            Usage: quloud COMMAND [arguments] [options]
            Everyday commands:
            \(summaries(of: CommandDefinition.everyday))
            More commands:
            \(names(in: CommandDefinition.groups))
            Extensions:
            \(names(in: CommandDefinition.extensions))
            Run `quloud help COMMAND` for details, or `quloud help --all` for a full list.

            """
    }

    /// Every command with its summary, and what all commands have in common.
    static var fullText: String {
        let aliases = CommandDefinition.aliases.sorted { $0.key < $1.key }.map { row($0.key, "same as \($0.value)") }
        let groups =
            CommandDefinition.groups + CommandDefinition.extensions.map { ("\($0.title) (extension)", $0.commands) }
        return """
            Usage: quloud COMMAND [arguments] [options]

            \(description)

            Commands:
            \(summaries(of: CommandDefinition.everyday))
            \(groups.map { "\($0.title):\n\(summaries(of: $0.commands))" }.joined(separator: "\n"))

            Aliases:
            \(aliases.joined(separator: "\n"))

            \(globalOptions)

            Exit status:
              \(ExitStatus.lines(width: 90).joined(separator: "\n  "))

            Examples:
              \(examples.joined(separator: "\n  "))

            """
    }

    private static func summaries(of commands: [CommandDefinition]) -> String {
        commands.map { row($0.name, $0.summary) }.joined(separator: "\n")
    }

    private static func names(in groups: [CommandDefinition.Group]) -> String {
        groups.map { row($0.title, $0.commands.map(\.name).joined(separator: " ")) }.joined(separator: "\n")
    }

    private static func row(_ name: String, _ text: String) -> String {
        "  " + name + String(repeating: " ", count: max(2, 13 - name.count)) + text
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
        options: [Option("all"), Option("man", value: "PAGE")],
        help: """
            Usage: quloud help [COMMAND | --all]
                   quloud help --man PAGE

            Lists the commands, or shows how to use COMMAND.

            Options:
              --all               describe every command, the global options and the exit statuses
              --man PAGE          print a manual page in man(1) format; `quloud help --json` lists the pages

            Examples:
              quloud help
              quloud help restore
              quloud help --man quloud-restore.1 | man -l -
            """
    ) { arguments throws(UsageError) in
        let topic = try arguments.nextIfAny("COMMAND")
        if let topic, CommandDefinition.named(topic) == nil { throw CommandLineParser.unknownCommand(topic) }
        // A command's page covers its actions, as in `quloud help friends remove`.
        _ = try arguments.nextIfAny("ACTION")
        guard let name = arguments.value("man") else { return HelpCommand(topic: topic, isFull: arguments.flag("all")) }
        guard topic == nil, let page = ManualPage.all.first(where: { $0.file == name }) else {
            throw UsageError(
                topic == nil ? "there is no manual page \(name)" : "COMMAND and --man cannot be combined",
                hint: "for example, run `quloud help --man quloud-backup.1`")
        }
        return HelpCommand(manual: page)
    }
}
