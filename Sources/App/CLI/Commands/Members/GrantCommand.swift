import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud quota`: how much of this node's disk a friend may fill.
struct GrantCommand: Command {
    var friend: String
    /// nil: what everybody gets.
    var bytes: Int?
    /// In which what is over is to be moved away; nil: it stays.
    var returnWithin: Duration?
    /// A warning about how the size was written.
    var doubt: String?

    static let definition = CommandDefinition(
        name: "quota", summary: "set a member's storage quota on this node",
        options: [Option("shrink-by", value: "TIME")],
        help: """
            Usage: quloud quota NAME SIZE [--shrink-by TIME]
                   quloud quota NAME usual

            Sets how much data the running node stores for the member NAME. "usual" resets the member to the
            default quota, [holder] quota. A member that is over its quota keeps what it has stored here and
            uploads new data to other holders.

            Options:
              --shrink-by TIME    ask the member's node to move the excess elsewhere within TIME. The data is
                                  deleted here once other holders have it

            Examples:
              quloud quota garden 200 GB
              quloud quota garden 50GiB --shrink-by 30d
              quloud quota garden usual
            """
    ) { arguments throws(UsageError) in
        let name = try arguments.next("NAME")
        let text = try arguments.phrase("SIZE")
        let span = try arguments.duration("shrink-by", in: .zero ... .days(366))
        if ["usual", "default"].contains(text.lowercased()) {
            guard span == nil else {
                throw UsageError("--shrink-by cannot be combined with \"usual\"", hint: "give a size such as 50GiB")
            }
            return GrantCommand(friend: name)
        }
        let bytes = try arguments.read(text, as: "SIZE", ByteSize.read)
        return GrantCommand(friend: name, bytes: bytes, returnWithin: span, doubt: ByteSize.doubt(about: text))
    }

    func run(_ session: Session) async throws {
        if let doubt { session.output.warning(doubt) }
        let report = try await session.perform(
            GrantRequest(bytes.map(Int64.init), to: friend, returnWithin: returnWithin))
        session.output.result(report, text: report.grantText(.current))
    }
}
