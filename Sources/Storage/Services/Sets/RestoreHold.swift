import QuloudCore
import QuloudRuntime

/// The sets whose schedules wait after a recovery. Their folders are still empty, so a scheduled
/// backup would make an empty snapshot the latest, and would run its commands against services that are not set up.
/// A set is released when it is restored in place, or backed up by hand.
package struct RestoreHold: Sendable {
    /// The first line is the number of the newest recovered snapshot; each further line names a set.
    private let file: StateFile<(snapshot: UInt64, sets: [String])>

    package init(in directory: StateDirectory) {
        let remedy = "no scheduled backup runs until you delete it, so do that once your files are restored"
        file = StateFile("awaiting-restore", in: directory, remedy: remedy) { bytes in
            let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n").map(String.init)
            return lines.first.flatMap { UInt64($0) }.map { ($0, Array(lines.dropFirst())) }
        } encode: { hold in
            (["\(hold.snapshot)"] + hold.sets).flatMap { ($0 + "\n").utf8 }
        }
    }

    package func hold(_ sets: [String], after snapshot: UInt64) throws { try file.write((snapshot, sets)) }

    func release(_ restored: String) throws {
        guard let (snapshot, sets) = try file.read(), sets.contains(restored) else { return }
        try hold(sets.filter { $0 != restored }, after: snapshot)
    }

    package func heldSets(among snapshots: [Snapshot]) throws -> Set<String> {
        guard let (recovered, sets) = try file.read() else { return [] }
        return Set(sets).subtracting(
            snapshots.filter { $0.number > recovered && $0.notes.importMark == nil }.map(\.notes.set))
    }

    /// Whether this machine was recovered and has not backed anything up since.
    package func isUntouched(among snapshots: [Snapshot]) throws -> Bool {
        guard let (recovered, _) = try file.read() else { return false }
        return !snapshots.contains { $0.number > recovered }
    }
}
