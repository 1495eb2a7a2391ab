import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud join`: takes an invitation up.
struct JoinCommand: Command {
    /// nil: found on the local network.
    var address: HostAndPort?
    var code: InviteCode
    /// How the new node is to be; none with one that is there already.
    var node = InitCommand()
    /// Brings an owner back on the way.
    var recovery: RecoverCommand?
    var isForced = false

    static let definition = CommandDefinition(
        name: "join", summary: "join a network with an invite code",
        options: [
            Option("data-dir", value: "DIR"), Option("quorum", value: "N", alias: "replicas"), Option("no-owner"),
            Option("no-holder"), Option("map-ports"), Option("force"),
            Option("recover"), Option("words-file", value: "FILE"),
        ],
        help: """
            Usage: quloud join [ADDRESS] CODE [options]

            Joins a network, using the address and code that `quloud invite` printed on the broker host. A
            short invite code needs no address if both machines are on the same LAN and run Avahi. If this
            machine has no node yet, creates one as `quloud init` does and shows its 24-word recovery phrase.
            An existing node keeps its keys and switches to the new broker.

            Options:
              --map-ports         ask the router (UPnP) to forward the link port to this machine, so that
                                  members can connect directly. This opens the port to the internet
              --force             join even though this node is a broker host with members, and stop
                                  running their broker; for a host that returns after a takeover

            Options for a new node:
              --data-dir DIR      folder for keys, databases and the data stored for peers
              --quorum N          number of copies of your data, each on a different peer, 1 to 8 (default: 3)
                                  (alias: --replicas)
              --no-owner          do not back up this machine
              --no-holder         do not store data for peers
              --recover           recover a lost machine's keys and catalog from its recovery phrase. With a
                                  code from `quloud invite NAME --replace`, the machine keeps its name
              --words-file FILE   with --recover: read the phrase from FILE, or "-" for standard input

            Examples:
              quloud join 7-river-ladder
              quloud join hub.example 7-river-ladder
              quloud join 192.168.1.20:4222 7 river ladder --quorum 1
              quloud join hub.example 8-copper-arctic --recover
            """
    ) { arguments throws(UsageError) in
        var words = try [arguments.next("CODE")] + arguments.words("CODE")
        // A code alone, or an address before it.
        let isAlone = InviteCode.isMeant(by: words.joined(separator: "-"))
        let address = isAlone ? nil : try HostAndPort.broker(words.removeFirst())
        let code: InviteCode
        do throws(JoinError) {
            code = try InviteCode(typed: words.joined(separator: "-"))
        } catch {
            throw UsageError(error.failure.message, hint: error.failure.hint ?? arguments.helpHint)
        }
        let node = InitCommand(
            dataDirectory: try arguments.setting("data-dir", for: "node.data_dir"),
            quorum: try arguments.setting("quorum", for: "owner.quorum").flatMap { Int($0) },
            owner: !arguments.flag("no-owner"), holder: !arguments.flag("no-holder"),
            mapsPorts: arguments.flag("map-ports"))
        guard node.owner || node.holder else {
            throw UsageError(
                "--no-owner and --no-holder together leave the node with no role", hint: "use only one of them"
            )
        }
        let (file, isForced) = (arguments.value("words-file"), arguments.flag("force"))
        guard arguments.flag("recover") else {
            if file != nil {
                throw UsageError("--words-file requires --recover", hint: arguments.helpHint)
            }
            return JoinCommand(address: address, code: code, node: node, isForced: isForced)
        }
        try arguments.refuseBoth("recover", "no-owner")
        let recovery = RecoverCommand(words: RecoverCommand.Words(file: file))
        return JoinCommand(address: address, code: code, node: node, recovery: recovery, isForced: isForced)
    }

    func run(_ session: Session) async throws {
        // An invitation is good once: what can be wrong here is looked at before.
        let words = try await recovery?.askForWords(session) ?? []
        let found = try session.nodeToBe(overriding: node.overrides)
        let joined = try await QuloudNode.join(
            anyOf: address, with: code, found.configuration, overriding: node.overrides, configurationFile: found.file,
            isForRecovery: recovery != nil, isForced: isForced)
        // Unlike the other options, this one also applies to an existing node.
        if node.mapsPorts { try ConfigurationEdit.set(InitCommand(mapsPorts: true).overrides, in: found.file) }
        if let recovery {
            session.output.note(
                "joined the network of \(joined.welcome.hostName); "
                    + "if the recovery fails, run `quloud recover` to continue")
            return try await recovery.run(session, words)
        }
        let made = NewNode(
            configuration: found.file, dataDirectory: found.configuration.node.dataDirectory, words: joined.words,
            host: joined.welcome.hostName)
        let steps = session.recoveryInstructions(try session.nodeToBe(overriding: []).configuration, in: found.file)
        session.output.result(
            made,
            text: session.options.quiet
                ? made.grid
                : made.text(
                    flag: session.flag(for: found.file), start: session.startCommand(for: found.file), recovery: steps))
        // A node that runs goes over to the new broker.
        try await session.reload()
        await PhraseCheck.run(joined.words, session)
    }
}
