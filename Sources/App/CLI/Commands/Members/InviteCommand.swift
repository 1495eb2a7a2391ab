import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud invite`: a code for one other machine.
struct InviteCommand: Command {
    var friend = ""
    var isTicket = false
    var showsCode = false
    var span: Duration?
    var replaces = false

    static let definition = CommandDefinition(
        name: "invite", summary: "let a friend's machine in, with a code",
        options: [Option("ticket"), Option("qr"), Option("for", value: "DURATION"), Option("replace")],
        help: """
            Usage: quloud invite NAME [options]

            Shows a code with which one other machine can join the broker that this node runs, and
            waits for it. NAME is what you will call that machine. Tell the code by phone: it is good
            for ten minutes and for one try.

            Options:
              --ticket            a long code that may be written down and sent, good for seven days.
                                  Whoever has it can join: send it the way you would send a password
              --qr                show the code as a picture, too
              --for DURATION      how long it is good
              --replace           the machine called NAME was lost: when the new one joins, it gets the
                                  name and the quota, and the copies on the old one stop counting

            Examples:
              quloud invite garden
              quloud invite garden --ticket
              quloud invite garden --replace
            """
    ) { arguments throws(UsageError) in
        var command = InviteCommand(
            friend: try arguments.next("NAME"), isTicket: arguments.flag("ticket"), showsCode: arguments.flag("qr"))
        command.replaces = arguments.flag("replace")
        if let text = arguments.value("for") {
            guard let span = DurationText.parse(text), span >= .seconds(10), span <= .seconds(90 * 86_400) else {
                throw UsageError("--for: \"\(text)\" is not a duration from 10s to 90d", hint: arguments.helpHint)
            }
            command.span = span
        }
        return command
    }

    func run(_ session: Session) async throws {
        var request = InviteRequest(friend, isTicket: isTicket, within: span)
        request.replaces = replaces
        let invitation = try await session.perform(request)
        session.output.result(invitation, text: invitation.text(.current, withCode: showsCode))
        // A ticket may be used days later.
        guard !isTicket else { return }
        let friend = try await session.perform(AwaitGuestRequest(number: invitation.number))
        session.output.result(friend, text: "\(friend.name) has joined")
    }
}
