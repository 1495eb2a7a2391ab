internal import QuloudCore

/// Changes single replicas within one transaction. `finish` then writes one row for all that are alike, and brings the
/// counters of chunks and nodes in step.
struct ReplicaEdit {
    typealias Standing = ReplicaRow.Standing
    /// By node key.
    typealias Copies = [Int64: Standing]

    private struct Block {
        let rows: [ReplicaRow]
        /// By position in the block.
        let before: [Copies]
        var copies: [Copies]
    }

    /// What is added to a node's counters.
    private struct Counts {
        /// By `ReplicaState.code`.
        var states = [0, 0, 0, 0]
        var sealedBytes: Int64 = 0
        var wholes = 0
    }

    private let database: Database
    private var blocks: [Int64: Block] = [:]

    init(_ database: Database) { self.database = database }

    mutating func copies(of number: Int64) throws(DatabaseError) -> Copies {
        if let block = blocks[number >> 6] { return block.copies[Int(number & 63)] }
        let rows = try ReplicaRow.all(in: number >> 6, database)
        var copies = [Copies](repeating: [:], count: 64)
        for row in rows {
            for number in row.numbers { copies[Int(number & 63)][row.node] = row.standing }
        }
        blocks[number >> 6] = Block(rows: rows, before: copies, copies: copies)
        return copies[Int(number & 63)]
    }

    /// Nil removes the replica.
    mutating func set(_ number: Int64, at node: Int64, to standing: Standing?) throws(DatabaseError) {
        _ = try copies(of: number)
        blocks[number >> 6]?.copies[Int(number & 63)][node] = standing
    }

    /// The numbers of the other pieces of the same chunk; none for what is no piece.
    func siblings(of number: Int64) throws(DatabaseError) -> [Int64] {
        guard let whole = try PieceRow.containing(number, database)?.whole else { return [] }
        return try PieceRow.all(of: whole, database).flatMap(\.numbers).filter { $0 != number }
    }

    /// Whether the node counts for one of these pieces.
    mutating func counts(_ node: Int64, forOneOf pieces: [Int64]) throws(DatabaseError) -> Bool {
        for piece in pieces where try copies(of: piece)[node]?.state.counts == true { return true }
        return false
    }

    /// The rows come first: the trigger that counts lost replicas reads them.
    func finish() throws(DatabaseError) {
        let changed = blocks.filter { $0.value.copies != $0.value.before }.sorted { $0.key < $1.key }
        for (number, block) in changed { try write(block, number) }
        var nodes: [Int64: Counts] = [:]
        let stores = try NodeRows.roles(database)
        var stretches: Set<Int64> = []
        for (number, block) in changed {
            for position in 0..<64 {
                let (before, after) = (block.before[position], block.copies[position])
                guard before.mapValues(\.state.code) != after.mapValues(\.state.code) else { continue }
                let whole = try count(number << 6 + Int64(position), from: before, to: after, stores, into: &nodes)
                if Self.layout(before) != Self.layout(after) { stretches.insert(whole >> 12) }
            }
        }
        for (node, counts) in nodes {
            try database.run(
                """
                UPDATE nodes SET valid = valid + ?, unproved = unproved + ?, suspect = suspect + ?, lost = lost + ?,
                    sealed_bytes = sealed_bytes + ?, wholes = wholes + ? WHERE key = ?
                """,
                with: counts.states.map { .integer($0) } + [
                    .integer(counts.sealedBytes), .integer(counts.wholes), .integer(node),
                ])
        }
        for stretch in stretches {
            try database.run(
                "INSERT INTO stretches VALUES (?, 1) ON CONFLICT (number) DO UPDATE SET version = version + 1",
                .integer(stretch))
        }
    }

    /// Whether each counting copy is suspect.
    private static func layout(_ copies: Copies) -> [Int64: Bool] {
        copies.filter(\.value.state.counts).mapValues { $0.state.code == 2 }
    }

