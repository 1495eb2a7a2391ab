import QuloudPresentation
import QuloudRuntime
import QuloudServices

/// `quloud operations`: what the daemon is working on.
struct OperationsCommand: Command {
    /// nil lists them.
    var request: ControlOperationRequest?

    static let definition = CommandDefinition(
        name: "operations", summary: "list, pause, resume or cancel running operations",
        options: [],
        help: """
            Usage: quloud operations [list] [options]
                   quloud operations pause|resume|cancel ID [options]

            Lists what the daemon is working on, whether a command, the web UI or the schedule started it.

            pause       stop a backup, restore, audit, repair, drill, prune or scrub until it is resumed. It
                        then continues from what it had stored, and a backup set's commands run again
            resume      continue a paused operation
            cancel      end an operation. A command that waits for it exits with status 130. A scheduled
                        backup next runs at its usual time, and other scheduled work after an hour

            Scheduled work stays paused over a restart; other operations end when the daemon stops. A restore
            by root runs in its own process and is not listed; stop it with Ctrl-C.

            Examples:
              quloud operations
              quloud operations pause 7
            """
    ) { arguments throws(UsageError) in
        let action = try arguments.nextIfAny("ACTION") ?? "list"
        guard action != "list" else { return OperationsCommand() }
        guard let order = ControlOperationRequest.Order(rawValue: action) else {
            throw arguments.unknown(action: action)
        }
        let text = try arguments.next("ID")
        guard let id = Int(text), id > 0 else {
            throw UsageError("\"\(text)\" is not the id of an operation", hint: "run `quloud operations` to list them")
        }
        return OperationsCommand(request: ControlOperationRequest(order, id))
    }

    func run(_ session: Session) async throws {
        guard let request else {
            let reports = try await session.perform(OperationsRequest())
            if reports.isEmpty { session.output.note("no operation is running") }
            return session.output.list(reports, text: reports.text(.current))
        }
        let operation = try await session.perform(request)
        let verb: String? = [.pause: "paused", .resume: "resumed"][request.order]
        let text = verb.map { "\($0) the \(operation.title)" } ?? operation.cancellationText
        try session.conclude(operation, text: SafeText.line(text), nil)
    }
}
