import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud recover`: the catalog, from the recovery words.
struct RecoverCommand: Command {
    /// Where the words come from.
    enum Words: Sendable, Equatable {
        case terminal
        case standardInput
        case file(String)

        init(file: String?) {
            self =
                switch file {
                case nil: .terminal
                case "-": .standardInput
                case .some(let path): .file(path)
                }
        }
    }

    var words = Words.terminal
    var dataDirectory: String?
    var broker: String?
    var listen: String?
    var quorum: Int?
    var withoutList = false
    var withForgotten = false
    var isReadOnly = false
    var wait = Duration.zero
    /// What comes back first, and where it is put.
    var first: RawText?
    var target: RawText?
    var login = BrokerLogin()
    var oldWordsFile: String?

    /// What was given, for the configuration.
    var overrides: [ConfigurationOverride] {
        let given = [
            ("node.data_dir", dataDirectory, "--data-dir"), ("fabric.broker", broker, "--broker"),
            ("broker.listen", listen, "--listen"),
            ("owner.quorum", quorum.map(String.init), "--quorum"),
            ("owner.read_only", isReadOnly ? "true" : nil, "--read-only"),
        ]
        return given.compactMap { key, value, flag in
            value.map { ConfigurationOverride(key: key, value: $0, flag: flag) }
        } + login.overrides
    }

    static let definition = CommandDefinition(
        name: "recover", summary: "bring back an owner on an empty machine from the 24 words",
        options: [
            Option("words-file", value: "FILE"), Option("broker", value: "ADDRESS"), Option("data-dir", value: "DIR"),
            Option("listen", value: "ADDRESS"), Option("quorum", value: "N"), Option("without-list"),
            Option("with-forgotten"),
            Option("read-only"), Option("wait", value: "DURATION"), Option("first", value: "PATH", isRaw: true),
            Option("to", value: "DIR", isRaw: true), Option("old-words-file", value: "FILE"),
        ] + BrokerLogin.options,
        help: """
            Usage: quloud recover [options]

            Rebuilds keys and catalog from what the holders keep, and writes the backup sets,
            notifications and other settings back into the configuration. Afterwards snapshots, ls and
            restore work as before. The data directory is empty, or has an older catalog of the same
            owner, which the command moves aside. For a machine that had joined a friend, use
            "quloud join ADDRESS CODE --recover" instead.

            Options:
              --words-file FILE   read the 24 words from FILE, or from standard input with "-"
                                  (default: ask on the terminal)
              --broker ADDRESS    nats://HOST:PORT or tls://HOST:PORT
                                  (default: as configured)
              --listen ADDRESS    for the machine that ran the broker of your friends: where its new one
                                  listens, as in 0.0.0.0:4222. They come back to it by themselves
              --old-words-file FILE
                                  with --listen, if the words were changed and "quloud key rotate --root"
                                  told you to keep the first ones: read those from FILE
              --data-dir DIR      where to put keys and catalog (default: as configured)
              --quorum N          how many distinct holders keep each chunk (default: as before)
              --first PATH        restore this before the rest of the catalog is there
              --to DIR            where --first puts it
              --wait DURATION     if holders are missing, wait for them for so long: 10m
              --read-only         for a second machine: look and restore here, and never back up; the
                                  running node follows what the other machine backs up
              --without-list      if the newest list of snapshots is lost for good: continue with the
                                  newest one that can be read, and give up what came after it
              --with-forgotten    also bring back snapshots that were forgotten in the last weeks: after a
                                  mistake, or after somebody else had your machine
            \(BrokerLogin.help)

            Examples:
              quloud recover --listen 0.0.0.0:4222
              quloud recover --broker tls://nas.example:4222 --user quloud --password-file broker.password
              quloud recover --words-file words.txt --data-dir /srv/quloud
              quloud recover --first ~/thesis --to ~/restored --wait 10m
              pass show backup-words | quloud recover --words-file -
            """
    ) { arguments throws(UsageError) in
        let first = arguments.values("first").first
        guard (first == nil) == (arguments.values("to").isEmpty) else {
            throw UsageError("--first and --to belong together", hint: "write --first PATH --to DIR")
        }
        let wait = arguments.value("wait").map { DurationText.parse($0) } ?? .zero
        guard let wait, wait <= .seconds(86_400) else {
            throw UsageError("--wait is not a duration of up to 1d", hint: "write for example --wait 10m")
        }
        var command = RecoverCommand(
            words: Words(file: arguments.value("words-file")),
            dataDirectory: try arguments.setting("data-dir", for: "node.data_dir"),
            broker: try arguments.setting("broker", for: "fabric.broker"),
            quorum: try arguments.setting("quorum", for: "owner.quorum").flatMap { Int($0) },
            withoutList: arguments.flag("without-list"), withForgotten: arguments.flag("with-forgotten"),
            login: try BrokerLogin(arguments))
        command.listen = try arguments.setting("listen", for: "broker.listen")
        (command.isReadOnly, command.wait) = (arguments.flag("read-only"), wait)
        command.oldWordsFile = arguments.value("old-words-file")
        (command.first, command.target) = (first, arguments.values("to").first)
        return command
    }
}

extension RecoverCommand {
    func run(_ session: Session) async throws { try await run(session, try await askForWords(session)) }

    /// Before signals are taken over: an interrupt ends the process while it asks.
    func askForWords(_ session: Session) async throws -> [String] {
        try await BlockingPool(label: "quloud.words", width: 1).run {
            let words = try WordsInput.read(self.words, session)
            try TypedWords.check(words)
            return words
        }
    }

    func run(_ session: Session, _ words: [String]) async throws {
        let node = try session.nodeToBe(overriding: overrides)
        if isReadOnly, try session.writesHistory(in: node.file) {
            throw Failure(
                .usage, "\(node.file) lets this machine back up",
                hint: "write read_only = true below [owner] there, and run this again")
        }
        let request = RecoverRequest(
            withoutList: withoutList, withForgotten: withForgotten,
            first: first.flatMap { first in
                target.map {
                    RestoreRequest(
                        snapshot: "latest", paths: [first], directory: session.workingDirectory,
                        target: session.absolute($0), overwrite: false)
                }
            }, wait: wait)
        let oldWords = try await BlockingPool(label: "quloud.words", width: 1).run {
            try oldWordsFile.map { try WordsInput.read(Words(file: $0), session) }
        }
        let report = try await session.watching { reporter in
            try await QuloudNode.recover(
                words: words, oldWords: oldWords, request, configuration: node.configuration, overriding: overrides,
                configurationFile: node.file, logger: reporter.logger()
            ) { reporter.show($0) }
        }
        session.output.result(report, text: report.text(.current))
        session.output.note(
            "now \"quloud snapshots\(session.flag(for: node.file))\" lists what can be restored, and \"quloud restore --all --to /\(session.flag(for: node.file))\" puts everything back"
        )
        if !isReadOnly, node.configuration.backups.isEmpty, report.settings?.sets.isEmpty != false {
            session.output.note(
                "\(node.file) has no [[backup]]: nothing is backed up by schedule until you add one")
        }
        try session.conclude(report.shortfall)
    }
}
