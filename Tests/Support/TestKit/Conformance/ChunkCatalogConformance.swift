package import QuloudCore

/// The contract of `ChunkCatalog`, rule by rule.
package enum ChunkCatalogConformance: String, ConformanceRule {
    case roundTripById, roundTripByFingerprint, unknownIsAbsent, prepareNothing
    case prepareAgainChangesNothing, prepareLearnsAMissingFingerprint, prepareKeepsAKnownFingerprint
    case prepareLearnsAMissingRecipe, prepareKeepsAKnownRecipe
    case fingerprintStaysWithAStoredChunk, fingerprintMovesFromAChunkNobodyHas
    case sourceRoundTrip, sourceIsReplaced, sourceOfUnknownIsEmpty
    case neverPlacedIsNotBelowQuorum, belowQuorumPagesInOrder, belowQuorumFollowsReplicas
    case belowQuorumFollowsTheQuorum
    case sealedRoundTrip, sealedIsReplaced, successorsAreNoted, acceptedLossesAreNotMissed
    case aChunkIsThereByItsPieces
    case survivesReopen

    /// Checks this rule against a fresh catalog. Throws `ConformanceFailure`, or whatever the catalog throws.
    package func check(_ make: @Sendable () async throws -> PortUnderTest<any OwnerCatalog>) async throws {
        let subject = try await make()
        let catalog = subject.port
        switch self {
        case .roundTripById, .roundTripByFingerprint, .unknownIsAbsent, .prepareNothing:
            try await checkRoundTrip(catalog)
        case .prepareAgainChangesNothing, .prepareLearnsAMissingFingerprint, .prepareKeepsAKnownFingerprint:
            try await checkPreparingAgain(catalog)
        case .prepareLearnsAMissingRecipe, .prepareKeepsAKnownRecipe: try await checkRecipe(catalog)
        case .fingerprintStaysWithAStoredChunk, .fingerprintMovesFromAChunkNobodyHas:
            try await checkSharedFingerprint(catalog)
        case .sourceRoundTrip, .sourceIsReplaced, .sourceOfUnknownIsEmpty: try await checkSources(catalog)
        case .neverPlacedIsNotBelowQuorum, .belowQuorumPagesInOrder, .belowQuorumFollowsTheQuorum:
            try await checkBelowQuorum(catalog)
        case .belowQuorumFollowsReplicas: try await checkFollowing(catalog)
        case .sealedRoundTrip, .sealedIsReplaced: try await checkSealed(catalog)
        case .successorsAreNoted: try await checkSuccessors(catalog)
        case .acceptedLossesAreNotMissed: try await checkLosses(catalog)
        case .aChunkIsThereByItsPieces: try await checkPieces(catalog)
        case .survivesReopen: try await checkReopening(subject)
        }
    }

    private func prepare(_ chunks: CatalogChunk..., in catalog: any ChunkCatalog) async throws {
        try await catalog.prepare(chunks.map { PreparedChunk(chunk: $0, source: []) })
    }

    private func checkPieces(_ catalog: any OwnerCatalog) async throws {
        var whole = Sample.chunk(1, quorum: 3, fingerprint: 8)
        whole.pieces = PieceCounts(needed: 2, total: 3)
        let pieces = (0..<3).map { number in
            var piece = Sample.chunk(UInt64(10 + number), quorum: 1)
            piece.piece = PiecePlace(number, of: whole.id)
            return piece
        }
        for _ in 0..<2 { try await catalog.prepare([PreparedChunk(chunk: whole, source: [], pieces: pieces)]) }
        try require(try await catalog.pieces(of: [whole.id, .numbered(2)]), is: [whole.id: pieces], "pieces")
        try require(try await catalog.chunks([whole.id])[whole.id], is: whole, "their chunk")
        try require(try await catalog.numbers(of: pieces.map(\.id)).count, is: 3, "the numbers of pieces")
        try await OwnerCatalogReading.place([(2, [5, 6, 7])], in: catalog)
        func there(_ live: Int, below: Int, gone: Int, pending: Int) async throws {
            let summary = try await catalog.summary()
            try require(try await catalog.chunks([whole.id])[whole.id]?.liveReplicas, is: live, "pieces that are there")
            try require(
                [summary.chunks, summary.chunksBelowQuorum, summary.chunksWithoutReplica, summary.pendingReplicas],
                is: [2, below, gone, pending], "chunks, those below their quorum, those that are gone, what is missing")
            try require(
                try await catalog.chunksBelowQuorum(after: nil, limit: 9).map(\.id), is: below > 0 ? [whole.id] : [],
                "what is to be healed")
        }
        try await there(0, below: 0, gone: 0, pending: 0)
        for (number, live) in [(10, 1), (11, 2), (12, 3)] {
            try await catalog.record([Sample.accepted(Sample.replica(UInt64(number), on: UInt64(number - 5)))])
            // With one alone it was never stored.
            try await there(live, below: live == 2 ? 1 : 0, gone: 0, pending: live == 2 ? 1 : 0)
        }
        try await catalog.overwrite(
            [10, 11].map { chunk in
                Sample.replica(chunk, on: chunk - 5, .lost(.silent, at: Timestamp(seconds: 300)))
            })
        try await there(1, below: 1, gone: 1, pending: 2)
        // A node that comes back with one piece, and got another meanwhile, counts for that one.
        try await catalog.record([Sample.accepted(Sample.replica(10, on: 6))])
        try await there(2, below: 1, gone: 0, pending: 1)
        let lost = Sample.replica(11, on: 6, .lost(.silent, at: Timestamp(seconds: 300)))
        let back = ReplicaChange(lost, .prove(at: Timestamp(seconds: 400), next: Timestamp(seconds: 500)))
        try require(try await catalog.apply([back]), is: [], "a second piece that counts at a node")
        try await catalog.record([Sample.accepted(Sample.replica(11, on: 6))])
        try await catalog.overwrite([Sample.replica(10, on: 6, .lost(.silent, at: Timestamp(seconds: 300)))])
        try await there(1, below: 1, gone: 1, pending: 2)
        // A node that has the same piece as another one is free for a piece that nobody has.
        try await catalog.record([Sample.accepted(Sample.replica(12, on: 6))])
        try await catalog.record([Sample.accepted(Sample.replica(10, on: 6))])
        try await there(2, below: 1, gone: 0, pending: 1)
        try require(
            try await catalog.replicas(of: [.numbered(12)]).values.joined().count, is: 1, "nodes that count for a piece"
        )
        try await catalog.overwrite([Sample.replica(10, on: 6, .lost(.silent, at: Timestamp(seconds: 300)))])
        try await catalog.setQuorum(to: 3)
        try await catalog.raiseQuorum(of: [whole.id], to: 8)
        try await there(1, below: 1, gone: 1, pending: 2)
        let drawn = try await catalog.replicas(at: [0, 0.25, 0.5, 0.75, 0.99])
        try require(drawn.contains { $0.chunk == whole.id }, is: false, "a copy of what lies in pieces")
        try await catalog.letGo([whole.id])
        try require(try await catalog.chunks(pieces.map(\.id)), is: [:], "pieces of a chunk that left")
        try require(try await catalog.pendingReleases().values.map(\.copies).reduce(0, +), is: 4, "copies to let go")
        try require(try await catalog.summary().chunks, is: 1, "chunks that are left")
    }

    private func checkLosses(_ catalog: any OwnerCatalog) async throws {
        try await OwnerCatalogReading.place([(1, [5]), (2, [5])], in: catalog)
        let lost = Sample.replica(1, on: 5, .lost(.silent, at: Timestamp(seconds: 300)))
        try await catalog.overwrite([lost])
        try require(try await catalog.summary().chunksWithoutReplica, is: 1, "chunks on no holder")
        for _ in 0..<2 { try await catalog.accept(losses: [.numbered(1), .numbered(2), .numbered(9)]) }
        let summary = try await catalog.summary()
        try require(summary.chunksWithoutReplica, is: 0, "losses that are missed")
        try require(summary.chunksUnplaced, is: 1, "chunks that nobody misses")
        try require(
            try await catalog.chunksBelowQuorum(after: nil, limit: 9).map(\.id), is: [.numbered(2)], "what is healed")
        // Its node had it after all.
        try await catalog.overwrite([Sample.replica(1, on: 5)])
        try require(
            try await catalog.chunksBelowQuorum(after: nil, limit: 9).map(\.id), is: [.numbered(1), .numbered(2)],
            "what is healed once it is back")
    }

    private func checkSuccessors(_ catalog: any ChunkCatalog) async throws {
        try await prepare(Sample.chunk(1), Sample.chunk(2), in: catalog)
        for _ in 0..<2 { try await catalog.noteSuccessors([.numbered(1): .numbered(2), .numbered(9): .numbered(1)]) }
        let found = try await catalog.chunks([.numbered(1), .numbered(2), .numbered(9)])
        try require(found[.numbered(1)]?.successor, is: .numbered(2), "the successor")
        try require(found[.numbered(2)]?.successor, is: nil, "that of one that has none")
        try require(found.count, is: 2, "chunks")
    }

    private func checkRoundTrip(_ catalog: any ChunkCatalog) async throws {
        let recipes: [SealingRecipe?] = [.stored, .zstd(level: 19, library: .max), nil]
        let chunks = (1...3).map { (number: UInt64) -> CatalogChunk in
            let fingerprint: UInt64? = number == 3 ? nil : number + 10
            return Sample.chunk(number, quorum: Int(number), fingerprint: fingerprint, recipe: recipes[Int(number) - 1])
        }
        try await prepare(chunks[0], chunks[1], chunks[2], in: catalog)
        switch self {
        case .roundTripByFingerprint:
            let found = try await catalog.chunks(with: [.numbered(11), .numbered(12), .numbered(12)])
            try require(found, is: [.numbered(11): chunks[0], .numbered(12): chunks[1]], "chunks by fingerprint")
        case .unknownIsAbsent:
            try require(
                try await catalog.chunks([.numbered(9), .numbered(1)]), is: [.numbered(1): chunks[0]], "chunks")
            try require(try await catalog.chunks(with: [.numbered(9)]), is: [:], "chunks with an unknown fingerprint")
            try require(try await catalog.chunks([]), is: [:], "no chunks")
        case .prepareNothing:
            try await catalog.prepare([])
            try require(try await catalog.chunks([.numbered(3)]).count, is: 1, "chunks")
        default:
            let found = try await catalog.chunks(chunks.map(\.id))
            try require(found, is: Dictionary(uniqueKeysWithValues: chunks.map { ($0.id, $0) }), "chunks by id")
        }
    }

    private func checkPreparingAgain(_ catalog: any OwnerCatalog) async throws {
        let known = Sample.chunk(1, quorum: 2, fingerprint: self == .prepareLearnsAMissingFingerprint ? nil : 11)
        try await prepare(known, in: catalog)
        try await catalog.record([Sample.accepted(Sample.replica(1, on: 5))])
        let again = self == .prepareAgainChangesNothing ? known : Sample.chunk(1, quorum: 5, fingerprint: 12)
        try await prepare(again, in: catalog)
        var expected = known
        expected.liveReplicas = 1
        if self == .prepareLearnsAMissingFingerprint { expected.fingerprint = .numbered(12) }
        try require(try await catalog.chunks([known.id]), is: [known.id: expected], "the chunk prepared twice")
        let learned = try await catalog.chunks(with: [.numbered(12)])
        let isLearned = self == .prepareLearnsAMissingFingerprint
        try require(learned, is: isLearned ? [.numbered(12): expected] : [:], "chunks with the later fingerprint")
    }

    private func checkRecipe(_ catalog: any ChunkCatalog) async throws {
        let known: SealingRecipe? = self == .prepareKeepsAKnownRecipe ? .zstd(level: 3, library: 10_504) : nil
        let later = SealingRecipe.zstd(level: 9, library: 10_507)
        for recipe in [known, nil, later, .stored] {
            try await prepare(Sample.chunk(1, fingerprint: 11, recipe: recipe), in: catalog)
        }
        try require(try await catalog.chunks([.numbered(1)])[.numbered(1)]?.recipe, is: known ?? later, "the recipe")
    }

    private func checkSharedFingerprint(_ catalog: any OwnerCatalog) async throws {
        let older = Sample.chunk(1, fingerprint: 11)
        let newer = Sample.chunk(2, fingerprint: 11)
        try await prepare(older, in: catalog)
        let stays = self == .fingerprintStaysWithAStoredChunk
        if stays { try await catalog.record([Sample.accepted(Sample.replica(1, on: 5))]) }
        try await prepare(newer, in: catalog)
        let found = try await catalog.chunks(with: [.numbered(11)])
        try require(found.mapValues(\.id), is: [.numbered(11): stays ? older.id : newer.id], "who has the fingerprint")
        let both = try await catalog.chunks([older.id, newer.id])
        try require(both.count, is: 2, "chunks")
        let without = stays ? newer.id : older.id
        try require(both[without]?.fingerprint == nil, "both have the fingerprint")
    }

    private func checkSources(_ catalog: any ChunkCatalog) async throws {
        func part(_ path: [UInt8], _ offset: Int64) -> SourcePart { SourcePart(path: path, offset: offset, length: 7) }
        let parts = [
            part(Array("/srv/photos/a.jpg".utf8), 1 << 40), part(Array("/srv/photos/b.jpg".utf8), 0),
            part(Array("/top".utf8), 5), part([0x2F, 0xFF, 0xFE], 6), part(Array("/srv/photos/a.jpg".utf8), 3),
            part([], 1), part(Array("relative".utf8), 2),
        ]
        let chunk = Sample.chunk(1)
        try await catalog.prepare([
            PreparedChunk(chunk: chunk, source: parts), PreparedChunk(chunk: Sample.chunk(2), source: [parts[1]]),
        ])
        switch self {
        case .sourceIsReplaced:
            try await catalog.prepare([PreparedChunk(chunk: chunk, source: [parts[2]])])
            try require(try await catalog.source(of: chunk.id), is: [parts[2]], "the source")
            try await catalog.prepare([PreparedChunk(chunk: chunk, source: [])])
            try require(try await catalog.source(of: chunk.id), is: [parts[2]], "the source, after none was given")
            try require(try await catalog.source(of: .numbered(2)), is: [parts[1]], "the other chunk's source")
        case .sourceOfUnknownIsEmpty:
            try require(try await catalog.source(of: .numbered(3)), is: [], "the source")
        default:
            try require(try await catalog.source(of: chunk.id), is: parts, "the source")
        }
    }

    private func requireBelow(_ numbers: [UInt64], in catalog: any ChunkCatalog) async throws {
        let found = try await catalog.chunksBelowQuorum(after: nil, limit: 100)
        try require(found.map(\.id), is: numbers.map { .numbered($0) }, "chunks below quorum")
    }

    private func checkBelowQuorum(_ catalog: any OwnerCatalog) async throws {
        if self == .neverPlacedIsNotBelowQuorum {
            try await prepare(Sample.chunk(1), in: catalog)
            try await requireBelow([], in: catalog)
            // Unless a manifest shows that it was placed once.
            try await catalog.prepare([PreparedChunk(chunk: Sample.chunk(2), source: [], wasPlaced: true)])
            try await requireBelow([2], in: catalog)
            let summary = try await catalog.summary()
            try require(summary.chunksBelowQuorum, is: 1, "chunks below quorum")
            try require(summary.chunksWithoutReplica, is: 1, "chunks without replica")
            return
        }
        // Prepared in another order than that of their ids.
        let order: [UInt64] = [7, 3, 9, 1, 8, 2, 6, 4, 5]
        try await OwnerCatalogReading.place(
            order.map { ($0, $0.isMultiple(of: 3) ? [1, 2] : [1]) }, quorum: 2, in: catalog)
        try await requireBelow([7, 1, 8, 2, 4, 5], in: catalog)
        if self == .belowQuorumFollowsTheQuorum {
            try await catalog.setQuorum(to: 1)
            try await requireBelow([7, 1, 8, 2, 4, 5], in: catalog)
            try await catalog.setQuorum(to: 3)
            try await requireBelow(order, in: catalog)
            try require(try await catalog.summary().pendingReplicas, is: 15, "missing replicas")
            try await catalog.raiseQuorum(of: [.numbered(3), .numbered(99)], to: 5)
            try await catalog.raiseQuorum(of: [.numbered(3)], to: 4)
            try require(
                try await catalog.summary().pendingReplicas, is: 17, "missing replicas of one that is to have more")
            try await catalog.setQuorum(to: 2)
            try await requireBelow([7, 3, 1, 8, 2, 4, 5], in: catalog)
            try require(try await catalog.summary().pendingReplicas, is: 9, "missing replicas when fewer are wanted")
            return
        }
        let page = try await catalog.chunksBelowQuorum(after: .numbered(1), limit: 3)
        try require(page.map(\.id), is: [8, 2, 4].map { .numbered($0) }, "a page of chunks below quorum")
        try require(page.map(\.liveReplicas), is: [1, 1, 1], "their replicas")
        try require(
            try await catalog.chunksBelowQuorum(after: .numbered(5), limit: 3), is: [], "the page after the last")
    }

    private func checkFollowing(_ catalog: any OwnerCatalog) async throws {
        try await OwnerCatalogReading.place([(1, [1, 2])], quorum: 2, in: catalog)
        try await requireBelow([], in: catalog)
        let moment = Timestamp(seconds: 300)
        try await catalog.overwrite([Sample.replica(1, on: 1, .suspect(since: moment, tries: 2))])
        try await requireBelow([], in: catalog)
        try await catalog.overwrite([Sample.replica(1, on: 1, .lost(.silent, at: moment))])
        try await requireBelow([1], in: catalog)
        try await catalog.record([Sample.accepted(Sample.replica(1, on: 3))])
        try await requireBelow([], in: catalog)
        try await catalog.overwrite([
            Sample.replica(1, on: 2, .lost(.admitted, at: Timestamp(seconds: 321))),
            Sample.replica(1, on: 3, .lost(.admitted, at: Timestamp(seconds: 321))),
        ])
        try await requireBelow([1], in: catalog)
        let found = try await catalog.chunks([.numbered(1)])
        try require(found[.numbered(1)]?.liveReplicas, is: 0, "live replicas")
    }

    private func checkSealed(_ catalog: any ChunkCatalog) async throws {
        try require(try await catalog.sealed(.numbered(1)) == nil, "sealed bytes never kept are there")
        let big = SeededEntropy(seed: 1).bytes(900_000)
        try await catalog.keepSealed(big, of: .numbered(1))
        try await catalog.keepSealed([], of: .numbered(2))
        if self == .sealedIsReplaced { try await catalog.keepSealed([4], of: .numbered(1)) }
        let found = try await catalog.sealed(.numbered(1))
        try require(found == (self == .sealedIsReplaced ? [4] : big), "the sealed bytes are others")
        try require(try await catalog.sealed(.numbered(2)), is: [], "empty sealed bytes")
        try await catalog.keepPaths([.numbered(1): [1, 2], .numbered(2): []])
        try await catalog.keepPaths([.numbered(1): [3]])
        let lists = (try await catalog.paths(in: .numbered(1)), try await catalog.paths(in: .numbered(3)))
        try require(lists.0 == [1, 2] && lists.1 == nil, "the lists of paths are others")
    }

    private func checkReopening(_ subject: PortUnderTest<any OwnerCatalog>) async throws {
        let part = SourcePart(path: Array("/srv/a".utf8), offset: 1, length: 2)
        let chunk = Sample.chunk(1, fingerprint: 11)
        try await subject.port.prepare([PreparedChunk(chunk: chunk, source: [part])])
        try await subject.port.keepSealed([1, 2], of: chunk.id)
        let again = try await subject.reopen()
        try require(try await again.chunks(with: [.numbered(11)]), is: [.numbered(11): chunk], "the chunk")
        try require(try await again.source(of: chunk.id), is: [part], "its source")
        try require(try await again.sealed(chunk.id), is: [1, 2], "its sealed bytes")
    }
}
