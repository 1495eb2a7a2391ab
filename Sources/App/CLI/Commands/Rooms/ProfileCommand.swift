import QuloudCore
import QuloudPresentation
import QuloudRooms
import QuloudServices

/// `quloud profile`: what a member says about itself in rooms.
enum ProfileCommand: Command {
    case set(SetProfileRequest)
    case list(ProfilesRequest)

    static let definition = CommandDefinition(
        name: "profile", summary: "keep encrypted facts about yourself, for rooms",
        options: [
            Option("public", value: "KEY=VALUE", isRepeatable: true), Option("unset", value: "KEY", isRepeatable: true),
            Option("all"),
        ],
        help: """
            Usage: quloud profile set NAME [KEY=VALUE]... [--public KEY=VALUE]... [--unset KEY]...
                   quloud profile list [--all]

            A room asks for a profile by name, and `quloud room show` lists the keys and values that it takes.
            The organiser gets the private values only encrypted. Each change makes a new version, and the
            keys that you leave out stay as they are. A room keeps the version that you joined it with.

            Options:
              --public KEY=VALUE  set: a value that the organiser sees, if the room's filter asks for it
              --unset KEY         set: remove a key
              --all               list: also list the earlier versions

            Examples:
              quloud profile set household age=30-39 heating=gas --public region=north
            """
    ) { arguments throws(UsageError) in
        switch try arguments.next("ACTION") {
        case "list":
            try arguments.refuse(["public", "unset"], with: "list")
            return ProfileCommand.list(ProfilesRequest(withEarlier: arguments.flag("all")))
        case "set":
            try arguments.refuse(["all"], with: "set")
            var request = SetProfileRequest(try arguments.next("NAME"))
            request.attributes = try attributes(arguments.words("KEY=VALUE"), arguments)
            request.declared = try attributes(arguments.values("public").map(\.text), arguments)
            request.unset = arguments.values("unset").map(\.text)
            guard !request.attributes.isEmpty || !request.declared.isEmpty || !request.unset.isEmpty else {
                throw UsageError("profile set needs a NAME, and then KEY=VALUE", hint: arguments.helpHint)
            }
            return ProfileCommand.set(request)
        case let action: throw arguments.unknown(action: action)
        }
    }

    private static func attributes(_ words: [String], _ arguments: Arguments) throws(UsageError) -> [Attribute] {
        try words.map { word throws(UsageError) in
            let parts = word.split(separator: "=", maxSplits: 1).map { String($0).stripped }
            guard parts.count == 2 else {
                throw UsageError("\"\(word)\" is not KEY=VALUE", hint: "put a value with spaces in quotation marks")
            }
            return Attribute(parts[0], [parts[1]])
        }
    }

    func run(_ session: Session) async throws {
        switch self {
        case .set(let request):
            let report = try await session.perform(request).get()
            try session.conclude(report, text: [report].text(.current), nil)
        case .list(let request):
            let reports = try await session.perform(request).get()
            guard !reports.isEmpty else {
                return session.output.note("no profiles; make one with `quloud profile set`")
            }
            session.output.list(reports, text: reports.text(.current))
        }
    }
}
