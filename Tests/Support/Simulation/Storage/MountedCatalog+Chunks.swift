import QuloudCore
import QuloudCrypto
import QuloudTestKit

extension MountedCatalog: ChunkCatalog {
    func chunks(with fingerprints: [Fingerprint]) async throws(CatalogError) -> [Fingerprint: CatalogChunk] {
        try await look()
        return try await inner.chunks(with: fingerprints)
    }
    func chunks(_ ids: [ChunkID]) async throws(CatalogError) -> [ChunkID: CatalogChunk] {
        try await look()
        return try await inner.chunks(ids)
    }
    func pieces(of chunks: [ChunkID]) async throws(CatalogError) -> [ChunkID: [CatalogChunk]] {
        try await look()
        return try await inner.pieces(of: chunks)
    }
    func prepare(_ chunks: [PreparedChunk]) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.prepare(chunks) }
    }
    func noteSuccessors(_ successors: [ChunkID: ChunkID]) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.noteSuccessors(successors) }
    }
    func accept(losses: [ChunkID]) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.accept(losses: losses) }
    }
    func source(of chunk: ChunkID) async throws(CatalogError) -> [SourcePart] {
        try await look()
        return try await inner.source(of: chunk)
    }
    func chunksBelowQuorum(after id: ChunkID?, limit: Int) async throws(CatalogError) -> [CatalogChunk] {
        try await look()
        return try await inner.chunksBelowQuorum(after: id, limit: limit)
    }
    func setQuorum(to quorum: Int) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.setQuorum(to: quorum) }
    }
    func raiseQuorum(of chunks: [ChunkID], to quorum: Int) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.raiseQuorum(of: chunks, to: quorum) }
    }
    func widenReach(of chunks: [ChunkID], to reach: Reach) async throws(CatalogError) {
        let inner = inner
        // As the real catalog, it writes nothing if there is nothing to change.
        guard try await inner.chunks(chunks).values.contains(where: { !$0.reach.covers(reach) }) else { return }
        try await write { () async throws(CatalogError) in try await inner.widenReach(of: chunks, to: reach) }
    }
    func setReach(of chunks: [ChunkID], to reach: Reach) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.setReach(of: chunks, to: reach) }
    }
    func keepSealed(_ sealed: [UInt8], of chunk: ChunkID) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.keepSealed(sealed, of: chunk) }
    }
    func sealed(_ chunk: ChunkID) async throws(CatalogError) -> [UInt8]? {
        try await look()
        return try await inner.sealed(chunk)
    }
    func keepPaths(_ lists: [ChunkID: [UInt8]]) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.keepPaths(lists) }
    }
    func paths(in part: ChunkID) async throws(CatalogError) -> [UInt8]? {
        try await look()
        return try await inner.paths(in: part)
    }
}

extension MountedCatalog: ReplicaCatalog {
    func record(_ accepted: [AcceptedReplica]) async throws(CatalogError) {
        let inner = inner
        if !isDead() { watch.counts(accepted) }
        try await write { () async throws(CatalogError) in try await inner.record(accepted) }
    }
    func apply(_ changes: [ReplicaChange]) async throws(CatalogError) -> [Replica] {
        let inner = inner
        if !isDead() {
            let before = try await inner.replicas(of: changes.map(\.chunk)).values.flatMap { $0 }
            let after = changes.compactMap { change in
                before.first { $0.chunk == change.chunk && $0.node == change.node }.flatMap { change.applied(to: $0) }
            }
            watch.judges(before, after)
        }
        return try await write([]) { () async throws(CatalogError) in try await inner.apply(changes) }
    }
    func replicas(of chunks: [ChunkID]) async throws(CatalogError) -> [ChunkID: [Replica]] {
        try await look()
        return try await inner.replicas(of: chunks)
    }
    func replicasDue(by moment: Timestamp, on node: NodeID, limit: Int) async throws(CatalogError) -> [Replica] {
        try await look()
        return try await inner.replicasDue(by: moment, on: node, limit: limit)
    }
    func replicasDue(after moment: Timestamp, on node: NodeID, limit: Int) async throws(CatalogError) -> [Replica] {
        try await look()
        return try await inner.replicasDue(after: moment, on: node, limit: limit)
    }
    func nextAudits() async throws(CatalogError) -> [NodeID: Timestamp] {
        try await look()
        return try await inner.nextAudits()
    }
    func replicas(
        after position: (chunk: ChunkID, node: NodeID)?, on node: NodeID?, limit: Int
    ) async throws(CatalogError) -> [Replica] {
        try await look()
        return try await inner.replicas(after: position, on: node, limit: limit)
    }
    func replicas(at positions: [Double]) async throws(CatalogError) -> [Replica] {
        try await look()
        return try await inner.replicas(at: positions)
    }
    func replicasExpiring(
        from start: Timestamp, before end: Timestamp, on node: NodeID,
        after position: (end: Timestamp, chunk: ChunkID)?,
        limit: Int
    ) async throws(CatalogError) -> [Replica] {
        try await look()
        return try await inner.replicasExpiring(from: start, before: end, on: node, after: position, limit: limit)
    }
    func replicasLostBySilence(
        on node: NodeID, after chunk: ChunkID?, limit: Int
    ) async throws(CatalogError) -> [Replica] {
        try await look()
        return try await inner.replicasLostBySilence(on: node, after: chunk, limit: limit)
    }
    func chunks(lackingAt store: NodeID, numbered numbers: Range<Int>, withUnplaced: Bool) async throws(CatalogError)
        -> [CatalogChunk]
    {
        try await look()
        return try await inner.chunks(lackingAt: store, numbered: numbers, withUnplaced: withUnplaced)
    }

