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
        span = try arguments.duration("by", in: .zero ... .days(366)) ?? Self.usual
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
