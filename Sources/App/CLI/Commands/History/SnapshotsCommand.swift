import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud snapshots`: what can be restored.
struct SnapshotsCommand: Command {
    var areForgotten = false
    /// Pins these, or takes their pins away, and lists nothing.
    var pinning: Pinning?

    struct Pinning: Equatable {
        var isPinned: Bool
        var snapshots: [String]
    }

    static let definition = CommandDefinition(
        name: "snapshots", summary: "list the snapshots",
        options: [Option("forgotten")],
        help: """
            Usage: quloud snapshots [--forgotten]
                   quloud snapshots pin | unpin SNAPSHOT...

            Lists the snapshots by backup set, oldest first: id, time, host, files, size, problems,
            label, tags and folders. "quloud status" tells whether every chunk has its quorum.

            pin         keeps a snapshot whatever the rules of its set say; unpin undoes it

            Options:
              --forgotten         those that were forgotten; "quloud undelete" may bring them back

            Examples:
              quloud snapshots
              quloud snapshots --json
              quloud snapshots pin photos@2026-01-01
            """
    ) { arguments throws(UsageError) in
        guard let action = try arguments.nextIfAny("ACTION") else {
            return SnapshotsCommand(areForgotten: arguments.flag("forgotten"))
        }
        guard ["pin", "unpin"].contains(action) else {
            throw UsageError("snapshots does not know \"\(action)\"", hint: arguments.helpHint)
        }
        var snapshots = [try arguments.next("SNAPSHOT")]
        while let more = try arguments.nextIfAny("SNAPSHOT") { snapshots.append(more) }
        return SnapshotsCommand(pinning: Pinning(isPinned: action == "pin", snapshots: snapshots))
    }
}

extension SnapshotsCommand {
    func run(_ session: Session) async throws {
        let snapshots =
            if let pinning {
                try await session.perform(PinRequest(snapshots: pinning.snapshots, isPinned: pinning.isPinned))
            } else {
                try await session.perform(SnapshotsRequest(areForgotten: areForgotten))
            }
        if snapshots.isEmpty {
            session.output.note(
                areForgotten
                    ? "no snapshot was forgotten"
                    : "there is no snapshot: quloud backup FOLDER makes one, and quloud snapshots --forgotten lists forgotten ones"
            )
        } else if session.options.json {
            for snapshot in snapshots { session.output.result(snapshot, text: "") }
        } else {
            session.output.text(snapshots.text(.current))
        }
    }
}
