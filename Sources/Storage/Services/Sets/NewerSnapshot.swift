import QuloudCore

/// The newest snapshot of a set or folder, which a later source has added to a recovery. It has not been restored.
package struct NewerSnapshot: Codable, Sendable, Equatable {
    package var snapshot: String
    package var takenAt: Int64
    /// The set, or the first folder of a backup without one.
    package var backup: String
    package var isOfSet: Bool

    /// Files that were restored before are in its way.
    package var restoreCommand: String { "quloud restore \(snapshot.prefix(12)) --to / --overwrite" }
    package var acceptCommand: String { "quloud accept \(Wording.argument(backup))" }
}

extension NewerSnapshot {
    package init(_ newest: Snapshot) {
        let folder = newest.roots.first.map { PathText.text(newest.base.appending($0)) } ?? ""
        let set = newest.notes.set
        self.init(
            snapshot: newest.id.description, takenAt: newest.createdAt.milliseconds,
            backup: set.isEmpty ? folder : set, isOfSet: !set.isEmpty)
    }
}
