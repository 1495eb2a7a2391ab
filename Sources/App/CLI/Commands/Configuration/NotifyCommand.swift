import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud notify`: tests whether messages get through, and parses the actions that change the channels.
enum NotifyCommand {
    private static let kinds = ["mail", "ntfy", "gotify", "webhook", "ping", "command"]
    private static let options = [
        Option("name", value: "NAME"), Option("on", value: "WHAT", isRepeatable: true),
        Option("secret-file", value: "FILE"), Option("smtp", value: "URL"), Option("smtp-user", value: "NAME"),
        KeySettings.option,
    ]

    static let definition = CommandDefinition(
        name: "notify", summary: "add, list, test or remove notification channels",
        options: options,
        help: """
            Usage: quloud notify [list]
                   quloud notify add KIND TARGET [options]
                   quloud notify test [NAME...]
                   quloud notify secret NAME | url NAME
                   quloud notify remove NAME

            A channel tells you when a problem begins and when it ends. add and remove change the [[notify]]
            sections in node.toml, keep the file's comments, and reload the daemon. test sends a test message
            through each channel, or the named ones, and exits with status 1 if any delivery fails.

            secret asks for a channel's token or password, and url for a URL that is itself a secret. Both also
            read standard input, and keep the answer in the data directory.

            Kinds:
              mail        TARGET is one or more addresses; needs --smtp, or a working sendmail
              ntfy        TARGET is the URL of a topic
              gotify      TARGET is the URL of the server; needs --secret-file with a token
              webhook     TARGET is a URL that receives the message as JSON
              ping        TARGET is a URL that is called regularly while all is well
              command     TARGET is a shell command that receives the message as JSON

            Other users can read node.toml. If a URL is a secret, write it into a file with mode 0600 and give
            that file's absolute path as TARGET.

            Options for add:
              --name NAME         the channel's name (default: its kind)
              --on WHAT           a severity, finding or event to report; may be repeated
                                  (default: \(TellRule.usual.joined(separator: ", ")))
              --secret-file FILE   a file with the token, the SMTP password or the webhook's signing secret
              --smtp URL          the mail server: smtp://HOST:587 (STARTTLS) or smtps://HOST:465
              --smtp-user NAME    the login at that server
              --option KEY=VALUE, -o   set any other key of [[notify]]; see `quloud config example`

            Examples:
              quloud notify add mail "Ada <ada@example.org>"
              quloud notify add ntfy https://ntfy.example/backups --name phone
              quloud notify test
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.nextIfAny("ACTION") ?? "list"
        if action != "add" { try arguments.refuse(options.map(\.name), with: action) }
        switch action {
        case "list": return ListChannelsCommand()
        case "test":
            let request = NotifyTestRequest(names: try arguments.words("NAME"))
            return OperationCommand(request, outcome: { $0.text }, shortfall: { $0.shortfall })
        case "remove": return RemoveChannelCommand(name: try arguments.next("NAME"))
        case "secret", "url": return ChannelSecretCommand(name: try arguments.next("NAME"), isURL: action == "url")
        case "add":
            let kind = try arguments.next("KIND").lowercased().replacing("email", with: "mail")
            guard kinds.contains(kind) else {
                throw UsageError(
                    "notify: unknown kind \"\(kind)\"", hint: "use one of: \(kinds.joined(separator: ", "))")
            }
            var settings = try KeySettings(
                arguments,
                options: [
                    "name": "name", "on": "on", "secret-file": "secret_file", "smtp": "smtp", "smtp-user": "smtp_user",
                ],
                keys: ConfigurationKey.notifyKeys)
            settings.words["on"] = settings.words["on"]?.flatMap { $0.split(separator: ",").map(\.stripped) }
            settings.words[kind] = [kind == "mail" ? try arguments.phrase("TARGET") : try arguments.next("TARGET")]
            return AddChannelCommand(name: settings.words["name"]?.first ?? kind, settings: settings)
        default: throw arguments.unknown(action: action)
        }
    }
}
