import QuloudServices
import QuloudSystem

/// The names of mounted snapshots: by set, and within a set by the time at which each was made.
///
/// A name is given once. When its snapshot is forgotten, the name disappears and no other snapshot inherits it: open files
/// and the kernel's cache refer to content by name.
package struct MountNames: Sendable {
    /// Holds the snapshots that belong to no set.
    package static let others = "other"
    /// In each set: leads to its newest snapshot.
    package static let latest = "latest"

    /// The folder of one set.
    package struct Folder: Sendable {
        package fileprivate(set) var snapshots: [String: SnapshotReport] = [:]
        /// The name of the newest snapshot, and its time.
        package fileprivate(set) var newest = ""
        package fileprivate(set) var modified: Int64 = 0
    }

    package private(set) var folders: [String: Folder] = [:]
    /// The id that each name was ever given to, by set.
    private var owners: [String: [String: String]] = [:]

    package init() {}

    /// Shows these snapshots, in order, and no others. A name is a minute, such as "2026-11-01T02:30"; where that is
    /// taken, the snapshot's id follows it.
    package mutating func show(_ snapshots: [SnapshotReport]) {
        folders = [:]
        for snapshot in snapshots {
            let set = snapshot.set.isEmpty ? Self.others : snapshot.set
            let minute = Self.minute(of: snapshot)
            let name =
                [minute, "\(minute)-\(snapshot.id.prefix(8))"].first {
                    (owners[set]?[$0] ?? snapshot.id) == snapshot.id
                }
                ?? "\(minute)-\(snapshot.id)"
            owners[set, default: [:]][name] = snapshot.id
            folders[set, default: Folder()].snapshots[name] = snapshot
            folders[set]?.newest = name
            folders[set]?.modified = snapshot.createdAt
        }
    }

    private static func minute(of snapshot: SnapshotReport) -> String {
        let time = LocalTime(seconds: snapshot.createdAt / 1000)
        return "\(time.year)-\(two(time.month))-\(two(time.day))T\(two(time.hour)):\(two(time.minute))"
    }

    private static func two(_ number: Int) -> String { number < 10 ? "0\(number)" : "\(number)" }
}
