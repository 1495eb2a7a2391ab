package import QuloudCore
import QuloudCrypto

extension SQLiteOwnerCatalog: FileCache {
    private static let columns = """
        name, device, inode, size, modified_seconds, modified_nanoseconds, changed_seconds, changed_nanoseconds, links,
        content
        """
    /// Bytes in a row of `file_pages` or `file_contents`.
    private static let partSize = 64 << 10

    package func cached(in directory: SystemPath) throws(CatalogError) -> [CachedFile] {
        try read { (database) throws(DatabaseError) in
            guard let key = try DirectoryKeys.find(directory, in: database) else { return [] }
            return try database.rows(
                "SELECT \(Self.columns), database FROM files WHERE directory = ? ORDER BY name", .integer(key)
            ) { (row) throws(DatabaseError) in
                let stamp = FileStamp(
                    device: row.bits(1), inode: row.bits(2), size: row.integer(3), modifiedSeconds: row.integer(4),
                    modifiedNanoseconds: try row.number(5), changedSeconds: row.integer(6),
                    changedNanoseconds: try row.number(7), links: try row.number(8))
                var content = row.bytes(9)
                if content.count == Self.partSize { content += try Self.rest(of: row.bytes(0), in: key, database) }
                var file = CachedFile(name: row.bytes(0), stamp: stamp, content: content)
                file.database = row.isNull(10) ? nil : try row.bytes32(10)
                return file
            }
        }
    }

    private static func rest(
        of name: [UInt8], in directory: Int64, _ database: Database
    ) throws(DatabaseError) -> [UInt8] {
        var rest: [UInt8] = []
        _ = try database.rows(
            "SELECT content FROM file_contents WHERE directory = ? AND name = ? ORDER BY start", .integer(directory),
            .blob(name)
        ) { rest += $0.bytes(0) }
        return rest
    }

    package func pages(of name: [UInt8], in directory: SystemPath) throws(CatalogError) -> [UInt8] {
        try read { (database) throws(DatabaseError) in
            guard let key = try DirectoryKeys.find(directory, in: database) else { return [] }
            let parts = "FROM file_pages WHERE directory = ? AND name = ?"
            var pages: [UInt8] = []
            let count = try database.first("SELECT count(*) \(parts)", .integer(key), .blob(name)) { $0.int(0) }
            pages.reserveCapacity((count ?? 0) * Self.partSize)
            _ = try database.rows("SELECT hashes \(parts) ORDER BY start", .integer(key), .blob(name)) {
                pages += $0.bytes(0)
            }
            return pages
        }
    }

    package func directories(after directory: SystemPath?, limit: Int) throws(CatalogError) -> [SystemPath] {
        try read { (database) throws(DatabaseError) in
            let after = directory == nil ? "?1 IS NOT NULL" : "path > ?1"
            return try database.rows(
                "SELECT path FROM directories WHERE \(after) ORDER BY path LIMIT ?2", .blob(directory ?? []),
                .integer(max(limit, 0))
            ) { $0.bytes(0) }
        }
    }

    package func apply(_ changes: [CacheChange]) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            var directories = DirectoryKeys(database)
            for change in changes where !(change.changed.isEmpty && change.removed.isEmpty) {
                let directory = try directories.key(of: change.directory)
                for name in change.removed {
                    try database.run(
                        "DELETE FROM files WHERE directory = ? AND name = ?", .integer(directory), .blob(name))
                    try Self.keep([], as: .pages, of: name, in: directory, database)
                    try Self.keep([], as: .contents, of: name, in: directory, database)
                }
                for file in change.changed { try Self.insert(file, in: directory, database) }
            }
        }
    }

    private static func insert(
        _ file: CachedFile, in directory: Int64, _ database: Database
    ) throws(DatabaseError) {
        let stamp = file.stamp
        // No trigger and no reference hangs on these rows, so replacing is safe.
        try database.run(
            """
            INSERT OR REPLACE INTO files (\(columns), directory, database)
            VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
            """,
            .blob(file.name), .bits(stamp.device), .bits(stamp.inode), .integer(stamp.size),
            .integer(stamp.modifiedSeconds), .integer(Int64(stamp.modifiedNanoseconds)),
            .integer(stamp.changedSeconds), .integer(Int64(stamp.changedNanoseconds)), .integer(Int64(stamp.links)),
            .blob(Array(file.content.prefix(partSize))), .integer(directory),
            file.database.map { .blob($0.bytes) } ?? .null)
        try keep(file.content.dropFirst(partSize), as: .contents, of: file.name, in: directory, database)
        try keep(file.pages[...], as: .pages, of: file.name, in: directory, database)
    }

    /// The tables that hold a long value of a file in parts.
    private enum Parts: String {
        case pages = "file_pages"
        case contents = "file_contents"
    }

    private static func keep(
        _ bytes: ArraySlice<UInt8>, as table: Parts, of name: [UInt8], in directory: Int64, _ database: Database
    ) throws(DatabaseError) {
        try database.run(
            "DELETE FROM \(table.rawValue) WHERE directory = ? AND name = ?", .integer(directory), .blob(name))
        for start in stride(from: bytes.startIndex, to: bytes.endIndex, by: partSize) {
            try database.run(
                "INSERT INTO \(table.rawValue) VALUES (?, ?, ?, ?)", .integer(directory), .blob(name), .integer(start),
                .blob(Array(bytes[start...].prefix(partSize))))
        }
    }
}
