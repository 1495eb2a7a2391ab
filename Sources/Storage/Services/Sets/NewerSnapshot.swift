import QuloudCore

/// The newest snapshot of a set or folder, which a later source has added to a recovery. It has not been restored.
package struct NewerSnapshot: Codable, Sendable, Equatable {
    package var snapshot: String
    package var takenAt: Int64
    /// The set, or the first folder of a backup without one.
    package var backup: String
    package var isOfSet: Bool
    /// It came with `recover --with-forgotten`, so it may have been forgotten for a reason.
    package var isRevived: Bool?

    /// Files that were restored before are in its way.
    package var restoreCommand: String { "quloud restore \(snapshot.prefix(12)) --to / --overwrite" }
    package var acceptCommand: String { "quloud accept \(Wording.argument(backup))" }

    /// The two ways out of the hold.
    package var advice: String {
        let restore = "run `\(restoreCommand)`, which replaces files that differ"
        let accept = "to keep the files as they are, run `\(acceptCommand)`"
        guard isRevived == true else { return "\(restore); \(accept)" }
        return "snapshot \(snapshot.prefix(12)) came back with `recover --with-forgotten` and may have been forgotten "
            + "for a reason, so look at it first with `quloud ls \(snapshot.prefix(12))`. "
            + "If you want its files, \(restore); \(accept)"
    }
}

extension NewerSnapshot {
    init(_ newest: Snapshot) {
        let folder = newest.roots.first.map { PathText.text(newest.base.appending($0)) } ?? ""
        let set = newest.notes.set
        self.init(
            snapshot: newest.id.description, takenAt: newest.createdAt.milliseconds,
            backup: set.isEmpty ? folder : set, isOfSet: !set.isEmpty)
    }
}
