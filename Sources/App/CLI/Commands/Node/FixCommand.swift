import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud fix`: replaces a node's lost or damaged files.
struct FixCommand: Command {
    var choices = FixChoices()
    var dataDirectory: String?
    var words = RecoverCommand.Words.terminal

    /// A lost key is always noticed, and a good one must not be replaced.
    private static let nameable: [NodePart] = [.configuration, .catalog, .blobs, .broker]

    static let definition = CommandDefinition(
        name: "fix", summary: "replace this node's lost or damaged files",
        options: [
            Option("data-dir", value: "DIR"), Option("words-file", value: "FILE"), Option("code", value: "CODE"),
            Option("empty"),
        ],
        help: """
            Usage: quloud fix [PART...] [options]

            Replaces a missing or damaged node.toml, node.key, owner.key or catalog. Stop the node first. The
            old files are kept, and the command says where. To replace a whole machine, use `quloud recover`.

            Name a PART where the node cannot tell that it is lost:

            config      go back to the node.toml that the node last worked with
            catalog     rebuild the catalog from your stores and holders
            blobs       give up the data stored for members whose disk is dead; keeps what is in the folder now
            broker      start this node's broker with an empty store

            Options:
              --data-dir DIR      without node.toml: the node's data directory, if that is not the default
              --words-file FILE   without owner.key: read the recovery phrase from FILE; "-" is standard input
              --code CODE         without node.key, on a member: a code from `quloud invite NAME --replace`
              --empty             catalog: start an empty one, on a node that has never made a backup

            Examples:
              quloud fix
              quloud fix blobs
              quloud fix --code 7-river-ladder
            """
    ) { arguments throws(UsageError) in
        var command = FixCommand(
            dataDirectory: try arguments.setting("data-dir", for: "node.data_dir"),
            words: .init(file: arguments.value("words-file")))
        for name in try arguments.words("PART") {
            guard let part = nameable.first(where: { $0.rawValue == name }) else {
                let names = nameable.map(\.rawValue).joined(separator: ", ")
                throw UsageError("fix: unknown part \"\(name)\"", hint: "leave it out, or use one of: \(names)")
            }
            command.choices.parts.insert(part)
        }
        command.choices.startsEmpty = arguments.flag("empty")
        guard !command.choices.startsEmpty || command.choices.parts.contains(.catalog) else {
            throw UsageError("--empty applies only to `quloud fix catalog`", hint: arguments.helpHint)
        }
        do throws(JoinError) {
            if let typed = arguments.value("code") { command.choices.code = try InviteCode(typed: typed) }
        } catch {
            throw UsageError(error.failure.message, hint: error.failure.hint ?? arguments.helpHint)
        }
        return command
    }

    func run(_ session: Session) async throws {
        var report = try await fixConfiguration(session)
        do {
            let rest = try await fixOthers(session)
            report.fixed += rest.fixed
            report.kept += rest.kept
            report.recovery = rest.recovery
        } catch {
            for step in report.fixed { session.output.note(SafeText.line(step.text)) }
            throw error
        }
        session.output.result(report, text: report.text(.current))
        try session.conclude(report.recovery?.shortfall)
    }

    private func fixConfiguration(_ session: Session) async throws -> FixReport {
        let file = try session.existingFile()
        let isLost = !FileAccess.exists(file) || (try? BoundedFile.read(file, sizeMax: 0)) != nil
        guard isLost || choices.parts.contains(.configuration) else {
            // The same line can be repeated after a later step has failed.
            let configured = try session.existingNode().configuration.node.dataDirectory
            guard let dataDirectory, session.absolute(RawText(dataDirectory)).text != configured else {
                return FixReport()
            }
            throw UsageError("\(file) exists, and names the data directory \(configured)", hint: "leave out --data-dir")
        }
        let given = dataDirectory.map { ConfigurationOverride(key: "node.data_dir", value: $0, flag: "--data-dir") }
        let named = given == nil ? try? session.existingNode().configuration : nil
        let defaults =
            try named
            ?? Configuration.resolve(
                environment: session.environment, overrides: [given].compactMap(\.self), paths: session.paths)
        // The node's user can write its copy, and root must not vouch for that.
        if ProcessUser.isRoot, let user = ProcessUser.owner(of: defaults.node.dataDirectory), user != 0 {
            try ProcessUser.begin(as: user)
        }
        return try await QuloudNode.fixConfiguration(
            file, of: defaults, environment: session.environment, paths: session.paths)
    }

    private func fixOthers(_ session: Session) async throws -> FixReport {
        let configuration = try session.existingNode().configuration
        let file = try session.existingFile()
        var choices = choices
        if QuloudNode.partsToFix(configuration).contains(.ownerKey) || words != .terminal {
            choices.words = try await RecoverCommand(words: words).askForWords(session)
        }
        return try await session.watching { [choices] reporter in
            try await QuloudNode.fix(configuration, configurationFile: file, choices, logger: reporter.logger()) {
                reporter.show($0)
            }
        }
    }
}
