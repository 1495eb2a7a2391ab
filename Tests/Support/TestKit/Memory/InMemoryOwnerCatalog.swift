package import QuloudCore
import QuloudCrypto
import Synchronization

/// An owner's catalog that forgets everything with the process. It counts by looking at everything, which makes it the
/// measure for adapters that keep counters.
package final class InMemoryOwnerCatalog: Sendable {
    /// How often the bytes of a metadata chunk were asked for.
    package let sealedReads = Latest(0)
    /// Runs once, when the last audit is next asked for. Status does that in the middle of its reads.
    package let interruption = Latest<(@Sendable () async -> Void)?>(nil)

    struct State {
        /// `liveReplicas` is not kept here: see `current`.
        var chunks: [ChunkID: CatalogChunk] = [:]
        var byFingerprint: [Fingerprint: ChunkID] = [:]
        /// Of chunks that lie in pieces, in their order.
        var pieces: [ChunkID: [ChunkID]] = [:]
        var sources: [ChunkID: [SourcePart]] = [:]
        var sealed: [ChunkID: [UInt8]] = [:]
        var paths: [ChunkID: [UInt8]] = [:]
        var replicas: [ChunkID: [NodeID: Replica]] = [:]
        /// Without a replica, and yet placed once; of chunks in pieces, those that were ever there.
        var placedOnce: Set<ChunkID> = []
        var usualQuorum = 0
        /// Losses that nobody misses any more.
        var accepted: Set<ChunkID> = []
        var placed: Set<ChunkID> {
            let had = replicas.keys.filter { chunks[$0]?.piece == nil }
            return placedOnce.union(had).subtracting(accepted.filter { current($0)?.isThere == false })
        }
        var nodes: [NodeID: KnownNode] = [:]
        var roles: [NodeID: StoreRole] = [:]
        var silences: [NodeID: Silence] = [:]
        var profiles: [NodeID: NodeProfile] = [:]
        var records: [Int: [NodeID: NodeRecord]] = [:]
        var numbers: [ChunkID: Int] = [:]
        var lastNumber = 0
        /// The last chunk that was there when the newest snapshot was added.
        var settled = 0
        var releases: [ReplicaID: Release] = [:]
        var tallies: [ChunkID: [UInt8]] = [:]
        /// The numbers of all chunks and pieces that it ever had.
        var places: [ChunkID: Int] = [:]
        var stretches: [Int: (version: Int, layouts: [Int: ChunkLayout])] = [:]
        var witnessWords: [NodeID: WitnessWord] = [:]
        var evidence: [ForkEvidence] = []
        var snapshots: [SnapshotID: Snapshot] = [:]
        var forgotten: [SnapshotID: ForgottenSnapshot] = [:]
        var unlearnt: Set<SnapshotID> = []
        var ring: [UInt8]?
        var head: HeadRecord?
        var history: Set<HeadMark> = []
        var headKeepers: [NodeID: UInt64] = [:]
        var mailboxes: [MailboxID: MailboxRecord] = [:]
        var lastAudit: AuditNote?
        var drills: [String: DrillNote] = [:]
        var databaseDrills: [SystemPath: DatabaseDrillNote] = [:]
        var files: [SystemPath: [[UInt8]: CachedFile]] = [:]
        /// By directory and name.
        var staged: [[[UInt8]]: [UInt8]] = [:]
        var custody = CustodyRows()
        var observations: [ObservationKind: [String: [UInt8]]] = [:]

        struct Release {
            var epoch: EpochID
            let contentKey: Bytes32
            let size: Int
            let leaseUntil: Timestamp
            var notBefore = Timestamp(seconds: 0)
        }

        func counting(_ chunk: ChunkID) -> [Replica] {
            (replicas[chunk] ?? [:]).values.filter(\.state.counts).sorted { $0.node < $1.node }
        }

        /// The chunk with its count of live replicas.
        func current(_ id: ChunkID) -> CatalogChunk? {
            guard var chunk = chunks[id] else { return nil }
            func inQuorum(_ part: ChunkID) -> Int { counting(part).count { roles[$0.node] != .extra } }
            chunk.liveReplicas = pieces[id]?.count { inQuorum($0) > 0 } ?? inQuorum(id)
            chunk.storeCopies = chunk.piece == nil ? counting(id).count { roles[$0.node] != nil } : 0
            if let whole = chunk.piece?.chunk { chunk.reach = chunks[whole]?.reach ?? .everywhere }
            return chunk
        }

        /// Whether the node counts for another piece of the same chunk.
        func hasAnotherPiece(_ copy: ReplicaID) -> Bool {
            guard let whole = chunks[copy.chunk]?.piece?.chunk else { return false }
            return pieces[whole, default: []].contains { piece in
                piece != copy.chunk && replicas[piece]?[copy.node]?.state.counts == true
            }
        }

        /// A node counts for the piece that it got last, if others have the one before, too.
        mutating func forgetSurplus(besides copy: ReplicaID) {
            guard let whole = chunks[copy.chunk]?.piece?.chunk else { return }
            for piece in pieces[whole, default: []] where piece != copy.chunk && counting(piece).count > 1 {
                if replicas[piece]?[copy.node]?.state.counts == true { replicas[piece]?[copy.node] = nil }
            }
        }

        /// Every counting replica, in order of chunk, then node.
        var allCounting: [Replica] { replicas.keys.sorted { place($0) < place($1) }.flatMap { counting($0) } }

        /// What orders chunks.
        func place(_ chunk: ChunkID) -> Int { places[chunk] ?? 0 }
    }
    let state = Mutex(State())

    package init() {}

    /// Another catalog with the same content, as a restored disk image has it.
    package func copy() -> InMemoryOwnerCatalog {
        let copy = InMemoryOwnerCatalog()
        let content = state.withLock { $0 }
        copy.state.withLock { $0 = content }
        return copy
    }
}

