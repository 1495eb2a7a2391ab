import QuloudCore
import QuloudCrypto

extension MountedCatalog: CustodyCatalog {
    func propose(_ entries: [CustodyEntry]) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.propose(entries) }
    }
    func proposals(limit: Int) async throws(CatalogError) -> [CustodyProposal] {
        try await look()
        return try await inner.proposals(limit: limit)
    }
    func custody() async throws(CatalogError) -> CustodyBook {
        try await look()
        return try await inner.custody()
    }
    func leaves(from index: UInt64, limit: Int) async throws(CatalogError) -> [CustodyLeaf] {
        try await look()
        return try await inner.leaves(from: index, limit: limit)
    }
    func leaves(
        of kind: CustodyKind, about subject: String, from index: UInt64, limit: Int
    ) async throws(CatalogError) -> [CustodyLeaf] {
        try await look()
        return try await inner.leaves(of: kind, about: subject, from: index, limit: limit)
    }
    func lastLeaf(of kind: CustodyKind, about subject: String) async throws(CatalogError) -> CustodyLeaf? {
        try await look()
        return try await inner.lastLeaf(of: kind, about: subject)
    }
    func subjects(of kind: CustodyKind) async throws(CatalogError) -> [String] {
        try await look()
        return try await inner.subjects(of: kind)
    }
    func hashes(of nodes: [MerkleNode]) async throws(CatalogError) -> [MerkleNode: Bytes32] {
        try await look()
        return try await inner.hashes(of: nodes)
    }
    func learn(_ leaves: [CustodyLeaf], nodes: [MerkleNode: Bytes32]) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.learn(leaves, nodes: nodes) }
    }
    func noteCustodyLearnt() async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.noteCustodyLearnt() }
    }
}

extension MountedCatalog: WitnessCatalog {
    func keep(_ word: WitnessWord) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.keep(word) }
    }
    func witnessWords() async throws(CatalogError) -> [WitnessWord] {
        try await look()
        return try await inner.witnessWords()
    }
    func keep(_ evidence: ForkEvidence) async throws(CatalogError) -> Bool {
        let inner = inner
        if !isDead() { watch.finds(evidence) }
        return try await write(false) { () async throws(CatalogError) in try await inner.keep(evidence) }
    }
    func settle(_ other: [UInt8], at moment: Timestamp) async throws(CatalogError) {
        let inner = inner
        try await write { () async throws(CatalogError) in try await inner.settle(other, at: moment) }
    }
    func forkEvidence() async throws(CatalogError) -> [ForkEvidence] {
        try await look()
        return try await inner.forkEvidence()
    }
}