    func setRole(_ role: StoreRole?, of store: KnownNode) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.setRole(role, of: store) }
    }

    func nodes() async throws(CatalogError) -> [KnownNode] {
        try await look()
        return try await inner.nodes()
    }
    func saw(_ nodes: [KnownNode]) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.saw(nodes) }
    }
    func silences() async throws(CatalogError) -> [NodeID: Silence] {
        try await look()
        return try await inner.silences()
    }
    func missed(_ missed: [MissedAnswer], at moment: Timestamp) async throws(CatalogError) -> [NodeID: Silence] {
        let inner = inner
        if !isDead() { watch.misses(missed.map(\.node)) }
        return try await write([:]) { () async throws(CatalogError) in try await inner.missed(missed, at: moment) }
    }
    func answered(_ nodes: [NodeID], challenge: Bool) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.answered(nodes, challenge: challenge) }
    }
    func giveUp(
        _ node: NodeID, silentFor least: Duration, at moment: Timestamp, limit: Int
    ) async throws(CatalogError) -> Int {
        let inner = inner
        if !isDead() {
            let silence = try await inner.silences()[node]
            if let silence, silence.lasting >= least { watch.givesUp(node, least) }
        }
        return try await write(0) { () async throws(CatalogError) in
            try await inner.giveUp(node, silentFor: least, at: moment, limit: limit)
        }
    }
    func summary() async throws(CatalogError) -> CatalogSummary {
        try await look()
        return try await inner.summary()
    }
}

extension MountedCatalog: ReleaseCatalog {
    func numbers(of chunks: [ChunkID]) async throws(CatalogError) -> [ChunkID: Int] {
        try await look()
        return try await inner.numbers(of: chunks)
    }
    func chunks(numberedAfter number: Int, limit: Int) async throws(CatalogError) -> [NumberedChunk] {
        try await look()
        return try await inner.chunks(numberedAfter: number, limit: limit)
    }
    func lastChunkNumber() async throws(CatalogError) -> Int {
        try await look()
        return try await inner.lastChunkNumber()
    }
    func unfinishedChunks(numberedAfter number: Int, limit: Int) async throws(CatalogError) -> [NumberedChunk] {
        try await look()
        return try await inner.unfinishedChunks(numberedAfter: number, limit: limit)
    }
    func letGo(_ chunks: [ChunkID]) async throws(CatalogError) {
        let inner = inner
        if !isDead() { watch.letsGo(chunks, try await inner.snapshots()) }
        try await write { () async throws(CatalogError) in try await inner.letGo(chunks) }
    }
    func letGo(_ copies: [ReplicaID]) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.letGo(copies) }
    }
    func arePending(_ chunks: [ChunkID], at node: NodeID) async throws(CatalogError) -> Set<ChunkID> {
        try await look()
        return try await inner.arePending(chunks, at: node)
    }

    func pendingReleases() async throws(CatalogError) -> [NodeID: PendingReleases] {
        try await look()
        return try await inner.pendingReleases()
    }
    func releases(at node: NodeID, by moment: Timestamp, limit: Int) async throws(CatalogError) -> [ChunkHandle] {
        try await look()
        return try await inner.releases(at: node, by: moment, limit: limit)
    }
    func noteReleased(_ chunks: [ChunkID], at node: NodeID) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.noteReleased(chunks, at: node) }
    }
    func postponeReleases(_ chunks: [ChunkID: Timestamp], at node: NodeID) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.postponeReleases(chunks, at: node) }
    }
    func hastenReleases(at node: NodeID) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.hastenReleases(at: node) }
    }
    func dropReleases(endedBefore moment: Timestamp) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.dropReleases(endedBefore: moment) }
    }
}
