import QuloudCore
import QuloudCrypto
import QuloudSharing

/// Has two evaluators select rows, then decrypts, counts and adds them.
///
/// Their results are compared before anything is decrypted, and nothing is sent to them afterwards.
package struct TableQuery: Sendable {
    package struct Total: Sendable, Equatable {
        package var count = 0
        /// In the table's units.
        package var sum = 0
        /// The least noise budget of any block, in bits.
        package var budget = Int.max
        package var evaluators: [NodeID] = []
    }

    private static let evaluatorsMax = 8
    /// An evaluator forgets a query when it restarts.
    private static let attempts = 3

    private let me: Participant

    package init(_ me: Participant) { self.me = me }

    /// - Parameter categories: positions in the table's shape.
    /// - Parameter evaluators: instead of the table's own.
    package func run(
        _ name: String, selecting categories: (TableShape) throws -> Set<Int>, at evaluators: [NodeID] = []
    )
        async throws -> (shape: TableShape, selected: Set<Int>, total: Total)
    {
        let (name, record) = try await TableOwner(me).readable(name)
        let selected = try categories(record.shape)
        let engine = try await me.bfv.selfTest().digest
        let keys = try await KeyKeeper(me).keys(of: name, record)
        let query = try await me.bfv.encrypt(record.query(selecting: selected), with: keys)
        var waiting = try checked(evaluators.isEmpty ? record.evaluators : evaluators)[...]
        var (results, failures): ([(node: NodeID, blocks: [Blob])], [RoomError]) = ([], [])
        while results.count < 2 {
            let asked = waiting.prefix(2 - results.count)
            if results.count + asked.count < 2, let failure = failures.first { throw failure }
            waiting = waiting.dropFirst(asked.count)
            for (node, result) in try await me.each(
                asked, { try await evaluate(query, on: record, engine: engine, at: $0) })
            {
                switch result {
                case .success(let blocks): results.append((node, blocks))
                case .failure(let error): failures.append(error)
                }
            }
        }
        for failure in failures { me.warn("using another evaluator: \(failure.failure.message)") }
        let names = results.map { me.name(of: $0.node) }.joined(separator: " and ")
        try RoomError.require(
            results[0].blocks == results[1].blocks, .evaluatorsDisagree, .evaluator,
            "\(names) returned different results")
        var total = try await decrypt(results[0].blocks, of: record, selecting: selected, with: keys)
        total.evaluators = results.map(\.node)
        return (record.shape, selected, total)
    }

    /// Throws unless each of them would evaluate for this node.
    func requireWilling(_ evaluators: [NodeID]) async throws {
        let (evaluators, engine) = (try checked(evaluators), try await me.bfv.selfTest().digest)
        let step = TableStep.offer(query: Bytes32(), engine: engine, code: nil)
        for (_, result) in try await me.each(evaluators, { try await ask($0, step) as Bool }) { _ = try result.get() }
    }

    private func checked(_ evaluators: [NodeID]) throws(Failure) -> [NodeID] {
        guard (2...Self.evaluatorsMax).contains(Set(evaluators).count), Set(evaluators).count == evaluators.count,
            !evaluators.contains(me.node.id)
        else {
            throw Failure(
                .usage, "a table needs 2 to \(Self.evaluatorsMax) other members as evaluators",
                hint: "name them like `--at ben carl`; the results of two are compared before they are decrypted")
        }
        return evaluators
    }

    private func evaluate(_ query: [Blob], on record: TableRecord, engine: Bytes32, at node: NodeID) async throws
        -> [Blob]
    {
        let id = RandomSource.bytes32()
        var blocks: [Blob] = []
        for attempt in 1...Self.attempts {
            do {
                let _: Bool = try await ask(node, .offer(query: id, engine: engine, code: record.code))
                for (category, part) in query.enumerated() {
                    let _: Bool = try await ask(node, .query(query: id, category: category, part))
                }
                for block in record.parts.dropFirst(1 + blocks.count) {
                    blocks.append(try await ask(node, .result(query: id, keys: record.parts[0], block: block)))
                }
                break
            } catch let error as RoomError {
                guard error.name == .wrongState, attempt < Self.attempts else { throw error }
            }
        }
        // It expires by itself, too.
        _ = try? await me.ask(node, TableStep.drop(query: id), as: .evaluator, isBrief: true) as Bool?
        return blocks
    }

    private func decrypt(_ blocks: [Blob], of record: TableRecord, selecting wanted: Set<Int>, with keys: BFVKeys)
        async throws -> Total
    {
        var total = Total()
        for start in stride(from: 0, to: blocks.count, by: 16) {
            let plaintexts = try await me.bfv.decrypt(Array(blocks[start...].prefix(16)), with: keys)
            for (block, plain) in zip(start..., plaintexts) {
                guard plain.budget > 0, let amounts = record.amounts(in: plain.slots, ofBlock: block, selecting: wanted)
                else {
                    throw RoomError(
                        .decryptionInvalid, .evaluator, "both evaluators returned the same impossible result")
                }
                (total.count, total.sum) = (total.count + amounts.count, amounts.reduce(total.sum, +))
                total.budget = min(total.budget, plain.budget)
            }
        }
        return total
    }

    private func ask<Reply: WireValue>(_ node: NodeID, _ step: TableStep) async throws -> Reply {
        guard let reply: Reply = try await me.ask(node, step, as: .evaluator) else {
            throw RoomError(.evaluatorAway, .evaluator, "\(me.name(of: node)) does not answer")
        }
        return reply
    }
}
