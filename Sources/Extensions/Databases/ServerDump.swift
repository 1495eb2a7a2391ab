import QuloudCore
import QuloudOwner

/// A dump of PostgreSQL or MariaDB in a snapshot.
///
/// `quloud database` handles only SQLite. It points to these, so that nobody takes them for restored, or for not saved.
package struct ServerDump: Sendable {
    package static let whereToLook =
        "dumps of PostgreSQL and MariaDB are files: run `quloud find '*.sql'`, and see Restore a dump in the manual"

    let snapshot: Snapshot
    let path: SystemPath

    /// Those in the newest snapshot of each set.
    static func newest(in snapshots: [Snapshot]) -> [ServerDump] {
        let folder = Array("\(DumpFormat.folder)/".utf8)
        return snapshots.newestOfEach.flatMap { snapshot in
            snapshot.roots.map { ServerDump(snapshot: snapshot, path: snapshot.base.appending($0)) }
                .filter { $0.path.starts(with: folder) }
        }
    }

    var unrestored: Note {
        let command = "quloud dump \(snapshot.id.short) \(Wording.argument(bytes: path))"
        return Note(
            .fileUnrestored, subject: PathText.text(path),
            "not restored: it is a server's dump, which `\(command)` prints; see Restore a dump in the manual")
    }
}

extension Failure {
    /// - Parameter name: as it was typed; nil if any database would have done.
    static func noDatabase(named name: RawText? = nil) -> Failure {
        let advice =
            name == nil
            ? "backups detect SQLite databases automatically" : "run `quloud database list` to see the SQLite databases"
        return Failure(
            .notFound, "no snapshot contains an SQLite database" + (name.map { " named \($0)" } ?? ""),
            hint: "\(advice); \(ServerDump.whereToLook)")
    }
}
