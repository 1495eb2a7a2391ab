import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud holdings`: what this node keeps for others.
enum HoldingsCommand {
    static let definition = CommandDefinition(
        name: "holdings", summary: "show what this node stores for other members",
        options: [Option("for", value: "TIME")],
        help: """
            Usage: quloud holdings [options]
                   quloud holdings extend MEMBER [--for TIME]
                   quloud holdings unlock MEMBER
                   quloud holdings export MEMBER FOLDER

            Shows how many encrypted chunks the running node stores for other members, since when and until
            when, how often they were requested, and how much space is left. Data whose lease has expired is
            kept until the space is needed. MEMBER is a name, or an id prefix from this list.

            extend      keep a member's data even though its node has stopped renewing the leases, for example
                        for the owner's heirs
            unlock      empty the member's trash and lift its deletion lock on this node for a day, so that
                        the member can free space immediately with `quloud prune --unfinished`. The lock
                        protects against ransomware, so first confirm by phone that the owner wants this
            export      write a member's data to a disk, which is faster than your uplink after a fire. The
                        disk gets nobody else's data, and not this node's key. Run it again to resume

            Options:
              --for TIME          extend: how long from now to keep the data, at most 400d (default: 365d)

            Examples:
              quloud holdings
              quloud holdings extend garden --for 180d
              quloud holdings export garden /mnt/usb
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.nextIfAny("ACTION")
        try arguments.require(["for": ["extend"]], for: action ?? "")
        guard let action else { return OperationCommand(HoldingsRequest(), result: { $0.text(.current) }) }
        switch action {
        case "extend":
            try arguments.requireUnambiguous("for")
            let span = try arguments.duration("for", in: .seconds(1)...Limits.leaseMax) ?? .days(365)
            let request = ExtendLeasesRequest(of: try arguments.next("MEMBER"), for: span)
            return OperationCommand(request, outcome: { $0.text(.current) })
        case "unlock":
            return OperationCommand(UnlockRequest(try arguments.next("MEMBER")), outcome: { $0.text(.current) })
        case "export":
            return HandBackCommand(member: try arguments.next("MEMBER"), folder: try arguments.nextPath("FOLDER"))
        default: throw arguments.unknown(action: action)
        }
    }
}

/// `quloud scrub`: reads every chunk of others back now.
enum ScrubCommand {
    static let definition = CommandDefinition(
        name: "scrub", summary: "check the data that this node stores for other members",
        options: [],
        help: """
            Usage: quloud scrub [options]

            Reads and verifies every chunk that the running node stores for members and strangers. The node
            also does this in the background, once per [holder] scrub_within. Owners learn of damaged chunks at
            their next audit and replace them. Exits with status 4 if it finds damage.

            Examples:
              quloud scrub
            """
    ) { _ throws(UsageError) in
        OperationCommand(
            ScrubRequest(), outcome: { $0.text }, shortfall: { $0.totalDamaged > 0 ? Failure(.loss, []) : nil })
    }
}
