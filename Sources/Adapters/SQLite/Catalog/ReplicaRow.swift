internal import QuloudCore
import QuloudCrypto

/// One row of `replica_rows`: the replicas of a block at one node that are alike.
struct ReplicaRow: Equatable {
    /// All that a replica has, besides its chunk and its node.
    struct Standing: Hashable {
        var state: ReplicaState
        let since: Timestamp
        let provenAt: Timestamp
        let nextAudit: Timestamp
        var leaseUntil: Timestamp

        func replica(of chunk: ChunkID, at node: NodeID) -> Replica {
            Replica(
                chunk: chunk, node: node, state: state, since: since, provenAt: provenAt, nextAudit: nextAudit,
                leaseUntil: leaseUntil)
        }
    }

    let block: Int64
    /// The node's key.
    let node: Int64
    let mask: UInt64
    let standing: Standing

    static let columns = "block, node, mask, state, state_at, detail, since, proven_at, next_audit, lease_until"

    /// In ascending order.
    var numbers: [Int64] { (0..<64).filter { mask >> UInt64($0) & 1 == 1 }.map { block << 6 + $0 } }

    func contains(_ number: Int64) -> Bool { number >> 6 == block && mask >> UInt64(number & 63) & 1 == 1 }

    /// In order of node key.
    static func all(in block: Int64, _ database: Database) throws(DatabaseError) -> [ReplicaRow] {
        try database.rows("SELECT \(columns) FROM replica_rows WHERE block = ?", .integer(block), map: ReplicaRow.init)
    }
}

extension ReplicaRow {
    /// From `columns`.
    init(_ row: Row) throws(DatabaseError) {
        let state: ReplicaState =
            switch row.integer(3) {
            case 0: .valid
            case 1: .unproved
            case 2: .suspect(since: row.time(4), tries: row.int(5))
            case 3: .lost(try row.choice(5), at: row.time(4))
            default: throw row.malformed(3)
            }
        let standing = Standing(
            state: state, since: row.time(6), provenAt: row.time(7), nextAudit: row.time(8), leaseUntil: row.time(9))
        self.init(block: row.integer(0), node: row.integer(1), mask: row.bits(2), standing: standing)
    }

    func insert(into database: Database) throws(DatabaseError) {
        let (at, detail): (Value, Value) =
            switch standing.state {
            case .valid, .unproved: (.null, .null)
            case .suspect(let since, let tries): (.time(since), .integer(tries))
            case .lost(let reason, let moment): (.time(moment), .integer(Int64(reason.rawValue)))
            }
        try database.run(
            "INSERT INTO replica_rows VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?, ?)", .integer(block), .integer(node),
            .integer(mask.trailingZeroBitCount), .bits(mask), .integer(mask.nonzeroBitCount),
            .integer(standing.state.code), at, detail, .time(standing.since), .time(standing.provenAt),
            .time(standing.nextAudit), .time(standing.leaseUntil))
    }
}

extension ReplicaRow.Standing {
    init(_ replica: Replica) {
        self.init(
            state: replica.state, since: replica.since, provenAt: replica.provenAt, nextAudit: replica.nextAudit,
            leaseUntil: replica.leaseUntil)
    }
}

extension ReplicaState {
    /// In the column `state`.
    var code: Int {
        switch self {
        case .valid: 0
        case .unproved: 1
        case .suspect: 2
        case .lost: 3
        }
    }
}
