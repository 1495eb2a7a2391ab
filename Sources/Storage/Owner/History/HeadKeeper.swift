import QuloudCore
import QuloudCrypto
import QuloudRuntime

/// What became of giving a head to the holders.
package struct HeadCopies: Sendable, Equatable {
    /// Nodes that keep it now, or a head that follows it.
    package var kept: Set<NodeID> = []
    /// The own stores that keep it. Those that count towards the quorum are among `kept` too.
    package var stores: Set<NodeID> = []
    /// Nodes that answered, and do not.
    package var refused: Set<NodeID> = []
    /// A node keeps a head of this owner that its history does not contain.
    package var rival: HeadMark?
}

/// The catalog head and where it lives: on the holders, so that the recovery words and a broker are enough to find it.
package struct HeadKeeper: Sendable {
    private let context: OwnerContext
    private let signing: Ed25519.KeyPair

    /// - Parameter keys: of another head than that of the owner's history.
    package init(_ context: OwnerContext, signing keys: Ed25519.KeyPair? = nil) {
        (self.context, signing) = (context, keys ?? context.keys.head)
    }

    /// Signs the head that follows the newest known one.
    /// - Throws: `HistoryError.ended` when none can follow.
    package func next(after previous: HeadRecord?, content: HeadContent) throws -> HeadRecord {
        let last = previous?.sequence ?? 0
        let (sequence, isOver) = last.addingReportingOverflow(1)
        guard !isOver else { throw HistoryError.ended(at: last) }
        _ = try HeadContent(encoded: content.encoded)
        let head = CatalogHead(
            key: context.keys.headKey, sequence: sequence,
            previous: previous.map(\.mark.hash) ?? Bytes32(), issued: context.time.now,
            sealedContent: try context.keys.sealHead(content.encoded))
        let bytes = head.signed(by: context.keys.head)
        // Nothing is published that a recovery could not read.
        _ = try CatalogHead.verified(bytes)
        return HeadRecord(sequence: head.sequence, bytes: bytes)
    }

    /// Gives the head to every node that holds a chunk of this owner, and notes which keep it. Once a quorum does, the others
    /// are given a moment more: the daemon goes round again every hour. Nodes that are away are tried again for a while.
    /// No peer gets a head whose list is only in own stores: with those, a fire would take every earlier snapshot too.
    /// - Parameter sparesDisks: own disks that have acknowledged this head are not asked again, so that they can sleep.
    /// - Throws: `HistoryError` when a node keeps a head that this history does not contain; `CatalogError`.
    @discardableResult
    package func spread(_ head: HeadRecord, sparesDisks: Bool = false) async throws -> HeadCopies {
        let hasList = try await ListAtPeers(of: head, in: context).isComplete
        let nodes = hasList ? try await context.holdingNodes() : []
        let enough = min(max(1, context.settings.historyCopies), nodes.count)
        let start = context.time.uptime
        let stores = try await giveToStores(head, sparesDisks: sparesDisks)
        var copies = HeadCopies()
        while copies.rival == nil {
            let left = nodes.subtracting(copies.kept).subtracting(copies.refused)
            guard copies.kept.count < enough, !left.isEmpty else { break }
            try await give(head, to: left, enough: enough, copies: &copies)
            let patience = copies.kept.isEmpty && stores.isEmpty ? Self.nobodyPatience : Self.awayPatience
            guard copies.kept.count < enough, context.time.uptime - start < patience else { break }
            try await context.time.sleep(for: .milliseconds(500))
        }
        if !copies.kept.isEmpty || !copies.refused.isEmpty {
            try await context.catalog.noteHead(head.sequence, keptBy: copies.kept, notBy: copies.refused)
        }
        if let rival = copies.rival { throw HistoryError(found: rival, known: head.sequence) }
        copies.stores = stores
        copies.kept.formUnion(stores.filter { context.destinations[$0].role == .counted })
        return copies
    }

    /// A store gets a head only after the data that it leads to, so that it can be recovered from whenever it is unplugged.
    /// - Parameter full: a store that needs the head before it can free space for that data.
    func giveToStores(_ head: HeadRecord, full: NodeID? = nil, sparesDisks: Bool = false) async throws -> Set<NodeID> {
        let stores = context.stores.writable
        guard !stores.isEmpty else { return [] }
        let summary = try await context.catalog.summary()
        let history = try await context.historyChunks().map(\.id)
        let replicas = try await context.catalog.replicas(of: history)
        let snapshots = try await context.catalog.snapshots()
        let acknowledged = sparesDisks ? try await context.headsAtStores() : [:]
        let kept = try await stores.concurrently { store -> NodeID? in
            if store.store.site.isDisk, acknowledged[store.id] == head.sequence { return store.id }
            let isComplete = try await isReady(store, for: head, lacking: summary.lacking(at: store.id))
            let hasHistory = history.allSatisfy {
                replicas[$0, default: []].contains { $0.node == store.id && $0.state.counts }
            }
            guard hasHistory, isComplete || store.id == full else { return nil }
            let part = try await put(head, at: store.id, after: 0)
            if case .rival(let rival) = part { throw HistoryError(found: rival, known: head.sequence) }
            // Its old head and its old key belong together, so the key changes last.
            guard case .kept = part, (try? await store.attached?.seal(for: context.keys)) != nil else { return nil }
            try await context.catalog.noteHead(head.sequence, keptBy: [store.id], notBy: [])
            let hasSnapshot = !snapshots.going(to: store.id).isEmpty
            try await context.note(about: store.id) { record in
                record.owner = context.keys.headKey
                record.keepsOldSnapshots = false
                if isComplete { record.noteCaughtUp(at: context.time.now, hasSnapshot: hasSnapshot) }
            }
            return store.id
        }
        return Set(kept.compactMap(\.self))
    }

    /// Whether the store has all data that can be had. A head replaces its snapshots, so that must include a whole one.
    private func isReady(_ store: KnownStore, for head: HeadRecord, lacking: Int) async throws -> Bool {
        guard lacking > 0 else { return true }
        guard lacking <= store.record.outOfReach else { return false }
        guard let kept = try await context.headsAtStores()[store.id], kept < head.sequence else { return true }
        let snapshots = try await context.catalog.allSnapshots().complete.going(to: store.id)
        guard !snapshots.isEmpty else { return true }
        return try await context.store(store.id, hasWholeOneOf: snapshots)
    }

    /// Tells whoever recovers with the words of these keys that there are newer ones. No catalog has that head: it is no part of the history
    /// that goes on. One chunk vouches for it, so that it takes no place from the head that does: a chunk speaks for one.
    func takeLeave(after last: HeadRecord, for successor: HeadKey, at nodes: Set<NodeID>) async throws {
        var content = try context.keys.content(of: last)
        content.successor = successor
        let head = try next(after: last, content: content)
        for node in nodes.sorted() {
            let vouchers = try await vouchers(at: node)
            guard vouchers.count > 1, let one = vouchers.last else { continue }
            _ = try? await offer(head, replacing: last.mark.hash, at: node, [one])
        }
    }

    /// How long nodes that are not there are tried.
    private static let awayPatience: Duration = .seconds(5)
    /// While nobody keeps it at all: those that took chunks a moment ago are slow rather than away.
    private static let nobodyPatience: Duration = .seconds(30)

    private enum Part: Sendable {
        case kept(NodeID)
        case refused(NodeID)
        case rival(HeadMark)
        case silent
        case timeUp
    }

    private func give(
        _ head: HeadRecord, to nodes: Set<NodeID>, enough: Int, copies: inout HeadCopies
    ) async throws {
        var done = copies
        let acknowledged = try await context.catalog.acknowledgedHeads()
        try await withThrowingTaskGroup(of: Part.self) { group in
            for node in nodes.sorted() {
                group.addTask { try await put(head, at: node, after: acknowledged[node] ?? 0) }
            }
            var open = nodes.count
            var isLate = false
            while open > 0, let part = try await group.next() {
                open -= 1
                switch part {
                case .kept(let node): done.kept.insert(node)
                case .refused(let node): done.refused.insert(node)
                case .rival(let mark): done.rival = mark
                case .silent: break
                case .timeUp: open = 0
                }
                if done.rival != nil { break }
                if done.kept.count >= enough, !isLate {
                    isLate = true
                    let (time, wait) = (context.time, context.settings.placement.discovery * 2)
                    group.addTask {
                        try? await time.sleep(for: wait)
                        return .timeUp
                    }
                }
            }
            group.cancelAll()
        }
        copies = done
    }

    /// Gives the head to one node. Whoever missed some of the history keeps an older head: it is told then that this one
    /// comes after it.
    /// - Parameter acknowledged: the number of the head that it kept last.
    private func put(_ head: HeadRecord, at node: NodeID, after acknowledged: UInt64) async throws -> Part {
        let chunks = try await vouchers(at: node)
        guard !chunks.isEmpty else { return .refused(node) }
        var named: [Bytes32] = [Bytes32()]
        var wasReverted = false
        while let replaced = named.last, named.count <= HeadPutRule.triesMax {
            let kept: (head: CatalogHead, bytes: [UInt8])?
            do {
                kept = try await offer(head, replacing: replaced, at: node, chunks)
            } catch is FabricError {
                return .silent
            }
            // The new head is about to erase the evidence.
            if let old = kept?.head, old.sequence < min(acknowledged, head.sequence), !wasReverted {
                try await StoreCheck(context).suspect(reverted: node, to: old)
                wasReverted = true
            }
            let held = kept.map { HeadMark(sequence: $0.head.sequence, hash: SHA256.hash($0.bytes)) }
            let isOther = held != nil && held != head.mark
            let history = isOther ? Set(try await context.catalog.history()) : []
            var newer = head
            if let kept, let held, held.sequence > head.sequence, history.contains(held) {
                newer = HeadRecord(sequence: held.sequence, bytes: kept.bytes)
            }
            let covered = isOther ? try await covered(by: newer) : []
            switch HeadPutRule.next(after: held, put: head.mark, named: named, history: history, covered: covered) {
            case .kept: return .kept(node)
            case .refused: return .refused(node)
            case .rival(let mark): return .rival(mark)
            case .again(let hash): named.append(hash)
            }
        }
        return .refused(node)
    }

    /// The heads that came before this one for whoever signed it: what its list leads to holds what theirs do. A recovery may
    /// know of more by now, which only the next head will lead to.
    private func covered(by head: HeadRecord) async throws -> Set<HeadMark> {
        do {
            let content = try context.keys.content(of: head)
            return Set(try await ChunkFetcher(context).snapshotList(in: content).history)
        } catch let error as CatalogError {
            throw error
        } catch {
            // Nobody can tell what it leads to.
            try Task.checkCancellation()
            return []
        }
    }

    /// Chunks that the node holds, by what this owner knows: some, in case that a few are gone. Those of shares vouch for the heads of these.
    private func vouchers(at node: NodeID) async throws -> [ChunkHandle] {
        let shares = try await context.vaults.all().shares
        var found: Set<ChunkHandle> = []
        // From anywhere to the end, then from the beginning.
        let number = Int(context.entropy.unit() * Double(try await context.catalog.lastChunkNumber()))
        let drawn = try await context.catalog.chunks(numberedAfter: number, limit: 1).first
        let anywhere = drawn.map { (chunk: $0.id, node: NodeID(Bytes32())) }
        for start in [anywhere, nil] {
            var position = start
            for _ in 0..<Self.pagesMax where found.count < Limits.headVouchersMax {
                let page = try await context.catalog.replicas(after: position, on: node, limit: Self.page)
                found.formUnion(try await context.handles(of: page.map(\.chunk)).filter { !shares.contains($0.epoch) })
                guard page.count == Self.page, let last = page.last else { break }
                position = (last.chunk, last.node)
            }
        }
        return Array(found.sorted { $0.id < $1.id }.prefix(Limits.headVouchersMax))
    }
    private static let (page, pagesMax) = (32, 256)

    /// Returns the head that the node keeps then; `nil` for none.
    package func offer(
        _ head: HeadRecord, replacing replaced: Bytes32, at node: NodeID, _ vouchers: [ChunkHandle]
    ) async throws -> (head: CatalogHead, bytes: [UInt8])? {
        let chunks = vouchers.map(\.id)
        let right = try await context.vaults.claims(to: vouchers)
        let held = try await context.peers.ask(node, .keep, timeout: context.settings.placement.headPatience) {
            let put = HeadPut.signed(head.bytes, replacing: replaced, context: $0, chunks: chunks, by: signing)
            return try OwnershipRequest(.keepHead(put), context: $0, chunks: chunks)
                .signed(with: right.keys, entropy: context.entropy)
        } accept: {
            try? HeadHeld.verified(Array($0), from: node, request: $1)
        }
        guard let kept = try? CatalogHead.verified(held.head), kept.key == HeadKey(signing.publicKey) else {
            return nil
        }
        return (kept, held.head)
    }
}

