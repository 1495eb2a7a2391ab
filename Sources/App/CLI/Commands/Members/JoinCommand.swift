import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud join`: takes an invitation up.
struct JoinCommand: Command {
    var ticket: JoinTicket
    /// How the new node is to be; none with one that is there already.
    var node = InitCommand()
    /// Brings an owner back on the way.
    var recovery: RecoverCommand?
    var isForced = false

    static let definition = CommandDefinition(
        name: "join", summary: "join a network with an invite code or a link",
        options: [
            Option("data-dir", value: "DIR"), Option("replicas", value: "N", alias: "quorum"), Option("no-owner"),
            Option("no-holder"), Option("map-ports"), Option("force"),
            Option("recover"), Option("pseudonymous"), Option("strangers"), Option("words-file", value: "FILE"),
        ],
        help: """
            Usage: quloud join [ADDRESS] CODE [options]
                   quloud join LINK [--pseudonymous] [options]

            Joins a network, using the address and code that `quloud invite` printed on the broker host. A
            short invite code needs no address if both machines are on the same LAN and run Avahi. If this
            machine has no node yet, creates one as `quloud init` does and shows its 24-word recovery phrase.
            An existing node keeps its keys and switches to the new broker.

            With the LINK of an open network, the node joins as a stranger, after a proof of work that may take
            a minute. Its backups then go to strangers, and it stores nothing until `quloud strangers offer`.

            Options:
              --replicas N        number of replicas of your data, each on a different holder, 1 to 8
                                  (default: 3)
              --map-ports         ask the router (UPnP) to forward the link port to this machine, so that
                                  members can connect directly. This opens the port to the internet
              --force             join even though this node is a broker host with members, and stop
                                  running their broker; for a host that returns after a takeover

            Options for a new node:
              --data-dir DIR      folder for keys, databases and the data stored for members
              --no-owner          do not back up this machine
              --no-holder         do not store data for members
              --pseudonymous      with a LINK: only back up, and refuse all that could tie this node to a name
              --recover           recover a lost machine's keys and catalog from its recovery phrase. With a
                                  code from `quloud invite NAME --replace`, the machine keeps its name
              --words-file FILE   with --recover: read the phrase from FILE, or "-" for standard input
              --strangers         with --recover: also ask the strangers of an open network

            Examples:
              quloud join 7-river-ladder
              quloud join hub.example 7-river-ladder
              quloud join 192.168.1.20:4222 7 river ladder --replicas 1
              quloud join hub.example 8-copper-arctic --recover
            """
    ) { arguments throws(UsageError) in
        let ticket = try ticket(&arguments)
        let node = InitCommand(
            dataDirectory: try arguments.setting("data-dir", for: "node.data_dir"),
            quorum: try arguments.setting("replicas", for: "owner.quorum").flatMap { Int($0) },
            owner: !arguments.flag("no-owner"), holder: !arguments.flag("no-holder"),
            mapsPorts: arguments.flag("map-ports"))
        guard node.owner || node.holder else {
            throw UsageError(
                "--no-owner and --no-holder together leave the node with no role", hint: "use only one of them"
            )
        }
        let (file, isForced) = (arguments.value("words-file"), arguments.flag("force"))
        guard arguments.flag("recover") else {
            for option in ["words-file", "strangers"] where arguments.flag(option) {
                throw UsageError("--\(option) requires --recover", hint: arguments.helpHint)
            }
            return JoinCommand(ticket: ticket, node: node, isForced: isForced)
        }
        try arguments.refuseBoth("recover", "no-owner")
        let recovery = RecoverCommand(
            words: RecoverCommand.Words(file: file), withStrangers: arguments.flag("strangers"))
        return JoinCommand(ticket: ticket, node: node, recovery: recovery, isForced: isForced)
    }

    private static func ticket(_ arguments: inout Arguments) throws(UsageError) -> JoinTicket {
        var words = try [arguments.next("CODE")] + arguments.words("CODE")
        if OpenLink.isMeant(by: words[0]) || words.count == 1 && words[0].contains("/") {
            try arguments.refuse(["map-ports", "strangers"], with: "a link")
            try arguments.refuseBoth("pseudonymous", "no-owner")
            do throws(Failure) {
                return try JoinTicket(link: words.joined(), isPseudonymous: arguments.flag("pseudonymous"))
            } catch { throw UsageError(error.message, hint: error.hint ?? arguments.helpHint) }
        }
        try arguments.refuse(["pseudonymous"], with: "an invite code")
        // A code alone, or an address before it.
        let isAlone = InviteCode.isMeant(by: words.joined(separator: "-"))
        let address = isAlone ? nil : try HostAndPort.broker(words.removeFirst())
        let code: InviteCode
        do throws(JoinError) {
            code = try InviteCode(typed: words.joined(separator: "-"))
        } catch {
            throw UsageError(error.failure.message, hint: error.failure.hint ?? arguments.helpHint)
        }
        return .invitation(address: address, code)
    }

    func run(_ session: Session) async throws {
        // An invitation is good once: what can be wrong here is looked at before.
        let words = try await recovery?.askForWords(session) ?? []
        let found = try session.nodeToBe(overriding: node.overrides)
        if case .link = ticket { session.output.note("joining as a stranger; the proof of work may take a minute") }
        let undo = recovery == nil ? nil : try JoinUndo(found.configuration, configurationFile: found.file)
        let joined = try await QuloudNode.join(
            with: ticket, found.configuration, overriding: node.overrides, configurationFile: found.file,
            recovering: recovery.map { _ in words }, isForced: isForced)
        // Unlike the other options, these also apply to an existing node.
        let lasting = InitCommand(quorum: node.quorum, mapsPorts: node.mapsPorts).overrides
        if !lasting.isEmpty { try ConfigurationEdit.set(lasting, in: found.file) }
        if let recovery {
            session.output.note(
                "joined the network of \(joined.hostName); "
                    + "if the recovery fails, run `quloud recover` to continue")
            do { return try await recovery.run(session, words) } catch let failure as Failure {
                let isRefused = PseudonymRefusal.allCases.contains { $0.failure == failure }
                if isRefused { await takeBack(joined, with: undo, session) }
                throw failure
            }
        }
        let made = NewNode(
            configuration: found.file, dataDirectory: found.configuration.node.dataDirectory, words: joined.words,
            host: joined.hostName)
        let steps = session.recoveryInstructions(try session.nodeToBe(overriding: []).configuration, in: found.file)
        session.output.result(
            made,
            text: session.options.quiet
                ? made.grid
                : made.text(
                    flag: session.flag(for: found.file), start: session.startCommand(for: found.file), recovery: steps))
        if case .link(_, _, false) = ticket, !found.configuration.strangers.isPseudonymous,
            found.configuration.strangers.capacity == 0
        {
            session.output.note(
                "this node stores nothing for others until you run `quloud strangers offer SIZE`"
            )
        }
        if case .invitation = ticket, found.configuration.holder.enabled, found.configuration.holder.grant == 0 {
            session.output.note(
                "any member may fill the \(HumanText.bytes(found.configuration.holder.capacity)) that this node offers; "
                    + "`quloud config set holder.quota SIZE` gives each a quota")
        }
        // A node that runs goes over to the new broker.
        try await session.reload()
        await PhraseCheck.run(joined.words, session)
    }

    private func takeBack(_ joined: Joined, with undo: JoinUndo?, _ session: Session) async {
        guard let undo else {
            return session.output.warning("this node stays in that network until you run `quloud leave`")
        }
        do {
            let warning = try await undo.run(joined, try session.nodeToBe(overriding: []).configuration)
            if let warning { session.output.warning(warning) }
            session.output.note("removed the new node again")
        } catch {
            session.output.warning("cannot remove the new node again: \(Failure(explaining: error).message)")
        }
    }
}
