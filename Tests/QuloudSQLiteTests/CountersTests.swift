import QuloudCore
import QuloudSQLite
import QuloudTestKit
import Testing

/// The counters that triggers keep, against the twin, which counts by looking at everything.
@Suite struct CountersTests {
    @Test(arguments: [1, 2, 3] as [UInt64])
    func catalogAgreesWithItsTwinAfterRandomChanges(seed: UInt64) async throws {
        try await withTemporaryFolder { folder in
            let catalog = try await SQLiteOwnerCatalog.open(at: folder + "/catalog.sqlite")
            let twin = InMemoryOwnerCatalog()
            let entropy = SeededEntropy(seed: seed)
            for round in 0..<60 {
                try await change([catalog, twin], entropy)
                guard round.isMultiple(of: 5) else { continue }
                #expect(try await catalog.summary() == (try await twin.summary()), "seed \(seed), round \(round)")
                try await compare(catalog, twin, entropy)
            }
            try await catalog.checkIntegrity()
            try await catalog.close()
        }
    }

    @Test(arguments: [4, 5, 6] as [UInt64]) func soItDoesWithStoresAndReaches(seed: UInt64) async throws {
        try await withTemporaryFolder { folder in
            let (catalog, twin) = (
                try await SQLiteOwnerCatalog.open(at: folder + "/catalog.sqlite"), InMemoryOwnerCatalog()
            )
            let (entropy, stores) = (SeededEntropy(seed: seed), [NodeID.numbered(100), .numbered(101)])
            let both: [any OwnerCatalog] = [catalog, twin]
            for (number, role) in [(UInt64(100), StoreRole.extra), (101, .counted)] {
                let node = Sample.accepted(Sample.replica(0, on: number, .valid)).node
                for one in both { try await one.setRole(role, of: node) }
            }
            for round in 0..<120 {
                try await change(both, entropy)
                let ids = (0..<6).map { _ in ChunkID.numbered(UInt64(entropy.int(in: 0..<60))) }
                let reach = Reach.only(
                    stores: Set(stores.filter { _ in entropy.unit() < 0.5 }), members: entropy.unit() < 0.3)
                for one in both {
                    try await round.isMultiple(of: 2)
                        ? one.setReach(of: ids, to: reach) : one.widenReach(of: ids, to: reach)
                }
                let summary = try await catalog.summary()
                #expect(summary == (try await twin.summary()), "seed \(seed), round \(round)")
                for store in stores {
                    let lacking = try await catalog.chunks(lackingAt: store, numbered: 0..<1000, withUnplaced: false)
                    #expect(summary.lacking(at: store) == lacking.count, "seed \(seed), round \(round)")
                }
            }
            let below = try await catalog.chunksBelowQuorum(after: nil, limit: 100)
            #expect(below == (try await twin.chunksBelowQuorum(after: nil, limit: 100)))
            try await catalog.close()
        }
    }

    /// One random call, the same to each.
    private func change(_ catalogs: [any OwnerCatalog], _ entropy: SeededEntropy) async throws {
        func some(_ count: Int, _ make: () -> Replica) -> [Replica] { (0..<count).map { _ in make() } }
        func replica() -> Replica {
            let moment = Int64(entropy.int(in: 1..<1000))
            let states: [ReplicaState] = [
                .valid, .suspect(since: Timestamp(seconds: moment), tries: 2),
                .lost(.silent, at: Timestamp(seconds: moment)), .lost(.admitted, at: Timestamp(seconds: moment)),
                .unproved,
            ]
            return Sample.replica(
                UInt64(entropy.int(in: 0..<60)), on: UInt64(entropy.int(in: 100..<106)),
                states[entropy.int(in: 0..<5)], proven: moment, audit: moment * 3 % 1000, lease: moment * 7 % 1000)
        }
        let replicas = some(entropy.int(in: 1..<20), replica)
        let chunks = (0..<entropy.int(in: 1..<8)).map { _ in
            let number = UInt64(entropy.int(in: 0..<60))
            return PreparedChunk(
                chunk: Sample.chunk(
                    number, quorum: entropy.int(in: 1..<5), fingerprint: entropy.unit() < 0.2 ? nil : 1000 + number % 50
                ),
                source: [])
        }
        let choice = entropy.int(in: 0..<7)
        let changes = replicas.map { replica in
            let moment = replica.nextAudit
            let verbs: [ReplicaChange.Verb] = [
                .prove(at: moment, next: moment), .suspect(at: moment, next: moment), .lose(.admitted, at: moment),
                .lease(until: moment), .hasten(to: moment),
            ]
            return ReplicaChange(replica, verbs[entropy.int(in: 0..<verbs.count)])
        }
        let node = NodeID.numbered(UInt64(entropy.int(in: 100..<106)))
        for catalog in catalogs {
            switch choice {
            case 0: try await catalog.prepare(chunks)
            case 1: try await catalog.record(replicas.map { Sample.accepted($0) })
            case 2: try await catalog.overwrite(replicas)
            case 3: try await catalog.apply(changes)
            case 4: try await catalog.letGo(chunks.prefix(2).map(\.chunk.id))
            case 5: try await catalog.letGo(replicas.prefix(3).map(\.id))
            default:
                try await catalog.missed(
                    [MissedAnswer(node, span: .seconds(1), owesProof: false)], at: .init(seconds: 9))
                _ = try await catalog.giveUp(node, silentFor: .seconds(2), at: .init(seconds: 9), limit: 100)
            }
        }
    }

