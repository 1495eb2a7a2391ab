import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSharing
import QuloudSystem

/// `quloud vault`: parts of one's data with keys of their own, and who may have those keys.
enum VaultCommand {
    static let definition = CommandDefinition(
        name: "vault", summary: "let others read a part of your data from now on, also after you",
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

            A vault is a part of your data with keys of its own: "quloud backup --vault NAME" fills it,
            or vault in a [[backup]]. Friends' nodes can hold its key together, and give it to people
            whom you name, also when you cannot. Nobody has to upload anything again for that.

            For the owner:
            create      makes the keys of a vault
            list        shows vaults, who holds their keys, and who may have them
            trust       has these friends' nodes hold the key. One node alone can read the vault; of
                        several, N together can, and fewer see nothing. The current trustees stay
                        unless N of the new ones confirm and none refuses
            entitle     lets a person have the key. CARD is a file with the line that "quloud contact"
                        prints there. "quloud requests" shows who asks

            index       makes the texts of the vault searchable on this machine. The index holds them in
                        the clear, in the node's data directory, readable by you alone; no backup has it
            ask         shows what the vault says of a question

            For the other person:
            request     asks for the key, and tells when it is there; without NAME shows what there is
            open        brings the newest state of all that is in the vault into DIR, with the
                        folders that it lay in
            transfer    hands the right on to somebody else, if the owner allowed that

            Options:
              --need N            how many of the friends it takes (default: more than half)
              --name NAME         what you are called to readers (default: the name of this machine)
              --nobody            nobody holds the key any more
              --from DAY          when the right begins (default: now)
              --until DAY         when it ends, for example 2027-12-31 (default: never)
              --delay TIME        how long you can say no once somebody has asked, for example 14d:
                                  at most half of [owner] lease. [[notify]] tells you
              --transferable      the person may hand the right on
              --end PERSON        ends the right: what is backed up from now on has new keys. What the
                                  person has read stays with the person
              --of OWNER          whose vault: a name, or, to be sure, a file with the contact card
              --via NODE          ask this node only
              --snapshot ID       an older state, not the newest
              --to DIR            the folder for the files; made if it is not there
              --overwrite         replace files that are there and differ (default: refuse)
              --with COMMAND      ask: gives question and passages to a program of yours, for example a
                                  language model on this machine. It runs without any network

            Examples:
              quloud vault trust papers anna ben carl --need 2
              quloud vault entitle papers mia.card --delay 14d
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
        default: throw UsageError("vault does not know \"\(action)\"", hint: arguments.helpHint)
        }
    }

    private static func trust(_ arguments: inout Arguments) throws(UsageError) -> any Command {
        let (name, total) = (try arguments.next("NAME"), 15)
        var friends: [String] = []
        while let friend = try arguments.nextIfAny("FRIEND") { friends.append(friend) }
        guard friends.isEmpty == arguments.flag("nobody") else {
            throw UsageError(
                "vault trust wants friends, or --nobody", hint: "quloud vault trust \(name) anna ben carl --need 2")
        }
        let needed = try arguments.number("need", in: 1...total)
        guard friends.count <= total, (needed ?? 0) <= max(friends.count, 0) else {
            throw UsageError(
                "--need is more than there are friends, or there are more than \(total)", hint: arguments.helpHint)
        }
        return TrustVaultCommand(name: name, friends: friends, needed: needed, owner: arguments.value("name"))
    }

    private static func entitle(_ arguments: inout Arguments) throws(UsageError) -> any Command {
        let name = try arguments.next("NAME")
        if let person = arguments.value("end") { return EndEntitlementCommand(name: name, person: person) }
        var command = EntitleCommand(name: name, card: try arguments.nextPath("CARD"))
        command.from = try arguments.day("from")?.lowerBound
        command.until = try arguments.day("until")?.upperBound
        command.isTransferable = arguments.flag("transferable")
        if let text = arguments.value("delay") {
            guard let delay = DurationText.parse(text), delay <= .seconds(3660 * 86_400) else {
                throw UsageError("--delay: \"\(text)\" is not a duration of up to 3660d", hint: "write for example 14d")
            }
            command.delay = delay
        }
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
            throw UsageError("--\(option) belongs to vault \(homes.joined(separator: ", "))", hint: helpHint)
        }
    }

    fileprivate func day(_ option: String) throws(UsageError) -> Range<Timestamp>? {
        guard let text = value(option) else { return nil }
        guard let day = WallTime.span(text) else {
            throw UsageError("--\(option): \"\(text)\" is no date", hint: "write for example 2027-12-31")
        }
        return day
    }
}

struct CreateVaultCommand: Command {
    var name: String

    func run(_ session: Session) async throws {
        let report = try await session.perform(CreateVaultRequest(name))
        session.output.result(
            report, text: "vault \(name) has keys; to fill it: quloud backup --vault \(name) FOLDER")
    }
}

/// `quloud vault list`.
struct VaultListCommand: Command {
    func run(_ session: Session) async throws {
        let vaults = try await session.perform(VaultsRequest())
        guard !vaults.isEmpty else { return session.output.note("there is no vault yet: the first backup makes one") }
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
            return session.output.note("no node that answered has a key to a vault for you")
        }
        if session.options.json {
            for offer in offers { session.output.result(offer, text: "") }
        } else if successor != nil {
            session.output.text(
                "the owner's node hands the right on when it next comes by, in ten minutes if it runs\n")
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
        name: "requests", summary: "see who asks for the key to a vault of yours, or say no",
        options: [],
        help: """
            Usage: quloud requests
                   quloud requests veto ID

            Lists who came to your trustees for a key, and when it is given. Until then you can say no:
            "veto" has the trustees forget that it was asked for. The person may ask again, and waits as
            long again; to end the right altogether: quloud vault entitle VAULT --end PERSON.
            Exit status 3: a trustee did not answer, or the key was given before the veto.

            Examples:
              quloud requests
              quloud requests veto 4f3a
            """
    ) { arguments throws(UsageError) in
        guard let action = try arguments.nextIfAny("ACTION") else { return RequestsCommand() }
        guard action == "veto" else {
            throw UsageError("requests does not know \"\(action)\"", hint: arguments.helpHint)
        }
        return VetoCommand(request: try arguments.next("ID"))
    }

    func run(_ session: Session) async throws {
        let requests = try await session.perform(KeyRequestsRequest())
        let gap = Failure(silentTrustees: try await session.perform(SilentTrusteesRequest(asks: false)))
        if requests.isEmpty, !session.options.json {
            session.output.note(gap == nil ? "nobody asks for a key" : "no request is known")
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
        name: "releases", summary: "list who got the key to a vault of yours", options: [],
        help: """
            Usage: quloud releases

            Asks the trustees, then lists each time that one gave its part of a key, as the custody log
            has it. A trustee that lies may leave some out. Exit status 3: a trustee could not be asked,
            so the list may be incomplete.

            Examples:
              quloud releases
              quloud releases --json
            """
    ) { _ throws(UsageError) in ReleasesCommand() }

    func run(_ session: Session) async throws {
        let gap = try await askTrustees(session)
        let releases = try await session.perform(KeyReleasesRequest())
        if releases.isEmpty, !session.options.json {
            session.output.note(gap == nil ? "nobody got a key" : "no release is known")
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
                .partly, "the list may be incomplete: the trustees could not be asked: \(failure.message)",
                hint: failure.hint)
        }
    }
}