extension InMemoryOwnerCatalog: ChunkCatalog {
    package func chunks(
        with fingerprints: [Fingerprint]
    ) async throws(CatalogError) -> [Fingerprint: CatalogChunk] {
        state.withLock { state in
            var found: [Fingerprint: CatalogChunk] = [:]
            for fingerprint in fingerprints {
                found[fingerprint] = state.byFingerprint[fingerprint].flatMap { state.current($0) }
            }
            return found
        }
    }

    package func chunks(_ ids: [ChunkID]) async throws(CatalogError) -> [ChunkID: CatalogChunk] {
        state.withLock { state in
            var found: [ChunkID: CatalogChunk] = [:]
            for id in ids { found[id] = state.current(id) }
            return found
        }
    }

    package func pieces(of chunks: [ChunkID]) async throws(CatalogError) -> [ChunkID: [CatalogChunk]] {
        state.withLock { state in
            var found: [ChunkID: [CatalogChunk]] = [:]
            for id in chunks { found[id] = state.pieces[id]?.compactMap { state.current($0) } }
            return found
        }
    }

    package func prepare(_ chunks: [PreparedChunk]) async throws(CatalogError) {
        state.withLock { state in
            for prepared in chunks {

                if !prepared.pieces.isEmpty { state.pieces[prepared.chunk.id] = prepared.pieces.map(\.id) }
                let given = prepared.chunk
                if state.chunks[given.id] == nil {
                    var chunk = given
                    chunk.fingerprint = nil
                    state.chunks[given.id] = chunk
                    state.lastNumber += 1
                    state.numbers[given.id] = state.lastNumber
                    state.places[given.id] = state.lastNumber
                }
                for piece in prepared.pieces where state.chunks[piece.id] == nil {
                    state.chunks[piece.id] = piece
                    state.lastNumber += 1
                    state.places[piece.id] = state.lastNumber
                }
                if let known = state.chunks[given.id] { state.chunks[given.id]?.reach = known.reach.union(given.reach) }
                if state.chunks[given.id]?.recipe == nil { state.chunks[given.id]?.recipe = given.recipe }
                if let fingerprint = given.fingerprint, state.chunks[given.id]?.fingerprint == nil {
                    let other = state.byFingerprint[fingerprint]
                    if other.map({ state.current($0)?.isThere != true }) ?? true {
                        if let other { state.chunks[other]?.fingerprint = nil }
                        state.chunks[given.id]?.fingerprint = fingerprint
                        state.byFingerprint[fingerprint] = given.id
                    }
                }
                if !prepared.source.isEmpty { state.sources[given.id] = prepared.source }
                if prepared.wasPlaced { state.placedOnce.insert(given.id) }
            }
        }
    }

    package func noteSuccessors(_ successors: [ChunkID: ChunkID]) async throws(CatalogError) {
        state.withLock { state in
            for (chunk, successor) in successors { state.chunks[chunk]?.successor = successor }
        }
    }

    package func accept(losses: [ChunkID]) async throws(CatalogError) {
        state.withLock { state in
            for chunk in losses where state.current(chunk)?.isThere == false {
                state.accepted.insert(chunk)
            }
        }
    }

