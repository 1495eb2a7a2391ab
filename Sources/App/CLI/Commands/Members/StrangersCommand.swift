import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud strangers`: changes this node's part in an open network, and shows it.
struct StrangersCommand: Command {
    enum Action: Sendable, Equatable {
        case show
        case door(Configuration.Strangers.Door, replacesLink: Bool)
        case offer(isNow: Bool)
        case store(Bool)
        case expel(String)
        case readmit(String)
    }

    var action = Action.show
    /// As typed, by the name of a key in `[strangers]`.
    var values: [String: String] = [:]
    var isForced = false

    private static let keys = [
        "max": "max", "rate": "rate", "rate-each": "rate_each", "each": "grant", "folder": "blob_dir",
    ]

    static let definition = CommandDefinition(
        name: "strangers", summary: "open the network to anybody, offer strangers space, or store with them",
        options: [
            Option("max", value: "N"), Option("rate", value: "RATE"), Option("rate-each", value: "RATE"),
            Option("new-link"),
            Option("each", value: "SIZE"), Option("folder", value: "DIR"), Option("now"), Option("force"),
        ],
        help: """
            Usage: quloud strangers
                   quloud strangers open [--max N] [--rate RATE] [--rate-each RATE] [--new-link]
                   quloud strangers close
                   quloud strangers off [--force]
                   quloud strangers expel ID [--force]
                   quloud strangers readmit ID
                   quloud strangers offer SIZE [--each SIZE] [--folder DIR] [--now]
                   quloud strangers store on|off [--force]

            Strangers join an open network with its link instead of an invitation. They learn no name, and no
            address but the host's, and get space only where it is offered. Without an action, shows this
            node's part.

            open        on the broker host: let anybody join, and print the link. The first time, this
                        restarts the broker
            close       on the broker host: accept nobody new. Those who have joined stay, and can recover
            off         on the broker host: lock all strangers out. Their data stays
            expel       on the broker host: lock one stranger out
            readmit     on the broker host: undo that. The stranger returns even if the network is closed
            offer       give all strangers together this much space. With 0, they get 14 days to move their
                        data, and it is then deleted
            store       on a member: whether replicas for which there are too few members go to strangers.
                        Several strangers may be one person

            Options:
              --max N             how many strangers may join (default: 32)
              --rate RATE         limit all traffic with strangers (default: 8 Mbit/s each way)
              --rate-each RATE    limit each stranger's traffic (default: 4 Mbit/s each way)
              --new-link          replace the link. Those who have joined stay
              --each SIZE         the quota for each stranger (default: 10 GiB)
              --folder DIR        an empty folder for their data (default: in the data directory)
              --now               with a SIZE of 0: delete their data at once
              --force             go ahead even though your own backups depend on it; with off, even though
                                  strangers have joined

            Examples:
              quloud strangers open --max 20
              quloud strangers offer 200GiB --each 20GiB
              quloud strangers store on
            """
    ) { arguments throws(UsageError) in
        let word = try arguments.nextIfAny("ACTION") ?? "list"
        let allowed = [
            "list": [], "open": ["max", "rate", "rate-each", "new-link"], "close": [], "off": ["force"],
            "expel": ["force"], "readmit": [],
            "offer": ["each", "folder", "now"], "store": ["force"],
        ]
        guard let options = allowed[word] else { throw arguments.unknown(action: word) }
        try arguments.refuse(Set(allowed.values.joined()).subtracting(options).sorted(), with: word)
        var command = StrangersCommand(isForced: arguments.flag("force"))
        for (option, key) in keys { command.values[key] = arguments.value(option) }
        switch word {
        case "open": command.action = .door(.open, replacesLink: arguments.flag("new-link"))
        case "close": command.action = .door(.closed, replacesLink: false)
        case "off": command.action = .door(.off, replacesLink: false)
        case "expel": command.action = .expel(try arguments.next("ID"))
        case "readmit": command.action = .readmit(try arguments.next("ID"))
        case "offer":
            command.action = .offer(isNow: arguments.flag("now"))
            command.values["capacity"] = try arguments.phrase("SIZE")
        case "store":
            guard let isOn = ["on": true, "off": false][try arguments.next("on|off")] else {
                throw UsageError("store takes on or off", hint: arguments.helpHint)
            }
            command.action = .store(isOn)
        default: break
        }
        return command
    }

    func run(_ session: Session) async throws {
        let before = try session.existingNode().configuration
        let changes = try await prepare(before, session).merging(values) { $1 }
        if !changes.isEmpty {
            let edited = try await session.edit { try write(changes, to: &$0, session) }
            if edited.reload == nil {
                session.output.note(edited.effect)
            } else if changes["notice"] == "0s" {
                _ = try await session.edit {
                    try write(["notice": DurationText.unambiguousText(before.strangers.notice)], to: &$0, session)
                }
            }
        }
        let status = try await session.perform(StrangersRequest())
        if let warning = status.door?.warning { session.output.warning(warning) }
        if before.hostsStrangers, status.door == nil, action == .show {
            session.output.note("start the daemon to see the link and the strangers")
        }
        if case .door(.open, _) = action, let holes = try await session.perform(StatusRequest()).machine.brokerHoles {
            session.output.warning("\(holes); upgrade it before you publish the link")
        }
        session.output.result(status, text: status.text(.current))
    }

    /// Checks the action, and returns the keys that it sets.
    private func prepare(_ configuration: Configuration, _ session: Session) async throws -> [String: String] {
        let settings = configuration.strangers
        switch action {
        case .show: return [:]
        case .expel(let id):
            _ = try await session.perform(ExpelStrangerRequest(id, isForced: isForced))
            session.output.note(
                "expelled \(id); what it has stored stays until its leases have expired and the space is needed")
            return [:]
        case .readmit(let id):
            _ = try await session.perform(ReadmitStrangerRequest(id))
            session.output.note("readmitted \(id); its node returns by itself, or at once after `quloud reload` there")
            return [:]
        case .door(let door, let replacesLink):
            if door != .off || !isForced { try await check(door, settings, session) }
            if door == .off { return ["door": "off", "store": "false"] }
            let next = (settings.linkNumber + 1) % Configuration.Strangers.linkNumbers.count
            return replacesLink ? ["door": door.rawValue, "link_number": "\(next)"] : ["door": door.rawValue]
        case .offer(let isNow):
            guard !settings.isPseudonymous else {
                throw Failure(
                    .usage, "a pseudonymous owner stores nothing for others", hint: "use a second node for that")
            }
            if isNow, let offer = try await session.perform(StrangersRequest()).offer,
                offer.storedBytes == nil || offer.problem != nil
            {
                session.output.warning(
                    "the store is not running; if its disk is away, empty \(offer.folder) yourself when it is back")
            }
            // An earlier --now without the daemon does not hold for the next offer.
            return isNow
                ? ["notice": "0s"] : settings.notice == .zero && settings.capacity == 0 ? ["notice": "14d"] : [:]
        case .store(let isOn):
            guard !configuration.isStranger else {
                throw Failure(
                    .usage, "this node has joined with a link, so all other nodes are strangers to it",
                    hint: "to stop, run `quloud leave`")
            }
            if !isOn, settings.store, !isForced, configuration.owner.enabled {
                _ = try await session.perform(SpareStrangersRequest())
            }
            return ["store": "\(isOn)"]
        }
    }

    private func check(_ door: Configuration.Strangers.Door, _ settings: Configuration.Strangers, _ session: Session)
        async throws
    {
        let count = try await session.perform(StrangersRequest(requiresHost: true)).door?.count ?? 0
        if door == .closed, settings.door == .off {
            throw Failure(.usage, "this network is not open", hint: "there is nothing to close")
        }
        guard door == .off, count > 0 else { return }
        throw Failure(
            .partly,
            "\(Wording.count(count, "stranger")) would lose access to their backups, and others to the "
                + "replicas that they hold",
            hint: "run `quloud strangers close` to keep only new ones out, or add --force")
    }

    private func write(_ changes: [String: String], to edit: inout ConfigurationEdit, _ session: Session) throws {
        for key in ConfigurationKey.all where key.section == "strangers" {
            if let value = changes[key.name] { try edit.set(key, to: session.toml([value], for: key)) }
        }
        let after = try edit.after(session.paths)
        if action == .offer(isNow: true), after.strangers.capacity > 0 {
            throw Failure(
                .usage, "--now deletes all strangers' data, and so needs a SIZE of 0", hint: "nothing was changed")
        }
        let isBeginning = action == .store(true) || action == .offer(isNow: false) && after.strangers.capacity > 0
        if isBeginning, after.runsSharedBroker, !after.hostsStrangers {
            throw Failure(.usage, "this network is not open to strangers", hint: "run `quloud strangers open` first")
        }
        guard isBeginning, !after.hasManagedNetwork else { return }
        throw Failure(.usage, "this node is in no network that could be open", hint: "run `quloud join` first")
    }
}