    private func write(_ block: Block, _ number: Int64) throws(DatabaseError) {
        var masks: [Int64: [Standing: UInt64]] = [:]
        for (position, copies) in block.copies.enumerated() {
            for (node, standing) in copies { masks[node, default: [:]][standing, default: 0] |= 1 << UInt64(position) }
        }
        var wanted = masks.flatMap { node, masks in
            masks.map { ReplicaRow(block: number, node: node, mask: $1, standing: $0) }
        }
        for old in block.rows {
            let key: [Value] = [.integer(number), .integer(old.node), .integer(old.mask.trailingZeroBitCount)]
            guard let index = wanted.firstIndex(where: { Self.differsAtMostInLease($0, old) }) else {
                try database.run("DELETE FROM replica_rows WHERE block = ? AND node = ? AND first = ?", with: key)
                continue
            }
            // A renewal must not rewrite the other indexes, which are in other orders.
            let lease = wanted.remove(at: index).standing.leaseUntil
            guard lease != old.standing.leaseUntil else { continue }
            try database.run(
                "UPDATE replica_rows SET lease_until = ? WHERE block = ? AND node = ? AND first = ?",
                with: [.time(lease)] + key)
        }
        for row in wanted.sorted(by: { ($0.node, $0.mask) < ($1.node, $1.mask) }) { try row.insert(into: database) }
    }

    private static func differsAtMostInLease(_ one: ReplicaRow, _ other: ReplicaRow) -> Bool {
        var standing = one.standing
        standing.leaseUntil = other.standing.leaseUntil
        return one.node == other.node && one.mask == other.mask && standing == other.standing
    }

    /// Returns the number of the chunk, or of the one that it is a piece of.
    private func count(
        _ number: Int64, from before: Copies, to after: Copies, _ stores: [Int64: StoreRole],
        into nodes: inout [Int64: Counts]
    ) throws(DatabaseError) -> Int64 {
        let chunk = try database.first(
            "SELECT sealed_size, \(Schema.isBelowQuorum()), reach FROM chunks WHERE number = ?", .integer(number)
        ) {
            (size: $0.integer(0), isBelow: $0.int(1) == 1, reach: $0.integer(2))
        }
        guard let chunk else { return try count(piece: number, from: before, to: after, stores, into: &nodes) }
        var (live, kept) = (0, 0)
        for (copies, sign) in [(before, -1), (after, 1)] {
            Self.count(copies, of: chunk.size, isBelow: chunk.isBelow, sign: sign, into: &nodes)
            live += sign * Self.live(copies, stores)
            for (node, standing) in copies where standing.state.counts && stores[node] != nil {
                kept += sign
                nodes[node, default: Counts()].wholes += sign
                if standing.state.code <= 1 { try ReachRows.count(sign, of: chunk.reach, at: node, database) }
            }
        }
        let isPlaced = after.contains { node, standing in before[node]?.state.counts != standing.state.counts }
        if isPlaced || live != 0 {
            try database.run(
                "UPDATE chunks SET live = live + ?, placed = placed OR ? WHERE number = ? AND needed = 0",
                .integer(live), .integer(isPlaced ? 1 : 0), .integer(number))
        }
        if kept != 0 {
            try database.run(
                "UPDATE chunks SET kept = kept + ?, placed = 1 WHERE number = ?", .integer(kept), .integer(number))
        }
        return number
    }

    /// A piece has no counters. Its chunk counts the pieces that have a replica, and is placed once enough had one.
    private func count(
        piece number: Int64, from before: Copies, to after: Copies, _ stores: [Int64: StoreRole],
        into nodes: inout [Int64: Counts]
    ) throws(DatabaseError) -> Int64 {
        guard let row = try PieceRow.containing(number, database) else { return number }
        var live = 0
        for (copies, sign) in [(before, -1), (after, 1)] {
            let isThere = Self.live(copies, stores) > 0
            Self.count(copies, of: Int64(row.sealedSize), isBelow: !isThere, sign: sign, into: &nodes)
            if isThere { live += sign }
        }
        if live != 0 {
            try database.run(
                "UPDATE chunks SET live = live + ?1, placed = placed OR live + ?1 >= needed WHERE number = ?2",
                .integer(live), .integer(row.whole))
        }
        return row.whole
    }

    /// A lost replica is counted only until it has been replaced.
    private static func count(
        _ copies: Copies, of size: Int64, isBelow: Bool, sign: Int, into nodes: inout [Int64: Counts]
    ) {
        for (node, standing) in copies where standing.state.counts || isBelow {
            nodes[node, default: Counts()].states[standing.state.code] += sign
            if standing.state.counts { nodes[node, default: Counts()].sealedBytes += Int64(sign) * size }
        }
    }

    /// The copies that count towards the quorum.
    private static func live(_ copies: Copies, _ stores: [Int64: StoreRole]) -> Int {
        copies.count { node, standing in standing.state.counts && stores[node] != .extra }
    }
}
