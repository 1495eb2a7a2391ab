internal import QuloudCore

/// Makes replicas of rows. Good for one call of the catalog.
struct ReplicaReader {
    private let database: Database
    private var nodes: [Int64: NodeID] = [:]
    private var blocks: [Int64: [ReplicaRow]] = [:]

    init(_ database: Database) { self.database = database }

    mutating func node(_ key: Int64) throws(DatabaseError) -> NodeID {
        if let id = nodes[key] { return id }
        let id = try NodeRows.id(of: key, database)
        nodes[key] = id
        return id
    }

    mutating func rows(of number: Int64) throws(DatabaseError) -> [ReplicaRow] {
        if blocks[number >> 6] == nil { blocks[number >> 6] = try ReplicaRow.all(in: number >> 6, database) }
        return blocks[number >> 6, default: []].filter { $0.contains(number) }
    }

    mutating func states(of number: Int64) throws(DatabaseError) -> [(NodeID, ReplicaState)] {
        var states: [(NodeID, ReplicaState)] = []
        for row in try rows(of: number) { states.append((try node(row.node), row.standing.state)) }
        return states
    }

    /// In order of node.
    mutating func replicas(of chunk: ChunkID, number: Int64) throws(DatabaseError) -> [Replica] {
        var replicas: [Replica] = []
        for row in try rows(of: number) { replicas.append(row.standing.replica(of: chunk, at: try node(row.node))) }
        return replicas.sorted { $0.node < $1.node }
    }

    /// The first replicas of the rows that a query gives, each with its chunk's number. Rows of one block and one rank
    /// must follow each other, and their replicas come in order of number, then node.
    /// - Parameter rest: the query from its table on.
    mutating func page(
        _ rest: String, _ values: [Value], limit: Int, rank: (ReplicaRow) -> Timestamp? = { _ in nil },
        where isWanted: (_ number: Int64, ReplicaRow, NodeID) -> Bool = { _, _, _ in true }
    ) throws(DatabaseError) -> [(number: Int64, replica: Replica)] {
        var page: [(number: Int64, replica: Replica)] = []
        var group: [ReplicaRow] = []
        let database = database
        try database.each("SELECT \(ReplicaRow.columns) FROM \(rest)", with: values) { (raw) throws(DatabaseError) in
            let row = try ReplicaRow(raw)
            if let last = group.last, last.block != row.block || rank(last) != rank(row) {
                page += try expand(exchange(&group, with: []), isWanted)
            }
            guard page.count < limit else { return false }
            group.append(row)
            return true
        }
        page += try expand(group, isWanted)
        return Array(page.prefix(max(limit, 0)))
    }

    private mutating func expand(
        _ rows: [ReplicaRow], _ isWanted: (Int64, ReplicaRow, NodeID) -> Bool
    ) throws(DatabaseError) -> [(number: Int64, replica: Replica)] {
        var found: [(number: Int64, replica: Replica)] = []
        for row in rows {
            let node = try node(row.node)
            for number in row.numbers where isWanted(number, row, node) {
                guard let chunk = try ChunkNumbers.id(of: number, in: database) else {
                    throw DatabaseError(.damaged, "database \(database.path): a replica has no chunk")
                }
                found.append((number, row.standing.replica(of: chunk, at: node)))
            }
        }
        return found.sorted { ($0.number, $0.replica.node) < ($1.number, $1.replica.node) }
    }
}
