import QuloudCore
import QuloudSQLite
import QuloudSystem
import QuloudTestKit

/// A catalog of the second release that is opened for the first time by this one.
struct MigrationSubject: CrashSubject {
    static let name = "migration"
    private static let rows = 300
    private static let released = Schema(
        name: "catalog", applicationID: Schema.ownerCatalog.applicationID,
        steps: Array(Schema.ownerCatalog.steps.prefix(1)))

    func prepare(_ folder: String) throws {
        let old = try Database.open(at: "\(folder)/catalog", schema: Self.released)
        try old.transaction { () throws(DatabaseError) in
            for number in 1...Self.rows {
                try old.run("INSERT INTO history VALUES (?, zeroblob(32))", .integer(Int64(number)))
                try old.run(
                    """
                    INSERT INTO chunks (id, epoch, content_key, plain_size, sealed_size, purpose, quorum, created_at)
                    VALUES (randomblob(32), 0, zeroblob(32), 1, 1, 0, 1, 0)
                    """)
            }
            // Every third chunk is cut into the two that follow it.
            try old.run("UPDATE chunks SET needed = 1, quorum = 2 WHERE number % 3 = 1")
            try old.run(
                "UPDATE chunks SET whole = number - (number - 1) % 3, piece = (number - 2) % 3 WHERE number % 3 <> 1")
            try old.run(
                "INSERT INTO nodes (id, agreement_key, label, last_seen) VALUES (zeroblob(32), zeroblob(32), '', 0)")
            try old.run("INSERT INTO replicas SELECT number, 1, 0, 0, NULL, NULL, 0, 0, 0, 0 FROM chunks")
        }
        try old.close()
    }

    func open(_ folder: String) {}

    func script() -> [CrashAction<Void>] {
        [
            CrashAction(CrashChange([:])) { _, folder in
                try Database.open(at: "\(folder)/catalog", schema: .ownerCatalog).close()
            }
        ]
    }

    /// However far it came, the next start finishes it, and leaves a whole copy that the second release opens.
    func recover(_ folder: String) throws -> CrashLedger.Values {
        for (name, schema) in [("catalog", Schema.ownerCatalog), ("catalog.format-1", Self.released)] {
            guard FileAccess.exists("\(folder)/\(name)") else { throw Broken("\(name) is missing") }
            let database = try Database.open(at: "\(folder)/\(name)", schema: schema)
            try database.checkIntegrity()
            let rows = try database.first("SELECT count(*) FROM history") { $0.int(0) }
            let table = name == "catalog" ? "replica_rows" : "replicas"
            let replicas = try database.first("SELECT count(*) FROM \(table)") { $0.int(0) }
            let pieces = name == "catalog" ? "sum(length(ids)) / 32 FROM pieces" : "0"
            let chunks = try database.first("SELECT count(*) + (SELECT \(pieces)) FROM chunks") { $0.int(0) }
            guard rows == Self.rows, replicas == Self.rows, chunks == Self.rows else {
                throw Broken("\(name) has lost rows")
            }
            try database.close()
        }
        return [:]
    }
}
