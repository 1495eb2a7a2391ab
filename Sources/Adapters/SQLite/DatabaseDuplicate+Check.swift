import CSQLite
package import QuloudCore
import QuloudSystem

extension DatabaseDuplicate {
    /// Checks the pages of a database that nobody uses. Writes nothing, and nothing beside it.
    ///
    /// Rows that violate constraints, and a schema that this SQLite does not understand, are no damage: the application
    /// works with them, and an older version would lack everything it has written since.
    /// - Throws: `.damaged` for contradictory pages, `.brokenIndex` if only an index has them, and `.failed` if the
    ///   check could not be completed.
    package static func check(_ path: SystemPath) throws(DatabaseCopyError) {
        let database = try Connection(uri(of: path), SQLITE_OPEN_READONLY | SQLITE_OPEN_URI)
        try database.run("PRAGMA ignore_check_constraints = ON")
        // Behind the pages come the rows, with expressions of the schema that may take as long as they like.
        let size = (try? FileDescriptor.openForReading(withoutLinks: path).status().size) ?? 0
        database.limitWork(to: 1 + Double(size) / Double(50 << 20))
        let whole = try verdict(of: "PRAGMA quick_check(100)", in: database)
        guard whole != .sound else { return }
        database.liftWorkLimit()

        var brokenIndex: DatabaseCopyError?
        var unchecked: Tree?
        for tree in try trees(in: database) {
            switch try verdict(on: tree, in: database) {
            case .sound: break
            case .incomplete: unchecked = tree
            case .contradiction(let text):
                guard tree.isIndex else { throw damage(text) }
                brokenIndex = DatabaseCopyError(.brokenIndex, "the index \(tree.name) is damaged (\(text))")
            }
        }
        if let brokenIndex, unchecked == nil { throw brokenIndex }
        // Two trees may claim one page, for example, while each is sound on its own.
        if case .contradiction(let text) = whole { throw damage(text) }
        if let unchecked { throw DatabaseCopyError(.failed, "SQLite cannot check \(unchecked.name)") }
    }

    private enum Verdict: Equatable {
        case sound
        /// Some pages were not looked at, and the rest is sound.
        case incomplete
        case contradiction(String)
    }

    /// The b-tree of a table or an index.
    private struct Tree {
        let name: Substring
        let isIndex: Bool
        let root: Int64
    }

    private static func damage(_ contradiction: String) -> DatabaseCopyError {
        DatabaseCopyError(.damaged, "its pages are inconsistent: \(contradiction)")
    }

    private static func verdict(of pragma: String, in database: Connection) throws(DatabaseCopyError) -> Verdict {
        let report: String?
        do throws(DatabaseCopyError) {
            report = try database.first(pragma)
        } catch  where error.kind == .damaged {
            return .contradiction(error.description)
        }
        guard let report else { return .incomplete }
        // Findings about pages come first, under this heading. All others are about rows.
        guard report.hasPrefix("*** in database") else { return .sound }
        // These two are what a skipped definition looks like.
        let findings = report.split(separator: "\n").dropFirst()
            .filter { !$0.contains("never used") && !$0.contains("max rootpage") }
        return findings.first.map { .contradiction(String($0.prefix(200))) } ?? .incomplete
    }

    private static func trees(in database: Connection) throws(DatabaseCopyError) -> [Tree] {
        let query = "SELECT name, type, rootpage FROM sqlite_master WHERE rootpage > 0"
        guard let rows = try database.rows(query) else {
            throw DatabaseCopyError(.failed, "SQLite cannot read its schema")
        }
        return rows.map { Tree(name: $0[0].prefix(100), isIndex: $0[1] == "index", root: Int64($0[2]) ?? 0) }
    }

    /// Checks one tree under a neutral definition, so that its syntax, functions and collations do not matter.
    private static func verdict(on tree: Tree, in database: Connection) throws(DatabaseCopyError) -> Verdict {
        guard let root = Int32(exactly: tree.root), root > 1,
            let pageSize = try database.first("PRAGMA page_size").flatMap({ Int64($0) })
        else { return .incomplete }
        // The first byte of a page is 2 or 10 in trees without row ids. (https://www.sqlite.org/fileformat2.html)
        let pageType = try database.read(at: (tree.root - 1) * pageSize, count: 1)
        let columns = pageType == [2] || pageType == [10] ? "(x PRIMARY KEY) WITHOUT ROWID" : "(x)"
        let name = "quloud_tree_\(root)"
        let code = withExtendedLifetime(database) {
            quloud_sqlite_declare_imposter(database.handle, root, "CREATE TABLE \(name)\(columns)")
        }
        return code == SQLITE_OK ? try verdict(of: "PRAGMA quick_check(\(name))", in: database) : .incomplete
    }

    /// Says that nobody writes to it, so that SQLite needs no lock and no log.
    private static func uri(of path: SystemPath) -> [UInt8] {
        let plain = Set("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-".utf8)
        let digits = Array("0123456789ABCDEF".utf8)
        let encoded = path.flatMap { byte in
            plain.contains(byte) ? [byte] : [UInt8(ascii: "%"), digits[Int(byte >> 4)], digits[Int(byte & 15)]]
        }
        return Array("file:".utf8) + encoded + Array("?immutable=1".utf8)
    }
}