/// What an owner does next with a holder that it gives a head to: pure.
enum HeadPutRule {
    enum Step: Equatable {
        case kept
        case refused
        /// The holder keeps a head that the one put descends from: it is named now.
        case again(replacing: Bytes32)
        /// The history went on elsewhere.
        case rival(HeadMark)
    }

    /// A holder is told this many times at most: one that always shows another old head keeps nothing.
    static let triesMax = 3

    /// - Parameters:
    ///   - held: the head that the holder keeps after it was asked to keep `put`.
    ///   - named: what was named to it until now.
    ///   - history: what this owner knows of.
    ///   - covered: what the signer of the newer of the two knew of.
    static func next(
        after held: HeadMark?, put: HeadMark, named: [Bytes32], history: Set<HeadMark>, covered: Set<HeadMark>
    ) -> Step {
        guard let held else { return .refused }
        if held == put { return .kept }
        guard history.contains(held) else { return .rival(held) }
        // This very owner has signed a newer one meanwhile, which includes the change.
        if held.sequence > put.sequence, covered.contains(put) { return .kept }
        // Otherwise the holder may just not take what it is shown.
        // Nor is another branch given up for a head that does not lead to its snapshots: the next one will.
        guard held.sequence < put.sequence, covered.contains(held), !named.contains(held.hash) else { return .refused }
        return .again(replacing: held.hash)
    }
}
