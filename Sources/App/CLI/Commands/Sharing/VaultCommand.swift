import QuloudCore
import QuloudPresentation
import QuloudServices
import QuloudSharing

/// `quloud vault`: parts of one's data with keys of their own, and who may have those keys.
enum VaultCommand {
    private static let homes = [
        "need": ["trust"], "name": ["trust", "entitle"], "nobody": ["trust"], "end": ["entitle"], "from": ["entitle"],
        "until": ["entitle"], "delay": ["entitle"], "transferable": ["entitle"],
        "of": ["request", "open", "transfer", "index", "ask", "history"],
        "via": ["request", "open"], "snapshot": ["open"], "to": ["open"], "overwrite": ["open"],
        "with": ["ask"], "continue": ["ask"], "no-answer": ["ask"], "clear": ["history"], "jobs-only": ["entitle"],
        "passphrase": ["entitle", "request", "open"], "passphrase-file": ["entitle", "request", "open"],
    ]

    static let definition = CommandDefinition(
        name: "vault", summary: "give others ongoing or emergency access to part of your data",
        options: [
            Option("need", value: "N"), Option("end", value: "PERSON"), Option("nobody"), Option("from", value: "DAY"),
            Option("until", value: "DAY"), Option("delay", value: "TIME"), Option("transferable"),
            Option("of", value: "OWNER", isRaw: true), Option("via", value: "NODE"),
            Option("snapshot", value: "ID"), Option("to", value: "DIR", isRaw: true), Option("overwrite"),
            Option("name", value: "NAME"), Option("with", value: "COMMAND"), Option("jobs-only"), Option("passphrase"),
            Option("passphrase-file", value: "FILE"), Option("continue"), Option("no-answer"), Option("clear"),
        ],
        help: """
            Usage: quloud vault create NAME
                   quloud vault list
                   quloud vault trust NAME MEMBER... [--need N] [--name NAME]
                   quloud vault trust NAME --nobody
                   quloud vault entitle NAME CARD [--from DAY] [--until DAY] [--delay TIME] [--transferable]
                   quloud vault entitle NAME CARD --jobs-only [--from DAY] [--until DAY] [--delay TIME]
                   quloud vault entitle NAME --passphrase [--name NAME] [--until DAY] [--delay TIME]
                   quloud vault entitle NAME --end PERSON
                   quloud vault request [NAME] [--of OWNER] [--via NODE] [--passphrase]
                   quloud vault open NAME --to DIR [--of OWNER] [--snapshot ID] [--overwrite] [--passphrase]
                   quloud vault transfer NAME CARD
                   quloud vault index NAME [--of OWNER]
                   quloud vault ask NAME QUESTION [--of OWNER] [--continue] [--no-answer] [--with COMMAND]
                   quloud vault history NAME [--of OWNER] [--clear]

            A vault is a part of your data with its own keys. Back up into it with `quloud backup --vault NAME`,
            or set vault in a [[backup]]. Members that you choose as trustees hold its key jointly and disclose
            it to readers that you name, even if your machine is gone. No data has to be uploaded again.

            For the owner:
            create      create an empty vault; the first backup into a vault also creates it
            list        list the vaults with their trustees and readers
            trust       make these members the trustees of an existing vault. A sole trustee can read the vault;
                        with several, any N together can, and fewer learn nothing. The current trustees stay
                        unless N of the new ones confirm and none refuses
            entitle     allow a reader to obtain the key from the trustees. CARD is a file with the reader's
                        contact card, from `quloud contact`. `quloud requests` shows who has asked for the key

            For a reader:
            request     request the key, and show when it will be available; without NAME, list the vaults
                        that you are entitled to
            open        download the vault's newest files into DIR, under their full original paths
            transfer    pass your access on to another person, if the owner has allowed that

            For both:
            index       index the vault's documents and mail for searching on this machine. The index holds
                        the text unencrypted in the data directory, readable only by the node's user, and is
                        never backed up. The running node keeps the index of your own vault up to date
            ask         search the index, by keyword and, with an embedding model, by meaning. With a language
                        model, print an answer and its sources. See [search] in the configuration
            history     show the questions that were asked on this machine

            Options:
              --need N            trust: number of trustees needed for the key (default: more than half)
              --name NAME         trust: your name as readers see it (default: this machine's name).
                                  entitle --passphrase: a name for the entitlement (default: "passphrase")
              --nobody            trust: remove all trustees
              --from DAY          entitle: first day of access (default: now)
              --until DAY         entitle: last day of access, such as 2027-12-31 (default: no end)
              --delay TIME        entitle: how long you have to veto a request, such as 14d. Together with the
                                  wait for --from, at most half of [owner] lease. [[notify]] reports requests
              --transferable      entitle: allow the reader to transfer the access
              --jobs-only         entitle: allow questions with `quloud job run`, but never give the key
              --passphrase        entitle: anyone with the passphrase can get the key, on any member's node.
                                  request, open: use that passphrase instead of this node's card
              --passphrase-file FILE
                                  the same, but read the passphrase from FILE instead of prompting
              --end PERSON        entitle: end a reader's access. Future backups use new keys; the reader keeps
                                  anything already read
              --of OWNER          the owner of somebody else's vault. Give a name or, more securely, a file with
                                  the owner's contact card
              --via NODE          request, open: ask only this trustee
              --snapshot ID       open: download this snapshot instead of the newest
              --to DIR            open: folder to download into; created if it does not exist
              --overwrite         open: replace existing files that differ (default: refuse)
              --continue          ask: follow up on the last question
              --no-answer         ask: print the passages, and do not run the language model
              --with COMMAND      ask: pipe the question and passages to a shell command instead. It cannot open
                                  any socket, so use [search] endpoint for a model server such as Ollama
              --clear             history: delete the questions

            Examples:
              quloud backup ~/papers --vault papers
              quloud vault trust papers anna ben carl --need 2
              quloud vault entitle papers mia.card --delay 14d
              # on Mia's node; the second command works once the 14 days have passed
              quloud vault request papers
              quloud vault open papers --to ~/papers
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("ACTION")
        try arguments.require(homes, for: action, separator: ", ")
        switch action {
        case "create":
            let name = try arguments.next("NAME")
            let next = "back up into it with `quloud backup --vault \(Wording.argument(name)) FOLDER`"
            return OperationCommand(CreateVaultRequest(name), result: { _ in "vault \(name) is ready; \(next)" })
        case "list": return list
        case "trust": return try trust(&arguments)
        case "entitle": return try entitle(&arguments)
        case "request":
            return VaultRequestCommand(
                name: try arguments.nextIfAny("NAME") ?? "", owner: arguments.values("of").first,
                trustee: arguments.value("via"), passphrase: arguments.passphrase)
        case "transfer":
            return VaultRequestCommand(
                name: try arguments.next("NAME"), owner: arguments.values("of").first,
                successor: try arguments.nextPath("CARD"))
        case "open":
            return OpenVaultCommand(
                name: try arguments.next("NAME"), owner: arguments.values("of").first,
                trustee: arguments.value("via"), snapshot: arguments.value("snapshot"),
                target: try arguments.required("to", called: "DIR"), overwrite: arguments.flag("overwrite"),
                passphrase: arguments.passphrase)
        default:
            for one in CommandExtensions.all {
                if let command = try one.vaultAction(action, &arguments) { return command }
            }
            throw arguments.unknown(action: action)
        }
    }

    /// `quloud key list` is the same.
    static let list: any Command = OperationCommand(
        VaultsRequest(), list: { $0.text(.current) }, orNote: "no vaults yet; the first backup creates one")

    private static func trust(_ arguments: inout Arguments) throws(UsageError) -> any Command {
        let (name, total) = (try arguments.next("NAME"), 15)
        let friends = try arguments.words("MEMBER")
        guard friends.isEmpty == arguments.flag("nobody") else {
            throw UsageError(
                "vault trust needs either a list of trustees or --nobody",
                hint: "for example, run `quloud vault trust \(Wording.argument(name)) anna ben carl --need 2`")
        }
        let needed = try arguments.number("need", in: 1...total)
        guard friends.count <= total else {
            throw UsageError("a vault can have at most \(total) trustees", hint: "name fewer members")
        }
        if let needed, needed > friends.count {
            throw UsageError(
                "--need \(needed) exceeds the number of trustees named (\(friends.count))", hint: arguments.helpHint)
        }
        let request = TrustVaultRequest(name, trustees: friends, needed: needed, owner: arguments.value("name"))
        return OperationCommand(request, outcome: { $0.text(.current) }, shortfall: { $0.trustShortfall })
    }

    private static func entitle(_ arguments: inout Arguments) throws(UsageError) -> any Command {
        let name = try arguments.next("NAME")
        if let person = arguments.value("end") {
            try arguments.refuse(
                ["from", "until", "delay", "transferable", "jobs-only", "passphrase", "passphrase-file", "name"],
                with: "entitle --end")
            let request = EndEntitlementRequest(person, to: name)
            return OperationCommand(request, outcome: { $0.text(.current) }, shortfall: { $0.shortfall })
        }
        if arguments.flag("jobs-only") { try arguments.refuse(["transferable"], with: "entitle --jobs-only") }
        let passphrase = arguments.passphrase
        try arguments.refuse(
            passphrase == nil ? ["name"] : ["transferable", "jobs-only"],
            with: passphrase == nil ? "entitle CARD" : "entitle --passphrase")
        var command = EntitleCommand(name: name, card: passphrase == nil ? try arguments.nextPath("CARD") : nil)
        (command.passphrase, command.person, command.isJobsOnly) = (
            passphrase, arguments.value("name"), arguments.flag("jobs-only")
        )
        command.from = try arguments.moment("from", .future)?.lowerBound
        command.until = try arguments.moment("until", .future)?.upperBound
        command.isTransferable = arguments.flag("transferable")
        if let delay = try arguments.duration("delay", in: .zero ... .days(3660)) { command.delay = delay }
        return command
    }
}

extension Arguments {
    fileprivate var passphrase: VaultPassphrase? {
        flag("passphrase") || flag("passphrase-file") ? VaultPassphrase(file: values("passphrase-file").first) : nil
    }
}
