import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud holdings`: what this node keeps for others.
struct HoldingsCommand: Command {
    static let definition = CommandDefinition(
        name: "holdings", summary: "show what this node stores for its peers",
        options: [Option("for", value: "TIME")],
        help: """
            Usage: quloud holdings [options]
                   quloud holdings extend MEMBER [--for TIME]
                   quloud holdings unlock MEMBER

            Shows how many encrypted chunks the running node stores for its peers, since when and until when,
            how often they were requested, and how much space is left. Data whose lease has expired is kept
            until the space is needed. MEMBER is a name, or an id prefix from this list.

            extend      keep a member's data even though its node has stopped renewing the leases, for example
                        for the owner's heirs
            unlock      empty the member's trash and lift its deletion lock on this node for a day, so that
                        the member can free space immediately with `quloud prune --unfinished`. The lock
                        protects against ransomware, so first confirm by phone that the owner wants this

            Options:
              --for TIME          extend: how long from now to keep the data, at most 400d (default: 365d)

            Examples:
              quloud holdings
              quloud holdings extend garden --for 180d
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.nextIfAny("ACTION")
        guard action == "extend" || arguments.value("for") == nil else {
            throw UsageError("--for applies only to `quloud holdings extend`", hint: arguments.helpHint)
        }
        guard let action else { return HoldingsCommand() }
        switch action {
        case "extend":
            try arguments.requireUnambiguous("for")
            let span = try arguments.duration("for", in: .seconds(1)...Limits.leaseMax) ?? .days(365)
            return ExtendLeasesCommand(member: try arguments.next("MEMBER"), span: span)
        case "unlock": return UnlockCommand(member: try arguments.next("MEMBER"))
        default: throw UsageError("holdings: unknown action \"\(action)\"", hint: arguments.helpHint)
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
        name: "scrub", summary: "check the data that this node stores for its peers",
        options: [],
        help: """
            Usage: quloud scrub [options]

            Reads and verifies every chunk that the running node stores for its peers. The node also does this
            in the background, once per [holder] scrub_within. Owners learn of damaged chunks at their next
            audit and replace them. Exits with status 4 if it finds damage.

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
