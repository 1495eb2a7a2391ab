import QuloudCore
import QuloudSQLite
import QuloudTestKit

/// The owner's catalog in the order of a small backup: journal, receipts, file cache, snapshot with head and custody log; then an audit.
struct CatalogSubject: CrashSubject {
    static let name = "catalog"

    func open(_ folder: String) async throws -> SQLiteOwnerCatalog {
        var options = Database.Options()
        options.checkpointPages = 30
        return try await SQLiteOwnerCatalog.open(at: "\(folder)/catalog", options: options)
    }

    func script() -> [CrashAction<SQLiteOwnerCatalog>] {
        [
            prepare(1...4), record([1, 2], on: [1, 2, 3]), record([3], on: [1]), cache("a.txt"), prepare(5...5),
            record([3, 4, 5], on: [1, 2, 3]), propose(1...3), snapshot(1, logging: 1...3), prepare(6...9),
            record([6, 7], on: [2, 3]), propose(4...4), lose(1, on: 2), record([6, 7, 8, 9], on: [1, 4, 5]),
            cache("b.txt"), propose(5...5), snapshot(2, logging: 4...5),
        ]
    }

    private typealias Action = CrashAction<SQLiteOwnerCatalog>

    private func prepare(_ numbers: ClosedRange<UInt64>) -> Action {
        let values = numbers.map { ("chunk \($0)", [Array("quorum 3".utf8)] as [[UInt8]?]) }
        let change = CrashChange(Dictionary(uniqueKeysWithValues: values), isAtomic: true)
        return Action(change) { catalog, _ in try await catalog.prepare(numbers.map { Sample.prepared($0) }) }
    }

    private func record(_ chunks: [UInt64], on nodes: [UInt64]) -> Action {
        let pairs = chunks.flatMap { chunk in nodes.map { (chunk, $0) } }
        let values = pairs.map { ("replica \($0) on \($1)", [Array("valid".utf8)] as [[UInt8]?]) }
        let change = CrashChange(Dictionary(uniqueKeysWithValues: values), isAtomic: true)
        return Action(change) { catalog, _ in
            // Of a chunk that could not be prepared nothing is recorded: no promise.
            guard try await catalog.chunks(chunks.map { .numbered($0) }).count == chunks.count else {
                throw Broken("a chunk is not in the catalog")
            }
            try await catalog.record(pairs.map { Sample.accepted(Sample.replica($0, on: $1)) })
        }
    }

    private func lose(_ chunk: UInt64, on node: UInt64) -> Action {
        let lost = ReplicaState.lost(.refuted, at: Timestamp(seconds: 150))
        let change = CrashChange(["replica \(chunk) on \(node)": [Array("\(lost)".utf8)]], isAtomic: true)
        return Action(change) { catalog, _ in
            let replicas = try await catalog.replicas(of: [.numbered(chunk)]).values.joined()
            guard replicas.contains(where: { $0.node == .numbered(node) }) else { throw Broken("no such replica") }
            try await catalog.overwrite([Sample.replica(chunk, on: node, lost)])
        }
    }

    private func cache(_ name: String) -> Action {
        Action(CrashChange(["file \(name)": [[1, 2, 3]]], isAtomic: true)) { catalog, _ in
            try await catalog.apply([CacheChange(directory: Self.directory, changed: [Sample.file(name)], removed: [])])
        }
    }

    private static func entry(_ number: UInt64) -> CustodyEntry {
        CustodyEntry(.logTrimmed(name: "ssh", before: number), at: Timestamp(seconds: 100))
    }

    private func entries(_ numbers: ClosedRange<UInt64>, are state: String) -> [String: [[UInt8]?]] {
        Dictionary(uniqueKeysWithValues: numbers.map { ("entry \($0)", [Array(state.utf8)]) })
    }

    private func propose(_ numbers: ClosedRange<UInt64>) -> Action {
        Action(CrashChange(entries(numbers, are: "waits"), isAtomic: true)) { catalog, _ in
            try await catalog.propose(numbers.map(Self.entry))
        }
    }

    /// Snapshot, head and custody log change together.
    private func snapshot(_ number: UInt64, logging numbers: ClosedRange<UInt64>) -> Action {
        let head = HeadRecord(sequence: number, bytes: Array("head \(number)".utf8))
        var values = entries(numbers, are: "logged")
        values["snapshot \(number)"] = [Array("there".utf8)]
        values["head"] = [head.bytes]
        return Action(CrashChange(values, isAtomic: true)) { catalog, _ in
            let proposals = try await catalog.proposals(limit: 9)
            guard proposals.map(\.entry) == numbers.map(Self.entry) else { throw Broken("not what was proposed") }
            let addition = Sample.custody(
                after: try await catalog.custody().log, proposals.map(\.entry), proposal: proposals.last?.number)
            let isNewest = try await catalog.advance(
                to: head, after: try await catalog.head()?.mark,
                adding: [Sample.snapshot(number, at: Int64(number) * 100)], forgetting: [], ring: nil,
                custody: addition, at: Timestamp(seconds: Int64(number) * 100))
            guard isNewest else { throw Broken("the newest head is not taken for it") }
        }
    }

    /// The log is whole, and each entry is in it or waits.
    private func entries(of catalog: SQLiteOwnerCatalog) async throws -> CrashLedger.Values {
        let (book, leaves) = (try await catalog.custody(), try await catalog.leaves(from: 0, limit: 99))
        var check = CustodyCheck(book)
        check.take(leaves, noted: try await catalog.hashes(of: CustodyCheck.nodes(over: leaves)))
        check.finish(checkpoint: Array(book.log.size > 0 ? "checkpoint of \(book.log.size)\n".utf8 : "".utf8))
        guard check.places.isEmpty else { throw Broken("the custody log: \(check.places)") }
        var found: CrashLedger.Values = [:]
        func note(_ entry: CustodyEntry, _ state: String) {
            if case .logTrimmed(_, let number) = entry.fact { found["entry \(number)"] = Array(state.utf8) }
        }
        for leaf in leaves { note(try leaf.entry(), "logged") }
        for proposal in try await catalog.proposals(limit: 99) { note(proposal.entry, "waits") }
        return found
    }

    private static let directory = Array("/srv".utf8)

    func recover(_ folder: String) async throws -> CrashLedger.Values {
        let catalog = try await open(folder)
        try await catalog.checkIntegrity()
        var found = try await entries(of: catalog)
        let ids = (1...9).map { ChunkID.numbered($0) }
        for (id, chunk) in try await catalog.chunks(ids) {
            found["chunk \(id.number)"] = Array("quorum \(chunk.quorum)".utf8)
        }
        for (id, replicas) in try await catalog.replicas(of: ids) {
            for replica in replicas {
                found["replica \(id.number) on \(replica.node.number)"] = Array("\(replica.state)".utf8)
            }
        }
        for file in try await catalog.cached(in: Self.directory) {
            found["file \(String(decoding: file.name, as: UTF8.self))"] = file.content
        }
        let snapshots = try await catalog.snapshots()
        for snapshot in snapshots { found["snapshot \(snapshot.id.number)"] = Array("there".utf8) }
        found["head"] = try await catalog.head()?.bytes
        let head = try await catalog.head()?.mark
        guard try await catalog.history().last == head else { throw Broken("the history ends with another head") }
        let counted = try await catalog.summary()
        guard counted.snapshots == snapshots.count,
            counted.replicas.valid == found.values.count(where: { $0 == Array("valid".utf8) })
        else { throw Broken("the counts are not those of the rows") }
        return found
    }
}
