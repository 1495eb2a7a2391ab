import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Synchronization

/// Told of what an owner is about to write down.
struct OwnerWatch: Sendable {
    let counts: @Sendable ([AcceptedReplica]) -> Void
    let judges: @Sendable (_ before: [Replica], _ after: [Replica]) -> Void

    let opens: @Sendable (MailboxRecord) -> Void
    let givesUp: @Sendable (_ node: NodeID, _ silentFor: Duration) -> Void
    /// A head, and the history that its owner knows then.
    let signs: @Sendable (HeadRecord, [HeadMark]) -> Void
    /// Chunks that nobody wants any more, and the snapshots that there are.
    let letsGo: @Sendable ([ChunkID], [Snapshot]) -> Void
    /// The sealed key ring.
    let keepsRing: @Sendable ([UInt8]) -> Void
    /// A checkpoint that a witness showed, and that is not of this catalog's log.
    let finds: @Sendable (ForkEvidence) -> Void
    /// Nodes that did not answer.
    let misses: @Sendable ([NodeID]) -> Void
}

/// An owner's catalog as one opening of it shows it.
struct MountedCatalog: Sendable {
    /// Of a catalog in memory; a real one has a disk.
    var mount: Mount?
    let inner: any OwnerCatalog
    let watch: OwnerWatch
    /// What a dead process is about to write does not count.
    let isDead: @Sendable () -> Bool

    func write(_ change: @escaping @Sendable () async throws(CatalogError) -> Void) async throws(CatalogError) {
        try await write(()) { () async throws(CatalogError) in try await change() }
    }
    /// - Parameter nothing: the result of a change that was never made known.
    func write<Value: Sendable>(
        _ nothing: Value, _ change: @escaping @Sendable () async throws(CatalogError) -> Value
    ) async throws(CatalogError) -> Value {
        guard let mount else { return try await change() }
        let result = Written(nothing)
        switch await mount.write([{ if let value = try? await change() { result.set(value) } }]) {
        case .done: return result.value
        case .full: throw CatalogError(.full, "disk full")
        case .degraded: throw CatalogError(.failed, "an earlier write failed")
        case .dead, .failed: throw CatalogError(.failed, "device error")
        }
    }
    func look() async throws(CatalogError) {
        guard let mount else { return }
        guard await mount.read() else { throw CatalogError(.failed, "device error") }
    }
}

/// What a change returned.
private final class Written<Value: Sendable>: Sendable {
    private let state: Mutex<Value>
    init(_ nothing: Value) { state = Mutex(nothing) }
    var value: Value { state.withLock { $0 } }
    func set(_ value: Value) { state.withLock { $0 = value } }
}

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
    func chunks(lackingAt store: NodeID, numbered numbers: Range<Int>) async throws(CatalogError) -> [CatalogChunk] {
        try await look()
        return try await inner.chunks(lackingAt: store, numbered: numbers)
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

extension MountedCatalog: SnapshotCatalog {
    func advance(
        to head: HeadRecord, after previous: HeadMark?, adding: [Snapshot], forgetting: Set<SnapshotID>, ring: [UInt8]?,
        custody: CustodyAddition?, at moment: Timestamp
    ) async throws(CatalogError) -> Bool {
        let inner = inner
        if !isDead() { watch.signs(head, try await inner.history()) }
        return try await write(false) { () async throws(CatalogError) in
            try await inner.advance(
                to: head, after: previous, adding: adding, forgetting: forgetting, ring: ring, custody: custody,
                at: moment)
        }
    }
    func forgotten() async throws(CatalogError) -> [ForgottenSnapshot] {
        try await look()
        return try await inner.forgotten()
    }
    func allSnapshots() async throws(CatalogError) -> [Snapshot] {
        try await look()
        return try await inner.allSnapshots()
    }
    func head() async throws(CatalogError) -> HeadRecord? {
        try await look()
        return try await inner.head()
    }
    func history() async throws(CatalogError) -> [HeadMark] {
        try await look()
        return try await inner.history()
    }
    func replace(
        snapshots: [Snapshot], unlearnt: Set<SnapshotID>, head: HeadRecord, history: [HeadMark],
        custody: CustodyAddition?
    ) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in
            try await inner.replace(
                snapshots: snapshots, unlearnt: unlearnt, head: head, history: history, custody: custody)
        }
    }
    func ring() async throws(CatalogError) -> [UInt8]? {
        try await look()
        return try await inner.ring()
    }
    func keepRing(_ sealed: [UInt8]) async throws(CatalogError) {
        let inner = inner
        watch.keepsRing(sealed)
        try await write { () async throws(CatalogError) in try await inner.keepRing(sealed) }
    }
    func unlearnt() async throws(CatalogError) -> Set<SnapshotID> {
        try await look()
        return try await inner.unlearnt()
    }
    func noteLearnt(_ snapshot: SnapshotID) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.noteLearnt(snapshot) }
    }
    func noteHead(
        _ sequence: UInt64, keptBy keepers: Set<NodeID>, notBy others: Set<NodeID>
    ) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in
            try await inner.noteHead(sequence, keptBy: keepers, notBy: others)
        }
    }
    func headKeepers() async throws(CatalogError) -> Set<NodeID> {
        try await look()
        return try await inner.headKeepers()
    }
    func acknowledgedHeads() async throws(CatalogError) -> [NodeID: UInt64] {
        try await look()
        return try await inner.acknowledgedHeads()
    }
    func add(_ mailbox: MailboxRecord) async throws(CatalogError) {
        let inner = inner
        watch.opens(mailbox)
        try await write { () async throws(CatalogError) in try await inner.add(mailbox) }
    }
    func mailboxes() async throws(CatalogError) -> [MailboxRecord] {
        try await look()
        return try await inner.mailboxes()
    }
    func note(_ audit: AuditNote) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.note(audit) }
    }
    func lastAudit() async throws(CatalogError) -> AuditNote? {
        try await look()
        return try await inner.lastAudit()
    }
    func note(_ drill: DrillNote) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.note(drill) }
    }
    func drills() async throws(CatalogError) -> [DrillNote] {
        try await look()
        return try await inner.drills()
    }
    func note(_ drill: DatabaseDrillNote) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.note(drill) }
    }
    func databaseDrills() async throws(CatalogError) -> [DatabaseDrillNote] {
        try await look()
        return try await inner.databaseDrills()
    }
    func forgetDrills(of databases: [SystemPath]) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.forgetDrills(of: databases) }
    }
}

