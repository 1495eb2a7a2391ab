import CSQLite
package import QuloudCore

extension SQLiteOwnerCatalog {
    /// The history of a catalog that another process has open. Writes nothing.
    package static func history(at path: String) throws(DatabaseError) -> [HeadMark] {
        let (database, _) = try Database.plain(path, SQLITE_OPEN_READONLY)
        database.setBusyTimeout(milliseconds: Database.Options().busyTimeoutMilliseconds)
        return try database.rows("SELECT sequence, hash FROM history") { (row) throws(DatabaseError) in
            HeadMark(sequence: row.ordered(0), hash: try row.bytes32(1))
        }
    }
}
