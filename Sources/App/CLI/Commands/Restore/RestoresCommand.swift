import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud restores`: the restores that can be undone.
struct RestoresCommand: Command {
    enum Action: Sendable, Equatable { case list, undo(String), discard(String) }

    var action: Action

    static let definition = CommandDefinition(
        name: "restores", summary: "list or undo restores that kept the replaced files", options: [],
        help: """
            Usage: quloud restores [list]
                   quloud restores undo ID
                   quloud restores discard ID

            The web UI, and `quloud restore` with --overwrite or --delete, move what they replace into a folder
            .quloud-aside on the same disk, where they stay for \(UndoableRestore.keptDays) days. undo puts them back, and moves the
            restored files aside in turn; it leaves files that have changed since, and then exits with 3.
            discard deletes the replaced files now, to free their space.

            Examples:
              quloud restores
              quloud restores undo 5be1
            """
    ) { arguments throws(UsageError) in
        switch try arguments.nextIfAny("ACTION") ?? "list" {
        case "list": return RestoresCommand(action: .list)
        case "undo": return RestoresCommand(action: .undo(try arguments.next("ID")))
        case "discard": return RestoresCommand(action: .discard(try arguments.next("ID")))
        case let other: throw arguments.unknown(action: other)
        }
    }

    func run(_ session: Session) async throws {
        let configuration = try session.existingNode().configuration
        let helper = QuloudNode.restoreHelper(of: configuration)
        let all = try await helper.restores()
        func chosen(_ id: String) throws(Failure) -> UndoableRestore {
            let found = all.filter { !id.isEmpty && $0.id.hasPrefix(id) }
            guard found.count == 1 else {
                throw Failure(
                    .notFound, "no single restore has the id \(id)", hint: "run `quloud restores` to list them")
            }
            return found[0]
        }
        switch action {
        case .list where all.isEmpty: session.output.note("no restore can be undone")
        case .list: session.output.list(all, text: all.table(.current))
        case .undo(let id):
            let restore = try chosen(id)
            guard !restore.isUndone else {
                throw Failure(.usage, "that restore has already been undone", hint: "to repeat it, undo its undo")
            }
            let report = try await helper.undo(restore.id)
            try session.conclude(report, text: report.text, report.shortfall)
        case .discard(let id):
            let restore = try chosen(id)
            try await QuloudNode.discardRestore(restore.id, of: configuration)
            try session.conclude(
                restore, text: "deleted the files that this restore had replaced; it can no longer be undone", nil)
        }
    }
}
