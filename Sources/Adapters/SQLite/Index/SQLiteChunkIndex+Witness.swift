package import QuloudCore
import QuloudCrypto

extension SQLiteChunkIndex: WitnessStore {
    package func witnessName(drawing drawn: Bytes32) throws(ChunkIndexError) -> Bytes32 {
        if let name = try read(Self.name) { return name }
        return try write { (database) throws(DatabaseError) in
            try database.run("INSERT OR IGNORE INTO witness (only, name) VALUES (1, ?)", .bytes32(drawn))
            return try Self.name(database) ?? drawn
        }
    }

    private static func name(_ database: Database) throws(DatabaseError) -> Bytes32? {
        try database.first("SELECT name FROM witness") { (row) throws(DatabaseError) in try row.bytes32(0) }
    }

    package func witnessed(_ owner: HeadKey) throws(ChunkIndexError) -> WitnessedLog? {
        try read { (database) throws(DatabaseError) in try Self.log(of: owner, database) }
    }

    private static func log(of owner: HeadKey, _ database: Database) throws(DatabaseError) -> WitnessedLog? {
        try database.first("SELECT latest, refused FROM witnessed_logs WHERE owner = ?", .id(owner)) {
            WitnessedLog(latest: $0.bytes(0), refused: $0.bytes(1))
        }
    }

    package func keep(
        _ log: WitnessedLog, of owner: HeadKey, for member: [UInt8], replacing old: WitnessedLog?
    ) throws(ChunkIndexError) -> Bool {
        try write { (database) throws(DatabaseError) in
            guard try Self.log(of: owner, database) == old else { return false }
            guard old == nil else {
                try database.run(
                    "UPDATE witnessed_logs SET latest = ?, refused = ? WHERE owner = ?", .blob(log.latest),
                    .blob(log.refused), .id(owner))
                return true
            }
            let count = try database.first("SELECT count(*) FROM witnessed_logs WHERE member_tag = ?", .blob(member)) {
                $0.int(0)
            }
            guard count ?? 0 < Limits.logsPerMemberMax else { return false }
            try database.run(
                "INSERT INTO witnessed_logs (owner, member_tag, latest, refused) VALUES (?, ?, ?, ?)", .id(owner),
                .blob(member), .blob(log.latest), .blob(log.refused))
            return true
        }
    }
}
