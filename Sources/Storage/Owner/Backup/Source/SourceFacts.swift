import QuloudCore

/// What one backup saw of its source that the snapshot does not show.
struct SourceFacts: Sendable {
    /// Those that need no comparison.
    private(set) var warnings: [SourceWarning] = []
    /// Files with new content under unchanged times.
    var damaged: [TreePath] = []
    /// Folders of which some or all entries could not be looked at.
    var unlisted: Set<TreePath> = []
    /// Something that was named could not be read, so a root that is gone was not dropped on purpose.
    var lacksRoots = false
    var mounts: Set<TreePath> = []
    var dump: DumpRun?
    /// The dumps of database servers.
    var streams: Set<TreePath> = []
    /// The SQLite databases in the snapshot; nil if the backup does not look for any.
    var databases: Set<TreePath>?

    /// Of each cause. More would tell nobody more.
    static let warningsMax = 20

    mutating func add(_ warning: SourceWarning) {
        if warnings.count(where: { $0.cause == warning.cause }) < Self.warningsMax { warnings.append(warning) }
    }
}

/// A command that has written files for a backup.
package struct DumpRun: Sendable {
    let startedAt: Timestamp
    let output: String

    package init(startedAt: Timestamp, output: String) {
        self.startedAt = startedAt
        self.output = output.split(whereSeparator: \.isNewline).joined(separator: " / ")
    }
}

/// Recognises the folder of a running database server by files that exist only while it runs.
enum LiveServer {
    private static let signs: [(server: String, names: [[UInt8]])] = [
        ("PostgreSQL", ["PG_VERSION", "postmaster.pid"]), ("MySQL or MariaDB", ["ibdata1", "ibtmp1"]),
    ].map { ($0.0, $0.1.map { Array($0.utf8) }) }

    static func name(among names: NameList) -> String? {
        let present = Set(names.lazy.map(\.bytes).filter { name in signs.contains { $0.names.contains(name) } })
        return signs.first { $0.names.allSatisfy(present.contains) }?.server
    }
}
