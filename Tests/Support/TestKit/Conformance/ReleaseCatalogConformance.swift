package import QuloudCore

/// The contract of `ReleaseCatalog`, rule by rule.
package enum ReleaseCatalogConformance: String, ConformanceRule {
    case numbersRiseAndStay, chunksOfTheNewestSnapshotOnly
    case whatIsLetGoLeavesTheCatalog, itsCopiesAreToBeReleased, whatIsGoneIsNotAskedFor, singleCopies
    case whatIsStoredAgainIsKept, postponedUntilThen, releasedOnce, endedLeasesAreDropped, survivesReopen

    /// Checks this rule against a fresh catalog. Throws `ConformanceFailure`, or whatever the catalog throws.
    package func check(_ make: @Sendable () async throws -> PortUnderTest<any OwnerCatalog>) async throws {
        let subject = try await make()
        let catalog = subject.port
        switch self {
        case .numbersRiseAndStay: try await checkNumbers(catalog)
        case .chunksOfTheNewestSnapshotOnly: try await checkSettled(catalog)
        case .whatIsLetGoLeavesTheCatalog: try await checkLeaving(catalog)
        default: try await checkReleases(subject)
        }
    }

    private func checkNumbers(_ catalog: any OwnerCatalog) async throws {
        try await catalog.prepare([7, 3, 9].map { Sample.prepared($0) })
        let ids = [7, 3, 9].map { ChunkID.numbered($0) }
        let numbers = try await catalog.numbers(of: ids + [.numbered(1)])
        let inOrder = ids.compactMap { numbers[$0] }
        try require(inOrder.count == 3 && inOrder == inOrder.sorted() && inOrder[0] > 0, "numbers \(inOrder) of \(ids)")
        try await catalog.prepare([Sample.prepared(7)])
        try await catalog.letGo([ids[1]])
        try require(try await catalog.numbers(of: ids), is: [ids[0]: inOrder[0], ids[2]: inOrder[2]], "numbers later")
    }

    private func checkSettled(_ catalog: any OwnerCatalog) async throws {
        func settled(after number: Int = 0, limit: Int = 10) async throws -> [ChunkID] {
            try await catalog.chunks(numberedAfter: number, limit: limit).map(\.id)
        }
        try await catalog.prepare([5, 2, 8].map { Sample.prepared($0) })
        try require(try await settled(), is: [], "chunks without a snapshot")
        try await catalog.add(Sample.snapshot(1, at: 1), head: HeadRecord(sequence: 1, bytes: [1]))
        try await catalog.prepare([Sample.prepared(1)])
        try require(try await settled(), is: [5, 2, 8].map { .numbered($0) }, "chunks of the snapshot")
        let unfinished = try await catalog.unfinishedChunks(numberedAfter: 0, limit: 10)
        try require(unfinished.map(\.id), is: [.numbered(1)], "chunks after the snapshot")
        let page = try await catalog.chunks(numberedAfter: 0, limit: 2)
        try require(page.map(\.id), is: [5, 2].map { .numbered($0) }, "a page")
        try require(page.map(\.sealedSize), is: [1105, 1102], "their sizes")
        try require(try await settled(after: page.last?.number ?? 0), is: [.numbered(8)], "the next page")
        // Forgetting adds nothing.
        let head = try await catalog.head()?.mark
        _ = try await catalog.advance(
            to: HeadRecord(sequence: 2, bytes: [2]), after: head, adding: [], forgetting: [.numbered(1)],
            at: Timestamp(seconds: 5))
        try require(try await settled().count, is: 3, "chunks after forgetting")
    }

    private func checkLeaving(_ catalog: any OwnerCatalog) async throws {
        try await OwnerCatalogReading.place([(1, [5, 6]), (2, [5, 6, 7])], in: catalog)
        try await catalog.keepSealed([1], of: .numbered(1))
        let part = SourcePart(path: Array("/a".utf8), offset: 0, length: 1)
        try await catalog.prepare([PreparedChunk(chunk: Sample.chunk(1), source: [part])])
        try await catalog.letGo([.numbered(1), .numbered(9)])
        try require(try await catalog.chunks([.numbered(1), .numbered(2)]).count, is: 1, "chunks")
        try require(try await catalog.chunks(with: [.numbered(10_001)]), is: [:], "a chunk to be found by its content")
        try require(try await catalog.sealed(.numbered(1)), is: nil, "its sealed bytes")
        try require(try await catalog.source(of: .numbered(1)), is: [], "its source")
        try require(try await catalog.replicas(of: [.numbered(1)]), is: [:], "its replicas")
        let summary = try await catalog.summary()
        try require(summary.chunks, is: 1, "counted chunks")
        try require(summary.chunksBelowQuorum + summary.pendingReplicas, is: 0, "what is missing")
        try require(summary.replicas.valid, is: 3, "counted replicas")
        // It may come again, as something new.
        try await OwnerCatalogReading.place([(1, [5])], in: catalog)
        try require(try await catalog.chunks([.numbered(1)])[.numbered(1)]?.liveReplicas, is: 1, "its new replicas")
    }

    private func checkReleases(_ subject: PortUnderTest<any OwnerCatalog>) async throws {
        let catalog = subject.port
        let moment = Timestamp(seconds: 300)
        try await OwnerCatalogReading.place([(1, [5, 6, 7]), (2, [5])], in: catalog)
        try await catalog.overwrite([
            Sample.replica(1, on: 6, .lost(.silent, at: moment)),
            Sample.replica(1, on: 7, .lost(.admitted, at: moment)),
        ])
        let (first, second) = (NodeID.numbered(5), NodeID.numbered(6))
        func chunks(at node: NodeID, _ seconds: Int64 = 400) async throws -> Set<ChunkID> {
            Set(try await catalog.releases(at: node, by: Timestamp(seconds: seconds), limit: 10).map(\.id))
        }
        if self == .singleCopies {
            try await catalog.letGo([ReplicaID(.numbered(1), at: second), ReplicaID(.numbered(3), at: second)])
            try require(
                try await catalog.pendingReleases(), is: [second: PendingReleases(copies: 1, bytes: 1101)], "one")
            try require(try await catalog.replicas(of: [.numbered(1)]).values.first?.count, is: 2, "the others")
            return
        }
        try await catalog.letGo([.numbered(1), .numbered(2)])
        try require(
            try await catalog.pendingReleases(),
            is: [first: PendingReleases(copies: 2, bytes: 2203), second: PendingReleases(copies: 1, bytes: 1101)],
            "copies to be released")
        let page = try await catalog.releases(at: first, by: moment, limit: 1)
        try require(page.map(\.epoch), is: [Sample.epoch], "a page")
        switch self {
        case .whatIsStoredAgainIsKept:
            try await OwnerCatalogReading.place([(1, [5])], in: catalog)
            try require(try await chunks(at: first), is: [.numbered(2)], "copies at the node that stored one again")
            try require(try await chunks(at: second), is: [.numbered(1)], "copies at another")
        case .postponedUntilThen:
            try await catalog.postponeReleases([.numbered(1): Timestamp(seconds: 500)], at: first)
            try require(try await chunks(at: first), is: [.numbered(2)], "copies before then")
            try require(try await chunks(at: first, 500), is: [.numbered(1), .numbered(2)], "copies then")
            try await catalog.hastenReleases(at: second)
            try require(
                try await chunks(at: first), is: [.numbered(2)], "copies before then, when another is asked at once")
            try await catalog.hastenReleases(at: first)
            try require(
                try await chunks(at: first), is: [.numbered(1), .numbered(2)], "copies when it is asked at once")
        case .releasedOnce:
            try await catalog.noteReleased([.numbered(1), .numbered(7)], at: first)
            try require(try await chunks(at: first), is: [.numbered(2)], "copies that are left")
            try require(try await chunks(at: second), is: [.numbered(1)], "copies at another")
        case .endedLeasesAreDropped:
            try await catalog.dropReleases(endedBefore: Timestamp(seconds: 1000))
            try require(try await catalog.pendingReleases().count, is: 2, "nodes while leases last")
            try await catalog.dropReleases(endedBefore: Timestamp(seconds: 1001))
            try require(try await catalog.pendingReleases(), is: [:], "copies whose leases ended")
        case .survivesReopen:
            let before = try await catalog.pendingReleases()
            try require(try await subject.reopen().pendingReleases(), is: before, "copies after reopening")
        default: try require(try await chunks(at: .numbered(7)), is: [], "copies at a node that has none")
        }
    }
}
