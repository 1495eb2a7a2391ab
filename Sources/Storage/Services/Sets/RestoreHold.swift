import FoundationEssentials
import QuloudCore
import QuloudRuntime

/// The sets whose schedules wait after a recovery. Their folders are still empty, so a scheduled
/// backup would make an empty snapshot the latest, and would run its commands against services that are not set up.
/// A set is released when it is restored in place, or backed up by hand.
package struct RestoreHold: Sendable {
    /// The first line is the number of the newest recovered snapshot. Each further line names a set, and after a tab may
    /// have what a restore has left of it, in JSON.
    private let file: StateFile<(snapshot: UInt64, sets: [String: RestoreRemainder?])>

    package init(in directory: StateDirectory) {
        let remedy = "no scheduled backup runs until you delete it, so do that once your files are restored"
        file = StateFile("awaiting-restore", in: directory, remedy: remedy) { bytes in
            let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
            let sets = Dictionary(lines.dropFirst().map(Self.set), uniquingKeysWith: { $1 })
            return lines.first.flatMap { UInt64($0) }.map { ($0, sets) }
        } encode: { hold in
            let lines = try hold.sets.sorted { $0.key < $1.key }.map { try Self.line(of: $0.key, $0.value) }
            return (["\(hold.snapshot)"] + lines).flatMap { ($0 + "\n").utf8 }
        }
    }

    private static func set(in line: Substring) -> (String, RestoreRemainder?) {
        let name = line.prefix { $0 != "\t" }
        let json = Data(line.dropFirst(name.count + 1).utf8)
        return (String(name), try? JSONDecoder().decode(RestoreRemainder.self, from: json))
    }

    private static func line(of set: String, _ remainder: RestoreRemainder?) throws -> String {
        guard let remainder else { return set }
        return set + "\t" + String(decoding: try JSONEncoder().encode(remainder), as: UTF8.self)
    }

    package func hold(_ sets: [String], after snapshot: UInt64) throws {
        try file.write((snapshot, Dictionary(sets.map { ($0, nil) }, uniquingKeysWith: { $1 })))
    }

    /// For sets that get their schedule later than the recovery began.
    package func hold(also added: Set<String>) throws {
        guard !added.isEmpty, let (snapshot, sets) = try file.read() else { return }
        try file.write((snapshot, sets.merging(added.map { ($0, nil) }) { known, _ in known }))
    }

    func release(_ restored: String) throws {
        guard let (snapshot, sets) = try file.read() else { return }
        try file.write((snapshot, sets.filter { $0.key != restored }))
    }

    func record(_ remainder: RestoreRemainder, of set: String) throws {
        guard let (snapshot, sets) = try file.read() else { return }
        try file.write((snapshot, sets.merging([set: remainder]) { $1 }))
    }

    /// Each set that no restore has released, with nil if none has been tried.
    package func remainders() throws -> [String: RestoreRemainder?] { try file.read()?.sets ?? [:] }

    package func heldSets(among snapshots: [Snapshot]) throws -> Set<String> {
        guard let (recovered, sets) = try file.read() else { return [] }
        return Set(sets.keys).subtracting(
            snapshots.filter { $0.number > recovered && $0.notes.importMark == nil }.map(\.notes.set))
    }

    /// Whether this machine was recovered and has not backed anything up since.
    package func isUntouched(among snapshots: [Snapshot]) throws -> Bool {
        guard let (recovered, _) = try file.read() else { return false }
        return !snapshots.contains { $0.number > recovered }
    }
}
