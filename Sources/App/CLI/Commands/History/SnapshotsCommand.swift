import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudPresentation
import QuloudServices

/// `quloud snapshots`: what can be restored.
struct SnapshotsCommand: Command {
    var areForgotten = false
    /// Only snapshots of one of these sets; empty for all.
    var sets: [String] = []
    /// Only snapshots with one of these tags; empty for all.
    var tags: [String] = []
    /// Pins these, or takes their pins away, and lists nothing.
    var pinning: Pinning?

    struct Pinning: Equatable {
        var isPinned: Bool
        var snapshots: [String]
    }

    static let definition = CommandDefinition(
        name: "snapshots", summary: "list or pin snapshots",
        options: [Option("tag", value: "WORD", isRepeatable: true), Option("forgotten")],
        help: """
            Usage: quloud snapshots [SET...] [--tag WORD] [--forgotten]
                   quloud snapshots pin | unpin SNAPSHOT...

            Lists the snapshots by backup set, oldest first: id, time, host, files, size, problems, label,
            tags and folders. Run `quloud status` to see whether they have the required number of replicas.

            pin         exempts snapshots from their set's retention policy; unpin reverses this

            Options:
              --tag WORD          only snapshots with this tag; if repeated, with any of them
              --forgotten         list forgotten snapshots; `quloud undelete` may be able to bring them back

            Examples:
              quloud snapshots
              quloud snapshots photos --json
              quloud snapshots pin photos@2026-01-01
            """
    ) { arguments throws(UsageError) in
        let words = try arguments.words("SET")
        guard let action = words.first, ["pin", "unpin"].contains(action) else {
            return SnapshotsCommand(
                areForgotten: arguments.flag("forgotten"), sets: words, tags: arguments.values("tag").map(\.text))
        }
        try arguments.refuse(["tag", "forgotten"], with: action)
        guard words.count > 1 else { throw UsageError("snapshots needs SNAPSHOT", hint: arguments.helpHint) }
        return SnapshotsCommand(pinning: Pinning(isPinned: action == "pin", snapshots: Array(words.dropFirst())))
    }
}

extension SnapshotsCommand {
    func run(_ session: Session) async throws {
        let snapshots =
            if let pinning {
                try await session.perform(PinRequest(snapshots: pinning.snapshots, isPinned: pinning.isPinned))
            } else {
                try chosen(of: await session.perform(SnapshotsRequest(areForgotten: areForgotten)), session)
            }
        if snapshots.isEmpty, !sets.isEmpty || !tags.isEmpty {
            session.output.note("no snapshots match")
        } else if snapshots.isEmpty {
            session.output.note(
                areForgotten
                    ? "no forgotten snapshots"
                    : "no snapshots; run `quloud backup FOLDER` to create one, "
                        + "or `quloud snapshots --forgotten` to list forgotten ones"
            )
        } else {
            session.output.list(snapshots, text: snapshots.text(.current))
        }
    }

    private func chosen(of all: [SnapshotReport], _ session: Session) throws -> [SnapshotReport] {
        let known = Set(all.map(\.set) + (try session.existingNode().configuration.backups.map(\.name)))
        let sets = sets == ["list"] && !known.contains("list") ? [] : sets
        if let unknown = sets.first(where: { !known.contains($0) }) {
            let nearest = Suggestion.nearest(to: unknown, among: known.sorted() + ["pin", "unpin"])
            throw UsageError(
                "there is no backup set named \(unknown)",
                hint: nearest.map { "did you mean \($0)?" } ?? "run `quloud sets` to list the backup sets")
        }
        return all.filter {
            (sets.isEmpty || sets.contains($0.set)) && (tags.isEmpty || $0.tags.contains(where: tags.contains))
        }
    }
}
