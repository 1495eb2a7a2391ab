import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Synchronization

/// Knows what really is where, watches everything that happens, and says so when it must not.
final class Oracle: Sendable {
    struct State {
        var nodes: [NodeID: NodeModel] = [:]
        var mailboxes: [MailboxID: SealedBox.KeyPair] = [:]
        /// Receipts that nodes themselves sent.
        var vouched: [ChunkID: Set<NodeID>] = [:]
        /// What holders keep of the owner's chunks for somebody else: by its name, and by whose it is.
        var strangersHoldings: Set<HoldingKey> = []
        var strangersKeys: Set<Bytes32> = []
        /// Questions by where their answers go, with the chunks that they are about.
        var questions: [ReturnAddress: [ChunkID]] = [:]
        /// Bytes of chunks were lost by what the simulation did to holders, not by what they did.
        var harm = 0
        /// When each node ran last, in simulated time; the future for one that runs.
        var ranUntil: [NodeID: Duration] = [:]
        /// What owners knew of their history when they signed a head, by its hash.
        var histories: [Bytes32: Set<HeadMark>] = [:]
        /// What witnesses signed last.
        var testimonies: [Testimony: Checkpoint] = [:]
        var mayHaveForked = false
        /// Chunks that snapshots lead to.
        var needs: [ChunkID: Set<ChunkID>] = [:]
        /// Every key ring that an owner ever had.
        var rings: [[UInt8]] = []
        /// What owners ask of holders.
        var guardFor = Duration.zero
        var violation: Violation?
    }
    let state = Mutex(State())
    let scheduler: Scheduler
    let tally: Tally
    private let secrets: [[UInt8]]

    /// - Parameter secrets: bytes that nobody but their owner may see.
    init(_ scheduler: Scheduler, tally: Tally, secrets: [[UInt8]]) {
        self.scheduler = scheduler
        self.tally = tally
        self.secrets = secrets
    }

    var violation: Violation? { state.withLock(\.violation) }
    var harm: Int { state.withLock(\.harm) }

    /// The first violation counts, and ends the world.
    func violate(_ invariant: Invariant, _ text: String) {
        // Whatever is logged later comes of the world's being stopped.
        let text = "\(text), at \(Int(scheduler.uptime.inSeconds * 1000)) ms"
        state.withLock { state in
            if state.violation == nil { state.violation = Violation(invariant: invariant.rawValue, text: text) }
        }
        scheduler.stop()
    }

    func add(_ node: NodeID, clock: NodeClock, lie: Lie?) {
        state.withLock { $0.nodes[node] = NodeModel(clock: clock, lie: lie) }
    }
    func runs(_ node: NodeID) { state.withLock { $0.ranUntil[node] = .seconds(Int64.max / 2) } }
    func runsNoMore(_ node: NodeID) {
        let now = scheduler.uptime
        state.withLock { $0.ranUntil[node] = min($0.ranUntil[node] ?? now, now) }
    }
    func opens(_ mailbox: MailboxRecord, of keys: OwnerKeys) {
        guard let pair = try? keys.mailbox(number: mailbox.number) else { return }
        state.withLock { $0.mailboxes[mailbox.id] = pair }
    }

    /// A member may have had the chunk kept under a key of its own: what holders say and do of that is nothing to its owner.
    func isTakenByStranger(_ chunk: ChunkID, under key: Point, by nodes: [NodeKeys]) {
        let names = nodes.map { $0.holdingKey(chunk: chunk, ownershipKey: key) }
        state.withLock { state in
            state.strangersHoldings.formUnion(names)
            state.strangersKeys.insert(key.encoded)
        }
    }

    func isStrangers(_ receipt: Receipt) -> Bool {
        state.withLock { $0.strangersKeys.contains(receipt.addressee.ownershipKey) }
    }

    private func ofOwners(_ holdings: [Holding]) -> [Holding] {
        let strangers = state.withLock(\.strangersHoldings)
        return holdings.filter { !strangers.contains($0.key) }
    }

    // MARK: What stores confirm

    private func change(_ node: NodeID, _ chunk: ChunkID, _ edit: (inout NodeModel.Kept) -> Void) {
        let now = scheduler.uptime
        state.withLock { $0.nodes[node]?.change(chunk, now: now, edit) }
    }

