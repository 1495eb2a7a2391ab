package import QuloudCore
import QuloudCrypto
import Synchronization

/// A custody log in memory.
struct CustodyRows {
    var book = CustodyBook()
    var leaves: [UInt64: CustodyLeaf] = [:]
    var nodes: [MerkleNode: Bytes32] = [:]
    var proposals: [CustodyProposal] = []
    var lastProposal: UInt64 = 0

    var inOrder: [CustodyLeaf] { leaves.values.sorted { $0.index < $1.index } }

    mutating func propose(_ entry: CustodyEntry) {
        let leaf = CustodyLeaf(index: 0, entry)
        guard !proposals.contains(where: { $0.entry == entry }),
            !leaves.values.contains(where: { $0.hash == leaf.hash })
        else { return }
        lastProposal += 1
        proposals.append(CustodyProposal(number: lastProposal, entry: entry))
    }

    mutating func append(_ addition: CustodyAddition) {
        keep(addition.leaves, addition.nodes)
        (book.log, book.checkpoint) = (addition.log, addition.checkpoint)
        if let last = addition.proposal { proposals.removeAll { $0.number <= last } }
        for entry in addition.waiting { propose(entry) }
    }

    mutating func begin(with addition: CustodyAddition) {
        leaves = leaves.filter { $0.key < addition.known }
        nodes = nodes.filter { ($0.key.index + 1) << $0.key.level <= addition.known }
        append(addition)
        book.missing = addition.known..<(addition.leaves.first?.index ?? addition.log.size)
        book.isLearnt = false
    }

    mutating func keep(_ more: [CustodyLeaf], _ full: [MerkleNode: Bytes32]) {
        for leaf in more { leaves[leaf.index] = leaf }
        nodes.merge(full) { $1 }
    }
}

extension InMemoryOwnerCatalog: CustodyCatalog {
    package func propose(_ entries: [CustodyEntry]) async throws(CatalogError) {
        state.withLock { state in for entry in entries { state.custody.propose(entry) } }
    }

    package func proposals(limit: Int) async throws(CatalogError) -> [CustodyProposal] {
        state.withLock { Array($0.custody.proposals.prefix(max(limit, 0))) }
    }

    package func custody() async throws(CatalogError) -> CustodyBook { state.withLock(\.custody.book) }

    package func leaves(from index: UInt64, limit: Int) async throws(CatalogError) -> [CustodyLeaf] {
        state.withLock { Array($0.custody.inOrder.filter { $0.index >= index }.prefix(max(limit, 0))) }
    }

    package func leaves(
        of kind: CustodyKind, about subject: String, from index: UInt64, limit: Int
    ) async throws(CatalogError) -> [CustodyLeaf] {
        state.withLock { state in
            let found = state.custody.inOrder.filter {
                $0.kind == kind.rawValue && $0.subject == subject && $0.index >= index
            }
            return Array(found.prefix(max(limit, 0)))
        }
    }

    package func lastLeaf(of kind: CustodyKind, about subject: String) async throws(CatalogError) -> CustodyLeaf? {
        state.withLock { $0.custody.inOrder.last { $0.kind == kind.rawValue && $0.subject == subject } }
    }

    package func subjects(of kind: CustodyKind) async throws(CatalogError) -> [String] {
        state.withLock { state in
            Set(state.custody.leaves.values.filter { $0.kind == kind.rawValue }.map(\.subject)).sorted()
        }
    }

    package func hashes(of nodes: [MerkleNode]) async throws(CatalogError) -> [MerkleNode: Bytes32] {
        state.withLock { state in
            var found: [MerkleNode: Bytes32] = [:]
            for node in nodes {
                found[node] = node.level == 0 ? state.custody.leaves[node.index]?.hash : state.custody.nodes[node]
            }
            return found
        }
    }

    package func learn(_ leaves: [CustodyLeaf], nodes: [MerkleNode: Bytes32]) async throws(CatalogError) {
        state.withLock { state in
            state.custody.keep(leaves, nodes)
            let missing = state.custody.book.missing
            guard let last = leaves.last else { return }
            let next = min(max(missing.lowerBound, last.index + 1), missing.upperBound)
            state.custody.book.missing = next..<missing.upperBound
        }
    }

    package func noteCustodyLearnt() async throws(CatalogError) {
        state.withLock { state in
            (state.custody.book.missing, state.custody.book.isLearnt) = (0..<0, true)
        }
    }
}
