package import QuloudCore
import QuloudCrypto

/// The contract of `CustodyCatalog`, rule by rule.
package enum CustodyCatalogConformance: String, ConformanceRule {
    case proposalsAreInOrder, whatIsProposedAgainIsKnown, headsTakeEntriesAlong, entriesAreFoundByWhatTheyAreAbout
    case hashesAreKept, aRecoveryIsLearntInOrder, logsSurvive

    /// Checks this rule against a fresh catalog. Throws `ConformanceFailure`, or whatever the catalog throws.
    package func check(_ make: @Sendable () async throws -> PortUnderTest<any OwnerCatalog>) async throws {
        let subject = try await make()
        let catalog = subject.port
        switch self {
        case .proposalsAreInOrder: try await checkProposals(catalog)
        case .whatIsProposedAgainIsKnown: try await checkRepetition(catalog)
        case .headsTakeEntriesAlong: try await checkHeads(catalog)
        case .entriesAreFoundByWhatTheyAreAbout: try await checkSubjects(catalog)
        case .hashesAreKept: try await checkHashes(catalog)
        case .aRecoveryIsLearntInOrder: try await checkRecovery(catalog)
        case .logsSurvive: try await checkReopening(subject)
        }
    }

    private func trims(_ numbers: ClosedRange<UInt64>, of log: String = "ssh") -> [CustodyEntry] {
        numbers.map { CustodyEntry(.logTrimmed(name: log, before: $0), at: Timestamp(seconds: Int64($0))) }
    }

    private func checkProposals(_ catalog: any OwnerCatalog) async throws {
        try await catalog.propose(trims(1...2))
        try await catalog.propose(trims(3...5))
        let all = try await catalog.proposals(limit: 9)
        try require(all.map(\.entry), is: trims(1...5), "proposals")
        try require(all.map(\.number), is: all.map(\.number).sorted(), "their numbers")
        try require(try await catalog.proposals(limit: 2), is: Array(all.prefix(2)), "some of them")
        try require(try await catalog.custody(), is: CustodyBook(), "a log without entries")
    }

    private func checkRepetition(_ catalog: any OwnerCatalog) async throws {
        for _ in 0..<2 { try await catalog.propose(trims(1...2)) }
        try require(try await catalog.proposals(limit: 9).map(\.entry), is: trims(1...2), "proposals")
        try await catalog.append([], head: 1)
        try await catalog.propose(trims(2...3))
        try require(try await catalog.proposals(limit: 9).map(\.entry), is: trims(3...3), "what is not in the log")
    }

    private func checkHeads(_ catalog: any OwnerCatalog) async throws {
        try await catalog.propose(trims(1...2))
        let first = try await catalog.append(trims(8...9), head: 1)
        try require(first.leaves.map(\.index), is: [0, 1, 2, 3], "places")
        try require(try await catalog.leaves(from: 0, limit: 9), is: first.leaves, "the log")
        try require(try await catalog.proposals(limit: 9), is: [], "proposals that are in it")
        let book = try await catalog.custody()
        try require(book.log, is: first.log, "the log's state")
        try require(book.checkpoint, is: first.checkpoint, "the checkpoint")
        // Another one's head: nothing of it counts.
        let stale = Sample.custody(after: book.log, trims(20...21), proposal: nil)
        let isNewest = try await catalog.advance(
            to: HeadRecord(sequence: 7, bytes: [7]), after: nil, adding: [], forgetting: [], ring: nil, custody: stale,
            at: Timestamp(seconds: 1))
        try require(isNewest, is: false, "a head that does not follow")
        try require(try await catalog.custody(), is: book, "the log after it")
        // What comes meanwhile waits.
        try await catalog.propose(trims(30...30))
        let late = Sample.custody(after: book.log, trims(10...10), proposal: nil, waiting: trims(31...31))
        try await catalog.advance(late, head: 2)
        try require(try await catalog.proposals(limit: 9).map(\.entry), is: trims(30...31), "what waits")
        try require(try await catalog.leaves(from: 3, limit: 9).map(\.index), is: [3, 4], "the end of the log")
        try require(try await catalog.leaves(from: 1, limit: 2).map(\.index), is: [1, 2], "some of the log")
    }

    private func checkSubjects(_ catalog: any OwnerCatalog) async throws {
        let vault = CustodyEntry(
            .epochBegun(vault: "ssh", number: 1, id: EpochID(3), commitment: Bytes32()), at: Timestamp(seconds: 1))
        try await catalog.append(trims(1...2) + [vault] + trims(3...3, of: "cron") + trims(4...5), head: 1)
        func found(_ kind: CustodyKind, _ subject: String, from: UInt64 = 0, limit: Int = .max) async throws -> [UInt64]
        {
            try await catalog.leaves(of: kind, about: subject, from: from, limit: limit).map(\.index)
        }
        try require(try await found(.logTrimmed, "ssh"), is: [0, 1, 4, 5], "entries about a log")
        try require(try await found(.logTrimmed, "ssh", from: 1, limit: 2), is: [1, 4], "some of them")
        try require(try await found(.epochBegun, "ssh"), is: [2], "entries about a vault")
        try require(try await found(.logTrimmed, "s"), is: [], "entries about nothing")
        try require(try await catalog.lastLeaf(of: .logTrimmed, about: "ssh")?.index, is: 5, "the last one")
        try require(try await catalog.lastLeaf(of: .pointerMoved, about: "ssh")?.index, is: nil, "none")
        try require(try await catalog.subjects(of: .logTrimmed), is: ["cron", "ssh"], "logs")
        try require(try await catalog.subjects(of: .pointerMoved), is: [], "pointers")
    }

    private func checkHashes(_ catalog: any OwnerCatalog) async throws {
        let addition = try await catalog.append(trims(1...5), head: 1)
        let asked = [(0, 4), (1, 1), (2, 0), (1, 2)].map { MerkleNode(level: $0, index: UInt64($1)) }
        let found = try await catalog.hashes(of: asked)
        try require(found, is: addition.nodes.filter { asked.contains($0.key) }, "hashes of full subtrees")
        try require(found.count, is: 3, "how many there are")
    }

    private func checkRecovery(_ catalog: any OwnerCatalog) async throws {
        let all = Sample.custody(after: CustodyLog(), trims(1...6), proposal: nil)
        try await catalog.append(trims(40...49), head: 1)
        try await catalog.propose(trims(50...50))
        let found = CustodyAddition(
            log: all.log, checkpoint: [5], leaves: Array(all.leaves.suffix(2)), nodes: [:], proposal: nil,
            waiting: trims(60...60))
        try await catalog.replace(
            snapshots: [], unlearnt: [], head: HeadRecord(sequence: 5, bytes: [5]), history: [], custody: found)
        func require(missing: Range<UInt64>, isLearnt: Bool, _ what: String) async throws {
            try self.require(
                try await catalog.custody(),
                is: CustodyBook(log: all.log, checkpoint: [5], missing: missing, isLearnt: isLearnt), what)
        }
        try await require(missing: 0..<4, isLearnt: false, "the log that was found")
        try self.require(try await catalog.leaves(from: 0, limit: 9).map(\.index), is: [4, 5], "what is here of it")
        try self.require(
            try await catalog.proposals(limit: 9).map(\.entry), is: trims(50...50) + trims(60...60), "what waits")
        for _ in 0..<2 { try await catalog.learn(Array(all.leaves.prefix(3)), nodes: all.nodes) }
        try await require(missing: 3..<4, isLearnt: false, "the log, some of it learnt")
        try await catalog.learn([all.leaves[3]], nodes: [:])
        try await require(missing: 4..<4, isLearnt: false, "the log, all of it read")
        try self.require(try await catalog.leaves(from: 0, limit: 9), is: all.leaves, "its entries")
        try await catalog.noteCustodyLearnt()
        try await require(missing: 0..<0, isLearnt: true, "the log, learnt")
        // The same log again: some of it stays.
        let again = CustodyAddition(
            log: all.log, checkpoint: [5], leaves: found.leaves, nodes: [:], proposal: nil, known: 3)
        try await catalog.replace(
            snapshots: [], unlearnt: [], head: HeadRecord(sequence: 6, bytes: [6]), history: [], custody: again)
        try await require(missing: 3..<4, isLearnt: false, "the log that is known")
        try self.require(try await catalog.leaves(from: 0, limit: 9).map(\.index), is: [0, 1, 2, 4, 5], "what stays")
        let nodes = [0, 1, 2].map { MerkleNode(level: 1, index: $0) }
        try self.require(Set(try await catalog.hashes(of: nodes).keys), is: [nodes[0]], "hashes that stay")
    }

    private func checkReopening(_ subject: PortUnderTest<any OwnerCatalog>) async throws {
        let addition = try await subject.port.append(trims(1...3), head: 1)
        try await subject.port.propose(trims(4...4))
        let book = try await subject.port.custody()
        let again = try await subject.reopen()
        try require(try await again.custody(), is: book, "the log's state")
        try require(try await again.leaves(from: 0, limit: 9), is: addition.leaves, "the log")
        try require(try await again.proposals(limit: 9).map(\.entry), is: trims(4...4), "proposals")
    }
}

extension SnapshotCatalog where Self: CustodyCatalog {
    /// Appends what is proposed and some entries, with a head behind whichever is the newest.
    @discardableResult
    package func append(_ entries: [CustodyEntry], head sequence: UInt64) async throws -> CustodyAddition {
        let proposals = try await proposals(limit: .max)
        let addition = Sample.custody(
            after: try await custody().log, proposals.map(\.entry) + entries, proposal: proposals.last?.number)
        try await advance(addition, head: sequence)
        return addition
    }

    package func advance(_ addition: CustodyAddition, head sequence: UInt64) async throws {
        let isNewest = try await advance(
            to: HeadRecord(sequence: sequence, bytes: Array("head \(sequence)".utf8)), after: try await head()?.mark,
            adding: [], forgetting: [], ring: nil, custody: addition, at: Timestamp(seconds: Int64(sequence)))
        guard isNewest else { throw ConformanceFailure(rule: "advance", what: "the newest head is not taken for it") }
    }
}
