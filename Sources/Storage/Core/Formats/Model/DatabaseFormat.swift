/// How a SQLite database is told from other files (sqlite.org/fileformat.html).
package enum DatabaseFormat {
    private static let header = Array("SQLite format 3\0".utf8)
    package static let headerCount = header.count

    /// Whether a database may have so many bytes: whole pages. Spares a look into most other files.
    package static func isSize(_ bytes: Int64) -> Bool { bytes > 0 && bytes % 512 == 0 }

    /// - Parameter start: the first `headerCount` bytes of a file, or more.
    package static func isDatabase(_ start: [UInt8]) -> Bool { start.starts(with: header) }
}
