package import QuloudCore

extension SQLiteOwnerCatalog: ObservationCatalog {
    package func observations(_ kind: ObservationKind) throws(CatalogError) -> [String: [UInt8]] {
        try dictionary(
            "SELECT subject, record FROM observations WHERE kind = ?", .text(kind.rawValue)
        ) {
            ($0.text(0), $0.bytes(1))
        }
    }

    package func subjects(of kind: ObservationKind) throws(CatalogError) -> [String] {
        try read { (database) throws(DatabaseError) in
            try database.rows("SELECT subject FROM observations WHERE kind = ?", .text(kind.rawValue)) { $0.text(0) }
        }
    }

    package func observation(_ kind: ObservationKind, of subject: String) throws(CatalogError) -> [UInt8]? {
        try read { (database) throws(DatabaseError) in
            try database.first(
                "SELECT record FROM observations WHERE kind = ? AND subject = ?", .text(kind.rawValue), .text(subject)
            ) { $0.bytes(0) }
        }
    }

    package func keep(_ record: [UInt8]?, as kind: ObservationKind, of subject: String) throws(CatalogError) {
        try write { (database) throws(DatabaseError) in
            try database.run(
                "DELETE FROM observations WHERE kind = ? AND subject = ?", .text(kind.rawValue), .text(subject))
            guard let record else { return }
            try database.run(
                "INSERT INTO observations VALUES (?, ?, ?)", .text(kind.rawValue), .text(subject), .blob(record))
        }
    }
}

extension Schema {
    static let observations = """
        CREATE TABLE observations (
            kind TEXT NOT NULL,
            subject TEXT NOT NULL,
            record BLOB NOT NULL,
            PRIMARY KEY (kind, subject)
        ) STRICT;
        """
}