    func put(_ keys: [HoldingKey], at node: NodeID) {
        for key in keys {
            let chunk = state.withLock { state -> ChunkID? in
                state.nodes[node]?.loose.insert(key)
                return state.nodes[node]?.chunks[key]
            }
            guard let chunk else { continue }
            change(node, chunk) { kept in
                kept.hasBlob = true
                kept.isHarmed = false
            }
        }
    }

    /// A store that reported a failure may have kept some of what it was given; whoever reads it may adopt it.
    func reads(_ name: HoldingKey, at node: NodeID) {
        state.withLock { state in
            guard state.nodes[node]?.chunks[name] == nil else { return }
            state.nodes[node]?.loose.insert(name)
        }
    }

    func willCommit(_ holdings: [Holding], at node: NodeID) {
        for holding in ofOwners(holdings) where holding.state == .trashed { checkGuard(holding, at: node) }
        for holding in ofOwners(holdings) where !holding.state.isWhole {
            let isWrong = state.withLock { state in
                state.nodes[node].map { $0.isHonest && $0.isIntact(holding.chunk) && $0.owes(holding.chunk) } ?? false
            }
            if isWrong { violate(.receiptKept, "\(node.short) gives up its whole copy of \(holding.chunk.short)") }
        }
    }

    func committed(_ holdings: [Holding], at node: NodeID) {
        for holding in ofOwners(holdings) {
            let isThere = state.withLock { state in
                state.nodes[node]?.chunks[holding.key] = holding.chunk
                state.nodes[node]?.rows[holding.key] = holding
                return state.nodes[node]?.loose.contains(holding.key) ?? false
            }
            change(node, holding.chunk) { kept in
                kept.key = holding.key
                kept.hasRow = holding.state.isWhole
                kept.storedAt = holding.storedAt
                if isThere, !kept.hasBlob, kept.hasRow {
                    kept.hasBlob = true
                    kept.isHarmed = false
                }
                if kept.promisedUntil != nil { kept.promise(until: holding.leaseUntil) }
            }
        }
    }

    func removesRows(_ keys: [HoldingKey], at node: NodeID) {
        for key in keys {
            guard let chunk = state.withLock({ $0.nodes[node]?.chunks[key] }) else { continue }
            change(node, chunk) { $0.hasRow = false }
            checkKept(chunk, at: node, "removed its row")
        }
    }

    /// Ranges of a pack are freed. Blobs count only where their last rows had them.
    func destroys(_ ranges: [Range<Int64>], in pack: PackID, at node: NodeID) {
        let rows = state.withLock { $0.nodes[node]?.rows.values.filter { $0.place.pack == pack } ?? [] }
        removesBlobs(rows.filter { row in ranges.contains { $0.overlaps(row.extent) } }.map(\.key).sorted(), at: node)
    }

    func row(of key: HoldingKey, at node: NodeID) -> Holding? { state.withLock { $0.nodes[node]?.rows[key] } }

    private func removesBlobs(_ keys: [HoldingKey], at node: NodeID) {
        for key in keys {
            let chunk = state.withLock { state in
                state.nodes[node]?.loose.remove(key)
                return state.nodes[node]?.chunks[key]
            }
            guard let chunk else { continue }
            change(node, chunk) { $0.hasBlob = false }
            checkKept(chunk, at: node, "removed its blob")
        }
    }

    /// What is really there after a restart. What was written just then may be there or not; the rest must be.
    /// - Parameter rows: `nil` when the index was lost.
    func finds(_ rows: [Holding]?, _ places: [BlobPlace: HoldingKey], at node: NodeID) {
        let blobs = state.withLock { state -> Set<HoldingKey> in
            for row in rows ?? [] { state.nodes[node]?.rows[row.key] = row }
            // Rot may have struck a header, and leaves the blob where it is.
            let packs = Set(places.keys.map(\.pack))
            let rotten = state.nodes[node]?.rows.values.filter {
                packs.contains($0.place.pack) && state.nodes[node]?.kept[$0.chunk]?.isHarmed == true
            }
            return Set(places.values).union(rotten?.map(\.key) ?? [])
        }
        let known = state.withLock { $0.nodes[node]?.kept ?? [:] }
        let present = rows.map { Set($0.filter(\.state.isWhole).map(\.key)) }
        state.withLock { $0.nodes[node]?.loose = blobs }
        for (chunk, kept) in known.sorted(by: { $0.key < $1.key }) {
            guard let key = kept.key else { continue }
            change(node, chunk) { kept in
                kept.hasBlob = blobs.contains(key)
                if let present { kept.hasRow = present.contains(key) }
            }
            checkKept(chunk, at: node, "lost at a restart its copy")
        }
        if let rows { committed(rows, at: node) }
    }