    package func source(of chunk: ChunkID) async throws(CatalogError) -> [SourcePart] {
        state.withLock { $0.sources[chunk] ?? [] }
    }

    package func chunksBelowQuorum(after id: ChunkID?, limit: Int) async throws(CatalogError) -> [CatalogChunk] {
        state.withLock { state in
            let later = state.placed.sorted { state.place($0) < state.place($1) }.filter {
                state.place($0) > id.map(state.place) ?? -1
            }
            let below = later.compactMap { state.current($0) }.filter(\.isBelowQuorum)
            return Array(below.prefix(max(limit, 0)))
        }
    }

    package func setQuorum(to quorum: Int) async throws(CatalogError) {
        state.withLock { state in
            let before = state.usualQuorum
            state.usualQuorum = quorum
            for (id, chunk) in state.chunks where chunk.pieces == nil && chunk.piece == nil {
                guard chunk.quorum < quorum || (chunk.quorum == before && before > quorum) else { continue }
                state.chunks[id]?.quorum = quorum
            }
        }
    }

    package func raiseQuorum(of chunks: [ChunkID], to quorum: Int) async throws(CatalogError) {
        state.withLock { state in
            for id in chunks where state.chunks[id].map({ $0.quorum < quorum && $0.pieces == nil }) ?? false {
                state.chunks[id]?.quorum = quorum
            }
        }
    }

    package func widenReach(of chunks: [ChunkID], to reach: Reach) async throws(CatalogError) {
        state.withLock { state in
            for id in chunks {
                if let known = state.chunks[id] { state.chunks[id]?.reach = known.reach.union(reach) }
            }
        }
    }

    package func setReach(of chunks: [ChunkID], to reach: Reach) async throws(CatalogError) {
        state.withLock { state in
            for id in chunks { state.chunks[id]?.reach = reach }
        }
    }

    package func keepSealed(_ sealed: [UInt8], of chunk: ChunkID) async throws(CatalogError) {
        state.withLock { $0.sealed[chunk] = sealed }
    }

    package func sealed(_ chunk: ChunkID) async throws(CatalogError) -> [UInt8]? {
        sealedReads.update { $0 += 1 }
        return state.withLock { $0.sealed[chunk] }
    }

    package func keepPaths(_ lists: [ChunkID: [UInt8]]) async throws(CatalogError) {
        state.withLock { $0.paths.merge(lists) { known, _ in known } }
    }

    package func paths(in part: ChunkID) async throws(CatalogError) -> [UInt8]? { state.withLock { $0.paths[part] } }
}

extension InMemoryOwnerCatalog: SnapshotCatalog {
    package func advance(
        to head: HeadRecord, after previous: HeadMark?, adding: [Snapshot], forgetting: Set<SnapshotID>, ring: [UInt8]?,
        custody: CustodyAddition?, at moment: Timestamp
    ) async throws(CatalogError) -> Bool {
        state.withLock { state in
            guard state.head == head || state.head?.mark == previous else { return false }
            if let ring { state.ring = ring }
            if let custody { state.custody.append(custody) }
            for snapshot in adding {
                state.snapshots[snapshot.id] = snapshot
                state.forgotten[snapshot.id] = nil
                state.settled = state.lastNumber
            }
            for id in forgetting {
                guard let snapshot = state.snapshots.removeValue(forKey: id) else { continue }
                state.forgotten[id] = ForgottenSnapshot(snapshot, at: moment)
            }
            state.forgotten = state.forgotten.filter { $0.value.at >= moment.advanced(by: .zero - Limits.leaseMax) }
            state.head = head
            state.history.insert(head.mark)
            return true
        }
    }

    package func forgotten() async throws(CatalogError) -> [ForgottenSnapshot] {
        state.withLock { state in
            state.forgotten.values.sorted {
                ($0.snapshot.number, $0.snapshot.id) < ($1.snapshot.number, $1.snapshot.id)
            }
        }
    }

    package func remember(forgotten: [ForgottenSnapshot]) async throws(CatalogError) {
        state.withLock { state in
            for one in forgotten where state.snapshots[one.snapshot.id] == nil {
                state.forgotten[one.snapshot.id] = state.forgotten[one.snapshot.id] ?? one
            }
        }
    }

    package func allSnapshots() async throws(CatalogError) -> [Snapshot] {
        state.withLock { Array($0.snapshots.values).inHistoryOrder }
    }

    package func head() async throws(CatalogError) -> HeadRecord? { state.withLock(\.head) }

