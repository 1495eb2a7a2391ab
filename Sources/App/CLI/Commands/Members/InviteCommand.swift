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
    var quota: Int?
    /// A warning about how the quota was written.
    var doubt: String?

    static let definition = CommandDefinition(
        name: "invite", summary: "invite another machine to join the network",
        options: [
            Option("ticket"), Option("qr"), Option("for", value: "DURATION", alias: "valid-for"), Option("replace"),
            Option("quota", value: "SIZE"),
        ],
        help: """
            Usage: quloud invite NAME [options]

            Prints an invite code that lets one machine join this node's broker, and waits for it to join. NAME
            is the name of the new member. Read the code out over the phone: it is valid for ten minutes and
            one attempt. A network that is open to strangers always issues a long token.

            Options:
              --ticket            print a long invite token to send in writing, valid for seven days, and do
                                  not wait. Anyone who has it can join, so send it as you would a password
              --qr                also show the code as a QR code
              --for DURATION      how long the invitation is valid, 10s to 90d (alias: --valid-for)
              --quota SIZE        how much the new member may store on this node (default: [holder] quota).
                                  Without either, it may fill the whole capacity, and a quota is proposed
              --replace           replace the lost machine NAME. When the new machine joins, it takes over the
                                  name and quota, and the replicas on the old one no longer count

            Examples:
              quloud invite garden
              quloud invite garden --quota 50GiB
              quloud invite garden --ticket
              quloud invite garden --replace
            """
    ) { arguments throws(UsageError) in
        var command = InviteCommand(
            friend: try arguments.next("NAME"), isTicket: arguments.flag("ticket"), showsCode: arguments.flag("qr"))
        command.replaces = arguments.flag("replace")
        if let span = try arguments.duration("for", in: .seconds(10) ... .days(90)) { command.span = span }
        if let text = arguments.value("quota") {
            command.quota = try arguments.read(text, as: "--quota", ByteSize.read)
            command.doubt = ByteSize.doubt(about: text)
        }
        return command
    }

    func run(_ session: Session) async throws {
        var request = InviteRequest(friend, isTicket: isTicket, within: span)
        request.replaces = replaces
        request.quotaBytes = quota.map(Int64.init)
        if let doubt { session.output.warning(doubt) }
        let invitation = try await session.perform(request)
        if let advice = invitation.quotaText { session.output.note(advice) }
        if let warning = invitation.warning { session.output.warning(warning) }
        if let others = invitation.otherAddresses {
            session.output.note("if the address below does not work, try \(others.joined(separator: " or "))")
        }
        if replaces {
            session.output.note("to get its backups back, the new machine must add --recover to the command below")
        }
        session.output.result(invitation, text: invitation.text(.current, withCode: showsCode))
        // A ticket may be used days later.
        guard !invitation.isTicket else { return }
        let friend = try await session.perform(AwaitGuestRequest(number: invitation.number))
        session.output.result(friend, text: "\(friend.name) has joined")
    }
}
