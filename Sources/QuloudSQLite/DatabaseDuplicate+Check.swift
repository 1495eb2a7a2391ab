import CSQLite
package import QuloudCore
import QuloudSystem

extension DatabaseDuplicate {
    /// Throws `.damaged` with the first contradiction of the pages of a database that nobody uses. Rows that break the rules of their table, and
    /// indices that miss some, are no reason: the program works with them, and an older version would lack all that it has written since.
    /// Writes nothing, and nothing beside it.
    package static func check(_ path: SystemPath) throws(DatabaseCopyError) {
        let database = try Connection(uri(of: path), SQLITE_OPEN_READONLY | SQLITE_OPEN_URI)
        // What its program wants of its values is that program's affair, and no damage.
        try database.run("PRAGMA ignore_check_constraints = ON")
        // Behind the pages come the rows, with expressions of the schema that may take as long as they like.
        let size = (try? FileDescriptor.openForReading(withoutLinks: path).status().size) ?? 0
        database.limitWork(to: 1 + Double(size) / Double(50 << 20))
        // What needs functions or orders that its program brings along cannot be checked by others.
        let finding = try database.first("PRAGMA quick_check(100)") ?? "ok"
        let contradiction = finding.split(separator: "\n").dropFirst().first { !$0.contains("never used") }
        guard finding.hasPrefix("*** in database"), let contradiction else { return }
        throw DatabaseCopyError(.damaged, "its pages contradict each other: \(contradiction.prefix(200))")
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