    package func history() async throws(CatalogError) -> [HeadMark] { state.withLock { $0.history.sorted() } }

    package func replace(
        snapshots: [Snapshot], unlearnt: Set<SnapshotID>, head: HeadRecord, history: [HeadMark],
        custody: CustodyAddition?
    ) async throws(CatalogError) {
        state.withLock { state in
            state.unlearnt = unlearnt
            state.snapshots = [:]
            for snapshot in snapshots {
                state.snapshots[snapshot.id] = snapshot
                state.forgotten[snapshot.id] = nil
            }
            state.settled = state.lastNumber
            state.head = head
            state.history = Set(history + [head.mark])
            state.headKeepers = [:]
            if let custody { state.custody.begin(with: custody) }
        }
    }

    package func ring() async throws(CatalogError) -> [UInt8]? { state.withLock(\.ring) }
    package func keepRing(_ sealed: [UInt8]) async throws(CatalogError) { state.withLock { $0.ring = sealed } }

    package func unlearnt() async throws(CatalogError) -> Set<SnapshotID> {
        state.withLock { $0.unlearnt.intersection($0.snapshots.keys) }
    }

    package func noteLearnt(_ snapshot: SnapshotID) async throws(CatalogError) {
        state.withLock { _ = $0.unlearnt.remove(snapshot) }
    }

    package func noteHead(
        _ sequence: UInt64, keptBy keepers: Set<NodeID>, notBy others: Set<NodeID>
    ) async throws(CatalogError) {
        state.withLock { state in
            let ahead = state.headKeepers.filter { $0.value > sequence }.keys
            for node in others.subtracting(ahead) { state.headKeepers[node] = nil }
            for node in keepers.subtracting(ahead) { state.headKeepers[node] = sequence }
        }
    }

    package func countingHeads() async throws(CatalogError) -> [NodeID: UInt64] {
        state.withLock { state in
            let counting = Set(state.allCounting.map(\.node)).filter { state.roles[$0] != .extra }
            return state.headKeepers.filter { counting.contains($0.key) }
        }
    }

    package func acknowledgedHeads() async throws(CatalogError) -> [NodeID: UInt64] { state.withLock(\.headKeepers) }

    package func add(_ mailbox: MailboxRecord) async throws(CatalogError) {
        state.withLock { $0.mailboxes[mailbox.id] = mailbox }
    }

    package func mailboxes() async throws(CatalogError) -> [MailboxRecord] {
        state.withLock {
            $0.mailboxes.values.sorted { ($1.createdAt, $1.number, $0.id) < ($0.createdAt, $0.number, $1.id) }
        }
    }

    package func note(_ audit: AuditNote) async throws(CatalogError) { state.withLock { $0.lastAudit = audit } }
    package func lastAudit() async throws(CatalogError) -> AuditNote? {
        let work = interruption.value
        interruption.set(nil)
        await work?()
        return state.withLock(\.lastAudit)
    }
    package func note(_ drill: DrillNote) async throws(CatalogError) {
        state.withLock { $0.drills[drill.set] = drill }
    }
    package func drills() async throws(CatalogError) -> [DrillNote] {
        state.withLock { $0.drills.values.sorted { $0.set < $1.set } }
    }
    package func note(_ drill: DatabaseDrillNote) async throws(CatalogError) {
        state.withLock { $0.databaseDrills[drill.path] = drill }
    }
    package func databaseDrills() async throws(CatalogError) -> [DatabaseDrillNote] {
        state.withLock { $0.databaseDrills.values.sorted { $0.path.lexicographicallyPrecedes($1.path) } }
    }
    package func forgetDrills(of databases: [SystemPath]) async throws(CatalogError) {
        state.withLock { state in for path in databases { state.databaseDrills[path] = nil } }
    }
}

extension InMemoryOwnerCatalog: ObservationCatalog {
    package func observations(_ kind: ObservationKind) async throws(CatalogError) -> [String: [UInt8]] {
        state.withLock { $0.observations[kind] ?? [:] }
    }
    package func subjects(of kind: ObservationKind) async throws(CatalogError) -> [String] {
        state.withLock { ($0.observations[kind] ?? [:]).keys.sorted() }
    }
    package func observation(_ kind: ObservationKind, of subject: String) async throws(CatalogError) -> [UInt8]? {
        state.withLock { $0.observations[kind]?[subject] }
    }
    package func keep(_ record: [UInt8]?, as kind: ObservationKind, of subject: String) async throws(CatalogError) {
        state.withLock { $0.observations[kind, default: [:]][subject] = record }
    }
}
