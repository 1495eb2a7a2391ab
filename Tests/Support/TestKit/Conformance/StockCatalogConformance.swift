package import QuloudCore

/// The contract of `StockCatalog`, rule by rule.
package enum StockCatalogConformance: String, ConformanceRule {
    case whatANodeIsToHave, notesMeetTheirRange, runsSurvive

    /// Checks this rule against a fresh catalog. Throws `ConformanceFailure`, or whatever the catalog throws.
    package func check(_ make: @Sendable () async throws -> PortUnderTest<any OwnerCatalog>) async throws {
        let subject = try await make()
        switch self {
        case .whatANodeIsToHave: try await checkStock(subject.port)
        case .notesMeetTheirRange: try await checkNotes(subject.port)
        case .runsSurvive: try await checkRuns(subject)
        }
    }

    private static let later = Timestamp(seconds: 1000)

    /// Chunks at node 5, by the beginnings of their ids; the one of 30 was placed later.
    private func place(_ catalog: any OwnerCatalog) async throws {
        let chunks = [10, 20, 30, 40, 200].map(Sample.spread)
        try await catalog.prepare(chunks.map { PreparedChunk(chunk: $0, source: []) })
        for (index, chunk) in chunks.enumerated() {
            let replica = Replica(
                chunk: chunk.id, node: .numbered(5), state: .unproved,
                since: Timestamp(seconds: index == 2 ? 900 : 100),
                provenAt: Timestamp(seconds: 100), nextAudit: Timestamp(seconds: 200), leaseUntil: Self.later)
            try await catalog.record([Sample.accepted(replica)])
        }
    }

    private func checkStock(_ catalog: any OwnerCatalog) async throws {
        try await place(catalog)
        func stock(after: Int? = nil, before: Int64 = 800, limit: Int = 9) async throws -> [ChunkID] {
            try await catalog.stock(
                at: .numbered(5), after: after.map { Sample.spread($0).id }, before: Timestamp(seconds: before),
                limit: limit
            ).map(\.chunk)
        }
        func ids(_ numbers: Int...) -> [ChunkID] { numbers.map { Sample.spread($0).id } }
        try require(try await stock(), is: ids(10, 20, 40, 200), "all of it")
        try require(try await stock(before: 1000), is: ids(10, 20, 30, 40, 200), "with what was placed lately")
        try require(try await stock(after: 10, limit: 2), is: ids(20, 40), "a page")
        // What the node was not told of is there still.
        try await catalog.letGo([Sample.spread(20).id])
        try require(try await stock(), is: ids(10, 20, 40, 200), "with what is to be let go")
        try await catalog.noteReleased([Sample.spread(20).id], at: .numbered(5))
        try require(try await stock(), is: ids(10, 40, 200), "without what was let go")
        let item = try await catalog.stock(at: .numbered(5), after: nil, before: Self.later, limit: 1).first
        let chunk = Sample.spread(10)
        try require(
            item,
            is: StockItem(
                chunk: chunk.id, epoch: chunk.epoch, contentKey: chunk.contentKey, sealedSize: chunk.sealedSize),
            "one of them")
    }

    private func checkNotes(_ catalog: any OwnerCatalog) async throws {
        try await place(catalog)
        let (proof, next) = (Timestamp(seconds: 700), Timestamp(seconds: 5000))
        let count = try await catalog.note(
            stockAt: .numbered(5), after: Sample.spread(10).id, upTo: Sample.spread(40).id,
            placedBefore: Timestamp(seconds: 800), provenAt: proof, next: next)
        try require(count, is: 2, "copies that were noted")
        let replicas = try await catalog.replicas(after: nil, on: nil, limit: 9)
        try require(replicas.map { $0.state == .valid }, is: [false, true, false, true, false], "which were proved")
        try require(replicas.map { $0.provenAt == proof }, is: [false, true, false, true, false], "and when")
        // Without a proof nothing is put off.
        let all = try await catalog.note(
            stockAt: .numbered(5), after: nil, upTo: nil, placedBefore: Self.later, provenAt: nil, next: Self.later)
        try require(all, is: 5, "copies that were meant")
        let later = try await catalog.replicas(after: nil, on: nil, limit: 9)
        try require(later.map(\.nextAudit), is: replicas.map { min($0.nextAudit, Self.later) }, "their next challenge")
        try require(later.map(\.state), is: replicas.map(\.state), "their states")
        for (start, end, count) in [(199, 2000, 3), (200, 2000, 0), (0, 199, 0)] as [(Int64, Int64, Int)] {
            let doubts = try await catalog.doubtsDue(
                after: Timestamp(seconds: start), by: Timestamp(seconds: end), on: .numbered(5), limit: 9)
            try require(doubts.count, is: count, "doubts that became due after \(start) and by \(end)")
        }
    }

    private func checkRuns(_ subject: PortUnderTest<any OwnerCatalog>) async throws {
        try await place(subject.port)
        try await subject.port.keep(stockRun: [1], of: .numbered(5))
        try await subject.port.keep(stockRun: [2, 3], of: .numbered(5))
        let catalog = try await subject.reopen()
        try require(try await catalog.stockRuns(), is: [.numbered(5): [2, 3]], "a run")
        try await catalog.keep(stockRun: nil, of: .numbered(5))
        try require(try await catalog.stockRuns(), is: [:], "runs that are over")
    }
}
