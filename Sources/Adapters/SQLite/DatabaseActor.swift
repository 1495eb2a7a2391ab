/// An actor that keeps a database to itself, and reports its failures as those of a port.
protocol DatabaseActor: Actor {
    associatedtype PortError: Error

    func read<Outcome>(_ body: (Database) throws(DatabaseError) -> Outcome) throws(PortError) -> Outcome
}

extension DatabaseActor {
    /// Runs `body` in one transaction.
    func write<Outcome>(_ body: (Database) throws(DatabaseError) -> Outcome) throws(PortError) -> Outcome {
        try read { (database) throws(DatabaseError) in
            try database.transaction { () throws(DatabaseError) in try body(database) }
        }
    }

    /// A transaction of one statement.
    func change(_ sql: String, _ values: Value...) throws(PortError) {
        try write { (database) throws(DatabaseError) in try database.run(sql, with: values) }
    }

    func rows<Element>(
        _ sql: String, _ values: Value..., map: (Row) throws(DatabaseError) -> Element
    ) throws(PortError) -> [Element] {
        try read { (database) throws(DatabaseError) in try database.rows(sql, with: values, map: map) }
    }

    func first<Element>(
        _ sql: String, _ values: Value..., map: (Row) throws(DatabaseError) -> Element
    ) throws(PortError) -> Element? {
        try read { (database) throws(DatabaseError) in try database.first(sql, with: values, map: map) }
    }

    /// Of several rows with one key, the last counts.
    func dictionary<Key: Hashable, Element>(
        _ sql: String, _ values: Value..., map: (Row) throws(DatabaseError) -> (Key, Element)
    ) throws(PortError) -> [Key: Element] {
        let pairs = try read { (database) throws(DatabaseError) in try database.rows(sql, with: values, map: map) }
        return Dictionary(pairs, uniquingKeysWith: { $1 })
    }
}
