import QuloudConfiguration
import QuloudCore

/// Turns the words behind `quloud` into an invocation. Touches nothing but its argument.
enum CommandLineParser {
    static func parse(_ words: [RawText]) -> Result<Invocation, UsageError> {
        do throws(UsageError) {
            return .success(try invocation(try WordScanner.scan(words)))
        } catch {
            return .failure(error)
        }
    }

    private static func invocation(_ scanned: ScannedWords) throws(UsageError) -> Invocation {
        let globals = try globalOptions(scanned)
        let name = scanned.positionals.first?.text
        if let name, CommandDefinition.named(name) == nil { throw unknownCommand(name) }
        if scanned.options["help"] != nil {
            return Invocation(options: globals, command: HelpCommand(topic: name))
        }
        if scanned.options["version"] != nil, name == nil {
            return Invocation(options: globals, command: VersionCommand())
        }
        guard let name, let definition = CommandDefinition.named(name) else {
            throw UsageError("no command given", hint: "run `quloud help` to list the commands")
        }
        var scanned = scanned
        scanned.resolveAliases(of: definition.options)
        let allowed = definition.options + Option.global.filter { $0.name != "version" }
        for option in scanned.order where !allowed.contains(where: { $0.name == option }) {
            throw WordScanner.unknownOption("--\(option)", known: allowed, command: name)
        }
        for option in allowed where !option.isRepeatable && scanned.options[option.name, default: []].count > 1 {
            throw UsageError("--\(option.name) was given more than once", hint: "give it only once")
        }
        var arguments = Arguments(
            command: definition.name, options: scanned.options, positionals: scanned.positionals.dropFirst())
        let command = try definition.parse(&arguments)
        try arguments.finish()
        return Invocation(options: globals, command: command)
    }

    private static func globalOptions(_ scanned: ScannedWords) throws(UsageError) -> GlobalOptions {
        var options = GlobalOptions(
            config: scanned.options["config"]?.first?.exactText, json: scanned.options["json"] != nil,
            quiet: scanned.options["quiet"] != nil, verbosity: scanned.options["verbose"]?.count ?? 0)
        if let style = scanned.options["progress"]?.first {
            guard style == "json" else {
                throw UsageError("--progress: unknown format \"\(style)\"", hint: "use --progress json")
            }
            options.progressAsJSON = true
        }
        if options.quiet, options.verbosity > 0 {
            throw UsageError("--quiet and --verbose cannot be combined", hint: "use only one of them")
        }
        return options
    }

    static func unknownCommand(_ name: String) -> UsageError {
        let nearest = Suggestion.nearest(
            to: name, among: CommandDefinition.all.map(\.name) + CommandDefinition.aliases.keys.sorted())
        return UsageError(
            "unknown command \"\(name)\"",
            hint: nearest.map { "did you mean \"\($0)\"?" } ?? "run `quloud help` to list the commands")
    }
}
