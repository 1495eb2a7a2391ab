import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSharing
import QuloudSystem

/// `quloud vault`: parts of one's data with keys of their own, and who may have those keys.
enum VaultCommand {
    static let definition = CommandDefinition(
        name: "vault", summary: "give others ongoing or emergency access to part of your data",
        options: [
            Option("need", value: "N"), Option("end", value: "PERSON"), Option("nobody"), Option("from", value: "DAY"),
            Option("until", value: "DAY"), Option("delay", value: "TIME"), Option("transferable"),
            Option("of", value: "OWNER", isRaw: true), Option("via", value: "NODE"),
            Option("snapshot", value: "ID"), Option("to", value: "DIR", isRaw: true), Option("overwrite"),
            Option("name", value: "NAME"), Option("with", value: "COMMAND"),
        ],
        help: """
            Usage: quloud vault create NAME
                   quloud vault list
                   quloud vault trust NAME FRIEND... [--need N] [--name NAME]
                   quloud vault trust NAME --nobody
                   quloud vault entitle NAME CARD [--from DAY] [--until DAY] [--delay TIME] [--transferable]
                   quloud vault entitle NAME --end PERSON
                   quloud vault request [NAME] [--of OWNER] [--via NODE]
                   quloud vault open NAME --to DIR [--of OWNER] [--snapshot ID] [--overwrite]
                   quloud vault transfer NAME CARD
                   quloud vault index NAME
                   quloud vault ask NAME QUESTION [--with COMMAND]

            A vault is a part of your data with its own keys. Back up into it with `quloud backup --vault NAME`,
            or set vault in a [[backup]]. Peers that you choose as trustees hold its key jointly and disclose it
            to readers that you name, even if your machine is gone. No data has to be uploaded again.

            For the owner:
            create      create an empty vault; the first backup into a vault also creates it
            list        list the vaults with their trustees and readers
            trust       make these peers the trustees of an existing vault. A sole trustee can read the vault;
                        with several, any N together can, and fewer learn nothing. The current trustees stay
                        unless N of the new ones confirm and none refuses
            entitle     allow a reader to obtain the key from the trustees. CARD is a file with the reader's
                        contact card, from `quloud contact`. `quloud requests` shows who has asked for the key
            index       index the vault's text files for searching on this machine. The index holds the text
                        unencrypted in the data directory, readable only by the node's user, and is never
                        backed up
            ask         search the index for passages that match the words of QUESTION

            For a reader:
            request     request the key, and show when it will be available; without NAME, list the vaults
                        that you are entitled to
            open        download the vault's newest files into DIR, under their full original paths
            transfer    pass your access on to another person, if the owner has allowed that

            Options:
              --need N            trust: number of trustees needed for the key (default: more than half)
              --name NAME         trust: your name as readers see it (default: this machine's name)
              --nobody            trust: remove all trustees
              --from DAY          entitle: first day of access (default: now)
              --until DAY         entitle: last day of access, such as 2027-12-31 (default: no end)
              --delay TIME        entitle: how long you have to veto a request, such as 14d. Together with the
                                  wait for --from, at most half of [owner] lease. [[notify]] reports requests
              --transferable      entitle: allow the reader to transfer the access
              --end PERSON        entitle: end a reader's access. Future backups use new keys; the reader keeps
                                  anything already read
              --of OWNER          request, open, transfer: the vault's owner. Give a name or, more securely, a
                                  file with the owner's contact card
              --via NODE          request, open: ask only this trustee
              --snapshot ID       open: download this snapshot instead of the newest
              --to DIR            open: folder to download into; created if it does not exist
              --overwrite         open: replace existing files that differ (default: refuse)
              --with COMMAND      ask: pipe the question and passages to a shell command, such as a local
                                  language model. It has no network access, not even to localhost, but can
                                  still use Unix sockets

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
        try arguments.requireHomes(of: action)
        switch action {
        case "create": return CreateVaultCommand(name: try arguments.next("NAME"))
        case "list": return VaultListCommand()
        case "trust": return try trust(&arguments)
        case "entitle": return try entitle(&arguments)
        case "request":
            return VaultRequestCommand(
                name: try arguments.nextIfAny("NAME") ?? "", owner: arguments.values("of").first,
                trustee: arguments.value("via"))
        case "transfer":
            return VaultRequestCommand(
                name: try arguments.next("NAME"), owner: arguments.values("of").first,
                successor: try arguments.nextPath("CARD"))
        case "open":
            return OpenVaultCommand(
                name: try arguments.next("NAME"), owner: arguments.values("of").first,
                trustee: arguments.value("via"), snapshot: arguments.value("snapshot"),
                target: try arguments.required("to", called: "DIR"), overwrite: arguments.flag("overwrite"))
        case "index": return IndexVaultCommand(name: try arguments.next("NAME"))
        case "ask":
            let name = try arguments.next("NAME")
            var words = [try arguments.next("QUESTION")]
            while let word = try arguments.nextIfAny("QUESTION") { words.append(word) }
            return AskVaultCommand(name: name, question: words.joined(separator: " "), program: arguments.value("with"))
        default: throw UsageError("vault: unknown action \"\(action)\"", hint: arguments.helpHint)
        }
    }

    private static func trust(_ arguments: inout Arguments) throws(UsageError) -> any Command {
        let (name, total) = (try arguments.next("NAME"), 15)
        var friends: [String] = []
        while let friend = try arguments.nextIfAny("FRIEND") { friends.append(friend) }
        guard friends.isEmpty == arguments.flag("nobody") else {
            throw UsageError(
                "vault trust needs either a list of trustees or --nobody",
                hint: "for example, run `quloud vault trust \(name) anna ben carl --need 2`")
        }
        let needed = try arguments.number("need", in: 1...total)
        guard friends.count <= total else {
            throw UsageError("a vault can have at most \(total) trustees", hint: "name fewer peers")
        }
        if let needed, needed > friends.count {
            throw UsageError(
                "--need \(needed) exceeds the number of trustees named (\(friends.count))", hint: arguments.helpHint)
        }
        return TrustVaultCommand(name: name, friends: friends, needed: needed, owner: arguments.value("name"))
    }

    private static func entitle(_ arguments: inout Arguments) throws(UsageError) -> any Command {
        let name = try arguments.next("NAME")
        if let person = arguments.value("end") {
            try arguments.refuse(["from", "until", "delay", "transferable"], with: "entitle --end")
            return EndEntitlementCommand(name: name, person: person)
        }
        var command = EntitleCommand(name: name, card: try arguments.nextPath("CARD"))
        command.from = try arguments.moment("from", .future)?.lowerBound
        command.until = try arguments.moment("until", .future)?.upperBound
        command.isTransferable = arguments.flag("transferable")
        if let delay = try arguments.duration("delay", in: .zero ... .days(3660)) { command.delay = delay }
        return command
    }
}

extension Arguments {
    private static let homes = [
        "need": ["trust"], "name": ["trust"], "nobody": ["trust"], "end": ["entitle"], "from": ["entitle"],
        "until": ["entitle"], "delay": ["entitle"], "transferable": ["entitle"], "of": ["request", "open", "transfer"],
        "via": ["request", "open"], "snapshot": ["open"], "to": ["open"], "overwrite": ["open"],
        "with": ["ask"],
    ]

    /// Complains about options that other actions take.
    fileprivate func requireHomes(of action: String) throws(UsageError) {
        for (option, homes) in Self.homes.sorted(by: { $0.key < $1.key }) where flag(option) && !homes.contains(action)
        {
            let commands = homes.map { "`quloud vault \($0)`" }.joined(separator: ", ")
            throw UsageError("--\(option) applies only to \(commands)", hint: helpHint)
        }
    }
}

struct CreateVaultCommand: Command {
    var name: String

    func run(_ session: Session) async throws {
        let report = try await session.perform(CreateVaultRequest(name))
        session.output.result(
            report, text: "vault \(name) is ready; back up into it with `quloud backup --vault \(name) FOLDER`")
    }
}

/// `quloud vault list`.
struct VaultListCommand: Command {
    func run(_ session: Session) async throws {
        let vaults = try await session.perform(VaultsRequest())
        guard !vaults.isEmpty else { return session.output.note("no vaults yet; the first backup creates one") }
        session.output.list(vaults, text: vaults.text(.current))
    }
}

struct TrustVaultCommand: Command {
    var name: String
    /// None: nobody from now on.
    var friends: [String]
    var needed: Int?
    var owner: String?

    func run(_ session: Session) async throws {
        let report = try await session.perform(
            TrustVaultRequest(name, trustees: friends, needed: needed, owner: owner))
        try session.conclude(report, text: report.text(.current), report.trustShortfall)
    }
}

struct EntitleCommand: Command {
    var name: String
    var card: RawText
    var from: Timestamp?
    var until: Timestamp?
    var delay: Duration = .zero
    var isTransferable = false

    func run(_ session: Session) async throws {
        let report = try await session.perform(
            EntitleRequest(
                try session.text(in: card), to: name, from: from?.milliseconds, until: until?.milliseconds,
                delay: delay, isTransferable: isTransferable))
        try session.conclude(report, text: report.text(.current), report.shortfall)
    }
}

struct EndEntitlementCommand: Command {
    var name: String
    var person: String

    func run(_ session: Session) async throws {
        let report = try await session.perform(EndEntitlementRequest(person, to: name))
        try session.conclude(report, text: report.text(.current), report.shortfall)
    }
}

/// `quloud vault request` and `quloud vault transfer`.
struct VaultRequestCommand: Command {
    /// Empty: shows what there is.
    var name: String
    /// A file with a card, or a name.
    var owner: RawText?
    var trustee: String?
    /// A file with the card of who is to have the right.
    var successor: RawText?

    func run(_ session: Session) async throws {
        let offers = try await session.perform(
            AskForVaultRequest(
                name, of: owner.map { session.card($0) }, via: trustee,
                successor: try successor.map { try session.text(in: $0) }))
        guard !offers.isEmpty || session.options.json else {
            return session.output.note("none of the peers that responded holds a vault key for you")
        }
        if session.options.json {
            for offer in offers { session.output.result(offer, text: "") }
        } else if successor != nil {
            session.output.text(
                "transfer requested; it takes effect when the owner's node next contacts the trustees, "
                    + "within ten minutes if that node is running\n")
        } else {
            session.output.text(offers.map { $0.text(.current) + "\n" }.joined())
        }
    }
}

struct OpenVaultCommand: Command {
    var name: String
    var owner: RawText?
    var trustee: String?
    var snapshot: String?
    var target: RawText
    var overwrite = false

    func run(_ session: Session) async throws {
        let report = try await session.performWithRightsOfRoot(
            OpenVaultRequest(
                name, of: owner.map { session.card($0) }, via: trustee, snapshot: snapshot,
                target: session.absolute(target), overwrite: overwrite))
        guard let restore = report.restore else { throw report.offer.shortfall(.current) }
        try session.conclude(report, text: report.text(.current), restore.shortfall)
    }
}

extension Session {
    /// The text of a file with somebody's card, or what was typed.
    fileprivate func card(_ owner: RawText) -> String { (try? text(in: owner)) ?? owner.text }
}

/// `quloud requests`: who asks trustees for keys to this owner's vaults.
struct RequestsCommand: Command {
    static let definition = CommandDefinition(
        name: "requests", summary: "list or veto requests for your vault keys",
        options: [],
        help: """
            Usage: quloud requests
                   quloud requests veto ID

            Lists the readers who have asked your trustees for a vault key, and when each will get it. Until
            then, `quloud requests veto` makes the trustees discard the request. The reader can ask again, which
            restarts the delay; to end the access for good, run `quloud vault entitle VAULT --end PERSON`.
            Exits with status 3 if a trustee did not respond, or if the key was disclosed before the veto.

            Examples:
              quloud requests
              quloud requests veto 4f3a
            """
    ) { arguments throws(UsageError) in
        guard let action = try arguments.nextIfAny("ACTION") else { return RequestsCommand() }
        guard action == "veto" else {
            throw UsageError("requests: unknown action \"\(action)\"", hint: arguments.helpHint)
        }
        return VetoCommand(request: try arguments.next("ID"))
    }

    func run(_ session: Session) async throws {
        let requests = try await session.perform(KeyRequestsRequest())
        let gap = Failure(silentTrustees: try await session.perform(SilentTrusteesRequest(asks: false)))
        if requests.isEmpty, !session.options.json {
            session.output.note(gap == nil ? "no key requests" : "no known key requests")
        } else {
            session.output.list(requests, text: requests.text(.current))
        }
        try session.conclude(gap)
    }
}

struct VetoCommand: Command {
    var request: String

    func run(_ session: Session) async throws {
        let report = try await session.perform(VetoRequest(request))
        try session.conclude(report, text: report.vetoText(.current), report.vetoShortfall)
    }
}

/// `quloud releases`: who got which key.
struct ReleasesCommand: Command {
    static let definition = CommandDefinition(
        name: "releases", summary: "list disclosures of your vault keys", options: [],
        help: """
            Usage: quloud releases

            Queries your trustees, then lists from the custody log each time a trustee disclosed its part of a
            vault key to a reader. A dishonest trustee can omit disclosures. Exits with status 3 if a trustee
            could not be reached, because the list may then be incomplete.

            Examples:
              quloud releases
              quloud releases --json
            """
    ) { _ throws(UsageError) in ReleasesCommand() }

    func run(_ session: Session) async throws {
        let gap = try await askTrustees(session)
        let releases = try await session.perform(KeyReleasesRequest())
        if releases.isEmpty, !session.options.json {
            session.output.note(gap == nil ? "no keys have been disclosed" : "no known key disclosures")
        } else {
            session.output.list(releases, text: releases.text(.current))
        }
        try session.conclude(gap)
    }

    /// Returns why the custody log may lack releases. What it has is listed even without a broker.
    private func askTrustees(_ session: Session) async throws -> Failure? {
        do {
            return Failure(silentTrustees: try await session.perform(SilentTrusteesRequest(asks: true)))
        } catch let failure as Failure where failure.kind != .interrupted {
            return Failure(
                .partly, "the list may be incomplete because the trustees could not be queried: \(failure.message)",
                hint: failure.hint)
        }
    }
}
