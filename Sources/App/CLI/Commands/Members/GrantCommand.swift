import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud grant`: how much of this node's disk a friend may fill.
struct GrantCommand: Command {
    var friend: String
    /// nil: what everybody gets.
    var bytes: Int?
    /// In which what is over is to be moved away; nil: it stays.
    var returnWithin: Duration?

    static let definition = CommandDefinition(
        name: "grant", summary: "say how much of your disk a friend may fill",
        options: [Option("shrink-by", value: "TIME")],
        help: """
            Usage: quloud grant NAME SIZE [--shrink-by TIME]
                   quloud grant NAME usual

            From now on the running node keeps so much for that friend at most. Everybody else may fill
            what [holder] grant says. A friend who has more than that already keeps it, and places what
            is new elsewhere.

            Options:
              --shrink-by TIME    asks the friend's node to move away what is over within that time, for
                                  example 30d; it is deleted here once others have it

            Examples:
              quloud grant garden 200GiB
              quloud grant garden 50GiB --shrink-by 30d
              quloud grant garden usual
            """
    ) { arguments throws(UsageError) in
        let name = try arguments.next("NAME")
        let text = try arguments.next("SIZE")
        let span = try arguments.value("shrink-by").map { text throws(UsageError) in
            guard let span = DurationText.parse(text), span <= .seconds(366 * 86_400) else {
                throw UsageError(
                    "--shrink-by: \"\(text)\" is not a duration of up to 366d", hint: "write for example 30d")
            }
            return span
        }
        if text == "usual" {
            guard span == nil else {
                throw UsageError("--shrink-by wants a size", hint: "write for example 50GiB instead of usual")
            }
            return GrantCommand(friend: name)
        }
        guard let bytes = ByteSize.parse(text) else {
            throw UsageError("\"\(text)\" is not a size", hint: "write for example 200GiB")
        }
        return GrantCommand(friend: name, bytes: bytes, returnWithin: span)
    }

    func run(_ session: Session) async throws {
        let report = try await session.perform(
            GrantRequest(bytes.map(Int64.init), to: friend, returnWithin: returnWithin))
        session.output.result(report, text: report.grantText(.current))
    }
}
