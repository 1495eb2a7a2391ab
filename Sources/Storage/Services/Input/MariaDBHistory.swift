/// Whether a dump can have the earlier rows of system-versioned tables, which mariadb-dump leaves out by default.
package enum MariaDBHistory: Sendable, Equatable {
    /// The database has no such table.
    case absent
    /// - Parameter endsIn2038: servers before 11.5 mark a current row with that year, and later ones with 2106.
    case dumped(endsIn2038: Bool)
    case leftOut(reason: String)

    /// Gives one line: a mark, the version and, from servers that have such tables, two counts.
    /// - Parameter source: its database's name needs no escaping.
    package static func query(for source: DumpSource) -> String {
        let own = "table_schema = '\(source.database)'"
        return "SELECT 'history', VERSION() /*M!100304 , "
            + "(SELECT COUNT(*) FROM information_schema.tables WHERE \(own) AND table_type = 'SYSTEM VERSIONED'), "
            + "(SELECT COUNT(*) FROM information_schema.columns WHERE \(own) AND generation_expression = 'ROW START' "
            + "AND data_type = 'bigint') */"
    }

    package init(_ output: String) {
        let line = output.split(separator: "\n").last { $0.hasPrefix("history\t") } ?? ""
        let fields = line.split(separator: "\t")
        guard fields.count == 4, fields[2] != "0" else {
            self = .absent
            return
        }
        let version = fields[1].split(separator: ".").prefix(2).compactMap { Int($0) }
        if version.lexicographicallyPrecedes([10, 11]) {
            self = .leftOut(reason: "MariaDB before 10.11 cannot load them")
        } else if fields[3] != "0" {
            self = .leftOut(reason: "mariadb-dump cannot save them while a table is versioned by transaction ids")
        } else {
            self = .dumped(endsIn2038: version.lexicographicallyPrecedes([11, 5]))
        }
    }

    /// Goes before the dump. A server from 11.5 on would load every row as a deleted one, without an error. Replacing the
    /// time throughout the dump, as the guide says, also lifts this refusal.
    package var preamble: String {
        guard self == .dumped(endsIn2038: true) else { return "" }
        let message = "Convert the system-versioned rows first: see Restore a dump in the Quloud manual"
        return "/*M!110500 EXECUTE IMMEDIATE IF('2038-01-19 03:14:07.999999' LIKE '2038%', "
            + "'SIGNAL SQLSTATE ''45000'' SET MESSAGE_TEXT = ''\(message)''', 'DO 0') */;\n"
    }
}
