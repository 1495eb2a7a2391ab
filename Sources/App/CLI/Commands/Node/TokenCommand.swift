import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudEventLogs
import QuloudPresentation
import QuloudServices

/// `quloud token`: limited access to the HTTP API.
enum TokenCommand {
    private static let (kinds, rights) = (["log", "database", "vault"], ["append", "read", "ask", "jobs"])
    /// These also apply to other owners' vaults.
    fileprivate static let questionRights = ["ask", "jobs"]

    static let definition = CommandDefinition(
        name: "token", summary: "give a program access to one log, database or vault",
        options: [
            Option("log", value: "NAME"), Option("database", value: "NAME"), Option("vault", value: "NAME"),
            Option("append"),
            Option("read"), Option("ask"), Option("jobs"), Option("expires", value: "TIME"),
        ],
        help: """
            Usage: quloud token create NAME (--log NAME | --database NAME | --vault NAME) (--append | --read)
                   quloud token create NAME --vault NAME (--ask | --jobs)
                   quloud token list
                   quloud token revoke NAME

            A program sends its token to the node's HTTP API as "Authorization: Bearer TOKEN". The token opens
            one log, database or vault, and nothing else. Changes take effect immediately.

              create      create a token and print it. The node keeps only its hash, so it is shown only once
              list        list the tokens
              revoke      delete a token

            Options:
              --log NAME          create: an event log. The first append creates it
              --database NAME     create: a database, named as for `quloud database versions`
              --vault NAME        create: a vault. --append and --read open only its objects
              --append            create: append events, back up or upload a database, or put objects
              --read              create: query and prove events, or list and download versions or objects
              --ask               create: search the vault's index, which shows passages of all its documents
              --jobs              create: run attested jobs on the vault, and get their proofs
              --expires TIME      create: how long the token lasts, such as 90d (default: until it is revoked)

            Examples:
              quloud token create agent --log actions --append
              quloud token revoke agent
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("ACTION")
        if action != "create" { try arguments.refuse(kinds + rights + ["expires"], with: action) }
        switch action {
        case "create": return try create(&arguments)
        case "list": return TokenListCommand()
        case "revoke": return RevokeTokenCommand(name: try arguments.next("NAME"))
        default: throw arguments.unknown(action: action)
        }
    }

    private static func create(_ arguments: inout Arguments) throws(UsageError) -> any Command {
        let name = try arguments.next("NAME")
        if let problem = SnapshotNotes.complaint(aboutName: name) {
            throw UsageError("the token name \"\(name)\" \(problem)", hint: arguments.helpHint)
        }
        let (kind, right) = (kinds.filter(arguments.flag), rights.filter(arguments.flag))
        guard kind.count == 1, right.count == 1, let subject = arguments.value(kind[0]), !subject.isEmpty else {
            throw UsageError(
                "token create needs one of --log, --database and --vault, and one of --append, --read, --ask and --jobs",
                hint: "a program that both appends and reads needs two tokens")
        }
        guard kind[0] == "vault" || !questionRights.contains(right[0]) else {
            throw UsageError("--\(right[0]) needs --vault", hint: arguments.helpHint)
        }
        return CreateTokenCommand(
            name: name, kind: kind[0], subject: subject, right: right[0],
            lasting: try arguments.duration("expires", in: .seconds(1)...(.days(36_600))))
    }
}

struct CreateTokenCommand: Command {
    var name: String
    var kind: String
    var subject: String
    var right: String
    var lasting: Duration?

    func run(_ session: Session) async throws {
        if kind == "log" { _ = try LogName(subject) }
        if kind == "vault", !TokenCommand.questionRights.contains(right),
            try await !session.perform(VaultsRequest()).contains(where: { $0.name == subject })
        {
            throw Failure(
                .notFound, "there is no vault \(subject)",
                hint: "run `quloud vault create \(Wording.argument(subject))` first")
        }
        let report = try TokenFile(session.existingNode().configuration).create(
            name, right: right, kind: kind, subject: subject, lasting: lasting)
        session.output.result(report, text: report.token ?? "")
        session.output.note(
            "this token may \(report.verb) \(kind) \(SafeText.line(subject)); it is shown only now"
        )
    }
}

struct TokenListCommand: Command {
    func run(_ session: Session) async throws {
        let (tokens, time) = (try TokenFile(session.existingNode().configuration).list(), TimeText.current)
        guard !tokens.isEmpty else { return session.output.note("no tokens") }
        var table = Table([("token", .left), ("may", .left), ("what", .left), ("created", .left), ("expires", .left)])
        for one in tokens {
            table.add([
                one.name, one.right, "\(one.kind) \(one.subject)", time.date(one.createdAt),
                one.expiresAt.map(time.date) ?? "never",
            ])
        }
        session.output.list(tokens, text: table.text)
    }
}

struct RevokeTokenCommand: Command {
    var name: String

    func run(_ session: Session) async throws {
        let report = try TokenFile(session.existingNode().configuration).revoke(name)
        try session.conclude(report, text: "revoked token \(SafeText.line(name))", nil)
    }
}
