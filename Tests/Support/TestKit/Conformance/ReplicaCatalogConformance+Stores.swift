internal import QuloudCore

extension ReplicaCatalogConformance {
    func checkStores(_ catalog: any OwnerCatalog) async throws {
        // Of quorum 3: on two peers and the store; on the store only; on a peer only; never placed.
        try await OwnerCatalogReading.place([(1, [5, 6, 7]), (2, [7]), (3, [5]), (4, [])], in: catalog)
        let peers = try await catalog.nodes()
        guard let store = peers.first(where: { $0.id == .numbered(7) }) else {
            return try require(peers.count, is: 3, "nodes")
        }
        let roles: [(role: StoreRole?, live: [Int], kept: [Int], below: Int, without: Int)] = [
            (.extra, [2, 0, 1], [1, 1, 0], 3, 0), (.counted, [3, 1, 1], [1, 1, 0], 2, 0),
            (.extra, [2, 0, 1], [1, 1, 0], 3, 0), (nil, [2, 0, 1], [0, 0, 0], 3, 1),
        ]
        for (role, live, kept, below, without) in roles {
            try await catalog.setRole(role, of: store)
            let ids = (1...3).map { ChunkID.numbered($0) }
            let (chunks, summary) = (try await catalog.chunks(ids), try await catalog.summary())
            let what = "as \(role.map { "\($0)" } ?? "removed")"
            try require(ids.compactMap { chunks[$0]?.liveReplicas }, is: live, "live replicas \(what)")
            try require(ids.compactMap { chunks[$0]?.storeCopies }, is: kept, "copies in stores \(what)")
            try require(
                [summary.chunksBelowQuorum, summary.chunksWithoutReplica], is: [below, without], "counts \(what)")
            try require(summary.byNode.map(\.node.id), is: [.numbered(5), .numbered(6)], "peers \(what)")
            try require(try await catalog.nextAudits()[store.id] == nil, is: true, "audits \(what)")
            let lacking = try await catalog.chunks(lackingAt: store.id, numbered: 0..<100, withUnplaced: false).map(
                \.id)
            try require(lacking, is: role == nil ? ids : [.numbered(3)], "what it lacks \(what)")
            try require(summary.lacking(at: store.id), is: lacking.count, "how much it lacks \(what)")
        }
        try await catalog.accept(losses: [.numbered(1), .numbered(2), .numbered(3)])
        let placed = try await catalog.chunks(lackingAt: store.id, numbered: 0..<100, withUnplaced: false)
        let all = try await catalog.chunks(lackingAt: store.id, numbered: 0..<100, withUnplaced: true)
        try require(placed.map(\.id), is: [.numbered(1), .numbered(3)], "what it lacks after a loss was accepted")
        try require(all.map(\.id), is: (1...4).map { ChunkID.numbered($0) }, "the same with the unplaced")
    }
}
