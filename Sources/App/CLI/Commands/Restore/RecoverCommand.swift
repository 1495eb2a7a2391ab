import QuloudConfiguration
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
    var withStrangers = false
    var wait = Duration.zero
    /// What comes back first, and where it is put.
    var first: RawText?
    var target: RawText?
    var login = BrokerLogin()
    var oldWordsFile: String?
    var rescuers: [HostAndPort] = []
    /// Disks and buckets.
    var places: [String] = []
    var storeOptions = StoreOptions()

    /// What was given, for the configuration.
    var overrides: [ConfigurationOverride] {
        let given = [
            ("node.data_dir", dataDirectory, "--data-dir"), ("fabric.broker", broker, "--broker"),
            ("broker.listen", listen, "--listen"),
            ("owner.quorum", quorum.map(String.init), "--replicas"),
            ("owner.read_only", isReadOnly ? "true" : nil, "--read-only"),
            ("strangers.store", withStrangers ? "true" : nil, "--strangers"),
        ]
        return given.compactMap { key, value, flag in
            value.map { ConfigurationOverride(key: key, value: $0, flag: flag) }
        } + login.overrides
    }

    static let definition = CommandDefinition(
        name: "recover", summary: "rebuild a lost node from its recovery phrase",
        options: [
            Option("words-file", value: "FILE"), Option("broker", value: "ADDRESS"), Option("data-dir", value: "DIR"),
            Option("listen", value: "ADDRESS"), Option("replicas", value: "N", alias: "quorum"), Option("without-list"),
            Option("with-forgotten"), Option("strangers"), Option("without", value: "NAME", isRepeatable: true),
            Option("read-only"), Option("wait", value: "DURATION"), Option("first", value: "PATH", isRaw: true),
            Option("to", value: "DIR", isRaw: true), Option("old-words-file", value: "FILE"),
            Option("from", value: "PLACE", isRepeatable: true),
        ] + BrokerLogin.options + StoreOptions.source,
        help: """
            Usage: quloud recover [options]
                   quloud recover --without NAME

            Rebuilds your keys and catalog from an own store or your holders, and writes your backup sets,
            notifications and other settings back to the configuration. You can then list and restore
            snapshots as before. The data directory must be empty, or contain an older catalog of the same
            owner, which is moved aside.

            Start with any disk, bucket or network. The recovery asks the lost machine's other sources, or
            names them. Until each has answered or you have given it up, the node restores, but does not
            back up, prune or change keys. The running node takes newer backups from a source that appears.

            If the lost machine had joined its network with an invite, use
            `quloud join ADDRESS CODE --recover` instead; if with a link, `quloud join LINK --recover`.

            Options:
              --words-file FILE   read the 24-word recovery phrase from FILE; "-" means standard input
                                  (default: prompt on the terminal)
              --broker ADDRESS    nats://HOST:PORT or tls://HOST:PORT (default: as configured)
              --listen ADDRESS    address for the new broker if the lost machine was the broker host; for
                                  example 0.0.0.0:4222. The other members reconnect automatically
              --from PLACE        recover from the own store in a folder such as /mnt/usb, a bucket such as
                                  s3://backups/nas or a remote such as rclone:box:nas, or from a disk that a
                                  friend handed back. Nothing is written there. Can be repeated
            \(StoreOptions.sourceHelp)
              --from ADDRESS      recover directly from a holder at HOST or HOST:PORT, without the
                                  broker. The holder must run `quloud friends admit`. Can be repeated
              --old-words-file FILE
                                  read the node's original recovery phrase from FILE. Needed with --listen
                                  if `quloud key rotate --root` warned you to keep that phrase
              --data-dir DIR      where to store the keys and the catalog (default: as configured)
              --replicas N        number of holders that store each chunk (default: as before)
              --first PATH        restore PATH before rebuilding the rest of the catalog
              --to DIR            target folder for --first
              --wait DURATION     wait this long for offline holders, for example 10m
              --read-only         set up a second machine that can browse and restore, but never backs up;
                                  its daemon follows the other machine's new backups
              --strangers         also ask the strangers of an open network, in case only they have the catalog
              --without NAME      after a recovery, stop waiting for this disk, bucket or member; "network"
                                  means all members. Needs no phrase. Can be repeated
              --without-list      continue even if the newest snapshot list is permanently lost. Uses the
                                  newest readable list and abandons all later snapshots
              --with-forgotten    also recover snapshots that were forgotten or rewritten in the last few
                                  weeks, whether by mistake or by an attacker
            \(BrokerLogin.help)

            Examples:
              quloud recover --from /mnt/usb
              quloud recover --from s3://backups/nas --endpoint https://s3.example --credentials key.txt
              quloud recover --from rclone:box:nas
              quloud recover --without usb2
              quloud recover --listen 0.0.0.0:4222
              quloud recover --broker tls://nas.example:4222 --user quloud --password-file broker.password
              quloud recover --from garden.example
              quloud recover --words-file words.txt --data-dir /srv/quloud
              quloud recover --first ~/thesis --to ~/restored --wait 10m
              pass show backup-words | quloud recover --words-file -
            """
    ) { arguments throws(UsageError) in
        if arguments.flag("without") { return try Self.givingUp(arguments) }
        if (arguments.values("from") + arguments.values("broker")).contains(where: { OpenLink.isMeant(by: $0.text) }) {
            throw UsageError("this is the link of an open network", hint: "run `quloud join LINK --recover`")
        }
        let first = arguments.values("first").first
        guard (first == nil) == (arguments.values("to").isEmpty) else {
            throw UsageError("--first and --to must be used together", hint: "use --first PATH --to DIR")
        }
        let wait = try arguments.duration("wait", in: .zero ... .days(1)) ?? .zero
        var command = RecoverCommand(
            words: Words(file: arguments.value("words-file")),
            dataDirectory: try arguments.setting("data-dir", for: "node.data_dir"),
            broker: try Self.broker(in: arguments),
            quorum: try arguments.setting("replicas", for: "owner.quorum").flatMap { Int($0) },
            withoutList: arguments.flag("without-list"), withForgotten: arguments.flag("with-forgotten"),
            login: try BrokerLogin(arguments))
        command.listen = try arguments.setting("listen", for: "broker.listen")
        (command.isReadOnly, command.wait) = (arguments.flag("read-only"), wait)
        command.withStrangers = arguments.flag("strangers")
        command.oldWordsFile = arguments.value("old-words-file")
        command.places = arguments.values("from").map(\.text).filter(StoreOptions.isPlace)
        command.storeOptions = try StoreOptions(arguments, isOwn: false)
        try command.storeOptions.require(among: command.places, arguments)
        let addresses = arguments.values("from").filter { !StoreOptions.isPlace($0.text) }
        command.rescuers = try addresses.map { value throws(UsageError) in
            guard let address = HostAndPort(value.text, defaultPort: HostAndPort.linkPort) else {
                throw UsageError(
                    "--from: \(value) is not an address",
                    hint: "use a value such as garden.example, 192.0.2.7:4223 or /mnt/usb")
            }
            return address
        }
        guard command.rescuers.isEmpty || command.broker == nil && command.listen == nil else {
            throw UsageError("--from cannot be combined with --broker or --listen", hint: "use only one of them")
        }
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
                .usage, "cannot recover with --read-only: \(node.file) allows this machine to back up",
                hint: "set read_only = true under [owner] in that file, then run the command again")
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
        let stores = try places.map { try storeOptions.source(at: $0, among: places, session) }
        let report = try await session.watching { reporter in
            try await QuloudNode.recover(
                words: words, oldWords: oldWords, request, from: rescuers, stores: stores,
                configuration: node.configuration,
                overriding: overrides,
                configurationFile: node.file, logger: reporter.logger()
            ) { reporter.show($0) }
        }
        session.output.result(report, text: report.text(.current))
        if let thinness = report.thinness { session.output.warning(thinness) }
        let flag = session.flag(for: node.file)
        session.output.note(
            "run `quloud snapshots\(flag)` to list your snapshots, "
                + "or `quloud restore --all --to /\(flag)` to restore everything in place")
        if !rescuers.isEmpty {
            session.output.note(
                "this machine can restore but not back up until it has a broker: run `quloud join`, or "
                    + "`quloud recover --listen` if it replaces the broker host")
        }
        if !stores.isEmpty, rescuers.isEmpty, node.configuration.fabric.broker == .embedded,
            !node.configuration.runsSharedBroker, report.network == nil
        {
            session.output.note(
                "if the lost machine had holders, run `quloud join` next, or `quloud recover --listen` if it was the "
                    + "broker host; `quloud stores` shows where new backups go")
        }
        if !isReadOnly, node.configuration.backups.isEmpty, report.settings?.sets.isEmpty != false {
            session.output.note(
                "\(node.file) has no [[backup]] section: no scheduled backups will run until you add one")
        }
        try session.conclude(report.shortfall)
    }
}

extension RecoverCommand {
    fileprivate static func givingUp(_ arguments: Arguments) throws(UsageError) -> any Command {
        if let other = definition.options.first(where: { $0.name != "without" && arguments.flag($0.name) }) {
            throw UsageError(
                "--without cannot be combined with --\(other.name)",
                hint: "recover first, and then run `quloud recover --without NAME`")
        }
        return OperationCommand(GiveUpSourcesRequest(arguments.values("without").map(\.text)), result: { $0.text })
    }

    /// Also takes the `HOST:PORT` that `quloud invite` prints.
    fileprivate static func broker(in arguments: Arguments) throws(UsageError) -> String? {
        if let address = arguments.value("broker").flatMap({ HostAndPort($0, allowingPortZero: false) }) {
            return "nats://\(address)"
        }
        return try arguments.setting("broker", for: "fabric.broker")
    }
}
