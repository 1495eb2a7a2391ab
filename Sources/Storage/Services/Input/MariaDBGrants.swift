/// What a login may see, from the output of `SHOW GRANTS`. mariadb-dump leaves out the triggers and routines that it may
/// not see, and reports success.
package struct MariaDBGrants: Sendable {
    /// By what they apply to, such as `*.*` or `shop.*`.
    private var rights: [String: Set<Substring>] = [:]

    package init(_ output: String) {
        for line in output.split(separator: "\n") where line.hasPrefix("GRANT ") {
            let parts = line.dropFirst("GRANT ".count).split(separator: " ON ", maxSplits: 1)
            guard parts.count == 2 else { continue }
            let scope = parts[1].prefix { $0 != " " }.filter { $0 != "`" && $0 != "\\" }
            rights[scope, default: []].formUnion(parts[0].split(separator: ", "))
        }
    }

    package func showAll(of database: String) -> Bool {
        let seesRoutines = has("SELECT", on: "*.*", "mysql.*", "mysql.proc")
        // The owner of a database sees all its routines by name, so the dump fails aloud if it may not read one.
        return has("ALL PRIVILEGES", on: "\(database).*") || seesRoutines && has("TRIGGER", on: "*.*", "\(database).*")
    }

    private func has(_ right: Substring, on scopes: String...) -> Bool {
        scopes.contains { !rights[$0, default: []].isDisjoint(with: [right, "ALL PRIVILEGES"]) }
    }
}
