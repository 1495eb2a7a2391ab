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
        name: "snapshots", summary: "list or pin snapshots",
        options: [Option("forgotten")],
        help: """
            Usage: quloud snapshots [--forgotten]
                   quloud snapshots pin | unpin SNAPSHOT...

            Lists the snapshots by backup set, oldest first: id, time, host, files, size, problems, label,
            tags and folders. Run `quloud status` to see whether they have the required number of copies.

            pin         exempts snapshots from their set's retention policy; unpin reverses this

            Options:
              --forgotten         list forgotten snapshots; `quloud undelete` may be able to bring them back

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
            throw UsageError("snapshots: unknown action \"\(action)\"", hint: arguments.helpHint)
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
                    ? "no forgotten snapshots"
                    : "no snapshots; run `quloud backup FOLDER` to create one, "
                        + "or `quloud snapshots --forgotten` to list forgotten ones"
            )
        } else if session.options.json {
            for snapshot in snapshots { session.output.result(snapshot, text: "") }
        } else {
            session.output.text(snapshots.text(.current))
        }
    }
}
