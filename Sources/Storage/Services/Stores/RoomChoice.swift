import QuloudCore
import QuloudOwner

/// One way to make room in an own store.
package struct RoomChoice: Codable, Sendable, Equatable {
    /// In the order of what they cost.
    package enum Kind: String, Codable, Sendable, CaseIterable {
        case unneeded, old, partial, retired, held
        case keepYear = "keep-year"
        case keepMonth = "keep-month"
        case keepWeek = "keep-week"
        case newest, stop

        package var isOfBackup: Bool { self != .unneeded && self != .old }

        /// The retention policy that it gives a set.
        package var policy: KeepRule? {
            guard [.keepYear, .keepMonth, .keepWeek].contains(self) else { return nil }
            var rule = KeepRule()
            (rule.daily, rule.weekly, rule.monthly) = (7, self == .keepWeek ? 0 : 4, self == .keepYear ? 12 : 0)
            return rule
        }
    }

    /// What `quloud stores room` calls it.
    package var kind: Kind
    /// The set, or the folder of a backup without one; nil if it concerns the whole store.
    package var backup: String?
    /// The ids of the snapshots that it forgets.
    package var snapshots: [String] = []
    /// About how much it frees in the store at once, including what no snapshot needs already.
    package var bytes: Int64 = 0
    /// For "stop": how much more it frees as the set's present snapshots are forgotten.
    package var laterBytes: Int64?
    /// For "stop": the destinations that the set has afterwards.
    package var to: [String]?
    /// When the backup's newest snapshot was made.
    package var lastAt: Int64?

    package init(_ kind: Kind, of backup: String? = nil) { (self.kind, self.backup) = (kind, backup) }
}

/// The snapshots of a set, or of a folder that was backed up without one.
struct BackupHistory: Sendable {
    /// Empty for the tables, objects and uploads of programs.
    let name: String
    /// Oldest first.
    let snapshots: [Snapshot]

    static func all(in snapshots: [Snapshot]) -> [BackupHistory] {
        Dictionary(grouping: snapshots) { snapshot in
            guard snapshot.notes.set.isEmpty, !snapshot.isOfProgram else { return snapshot.notes.set }
            return PathText.text(snapshot.roots.first.map { snapshot.base.appending($0) } ?? snapshot.base)
        }.map(BackupHistory.init).sorted { $0.name < $1.name }
    }
}

/// Which snapshots each way of making room would forget: pure. None forgets a pinned snapshot, and only `retired`
/// forgets a backup's newest.
enum RoomRule {
    /// - Parameter set: nil if no set continues the backup.
    static func choices(for backup: BackupHistory, of set: BackupSet?, now: Timestamp) -> [RoomChoice] {
        guard !backup.name.isEmpty else { return [] }
        return RoomChoice.Kind.allCases.compactMap { kind in
            let gone = forgotten(by: kind, among: backup.snapshots, of: set, now: now).filter { !$0.notes.isPinned }
            var choice = RoomChoice(kind, of: backup.name)
            choice.snapshots = gone.map(\.id.description)
            choice.lastAt = backup.snapshots.last?.createdAt.milliseconds
            return gone.isEmpty ? nil : choice
        }
    }

    private static func forgotten(by kind: RoomChoice.Kind, among all: [Snapshot], of set: BackupSet?, now: Timestamp)
        -> [Snapshot]
    {
        let series = all.complete.bySeries
        var rule = kind.policy ?? KeepRule()
        switch kind {
        case .unneeded, .old, .stop: return []
        case .partial: return all.partial
        case .retired: return set == nil ? all : []
        case .held: return series.flatMap { $0.dropLast() }.filter { $0.notes.hold(at: now) != nil }
        case .newest: rule.last = 1
        case .keepYear, .keepMonth, .keepWeek:
            guard let set, set.keep.isEmpty || days(of: rule) <= days(of: set.keep) else { return [] }
        }
        rule.tags = set?.keep.tags ?? []
        return series.flatMap { rule.verdicts(on: $0, now: now) }.filter(\.reasons.isEmpty).map(\.snapshot)
    }

    /// How far back a policy reaches, with one backup a day.
    private static func days(of rule: KeepRule) -> Int {
        let within = Int(rule.within.components.seconds / 86_400)
        return max(rule.last, rule.hourly, rule.daily, rule.weekly * 7, rule.monthly * 31, rule.yearly * 366, within)
    }
}
