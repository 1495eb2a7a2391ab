package import QuloudCore
import QuloudCrypto

extension SQLiteOwnerCatalog: FileCache {
    private static let columns = """
        name, device, inode, size, modified_seconds, modified_nanoseconds, changed_seconds, changed_nanoseconds, links
        """
    /// Bytes in a row of `file_pages` or `file_contents`.
    private static let partSize = CachedFile.partSize
    /// Content of these sizes is stored in `file_contents`, whose rows share pages. A row of `files` above 1,002 bytes
    /// takes a page of its own, which would triple the cache of a photo library.
    private static let sizesApart = 769...CachedFile.listedSizeMax
    /// Stands in for such content. Alone it reads as a damaged entry, whereas no bytes would read as a file of zeros.
    private static let placeholder: [UInt8] = [0]
    /// An expression for the first part of the content, in a query on `files`.
    private static let firstPart = """
        iif(length(content) = \(placeholder.count), ifnull((SELECT c.content FROM file_contents c
            WHERE c.directory = files.directory AND c.name = files.name AND c.start = 0), content), content)
        """

    package func cached(in directory: SystemPath, from name: [UInt8], limit: Int) throws(CatalogError) -> [CachedFile] {
        try read { (database) throws(DatabaseError) in
            guard let key = try DirectoryKeys.find(directory, in: database) else { return [] }
            return try database.rows(
                """
                SELECT \(Self.columns), CASE WHEN length(content) <= ? THEN \(Self.firstPart) END, database FROM files
                WHERE directory = ? AND name >= ? ORDER BY name LIMIT ?
                """, .integer(CachedFile.listedSizeMax), .integer(key), .blob(name), .integer(max(limit, 0))
            ) { (row) throws(DatabaseError) in
                let content = row.isNull(9) ? nil : row.bytes(9)
                var file = CachedFile(name: row.bytes(0), stamp: try Self.stamp(in: row), content: content ?? [])
                file.isContinued = content == nil
                file.database = row.isNull(10) ? nil : try row.bytes32(10)
                return file
            }
        }
    }

    private static func stamp(in row: Row) throws(DatabaseError) -> FileStamp {
        FileStamp(
            device: row.bits(1), inode: row.bits(2), size: row.integer(3), modifiedSeconds: row.integer(4),
            modifiedNanoseconds: try row.number(5), changedSeconds: row.integer(6),
            changedNanoseconds: try row.number(7), links: try row.number(8))
    }

    package func content(
        of file: CachedFile, in directory: SystemPath, from offset: Int
    ) throws(CatalogError) -> [UInt8]? {
        let part = try read { (database) throws(DatabaseError) -> [UInt8]? in
            guard let key = try DirectoryKeys.find(directory, in: database) else { return nil }
            let row = "FROM files WHERE directory = ? AND name = ?"
            let stamp = try database.first("SELECT \(Self.columns) \(row)", .integer(key), .blob(file.name)) {
                (row) throws(DatabaseError) in try Self.stamp(in: row)
            }
            guard stamp == file.stamp else { return nil }
            guard offset > 0 else {
                return try database.first("SELECT \(Self.firstPart) \(row)", .integer(key), .blob(file.name)) {
                    $0.bytes(0)
                }
            }
            return try database.first(
                "SELECT content FROM file_contents WHERE directory = ? AND name = ? AND start = ?", .integer(key),
                .blob(file.name), .integer(offset)
            ) { $0.bytes(0) } ?? []
        }
        guard let whole = part, whole.count > Self.partSize else { return part }
        return try split(whole, of: file.name, in: directory)
    }

    /// Format 4 has all content in one row. It is read whole once, and kept in parts from then on.
    /// - Returns: the first part.
    private func split(_ content: [UInt8], of name: [UInt8], in directory: SystemPath) throws(CatalogError) -> [UInt8] {
        let first = Array(content.prefix(Self.partSize))
        try write { (database) throws(DatabaseError) in
            var directories = DirectoryKeys(database)
            let key = try directories.key(of: directory)
            try database.run(
                "UPDATE files SET content = ? WHERE directory = ? AND name = ?", .blob(first), .integer(key),
                .blob(name))
            try Self.keep(content.dropFirst(Self.partSize), as: .contents, of: name, in: key, database)
        }
        return first
    }

    package func stage(
        _ part: [UInt8], at offset: Int, of name: [UInt8], in directory: SystemPath
    ) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            var directories = DirectoryKeys(database)
            let key = try directories.key(of: directory)
            if offset == Self.partSize { try Self.forget(name, in: key, database) }
            try database.run(
                "INSERT OR REPLACE INTO file_contents VALUES (?, ?, ?, ?)", .integer(key), .blob(name),
                .integer(offset), .blob(part))
        }
    }

    private static func forget(_ name: [UInt8], in directory: Int64, _ database: Database) throws(DatabaseError) {
        try database.run("DELETE FROM files WHERE directory = ? AND name = ?", .integer(directory), .blob(name))
        try keep([], as: .pages, of: name, in: directory, database)
        try keep([], as: .contents, of: name, in: directory, database)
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
                for name in change.removed { try Self.forget(name, in: directory, database) }
                for file in change.changed { try Self.insert(file, in: directory, database) }
            }
        }
    }

    private static func insert(
        _ file: CachedFile, in directory: Int64, _ database: Database
    ) throws(DatabaseError) {
        let stamp = file.stamp
        let isApart = !file.isContinued && sizesApart.contains(file.content.count)
        // No trigger and no reference hangs on these rows, so replacing is safe.
        try database.run(
            """
            INSERT OR REPLACE INTO files (\(columns), content, directory, database)
            VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)
            """,
            .blob(file.name), .bits(stamp.device), .bits(stamp.inode), .integer(stamp.size),
            .integer(stamp.modifiedSeconds), .integer(Int64(stamp.modifiedNanoseconds)),
            .integer(stamp.changedSeconds), .integer(Int64(stamp.changedNanoseconds)), .integer(Int64(stamp.links)),
            .blob(isApart ? placeholder : Array(file.content.prefix(partSize))), .integer(directory),
            file.database.map { .blob($0.bytes) } ?? .null)
        if !file.isContinued {
            let rest = file.content.dropFirst(isApart ? 0 : partSize)
            try keep(rest, as: .contents, of: file.name, in: directory, database)
        }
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
