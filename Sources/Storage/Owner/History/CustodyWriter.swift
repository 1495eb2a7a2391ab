import QuloudCore
import QuloudCrypto

/// Takes into the custody log what was proposed, and what a change of the history says itself. Nothing of it counts before the head does.
struct CustodyWriter: Sendable {
    private let context: OwnerContext
    /// Proposals that come into the log with one head; others wait for the next.
    private static let proposalsMax = 32 * CustodyLeaves.count

    init(_ context: OwnerContext) { self.context = context }

    struct Draft: Sendable {
        let addition: CustodyAddition?
        /// For the list of snapshots.
        let part: CustodyPart
    }

    /// - Parameters:
    ///   - own: what the change says.
    ///   - place: has a chunk placed that belongs to no vault.
    func draft(_ own: [CustodyFact], place: ([UInt8]) async throws -> ChunkRef) async throws -> Draft {
        let book = try await context.catalog.custody()
        let now = context.time.now
        let last = try await context.catalog.leaves(from: book.log.tail, limit: CustodyLeaves.count).map(\.bytes)
        guard book.missing.isEmpty else {
            // Nobody knows which pointers and keys were there before.
            let waiting = own.map { CustodyEntry($0, at: now) }
            let addition = CustodyAddition(
                log: book.log, checkpoint: checkpoint(of: book.log), leaves: [], nodes: [:], proposal: nil,
                waiting: waiting)
            return Draft(addition: addition, part: CustodyPart(log: book.log, tail: last))
        }
        let proposals = try await context.catalog.proposals(limit: Self.proposalsMax)
        let sources = try await NamedSources(context).fact(for: book.log)
        let facts = try await newEpochs() + [sources].compactMap(\.self) + own
        let entries = try await linked(Self.distinct(proposals.map(\.entry)) + facts.map { CustodyEntry($0, at: now) })
        guard !entries.isEmpty else { return Draft(addition: nil, part: CustodyPart(log: book.log, tail: last)) }

        var (log, tail) = (book.log, last)
        var (leaves, nodes): ([CustodyLeaf], [MerkleNode: Bytes32]) = ([], [:])
        for entry in entries {
            let leaf = CustodyLeaf(index: log.size, entry)
            nodes.merge(log.append(leaf)) { $1 }
            leaves.append(leaf)
            tail.append(leaf.bytes)
            guard tail.count == CustodyLeaves.count else { continue }
            try await log.add(try await place(CustodyLeaves.encode(tail)), place: place)
            tail = []
        }
        let addition = CustodyAddition(
            log: log, checkpoint: checkpoint(of: log), leaves: leaves, nodes: nodes, proposal: proposals.last?.number)
        return Draft(addition: addition, part: CustodyPart(log: log, tail: tail))
    }

    /// A batch whose chunk was lost while its entry waited is placed and proposed anew: the last entry takes the place of the first.
    private static func distinct(_ entries: [CustodyEntry]) -> [CustodyEntry] {
        var places: [String: [Bytes32: Int]] = [:]
        var distinct: [CustodyEntry] = []
        for entry in entries {
            if case .logBatch(let batch) = entry.fact {
                if let place = places[batch.name]?[batch.root], case .logBatch(let first) = distinct[place].fact,
                    first.number == batch.number
                {
                    distinct[place] = entry
                    continue
                }
                places[batch.name, default: [:]][batch.root] = distinct.count
            }
            distinct.append(entry)
        }
        return distinct
    }

    /// The same text for the same log, whenever it is signed.
    private func checkpoint(of log: CustodyLog) -> [UInt8] { log.checkpoint(by: context.keys).encoded }

    /// Epochs of which the log does not tell yet.
    private func newEpochs() async throws -> [CustodyFact] {
        let ring = try await context.vaults.all()
        var facts: [CustodyFact] = []
        for name in ring.names {
            let told = try await context.catalog.entries(.epochBegun, about: name).compactMap { entry -> EpochID? in
                if case .epochBegun(_, _, let id, _) = entry.fact { id } else { nil }
            }
            facts += ring.epochs.filter { $0.name == name && !told.contains($0.id) }.map {
                .epochBegun(vault: name, number: $0.number, id: $0.id, commitment: $0.commitment)
            }
        }
        return facts
    }

    /// Gives pointers their places, each behind the last one of its name.
    private func linked(_ entries: [CustodyEntry]) async throws -> [CustodyEntry] {
        var last: [String: (pointer: Pointer, hash: Bytes32)] = [:]
        var linked: [CustodyEntry] = []
        for entry in entries {
            guard case .pointerMoved(let pointer) = entry.fact else {
                linked.append(entry)
                continue
            }
            if last[pointer.name] == nil { last[pointer.name] = try await context.catalog.pointer(pointer.name) }
            let next = pointer.following(last[pointer.name])
            let placed = CustodyEntry(.pointerMoved(next), at: entry.at)
            last[pointer.name] = (next, MerkleHash.leaf(placed.encoded))
            linked.append(placed)
        }
        return linked
    }
}
