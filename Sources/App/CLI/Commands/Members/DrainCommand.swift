import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices
import QuloudSystem

/// `quloud node drain`: owners move away what this node keeps.
struct DrainCommand: Command {
    /// nil: the node stays.
    var span: Duration?

    private static let usual: Duration = .seconds(14 * 86_400)

    init(_ arguments: Arguments) throws(UsageError) {
        guard !arguments.flag("cancel") else {
            if arguments.flag("by") {
                throw UsageError("--by and --cancel cannot be combined", hint: "use only one of them")
            }
            return
        }
        span = Self.usual
        guard let text = arguments.value("by") else { return }
        guard let given = DurationText.parse(text), given <= .seconds(366 * 86_400) else {
            throw UsageError("--by: \"\(text)\" is not a duration of up to 366d", hint: "use a duration such as 14d")
        }
        span = given
    }

    func run(_ session: Session) async throws {
        let report = try await session.perform(DrainRequest(within: span))
        session.output.result(report, text: report.text(.current))
    }
}

/// `quloud node retire`: deletes what is left.
struct RetireCommand: Command {
    var isForced = false

    func run(_ session: Session) async throws {
        let report = try await session.perform(RetireRequest(isForced: isForced))
        session.output.result(report, text: report.text(.current))
    }
}
