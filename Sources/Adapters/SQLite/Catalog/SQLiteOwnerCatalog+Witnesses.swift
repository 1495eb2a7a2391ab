package import QuloudCore

extension SQLiteOwnerCatalog: WitnessCatalog {
    package func keep(_ word: WitnessWord) throws(CatalogError) {
        try change(
            "INSERT OR REPLACE INTO witness_words (witness, key, note, signed_at) VALUES (?, ?, ?, ?)",
            .id(word.witness), .bytes32(word.key), .blob(word.note), .time(word.at))
    }

    package func witnessWords() throws(CatalogError) -> [WitnessWord] {
        try rows("SELECT witness, key, note, signed_at FROM witness_words ORDER BY witness") {
            (row) throws(DatabaseError) in
            WitnessWord(witness: try row.id(0), key: try row.bytes32(1), note: row.bytes(2), at: row.time(3))
        }
    }

    package func keep(_ evidence: ForkEvidence) throws(CatalogError) -> Bool {
        try write { (database) throws(DatabaseError) in
            try database.run(
                """
                INSERT OR IGNORE INTO fork_evidence (witness, own, other, found_at, settled_at)
                SELECT ?, ?, ?, ?, ? WHERE (SELECT count(*) FROM fork_evidence) < ?
                """,
                .id(evidence.witness), .blob(evidence.own), .blob(evidence.other), .time(evidence.foundAt),
                .time(evidence.settledAt), .integer(Limits.evidenceMax))
            return database.changedRows > 0
        }
    }

    package func settle(_ other: [UInt8], at moment: Timestamp) throws(CatalogError) {
        try change(
            "UPDATE fork_evidence SET settled_at = ? WHERE other = ? AND settled_at IS NULL", .time(moment),
            .blob(other))
    }

    package func forkEvidence() throws(CatalogError) -> [ForkEvidence] {
        try rows("SELECT witness, own, other, found_at, settled_at FROM fork_evidence ORDER BY number") {
            (row) throws(DatabaseError) in
            ForkEvidence(
                witness: try row.id(0), own: row.bytes(1), other: row.bytes(2), foundAt: row.time(3),
                settledAt: row.optionalTime(4))
        }
    }
}
