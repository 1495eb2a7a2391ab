import QuloudCore
import QuloudCrypto
import QuloudSharing

/// Computes on a friend's table. It reads the blocks from the holders, and stores nothing.
struct Evaluator: Sendable {
    struct Query: Sendable {
        let read: TableFiles.Read
        var parts: [Int: Blob] = [:]
    }

    private let me: Participant

    init(_ me: Participant) { self.me = me }

    func reply(to step: TableStep, from member: NodeID) async throws -> any WireValue {
        let names = [me.line.name(of: member), member.description].compactMap(\.self)
        try RoomError.require(
            names.contains { me.evaluatesFor.contains($0) }, .evaluationRefused, .local,
            "its [tables] evaluate_for does not have \"\(names[0])\"")
        switch step {
        case .offer(let id, let engine, let code):
            try await me.bfv.require(engine)
            guard let code else { break }
            let read = try await reading { try await me.files.open(code) }
            try me.memory.queries.change(id, of: member, now: me.time.uptime) { $0 = $0 ?? Query(read: read) }
        case .query(let id, let category, let part): _ = try query(id, of: member) { $0.parts[category] = part }
        case .result(let id, let keys, let block):
            let query = try query(id, of: member) { _ in }
            let (keys, bytes) = try await reading { (try await query.read(keys), try await query.read(block)) }
            let parts = (0..<query.parts.count).compactMap { query.parts[$0] }
            guard let block = try? [Blob](encoded: bytes), block.count == parts.count + 1 else {
                throw RoomError(.evaluationRefused, .nobody, "the query does not fit the table's block")
            }
            return try await me.bfv.evaluate(parts, on: block, relinearisation: keys)
        case .drop(let id): try me.memory.queries.change(id, of: member, now: me.time.uptime) { $0 = nil }
        }
        return true
    }

    private func query(_ id: Bytes32, of member: NodeID, _ change: (inout Query) -> Void) throws(RoomError) -> Query {
        try me.memory.queries.change(id, of: member, now: me.time.uptime) { kept throws(RoomError) in
            guard var query = kept else { throw RoomError(.wrongState, .local, "it no longer has the query") }
            change(&query)
            kept = query
            return query
        }
    }

    /// The table is the asking member's, so it may know why it cannot be read.
    private func reading<Value>(_ work: () async throws -> Value) async throws -> Value {
        do {
            return try await work()
        } catch {
            try Task.checkCancellation()
            throw RoomError(.evaluatorAway, .nobody, "it cannot read the table: \(Failure(explaining: error).message)")
        }
    }
}
