import QuloudCore
import QuloudDaemon
import QuloudDelegation
import QuloudPresentation
import QuloudServices

/// `quloud delegate`: repair while this machine is off.
enum DelegateCommand {
    static let definition = CommandDefinition(
        name: "delegate", summary: "let a member repair your backups while you are away",
        options: [Option("for", value: "TIME"), Option("rebuild-pieces")],
        help: """
            Usage: quloud delegate [list]
                   quloud delegate add NAME [--for TIME] [--rebuild-pieces]
                   quloud delegate revoke NAME
                   quloud delegate decline NAME

            A member with your repair token audits your replicas, renews their leases and replaces lost ones
            while this machine is off. It gets none of your keys, and cannot read or delete your data or change
            your snapshots. Holders that run an older release take no part.

            list        show the repair tokens that this node has given, and those that it holds
            add         give the member NAME a token, or replace the one that it has. The token also covers
                        later backups
            revoke      revoke the token of NAME at every holder. Exits with status 3 if some holders have not
                        confirmed; the daemon keeps trying them
            decline     stop working under the token that the owner NAME gave this node

            Options:
              --for TIME          how long the token is valid (default: 365d, at most 400d)
              --rebuild-pieces    let the delegate rebuild erasure-coded pieces. It still cannot read them, but
                                  with as many holders as a chunk needs, it could make lost pieces pass your
                                  audits, even after the token is revoked

            Examples:
              quloud delegate add garden --for 90d
              quloud delegate revoke garden
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.nextIfAny("ACTION") ?? "list"
        if action != "add" { try arguments.refuse(["for", "rebuild-pieces"], with: action) }
        switch action {
        case "list": return OperationCommand(DelegatesRequest(), result: { $0.text(.current) })
        case "add":
            let name = try arguments.next("NAME")
            try arguments.requireUnambiguous("for")
            let span = try arguments.duration("for", in: AddDelegateRequest.spans)
            let request = AddDelegateRequest(
                name, for: span ?? .days(365), rebuildsPieces: arguments.flag("rebuild-pieces"))
            return OperationCommand(
                request, outcome: { $0.additionText(.current) }, shortfall: { $0.additionShortfall })
        case "revoke":
            let request = RevokeDelegateRequest(try arguments.next("NAME"))
            return OperationCommand(request, outcome: { $0.revocationText }, shortfall: { $0.revocationShortfall })
        case "decline":
            return OperationCommand(DeclineTokenRequest(try arguments.next("NAME")), result: { $0.text(.current) })
        case let other: throw arguments.unknown(action: other)
        }
    }
}
