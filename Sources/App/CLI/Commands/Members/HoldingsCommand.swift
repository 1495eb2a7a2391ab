import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud holdings`: what this node keeps for others.
struct HoldingsCommand: Command {
    static let definition = CommandDefinition(
        name: "holdings", summary: "tell what this node keeps for others",
        options: [Option("for", value: "TIME")],
        help: """
            Usage: quloud holdings [options]
                   quloud holdings extend MEMBER [--for TIME]
                   quloud holdings unlock MEMBER

            Tells how many sealed chunks the running node keeps for others, since when and until when,
            how often they were asked for, and how much room is left. Data whose lease has expired stays
            until its space is needed. MEMBER is a name, or the beginning of an id from this list.

            extend      keeps a member's data although its node no longer renews the leases, for
                        example for its heirs
            unlock      empties the member's trash, and lifts its deletion lock here for a day, so that
                        "quloud prune --unfinished" there frees space at once. The lock protects
                        against ransomware: confirm by phone that the owner wants this

            Options:
              --for TIME          extend: how long from now, at most 400d (default: 365d)

            Examples:
              quloud holdings
              quloud holdings extend garden --for 180d
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.nextIfAny("ACTION")
        guard action == "extend" || arguments.value("for") == nil else {
            throw UsageError("--for belongs to holdings extend", hint: arguments.helpHint)
        }
        guard let action else { return HoldingsCommand() }
        switch action {
        case "extend":
            let text = arguments.value("for") ?? "365d"
            if let ambiguity = DurationText.ambiguity(of: text) {
                throw UsageError("--for: \(ambiguity)", hint: arguments.helpHint)
            }
            guard let span = DurationText.parse(text), span > .zero, span <= Limits.leaseMax else {
                throw UsageError("--for: \"\(text)\" is not a duration of up to 400d", hint: "write for example 180d")
            }
            return ExtendLeasesCommand(member: try arguments.next("MEMBER"), span: span)
        case "unlock": return UnlockCommand(member: try arguments.next("MEMBER"))
        default: throw UsageError("holdings does not know \"\(action)\"", hint: arguments.helpHint)
        }
    }
}

struct ExtendLeasesCommand: Command {
    var member: String
    var span: Duration

    func run(_ session: Session) async throws {
        let report = try await session.perform(ExtendLeasesRequest(of: member, for: span))
        try session.conclude(report, text: report.text(.current), nil)
    }
}

struct UnlockCommand: Command {
    var member: String

    func run(_ session: Session) async throws {
        let report = try await session.perform(UnlockRequest(member))
        try session.conclude(report, text: report.text(.current), nil)
    }
}

extension HoldingsCommand {
    func run(_ session: Session) async throws {
        let report = try await session.perform(HoldingsRequest())
        session.output.result(report, text: report.text(.current))
    }
}

/// `quloud scrub`: reads every chunk of others back now.
struct ScrubCommand: Command {
    static let definition = CommandDefinition(
        name: "scrub", summary: "read back all that this node keeps for others",
        options: [],
        help: """
            Usage: quloud scrub [options]

            Reads and checks every chunk that the running node keeps for others, now; it does so by
            itself within [holder] scrub_within. Owners are told of damage at their next audit, and
            replace it. Exit status 4: something went bad.

            Examples:
              quloud scrub
            """
    ) { _ throws(UsageError) in ScrubCommand() }
}

extension ScrubCommand {
    func run(_ session: Session) async throws {
        let report = try await session.perform(ScrubRequest())
        try session.conclude(report, text: report.text, report.damaged > 0 ? Failure(.loss, []) : nil)
    }
}
