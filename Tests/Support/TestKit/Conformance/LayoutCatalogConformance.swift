package import QuloudCore

/// The contract of `LayoutCatalog`, and the order of walks, rule by rule.
package enum LayoutCatalogConformance: String, ConformanceRule {
    case everyChangeOfLayoutShows, talliesGoWithTheirChunks, walksFollowTheUploadAndOutliveAPrune
    case proofsAreCountedAmongTheMarks

    /// Checks this rule against a fresh catalog. Throws `ConformanceFailure`, or whatever the catalog throws.
    package func check(_ make: @Sendable () async throws -> PortUnderTest<any OwnerCatalog>) async throws {
        let subject = try await make()
        try await subject.port.prepare(Self.chunks.map { PreparedChunk(chunk: $0, source: []) })
        try await subject.port.record(Self.chunks.map { Sample.accepted(Self.replica($0, at: 5)) })
        switch self {
        case .everyChangeOfLayoutShows: try await checkChanges(subject.port)
        case .talliesGoWithTheirChunks: try await checkTallies(subject)
        case .walksFollowTheUploadAndOutliveAPrune: try await checkWalks(subject.port)
        case .proofsAreCountedAmongTheMarks: try await checkProofs(subject.port)
        }
    }

    /// More than two blocks, with falling ids.
    private static let chunks = (0..<150).map { Sample.spread(200 - $0) }
    private static let moment = Timestamp(seconds: 100)

    private static func replica(_ chunk: CatalogChunk, at node: UInt64) -> Replica {
        Replica(
            chunk: chunk.id, node: .numbered(node), state: .unproved, since: moment, provenAt: moment,
            nextAudit: moment,
            leaseUntil: moment)
    }

    private func checkChanges(_ catalog: any OwnerCatalog) async throws {
        let (chunk, moment) = (Self.chunks[70], Self.moment)
        let copy = Self.replica(chunk, at: 5)
        let changes: [(String, layouts: Int, () async throws -> Void)] = [
            ("a suspicion", 2, { try await catalog.apply([ReplicaChange(copy, .suspect(at: moment, next: moment))]) }),
            ("a proof", 1, { try await catalog.apply([ReplicaChange(copy, .prove(at: moment, next: moment))]) }),
            ("a new copy", 2, { try await catalog.record([Sample.accepted(Self.replica(chunk, at: 6))]) }),
            ("a released copy", 1, { try await catalog.letGo([ReplicaID(chunk.id, at: .numbered(6))]) }),
            ("a loss", 2, { try await catalog.apply([ReplicaChange(copy, .lose(.admitted, at: moment))]) }),
            ("a higher quorum", 2, { try await catalog.raiseQuorum(of: [chunk.id], to: 9) }),
            ("a prune", 1, { try await catalog.letGo([chunk.id]) }),
        ]
        for (name, count, change) in changes {
            let before = try await catalog.stretchVersions()
            try await change()
            try require(try await catalog.stretchVersions() != before, "\(name) leaves the version as it was")
            try require(
                try await catalog.layouts(in: 0, among: BitMask(0..<200)).count, is: count, "layouts after \(name)")
        }
        let before = try await catalog.stretchVersions()
        let other = Self.replica(Self.chunks[0], at: 5)
        try await catalog.apply([
            .init(other, .prove(at: moment, next: moment)), .init(other, .lease(until: .init(seconds: 9))),
        ])
        try require(try await catalog.stretchVersions(), is: before, "the versions after routine work")
        let number = try await catalog.numbers(of: [other.chunk]).values
        let layout = ChunkLayout(needed: 0, wanted: Self.chunks[0].quorum, [[(other.node, .valid)]])
        try require(
            try await catalog.layouts(in: 0, among: BitMask(number)), is: [layout: Int64(Self.chunks[0].sealedSize)],
            "one")
    }

    private func checkProofs(_ catalog: any OwnerCatalog) async throws {
        let (early, late) = (Timestamp(seconds: 200), Timestamp(seconds: 300))
        let verbs: [Int: ReplicaChange.Verb] = [
            3: .prove(at: early, next: late), 70: .prove(at: late, next: late), 71: .suspect(at: late, next: late),
            72: .lose(.admitted, at: late), 100: .prove(at: Timestamp(seconds: 400), next: late),
        ]
        try await catalog.apply(verbs.map { ReplicaChange(Self.replica(Self.chunks[$0], at: 5), $1) })
        let numbers = try await catalog.numbers(of: [3, 70, 71, 72, 149].map { Self.chunks[$0].id }).values
        let found = try await catalog.proofs(in: 0, among: BitMask(numbers))
        try require(Array(found.keys), is: [.numbered(5)], "the nodes")
        try require(found.values.flatMap { [$0.proved, $0.unproved] }, is: [2, 2], "the counts")
        try require(found.values.map(\.times), is: [early...late], "the times of the proofs")
    }

    private func checkTallies(_ subject: PortUnderTest<any OwnerCatalog>) async throws {
        let ids = [Self.chunks[0].id, .numbered(999)]
        try await subject.port.keep(tallies: [ids[0]: [1], ids[1]: [2]])
        try await subject.port.keep(tallies: [ids[1]: [3]])
        try await subject.port.letGo([ids[0]])
        try require(try await subject.reopen().tallies(ids), is: [ids[1]: [3]], "the tallies")
    }

    private func checkWalks(_ catalog: any OwnerCatalog) async throws {
        let (node, end) = (NodeID.numbered(5), Timestamp(seconds: 999))
        let walks: [(ChunkID?) async throws -> [ChunkID]] = [
            { try await catalog.replicas(after: $0.map { ($0, node) }, on: nil, limit: 40).map(\.chunk) },
            { try await catalog.replicas(after: $0.map { ($0, node) }, on: node, limit: 40).map(\.chunk) },
            { try await catalog.chunksBelowQuorum(after: $0, limit: 40).map(\.id) },
            {
                try await catalog.replicasExpiring(
                    from: Self.moment, before: end, on: node, after: $0.map { (Self.moment, $0) }, limit: 40
                ).map(\.chunk)
            },
        ]
        var expected = Self.chunks.map(\.id)
        for (number, walk) in walks.enumerated() {
            var found = try await walk(nil)
            try await catalog.letGo([found[39]])
            while case let page = try await walk(found.last), !page.isEmpty, found.count < 999 { found += page }
            try require(found == expected, "walk \(number) is out of order")
            expected.remove(at: 39)
        }
        try require(
            try await catalog.arePending(Self.chunks[38...39].map(\.id), at: node), is: [Self.chunks[39].id], "releases"
        )
    }
}