extension MountedCatalog: ObservationCatalog {
    func observations(_ kind: ObservationKind) async throws(CatalogError) -> [String: [UInt8]] {
        try await look()
        return try await inner.observations(kind)
    }
    func keep(_ record: [UInt8]?, as kind: ObservationKind, of subject: String) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.keep(record, as: kind, of: subject) }
    }
}

extension MountedCatalog: FileCache {
    func cached(in directory: SystemPath) async throws(CatalogError) -> [CachedFile] {
        try await look()
        return try await inner.cached(in: directory)
    }
    func pages(of name: [UInt8], in directory: SystemPath) async throws(CatalogError) -> [UInt8] {
        try await look()
        return try await inner.pages(of: name, in: directory)
    }
    func directories(after directory: SystemPath?, limit: Int) async throws(CatalogError) -> [SystemPath] {
        try await look()
        return try await inner.directories(after: directory, limit: limit)
    }
    func apply(_ changes: [CacheChange]) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.apply(changes) }
    }
}

extension MountedCatalog: RecordCatalog {
    func note(_ records: [NodeID: NodeRecord], on day: Int) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.note(records, on: day) }
    }
    func note(_ profiles: [NodeID: NodeProfile]) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.note(profiles) }
    }
    func records(since day: Int) async throws(CatalogError) -> [NodeID: NodeRecord] {
        try await look()
        return try await inner.records(since: day)
    }
    func dailyRecords(since day: Int) async throws(CatalogError) -> [Int: [NodeID: NodeRecord]] {
        try await look()
        return try await inner.dailyRecords(since: day)
    }
    func proofs(
        on node: NodeID, after start: Timestamp, upTo end: Timestamp
    ) async throws(CatalogError) -> Int {
        try await look()
        return try await inner.proofs(on: node, after: start, upTo: end)
    }
}

extension MountedCatalog: LayoutCatalog {
    func stretchVersions() async throws(CatalogError) -> [Int: Int] {
        try await look()
        return try await inner.stretchVersions()
    }

    func layouts(in stretch: Int, among marks: BitMask) async throws(CatalogError) -> [ChunkLayout: Int64] {
        try await look()
        return try await inner.layouts(in: stretch, among: marks)
    }

    func lastSettledNumber() async throws(CatalogError) -> Int {
        try await look()
        return try await inner.lastSettledNumber()
    }

    func tallies(_ ids: [ChunkID]) async throws(CatalogError) -> [ChunkID: [UInt8]] {
        try await look()
        return try await inner.tallies(ids)
    }

    func keep(tallies: [ChunkID: [UInt8]]) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.keep(tallies: tallies) }
    }
}
