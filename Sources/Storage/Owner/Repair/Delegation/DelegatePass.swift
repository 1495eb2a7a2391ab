import QuloudCore

/// One pass of a delegate over an owner's list: it audits and renews each copy, and restores those that are lost.
///
/// The delegate is usually a holder too, so it must not have the secrets that verify aggregate proofs: they would let
/// it forge its own. Holders check their disks instead, and the delegate hashes a sample of their chunks.
package actor DelegatePass {
    package struct Totals: Sendable, Equatable {
        package var restored = 0
        /// Chunks that still lack copies, and lost pieces.
        package var short = 0
        /// Copies that count, although their holder did not confirm them.
        package var unchecked = 0
        package var refusals: [NodeID: RepairRefusal] = [:]
        package init() {}
    }

    private typealias States = [ChunkID: RepairResponse.CopyState]

    private let line: RepairLine
    private let head: [UInt8]
    private let lost: Set<NodeID>
    /// A holder that misses a request is not asked again in this pass.
    private var holders: [NodeID: DelegateRule.Holder]
    /// The nodes that the liveness check asked; nil once this pass has asked all others.
    private var rolled: Set<NodeID>?
    private let search = AsyncLock()
    package private(set) var totals = Totals()

    private static let (readBatch, copiesAtOnce) = (64, 4)

    /// - Parameter lost: holders that have been unresponsive for the grace period.
    package init(_ line: RepairLine, roll: DelegateRoll, lost: Set<NodeID>, head: [UInt8]) {
        self.line = line
        self.head = head
        self.lost = lost
        holders = roll.holders
        rolled = roll.asked
    }

    /// Returns the page with the places that its chunks have afterwards.
    package func run(_ page: RepairPage, reads: Bool) async throws -> RepairPage {
        let nodes = Set(page.entries.flatMap(\.places)).sorted()
        let audits = try await nodes.concurrently { node -> (NodeID, States) in
            let permits = page.entries.filter { $0.places.contains(node) }.map(\.permit)
            return (node, try await self.audit(permits, at: node, reads: reads))
        }
        let states = Dictionary(uniqueKeysWithValues: audits)
        return try await withThrowingTaskGroup(of: [(Int, RepairPage.Entry)].self) { group in
            var result = page
            for (turn, indices) in DelegateRule.families(on: page).enumerated() {
                if turn >= Self.copiesAtOnce, let done = try await group.next() {
                    for (index, entry) in done { result.entries[index] = entry }
                }
                let family = indices.map { index in
                    AuditedEntry(
                        page.entries[index], states.compactMapValues { $0[page.entries[index].permit.chunk] },
                        lost: lost)
                }
                group.addTask { Array(zip(indices, try await self.repair(family))) }
            }
            for try await done in group {
                for (index, entry) in done { result.entries[index] = entry }
            }
            return result
        }
    }

    private func audit(_ permits: [RepairPermit], at node: NodeID, reads: Bool) async throws -> States {
        var states = States()
        let step = reads ? Self.readBatch : RepairPage.entriesMax
        for batch in permits.pages(of: step) {
            guard case .copies(let found)? = try await ask(node, .check(batch, reads: reads)),
                found.count == batch.count
            else { break }
            for (permit, state) in zip(batch, found) { states[permit.chunk] = state }
        }
        let claimed = permits.filter { $0.copies > 0 && states[$0.chunk]?.isStored == true }
        guard reads, !claimed.isEmpty else { return states }
        let sample = claimed[Int(line.context.entropy.uint64() % UInt64(claimed.count))]
        if case .chunk? = try await fetch(sample, from: node) { return states }
        // The holder's word was wrong once, so only the bytes count for this page.
        for permit in claimed {
            let response = try await fetch(permit, from: node)
            if case .chunk? = response { continue }
            states[permit.chunk] = response == .copies([.lost]) ? .lost : .busy
        }
        return states
    }

    /// - Parameter listed: a chunk, or the pieces of one.
    private func repair(_ listed: [AuditedEntry]) async throws -> [RepairPage.Entry] {
        totals.unchecked += listed.reduce(0) { $0 + $1.unchecked }
        // The owner has pruned the chunk since it sent the list.
        if listed.allSatisfy(\.sources.isEmpty), listed.contains(where: \.isReleased) { return listed.map(\.listed) }
        var family = listed
        if family[0].entry.recipe == nil { try await copy(&family[0]) } else { try await rebuild(&family) }
        totals.short += family.count { $0.isShort }
        return family.map(\.entry)
    }

    private func copy(_ audited: inout AuditedEntry) async throws {
        guard !audited.sources.isEmpty, try await target(for: audited) != nil, let sealed = try await fetch(&audited)
        else { return }
        try await place(sealed, of: &audited)
    }

    private func rebuild(_ family: inout [AuditedEntry]) async throws {
        guard let needed = family[0].entry.recipe?.counts.needed,
            family.count(where: { !$0.sources.isEmpty }) >= needed,
            let first = family.first(where: \.isShort), try await target(for: first, siblings: family.places) != nil
        else { return }
        var known: [(recipe: PieceRecipe, bytes: [UInt8])] = []
        for index in family.indices where known.count < needed {
            guard let recipe = family[index].entry.recipe, let bytes = try await fetch(&family[index]) else { continue }
            known.append((recipe, bytes))
        }
        let fetched = known.map(\.recipe)
        let missing = family.indices.filter { index in
            family[index].isShort && !fetched.contains { $0 == family[index].entry.recipe }
        }
        let pieces = PieceRecipe.rebuild(missing.compactMap { family[$0].entry.recipe }, from: known) ?? []
        for (index, piece) in zip(missing, pieces) where SealedChunk.id(of: piece) == family[index].entry.permit.chunk {
            let siblings = family.places
            try await place(piece, of: &family[index], siblings: siblings)
        }
    }

    /// From the first holder that has it after all.
    private func fetch(_ audited: inout AuditedEntry) async throws -> [UInt8]? {
        let (sources, own) = (audited.sources, line.token.terms.delegate)
        // A node has no link to itself, so its own copy would cross the broker.
        for source in sources.filter({ $0 != own }) + sources.filter({ $0 == own }) {
            let response = try await fetch(audited.entry.permit, from: source)
            if case .chunk(let sealed)? = response { return sealed }
            if response == .copies([.lost]) { audited.noteLoss(at: source) }
        }
        return nil
    }

    /// nil once the chunk has enough copies, or if no holder can take one.
    private func target(
        for audited: AuditedEntry, siblings: Set<NodeID> = [], besides asked: Set<NodeID> = []
    ) async throws -> NodeID? {
        guard audited.missingCopies > 0, audited.entry.added.count < RepairPage.holdersMax else { return nil }
        func best() -> DelegateRule.Target? {
            DelegateRule.targets(
                for: audited.entry, among: holders, failed: audited.failed, siblings: siblings, token: line.token
            )
            .first { !asked.contains($0.node) }
        }
        if let usual = best(), usual.isIdeal { return usual.node }
        try await findSpareHolders()
        return best()?.node
    }

    /// Once in a pass, because every holder in the network has to answer.
    private func findSpareHolders() async throws {
        try await search.lock()
        defer { search.unlock() }
        guard let asked = rolled else { return }
        let spare = try await DelegateRoll(over: line, besides: asked)
        rolled = nil
        holders.merge(spare.holders) { $1 }
        totals.refusals.merge(spare.refusals) { $1 }
    }

    private func place(_ sealed: [UInt8], of audited: inout AuditedEntry, siblings: Set<NodeID> = []) async throws {
        var asked: Set<NodeID> = []
        while let target = try await target(for: audited, siblings: siblings, besides: asked) {
            asked.insert(target)
            var response: RepairResponse? = .done
            for offset in stride(from: 0, to: sealed.count, by: RepairRequest.partSizeMax) where response == .done {
                let part = Array(sealed[offset...].prefix(RepairRequest.partSizeMax))
                if line.context.links?.isLocal(target) != true { try await line.context.limits.up.pass(part.count) }
                response = try await ask(target, .store(audited.entry.permit, offset: offset, bytes: part, head: head))
            }
            guard response == .copies([.stored]) else { continue }
            audited.entry.added.append(target)
            holders[target]?.space -= Int64(sealed.count)
            totals.restored += 1
        }
    }

    private func fetch(_ permit: RepairPermit, from node: NodeID) async throws -> RepairResponse? {
        if holders[node] != nil, line.context.links?.isLocal(node) != true {
            try await line.context.limits.down.pass(permit.size)
        }
        return try await ask(node, .fetch(permit))
    }

    private func ask(_ node: NodeID, _ action: RepairRequest.Action) async throws -> RepairResponse? {
        guard holders[node] != nil else { return nil }
        let response = try await line.ask(node, action)
        if response == nil { holders[node] = nil }
        if case .refused(let reason)? = response {
            totals.refusals[node] = reason
            if reason == .overQuota || reason == .noSpace { holders[node]?.space = 0 } else { holders[node] = nil }
        }
        return response
    }
}
