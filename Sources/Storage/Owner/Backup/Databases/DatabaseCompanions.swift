import QuloudCore

/// What SQLite keeps beside a database that is in use: `photos.db-wal`, `photos.db-shm`, `photos.db-journal`. A copy of the database has in it what
/// they say, and they would harm it: SQLite would apply them to it once more.
struct DatabaseCompanions: Sendable {
    private static let endings = ["-wal", "-shm", "-journal"].map { Array($0.utf8) }
    /// By the names of the databases; true when what is written there may not be in the database yet.
    private var inUse: [[UInt8]: Bool] = [:]

    /// - Parameters:
    ///   - entries: those of one page of a directory.
    ///   - continues: whether a database has a companion on a later page, which may have anything in it.
    init(_ entries: [SourceEntry], continues: ([UInt8]) -> Bool = { _ in false }) {
        for entry in entries where entry.kind == .file {
            if continues(entry.name) { inUse[entry.name] = true }
            guard let database = Self.database(of: entry.name) else { continue }
            let hasMore = entry.stamp.size > 0 && !entry.name.ends(with: Self.endings[1])
            inUse[database] = inUse[database, default: false] || hasMore
        }
    }

    /// The last companion of each database, by the database's name.
    static func last(among names: NameList) -> [[UInt8]: [UInt8]] {
        names.reduce(into: [:]) { last, name in
            if let database = database(of: name.bytes) { last[database] = name.bytes }
        }
    }

    /// The database that a companion belongs to.
    static func database(of name: [UInt8]) -> [UInt8]? {
        endings.first { name.count > $0.count && name.ends(with: $0) }.map { Array(name.dropLast($0.count)) }
    }

    /// Where SQLite writes what is not in the database yet.
    static func logs(of path: SystemPath) -> [SystemPath] { [endings[0], endings[2]].map { path + $0 } }

    func isInUse(_ name: [UInt8]) -> Bool { inUse[name] != nil }

    /// Whether its file alone does not tell if it has changed.
    func holdMore(than name: [UInt8]) -> Bool { inUse[name] == true }
}

extension [UInt8] {
    package func ends(with ending: [UInt8]) -> Bool { suffix(ending.count).elementsEqual(ending) }
}
