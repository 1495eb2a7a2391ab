import FoundationEssentials
import QuloudCore
import QuloudRuntime

/// The sets whose schedules wait after a recovery. Their folders are still empty, so a scheduled
/// backup would make an empty snapshot the latest, and would run its commands against services that are not set up.
/// A set is released when it is restored in place, or backed up by hand. One that is outdated may not be backed up by
/// hand either.
package struct RestoreHold: Sendable {
    struct State: Sendable {
        /// The number of the newest recovered snapshot.
        var snapshot: UInt64
        /// By the keys of their series, with what a restore has left of each.
        var sets: [String: RestoreRemainder?] = [:]
        /// Those of them for which a later source has brought newer snapshots.
        var outdated: Set<String> = []
        /// The ids of those snapshots, where this machine has backed up since, so that they need not be the newest.
        var arrived: Set<String> = []
        /// Those of them that came with `recover --with-forgotten`.
        var revived: Set<String> = []
        /// What `snapshot` was when this machine began to back up, if a further recovery has raised it since.
        var origin: UInt64?
    }

    /// The first line has the number, and each further line a set. After a tab, the first may have the outdated sets
    /// and the others a remainder, in JSON. Among the outdated sets, `@` marks the id of a snapshot,
    /// `@?` that of a revived one, and `/` the origin.
    let file: StateFile<State>

    package init(in directory: StateDirectory) {
        let remedy = "no scheduled backup runs until you delete it, so do that once your files are restored"
        file = StateFile("awaiting-restore", in: directory, remedy: remedy) { bytes in
            let lines = String(decoding: bytes, as: UTF8.self).split(separator: "\n")
            guard let first = lines.first else { return nil }
            let (number, outdated) = Self.fields(of: first, [String].self)
            guard outdated != nil || !first.contains("\t") else { return nil }
            let sets = lines.dropFirst().map { Self.fields(of: $0, RestoreRemainder.self) }
            let marked = Set(outdated ?? []).filter { $0.hasPrefix("@") }
            let origin = outdated?.first { $0.hasPrefix("/") }
            return UInt64(number).map {
                State(
                    snapshot: $0, sets: Dictionary(sets, uniquingKeysWith: { $1 }),
                    outdated: Set(outdated ?? []).subtracting(marked).filter { $0 != origin },
                    arrived: Set(marked.map { String($0.drop(while: "@?".contains)) }),
                    revived: Set(marked.filter { $0.hasPrefix("@?") }.map { String($0.dropFirst(2)) }),
                    origin: origin.flatMap { UInt64($0.dropFirst()) })
            }
        } encode: { hold in
            let marked = hold.arrived.sorted().map { (hold.revived.contains($0) ? "@?" : "@") + $0 }
            let arrived = hold.outdated.isEmpty ? [] : marked
            let details = hold.outdated.sorted() + arrived + [hold.origin.map { "/\($0)" }].compactMap(\.self)
            let first = try Self.line("\(hold.snapshot)", details.isEmpty ? nil : details)
            let lines = try hold.sets.sorted { $0.key < $1.key }.map { try Self.line($0.key, $0.value) }
            return ([first] + lines).flatMap { ($0 + "\n").utf8 }
        }
    }

    private static func fields<Detail: Decodable>(of line: Substring, _: Detail.Type) -> (String, Detail?) {
        let name = line.prefix { $0 != "\t" }
        let json = Data(line.dropFirst(name.count + 1).utf8)
        return (String(name), try? JSONDecoder().decode(Detail.self, from: json))
    }

    private static func line(_ name: String, _ detail: (some Encodable)?) throws -> String {
        guard let detail else { return name }
        return name + "\t" + String(decoding: try JSONEncoder().encode(detail), as: UTF8.self)
    }

    /// Outdated sets stay on hold too, even those without a schedule.
    package func hold(_ sets: [String], after snapshot: UInt64) throws {
        // A recovery replaces a file that is damaged.
        var state = (try? file.read()) ?? State(snapshot: snapshot)
        let waiting = state.outdated.union(sets).map { ($0, RestoreRemainder?.none) }
        (state.snapshot, state.sets) = (snapshot, Dictionary(uniqueKeysWithValues: waiting))
        try file.write(state)
    }

    /// For sets that get their schedule later than the recovery began.
    package func hold(also added: Set<String>) throws {
        guard !added.isEmpty, var state = try file.read() else { return }
        state.sets.merge(added.map { ($0, nil) }) { known, _ in known }
        try file.write(state)
    }

    func release(_ restored: String) throws {
        guard var state = try file.read() else { return }
        state.sets.removeValue(forKey: restored)
        state.outdated.remove(restored)
        try file.write(state)
    }

    func rename(_ old: String, to new: String) throws {
        guard var state = try file.read(), let remainder = state.sets.removeValue(forKey: old) else { return }
        state.sets.updateValue(remainder, forKey: new)
        if state.outdated.remove(old) != nil { state.outdated.insert(new) }
        try file.write(state)
    }

    func record(_ remainder: RestoreRemainder, of set: String) throws {
        guard var state = try file.read() else { return }
        state.sets[set] = remainder
        try file.write(state)
    }

    /// Each set that no restore has released, with nil if none has been tried.
    package func remainders() throws -> [String: RestoreRemainder?] { try file.read()?.sets ?? [:] }

    package func heldSets(among snapshots: [Snapshot]) throws -> Set<String> {
        guard let state = try file.read() else { return [] }
        let own = snapshots.filter { $0.number > state.snapshot && $0.notes.importMark == nil }
        return Set(state.sets.keys).subtracting(own.map(\.series.key))
    }

    /// Whether this machine was recovered and has not backed anything up since.
    package func isUntouched(among snapshots: [Snapshot]) throws -> Bool {
        guard let state = try file.read() else { return false }
        return !snapshots.contains { $0.number > state.snapshot }
    }
}