    /// The disk did not give back some blobs while the index was made anew: nothing else has no row then.
    func leavesUnread(besides rows: Set<HoldingKey>, at node: NodeID) {
        let known = state.withLock { $0.nodes[node]?.kept ?? [:] }
        for (chunk, kept) in known.sorted(by: { $0.key < $1.key }) {
            guard let key = kept.key, !rows.contains(key) else { continue }
            // The bytes may be whole: whoever reads them later has them again.
            change(node, chunk) { kept in
                kept.hasRow = false
                kept.promisedUntil = nil
            }
        }
        noteHarm()
    }

    // MARK: What is done to holders

    /// Something happened after which chunks may be lost.
    func noteHarm() { state.withLock { $0.harm += 1 } }

    /// A bit of the blob flips.
    func harm(_ chunk: ChunkID, at node: NodeID) {
        change(node, chunk) { $0.harm() }
        state.withLock { $0.harm += 1 }
    }

    /// Its rows are to come back from the blobs, with what was promised at first; heads and renewals are gone.
    func losesIndex(_ node: NodeID) {
        state.withLock { $0.harm += 1 }
    }

    /// Everything at the node is gone.
    func wipe(_ node: NodeID) {
        for chunk in state.withLock({ $0.nodes[node]?.kept.keys.sorted() ?? [] }) {
            change(node, chunk) { kept in
                kept.key = nil
                kept.harm()
                kept.hasBlob = false
                kept.hasRow = false
            }
        }
        state.withLock { state in
            state.harm += 1
            state.nodes[node]?.loose = []
            state.nodes[node]?.chunks = [:]
        }
    }

    /// A node that lies throws away what it has; an answer from before it began to do as it should changes nothing.
    func discards(_ node: NodeID) {
        guard state.withLock({ $0.nodes[node]?.isHonest }) == false else { return }
        for chunk in state.withLock({ $0.nodes[node]?.kept.keys.sorted() ?? [] }) {
            change(node, chunk) { $0.hasBlob = false }
        }
    }

    /// From now on the node does as it should; what it has not, it has not.
    func reform(_ node: NodeID) {
        state.withLock { state in
            guard var model = state.nodes[node], !model.isHonest else { return }
            model.isHonest = true
            model.answersTruly = true
            for chunk in model.kept.keys { model.kept[chunk]?.promisedUntil = nil }
            state.nodes[node] = model
        }
    }

    // MARK: Checks

    /// 2, by what the stores confirmed.
    private func checkKept(_ chunk: ChunkID, at node: NodeID, _ what: String) {
        let isOwed = state.withLock { state in
            state.nodes[node].map { $0.isHonest && $0.owes(chunk) && !$0.isIntact(chunk) } ?? false
        }
        if isOwed { violate(.receiptKept, "\(node.short) \(what) of \(chunk.short), which it promised to keep") }
    }

    /// 2, for everything that was promised.
    func checkPromises() {
        for (node, model) in state.withLock(\.nodes) where model.isHonest {
            for chunk in model.kept.keys { checkKept(chunk, at: node, "lost its copy") }
        }
    }

    /// 6.
    func sees(_ all: [[UInt8]], in what: @autoclosure () -> String) {
        for bytes in all {
            for secret in secrets where bytes.finds(secret) {
                violate(.secrecy, "\(what()) contains \(String(decoding: secret.prefix(14), as: UTF8.self))")
            }
        }
    }

    /// Nodes that have the chunk whole, and would give it to its owner.
    func holders(of chunk: ChunkID) -> [NodeID] {
        state.withLock { state in
            state.nodes.filter { $0.value.isHonest && $0.value.isIntact(chunk) }.keys.sorted()
        }
    }
}
