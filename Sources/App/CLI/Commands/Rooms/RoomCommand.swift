import QuloudCore
import QuloudRooms

/// `quloud room`: surveys on encrypted profiles and answers.
enum RoomCommand {
    private static let homes = [
        "talliers": ["create"], "example": ["create"], "profile": ["join"], "template": ["answer"], "draft": ["answer"],
        "receipt": ["answer", "verify"], "proof": ["result"], "csv": ["result", "verify"], "organiser": ["verify"],
    ]

    static let definition = CommandDefinition(
        name: "room", summary: "run a survey without seeing profiles or single answers",
        options: [
            Option("talliers", value: "NAME", isRepeatable: true), Option("example"), Option("profile", value: "NAME"),
            Option("template"), Option("draft"), Option("receipt", value: "FILE", isRepeatable: true, isRaw: true),
            Option("proof", value: "FILE", isRaw: true), Option("csv"), Option("organiser", value: "CARD", isRaw: true),
        ],
        help: """
            Usage: quloud room create FILE [--talliers NAME...]
                   quloud room create --example
                   quloud room list
                   quloud room show|tally|open|close|cancel ROOM
                   quloud room join ROOM [--profile NAME]
                   quloud room answer ROOM [FILE] [--draft] [--receipt FILE]
                   quloud room answer ROOM --template
                   quloud room result ROOM [--csv] [--proof FILE]
                   quloud room verify FILE [--receipt FILE]... [--organiser CARD] [--csv]

            The organiser learns who is in the target group without seeing a profile, and the totals without
            seeing an answer. ROOM is a room's name or id. This is not for elections.

            For the organiser:
              create      make a room from a definition. It takes members once all talliers have agreed
              open        end enrolment, and reveal the criteria to those who joined
              close       take no more answers, and have the talliers decrypt the totals
              cancel      end a room without a result

            For members:
              list        list your rooms, and those that members host
              show        show a room's terms and state
              tally       agree to hold a part of a room's key. Your node then counts by itself
              join        hand in your encrypted profile (see `quloud help profile`)
              answer      answer in a dialogue, or from FILE. Answers are final once they are sent.
                          FILE and --template count as your consent to show that your profile fits
              result      show the totals
              verify      check a proof, offline and on any machine

            Options:
              --talliers NAME...  create: 1 to 8 members. All together could read single answers
              --example           create: print a commented definition
              --profile NAME      join: use this profile instead of the one that the room names
              --template          answer: print the questions as a file to fill in
              --draft             answer: keep the answers on this node, and do not send them
              --receipt FILE      answer: write the host's receipt. verify: require its ballot in the count
              --proof FILE        result: write the whole transcript to this new file
              --csv               result, verify: print the totals as CSV
              --organiser CARD    verify: require that the owner of this contact card made the room

            Examples:
              quloud room create heating.toml --talliers ben carl
              quloud room join heating
              quloud room result heating --proof heating.proof
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.next("ACTION")
        try arguments.require(homes, for: action)
        switch action {
        case "create":
            guard !arguments.flag("example") else { return RoomExampleCommand() }
            var command = CreateRoomCommand(
                file: try arguments.nextPath("FILE"), talliers: try arguments.names("talliers"))
            // In `--talliers ben carl heating.toml`, the first free argument is a tallier.
            if let last = command.talliers.last, last.hasSuffix(".toml"), !command.file.text.hasSuffix(".toml") {
                (command.file, command.talliers) = (RawText(last), command.talliers.dropLast() + [command.file.text])
            }
            return command
        case "list": return RoomListCommand()
        case "answer": return try answer(&arguments)
        case "result":
            return RoomResultCommand(
                room: try arguments.next("ROOM"), proof: arguments.values("proof").first, isCSV: arguments.flag("csv"))
        case "verify":
            return VerifyRoomCommand(
                file: try arguments.nextPath("FILE"), receipts: arguments.values("receipt"),
                organiser: arguments.values("organiser").first, isCSV: arguments.flag("csv"))
        default:
            guard let known = ChangeRoomRequest.Action(rawValue: action) else {
                throw arguments.unknown(action: action)
            }
            var request = ChangeRoomRequest(known, try arguments.next("ROOM"))
            request.profile = arguments.value("profile")
            return ChangeRoomCommand(request: request)
        }
    }

    private static func answer(_ arguments: inout Arguments) throws(UsageError) -> any Command {
        var command = AnswerRoomCommand(room: try arguments.next("ROOM"))
        (command.printsTemplate, command.isDraft) = (arguments.flag("template"), arguments.flag("draft"))
        if command.printsTemplate { try arguments.refuse(["draft", "receipt"], with: "answer --template") }
        if command.isDraft { try arguments.refuse(["receipt"], with: "answer --draft") }
        guard arguments.values("receipt").count <= 1 else {
            throw UsageError("room answer takes --receipt only once", hint: arguments.helpHint)
        }
        command.receipt = arguments.values("receipt").first
        if !command.printsTemplate { command.file = try arguments.nextPathIfAny("FILE") }
        return command
    }
}