    private func compare(
        _ catalog: any OwnerCatalog, _ twin: any OwnerCatalog, _ entropy: SeededEntropy
    ) async throws {
        let ids = (0..<60 as Range<UInt64>).map { ChunkID.numbered($0) }
        #expect(try await catalog.chunks(ids) == (try await twin.chunks(ids)))
        let fingerprints = (1000..<1050 as Range<UInt64>).map { Fingerprint.numbered($0) }
        #expect(try await catalog.chunks(with: fingerprints) == (try await twin.chunks(with: fingerprints)))
        #expect(try await catalog.replicas(of: ids) == (try await twin.replicas(of: ids)))
        #expect(try await catalog.pendingReleases() == (try await twin.pendingReleases()))
        let limit = entropy.int(in: 1..<30)
        for node in [nil, NodeID.numbered(103)] {
            var position: (chunk: ChunkID, node: NodeID)?
            for _ in 0..<2 {
                let page = try await catalog.replicas(after: position, on: node, limit: limit)
                #expect(page == (try await twin.replicas(after: position, on: node, limit: limit)))
                position = page.last.map { ($0.chunk, $0.node) }
            }
        }
        var last: ChunkID?
        for _ in 0..<2 {
            let page = try await catalog.chunksBelowQuorum(after: last, limit: limit)
            #expect(page == (try await twin.chunksBelowQuorum(after: last, limit: limit)))
            last = page.last?.id
        }
        #expect(try await catalog.nextAuditDue() == (try await twin.nextAuditDue()))
        let due = try await catalog.replicasDue(by: Timestamp(seconds: 500), on: .numbered(103), limit: 1000)
        let twinDue = try await twin.replicasDue(by: Timestamp(seconds: 500), on: .numbered(103), limit: 1000)
        #expect(due.map(\.nextAudit) == twinDue.map(\.nextAudit))
        #expect(try await catalog.silences() == (try await twin.silences()))
        let lost = try await catalog.replicasLostBySilence(on: .numbered(103), after: nil, limit: 20)
        #expect(lost == (try await twin.replicasLostBySilence(on: .numbered(103), after: nil, limit: 20)))
    }

    @Test func indexAgreesWithItsTwinAfterRandomChanges() async throws {
        try await withTemporaryFolder { folder in
            let index = try await SQLiteChunkIndex.open(at: folder + "/index.sqlite")
            let twin = InMemoryChunkIndex()
            let entropy = SeededEntropy(seed: 5)
            let states = Holding.State.allCases
            for round in 0..<80 {
                let holdings = (0..<entropy.int(in: 1..<10)).map { _ in
                    Sample.holding(
                        UInt64(entropy.int(in: 0..<40)), chunk: UInt64(entropy.int(in: 0..<10)),
                        size: entropy.int(in: 0..<900), lease: Int64(entropy.int(in: 0..<900)),
                        states[entropy.int(in: 0..<states.count)],
                        trashedUntil: entropy.unit() < 0.5 ? nil : Int64(entropy.int(in: 0..<900)))
                }
                let isRemoval = entropy.unit() < 0.3
                for one in [index, twin] as [any ChunkIndex] {
                    if isRemoval { try await one.lose(holdings.map(\.key)) } else { try await one.commit(holdings) }
                }
                #expect(try await index.usage() == (try await twin.usage()), "round \(round)")
                let moment = Timestamp(seconds: 450)
                let found = try await index.discarded(before: moment, limit: 99)
                let expected = try await twin.discarded(before: moment, limit: 99)
                #expect(found.sorted { $0.key < $1.key } == expected.sorted { $0.key < $1.key })
            }
            try await index.close()
        }
    }
}
