import QuloudConfiguration
import QuloudCore
import QuloudPresentation
import QuloudServices

/// `quloud sets rename`
struct RenameSetCommand: Command {
    var name: String
    var newName: String

    func run(_ session: Session) async throws {
        let sets = try session.existingNode().configuration.backups
        let old = sets[try sets.index(named: name)]
        let snapshots = try await session.perform(SnapshotsRequest())
        if newName != name, !old.formerNames.contains(newName), !sets.contains(where: { $0.name == newName }) {
            try snapshots.requireNone(ofSet: newName)
        }
        let edited = try await session.edit { edit in
            let index = try edit.before(session.paths).backups.index(named: name)
            try edit.renameSet(at: index, to: newName, session.paths)
        }
        do {
            if !snapshots.isEmpty { _ = try await session.perform(FollowSetsRequest()) }
        } catch let failure as Failure where failure.kind != .interrupted {
            session.output.warning(
                "its snapshots keep the old name until the node can write its history: \(failure.message)")
        }
        try session.show(newName, "renamed \(name) to", edited)
    }
}
