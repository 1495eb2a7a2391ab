package import QuloudCore

/// The contracts of `ChunkIndex` and `HeadStore`, rule by rule.
package enum ChunkIndexConformance: String, ConformanceRule {
    case roundTrip, everyFieldIsKept, commitAgainReplaces, commitNothing, unknownChunksAreAbsent
    case allHoldingsOfAChunk, groupsAreFound, removeForgets, removeUnknownSucceeds
    case usageOfNothing, usageFollowsChanges, usageOfMembersFollowsChanges
    case expiredOldestFirst, expiredLeavesOutTheMomentItself, trashCountsByItsOwnEnd, expiredIsBounded
    case leasesOfAMember
    case pagesInOrder, survivesReopen, stockOfAMember
    case headRoundTrip, headReplacesWhatWasNamed, headNeedsAHolding, headGoesWithItsHolding, aHoldingVouchesForOne
    case headSurvivesReopen, earlierHeadsAreRemembered
    case concurrentCommitsAllArrive
    case neighboursChangeAlone, deadBlobsCountUntilFreed, packsAreListed

    /// Checks this rule against a fresh index. Throws `ConformanceFailure`, or whatever the index throws.
    package func check(
        _ make: @Sendable () async throws -> PortUnderTest<any ChunkIndex & HeadStore>
    ) async throws {
        let subject = try await make()
        let index = subject.port
        switch self {
        case .roundTrip, .everyFieldIsKept, .commitAgainReplaces, .commitNothing, .unknownChunksAreAbsent,
            .allHoldingsOfAChunk:
            try await checkCommitting(index)
        case .groupsAreFound: try await checkGroups(index)
        case .removeForgets, .removeUnknownSucceeds: try await checkRemoving(index)
        case .usageOfNothing, .usageFollowsChanges: try await checkUsage(index)
        case .usageOfMembersFollowsChanges: try await checkMemberUsage(index)
        case .expiredOldestFirst, .expiredLeavesOutTheMomentItself, .trashCountsByItsOwnEnd, .expiredIsBounded:
            try await checkExpired(index)
        case .leasesOfAMember: try await checkLeasesOfMembers(index)
        case .pagesInOrder: try await checkPages(index)
        case .stockOfAMember: try await checkStock(index)
        case .survivesReopen: try await checkReopening(subject)
        case .headRoundTrip, .headReplacesWhatWasNamed, .headNeedsAHolding, .headGoesWithItsHolding,
            .aHoldingVouchesForOne:
            try await checkHeads(index)
        case .headSurvivesReopen: try await checkHeadReopening(subject)
        case .earlierHeadsAreRemembered: try await checkEarlierHeads(subject.port)
        case .concurrentCommitsAllArrive: try await checkConcurrentCommits(index)
        case .neighboursChangeAlone: try await checkNeighbours(index)
        case .deadBlobsCountUntilFreed: try await checkDeadBlobs(index)
        case .packsAreListed: try await checkPackQueries(index)
        }
    }

    private func checkStock(_ index: any ChunkIndex) async throws {
        try await index.commit([
            Sample.holding(9, chunk: 41, member: 1), Sample.holding(1, chunk: 44, member: 1),
            Sample.holding(2, chunk: 42, member: 2), Sample.holding(3, chunk: 43, .trashed, member: 1),
            Sample.holding(4, chunk: 45, .damaged, member: 1), Sample.holding(5, chunk: 46, member: 1),
        ])
        func stock(after: UInt64? = nil, before: Int64 = 11, limit: Int = 9) async throws -> [ChunkID] {
            try await index.stock(
                of: [1], after: after.map { .numbered($0) }, before: Timestamp(seconds: before), limit: limit
            ).map(\.chunk)
        }
        try require(try await stock(), is: [41, 44, 46].map { .numbered($0) }, "what is stored for a member")
        try require(try await stock(after: 41, limit: 1), is: [.numbered(44)], "a page of it")
        try require(try await stock(before: 10), is: [], "what was there before")
        try require(try await index.stockRecord(of: [1]), is: nil, "a record that there is not")
        for record in [[7, 8], [9]] as [[UInt8]] { try await index.keep(stockRecord: record, of: [1]) }
        try require(try await index.stockRecord(of: [1]), is: [9], "the last record")
    }

    private func requireAll(_ holdings: [Holding], in index: any ChunkIndex) async throws {
        let found = try await index.holdings(after: nil, limit: 1000)
        try require(found, is: holdings, "all holdings")
    }

    private func checkCommitting(_ index: any ChunkIndex) async throws {
        let first = Sample.holding(1, chunk: 40)
        switch self {
        case .everyFieldIsKept:
            let holdings = [
                Sample.holding(1, chunk: 40, group: 9, .trashed, trashedUntil: 77),
                Sample.holding(2, chunk: 41, size: 0, lease: -5, .damaged),
                Holding(
                    key: .numbered(3), chunk: .numbered(42), size: 1 << 40, storedSize: 1 << 41, sealedTerms: [],
                    groupTag: [], leaseUntil: Timestamp(milliseconds: .max),
                    storedAt: Timestamp(milliseconds: .min)),
            ]
            try await index.commit(holdings)
            try await requireAll(holdings, in: index)
        case .commitAgainReplaces:
            let other = Sample.holding(1, chunk: 41, size: 3, group: 4, lease: 7, .trashed, trashedUntil: 8)
            try await index.commit([first])
            try await index.commit([first])
            try await index.commit([other])
            try await requireAll([other], in: index)
            try require(try await index.holdings(of: [first.chunk]), is: [:], "holdings of the chunk before")
        case .commitNothing:
            try await index.commit([])
            try await requireAll([], in: index)
        case .unknownChunksAreAbsent:
            try await index.commit([first])
            let found = try await index.holdings(of: [.numbered(99), first.chunk, first.chunk])
            try require(found, is: [first.chunk: [first]], "holdings of a known and an unknown chunk")
            try require(try await index.holdings(of: []), is: [:], "holdings of no chunk")
        case .allHoldingsOfAChunk:
            let states = Holding.State.allCases
            let holdings = (1...3).map { Sample.holding($0, chunk: 40, states[Int($0) - 1]) }
            try await index.commit(holdings + [Sample.holding(4, chunk: 41)])
            let found = try await index.holdings(of: [.numbered(40)])[.numbered(40), default: []]
            try require(found.sorted { $0.key < $1.key }, is: holdings, "holdings of one chunk")
        default:
            try await index.commit([first])
            try require(try await index.holdings(of: [first.chunk]), is: [first.chunk: [first]], "holdings")
        }
    }

    private func checkGroups(_ index: any ChunkIndex) async throws {
        try await index.commit([Sample.holding(1, chunk: 40, group: 5), Sample.holding(2, chunk: 41)])
        try require(try await index.hasGroup([5, 5], otherThan: .numbered(41)), "a group's chunk is not found")
        try require(!(try await index.hasGroup([5, 5], otherThan: .numbered(40))), "a chunk stands in its own way")
        try require(
            !(try await index.hasGroup([6, 6], otherThan: .numbered(40))), "a group that is not there is found")
        try require(!(try await index.hasGroup([], otherThan: .numbered(40))), "chunks without a group are one")
        try await index.commit([Sample.holding(1, chunk: 40, group: 5, .trashed, trashedUntil: 9)])
        try require(try await index.hasGroup([5, 5], otherThan: .numbered(41)), "a trashed chunk leaves its group")
        try await index.lose([.numbered(1)])
        try require(!(try await index.hasGroup([5, 5], otherThan: .numbered(41))), "a removed chunk is in its group")
    }

    private func checkRemoving(_ index: any ChunkIndex) async throws {
        let holdings = (1...3).map { Sample.holding($0, chunk: 40 + $0) }
        try await index.commit(holdings)
        if self == .removeUnknownSucceeds {
            try await index.lose([.numbered(9)])
            try await index.lose([])
            try await requireAll(holdings, in: index)
        } else {
            try await index.lose([.numbered(1), .numbered(3), .numbered(3)])
            try await requireAll([holdings[1]], in: index)
            try require(try await index.holdings(of: [.numbered(41)]), is: [:], "holdings of a removed chunk")
        }
    }

    private func checkUsage(_ index: any ChunkIndex) async throws {
        var expected = HolderUsage()
        try require(try await index.usage(), is: expected, "usage of nothing")
        guard self == .usageFollowsChanges else { return }
        try await index.commit([
            Sample.holding(1, chunk: 41, size: 100), Sample.holding(2, chunk: 42, size: 1000, .trashed),
            Sample.holding(3, chunk: 43, size: 5, .damaged),
        ])
        try await index.commit([Sample.holding(4, chunk: 44, size: 0, .missing)])
        expected.missingChunks = 1
        expected.chunks = 4
        expected.storedBytes = 100 + 1000 + 5 + 400
        expected.trashedChunks = 1
        expected.damagedChunks = 1
        try require(try await index.usage(), is: expected, "usage of three")
        try await index.commit([
            Sample.holding(1, chunk: 41, size: 200, .trashed), Sample.holding(3, chunk: 43, size: 5),
        ])
        expected.storedBytes += 100
        expected.trashedChunks = 2
        expected.damagedChunks = 0
        try require(try await index.usage(), is: expected, "usage after replacing")
        try await index.lose([.numbered(1), .numbered(1), .numbered(8)])
        expected.chunks = 3
        expected.storedBytes -= 300
        expected.trashedChunks = 1
        try require(try await index.usage(), is: expected, "usage after removing")
    }

    private func checkMemberUsage(_ index: any ChunkIndex) async throws {
        try require(try await index.usageByMember(), is: [:], "usage of nobody")
        try await index.commit([
            Sample.holding(1, chunk: 41, size: 100, member: 1), Sample.holding(2, chunk: 42, size: 1000, member: 1),
            Sample.holding(3, chunk: 43, size: 5, member: 2), Sample.holding(4, chunk: 44, size: 7),
        ])
        try require(
            try await index.usageByMember(),
            is: [
                [1]: .init(chunks: 2, storedBytes: 1300, neededBytes: 1300),
                [2]: .init(chunks: 1, storedBytes: 105, neededBytes: 105),
            ], "usage of two")
        // Larger, trashed, and another member's; then one that had none.
        try await index.commit([
            Sample.holding(1, chunk: 41, size: 300, .trashed, member: 1),
            Sample.holding(2, chunk: 42, size: 0, member: 2),
            Sample.holding(4, chunk: 44, size: 7, member: 3),
        ])
        try require(
            try await index.usageByMember(),
            is: [
                [1]: .init(chunks: 1, storedBytes: 400), [2]: .init(chunks: 2, storedBytes: 205, neededBytes: 205),
                [3]: .init(chunks: 1, storedBytes: 107, neededBytes: 107),
            ], "usage after changes")
        try await index.lose([.numbered(1), .numbered(3), .numbered(3)])
        try require(
            try await index.usageByMember(),
            is: [
                [2]: .init(chunks: 1, storedBytes: 100, neededBytes: 100),
                [3]: .init(chunks: 1, storedBytes: 107, neededBytes: 107),
            ],
            "usage after removing")
    }

    private func checkExpired(_ index: any ChunkIndex) async throws {
        let holdings: [Holding]
        let expected: [UInt64]
        switch self {
        case .expiredLeavesOutTheMomentItself:
            holdings = [Sample.holding(1, chunk: 41, lease: 500), Sample.holding(2, chunk: 42, lease: 499)]
            expected = [2]
        case .trashCountsByItsOwnEnd:
            holdings = [
                Sample.holding(1, chunk: 41, lease: 100, .trashed, trashedUntil: 900),
                Sample.holding(2, chunk: 42, lease: 900, .trashed, trashedUntil: 400),
                Sample.holding(3, chunk: 43, lease: 300, .trashed),
                Sample.holding(4, chunk: 44, lease: 350, .damaged),
            ]
            expected = [3, 4, 2]
        default:
            holdings = [300, 100, 900, 200].enumerated().map {
                Sample.holding(UInt64($0.offset) + 1, chunk: 41, lease: $0.element)
            }
            expected = [2, 4, 1]
        }
        try await index.commit(holdings)
        let moment = Timestamp(seconds: 500)
        let (expired, discarded) = (
            try await index.expired(of: nil, before: moment, limit: 10),
            try await index.discarded(before: moment, limit: 10)
        )
        let (found, others) = self == .trashCountsByItsOwnEnd ? (discarded, expired) : (expired, discarded)
        try require(others, is: [], "holdings in another state")
        try require(found.map(\.key), is: expected.map { .numbered($0) }, "expired holdings")
        let late = holdings.filter { $0.state == .trashed && $0.trashedUntil ?? $0.leaseUntil > moment }
        let trashed = try await index.trashed(beyond: moment, limit: 10)
        try require(trashed.map(\.key).sorted(), is: late.map(\.key).sorted(), "holdings that stay in the trash")
        if self == .expiredIsBounded {
            let two = try await index.expired(of: nil, before: moment, limit: 2)
            try require(two.map(\.key), is: [.numbered(2), .numbered(4)], "the first two expired")
            try require(try await index.expired(of: nil, before: moment, limit: 0), is: [], "none asked for")
        }
    }

    private func checkLeasesOfMembers(_ index: any ChunkIndex) async throws {
        try await index.commit([
            Sample.holding(1, chunk: 41, lease: 100, member: 1), Sample.holding(2, chunk: 42, lease: 300, member: 1),
            Sample.holding(3, chunk: 43, lease: 200, member: 1),
            Sample.holding(4, chunk: 44, lease: 900, .trashed, trashedUntil: 400, member: 1),
            Sample.holding(5, chunk: 45, lease: 150, member: 2), Sample.holding(6, chunk: 46, lease: 900, member: 2),
        ])
        let moment = Timestamp(seconds: 500)
        let expired = try await index.expired(of: [2], before: moment, limit: 10)
        try require(expired.map(\.key), is: [.numbered(5)], "the expired holdings of one member")
        let last = try await index.lastLeases(before: moment)
        try require(last.map(\.key), is: [.numbered(2)], "the last lease of the member that renews none")
    }

    private func checkPages(_ index: any ChunkIndex) async throws {
        let entropy = SeededEntropy(seed: 3)
        let holdings = (0..<40).map { number in
            let some = Sample.holding(0, chunk: UInt64(number))
            return Holding(
                key: .drawn(from: entropy), chunk: some.chunk, size: 1, storedSize: 2, sealedTerms: [], groupTag: nil,
                leaseUntil: some.leaseUntil, storedAt: some.storedAt)
        }
        try await index.commit(holdings)
        var found: [Holding] = []
        while true {
            let page = try await index.holdings(after: found.last?.key, limit: 7)
            try require(page.count <= 7 && found.count <= 40, "pages are longer than asked for, or do not end")
            if page.isEmpty { break }
            found += page
        }
        try require(found, is: holdings.sorted { $0.key < $1.key }, "all pages")
    }

    private func checkReopening(_ subject: PortUnderTest<any ChunkIndex & HeadStore>) async throws {
        let holdings = (1...5).map { Sample.holding($0, chunk: 40 + $0, group: 3, .trashed, trashedUntil: 7) }
        try await subject.port.commit(holdings)
        try await subject.port.lose([.numbered(2)])
        let usage = try await subject.port.usage()
        let again = try await subject.reopen()
        try await requireAll(holdings.filter { $0.key != .numbered(2) }, in: again)
        try require(try await again.usage(), is: usage, "usage after reopening")
        try await again.commit([Sample.holding(6, chunk: 46)])
        try require(try await again.usage().chunks, is: 5, "chunks after reopening and one more")
    }

    private func checkHeads(_ index: any ChunkIndex & HeadStore) async throws {
        let key = HeadKey.numbered(1)
        try require(try await index.head(for: key) == nil, "a head never kept is there")
        try await index.commit((1...4).map { Sample.holding($0, chunk: $0) })
        switch self {
        case .headReplacesWhatWasNamed:
            try require(
                !(try await index.keep([1], for: key, by: 1, replacing: [9])), "nothing was kept, and is replaced")
            try require(try await index.keep([1], for: key, by: 1, replacing: nil), "the first is refused")
            try require(!(try await index.keep([2], for: key, by: 1, replacing: nil)), "another was kept meanwhile")
            try require(!(try await index.keep([2], for: key, by: 1, replacing: [3])), "another than named is replaced")
            try require(try await index.head(for: key), is: [1], "the head")
            try require(try await index.keep([2], for: key, by: 2, replacing: [1]), "the one named is not replaced")
            try require(try await index.head(for: key), is: [2], "the next head")
        case .headNeedsAHolding:
            try require(!(try await index.keep([1], for: key, by: 9, replacing: nil)), "nothing vouches for it")
            try require(try await index.head(for: key) == nil, "a head that nothing vouches for is there")
        case .headGoesWithItsHolding:
            try require(try await index.keep([1], for: key, by: 1, replacing: nil), "the first is refused")
            try require(try await index.keep([1], for: key, by: 2, 4, 9, replacing: [1]), "the same is refused")
            try require(try await index.keep([5], for: .numbered(2), by: 3, replacing: nil), "another's is refused")
            try await index.lose([.numbered(1), .numbered(2)])
            try require(try await index.head(for: key), is: [1], "the head that another holding vouches for")
            try await index.lose([.numbered(4)])
            try require(try await index.head(for: key) == nil, "a head outlives its holding")
            try require(try await index.head(for: .numbered(2)), is: [5], "the other head")
        case .aHoldingVouchesForOne:
            try require(try await index.keep([1], for: key, by: 1, 2, replacing: nil), "the first is refused")
            try require(try await index.keep([2], for: .numbered(2), by: 1, replacing: nil), "the second is refused")
            try require(try await index.head(for: key), is: [1], "the head that another holding vouches for")
            try require(try await index.keep([2], for: .numbered(2), by: 1, 2, replacing: [2]), "the same is refused")
            try require(try await index.head(for: key) == nil, "one holding vouches for two heads")
            try require(try await index.head(for: .numbered(2)), is: [2], "the second head")
        default:
            try require(try await index.keep([], for: key, by: 1, replacing: nil), "an empty record is refused")
            try require(try await index.keep([7, 8], for: key, by: 1, replacing: []), "the next is refused")
            try require(try await index.keep([9], for: .numbered(2), by: 2, replacing: nil), "another's is refused")
            try require(try await index.head(for: key), is: [7, 8], "the head")
            try require(try await index.head(for: .numbered(2)), is: [9], "the other head")
        }
    }

    private func checkEarlierHeads(_ index: any ChunkIndex & HeadStore) async throws {
        let (key, other) = (HeadKey.numbered(1), HeadKey.numbered(2))
        let day: Int64 = 86_400
        try await index.commit((1...4).map { Sample.holding($0, chunk: $0) })
        func keep(_ number: UInt8, for key: HeadKey, by holdings: UInt64..., after old: UInt8?, at seconds: Int64)
            async throws
        {
            let isKept = try await index.keep(
                [number], for: key, vouchedBy: holdings.map { .numbered($0) }, replacing: old.map { [$0] },
                at: Timestamp(seconds: seconds))
            try require(isKept, "head \(number) is refused")
        }
        try await keep(1, for: key, by: 1, 2, after: nil, at: 0)
        try await keep(1, for: key, by: 1, 2, after: 1, at: 1)
        try require(try await index.earlierHeads(for: key), is: [], "earlier heads while there is one")
        for (number, seconds) in [(2, 10), (3, 20), (4, day), (5, day + 11)] as [(UInt8, Int64)] {
            try await keep(number, for: key, by: 1, 2, after: number - 1, at: seconds)
        }
        try require(try await index.earlierHeads(for: key), is: [[4], [1]], "one earlier head of each day")
        // Whoever has the holdings vouch for something else does not get rid of it.
        try await keep(9, for: other, by: 1, 2, after: nil, at: 3 * day)
        try require(try await index.head(for: key), is: nil, "a head that nothing vouches for")
        try require(try await index.earlierHeads(for: key), is: [[5], [4], [1]], "earlier heads after that")
        try await index.lose([.numbered(1)])
        try require(try await index.earlierHeads(for: key).count, is: 3, "heads that one holding vouched for still")
        try await index.lose([.numbered(2)])
        try require(try await index.earlierHeads(for: key), is: [], "heads whose holdings are gone")
    }

    private func checkHeadReopening(_ subject: PortUnderTest<any ChunkIndex & HeadStore>) async throws {
        try await subject.port.commit([Sample.holding(1, chunk: 1)])
        _ = try await subject.port.keep([5, 6], for: .numbered(1), by: 1, replacing: nil)
        let again = try await subject.reopen()
        try require(try await again.head(for: .numbered(1)), is: [5, 6], "the head after reopening")
        try await again.lose([.numbered(1)])
        try require(try await again.head(for: .numbered(1)) == nil, "what vouched for it was forgotten")
    }

    private func checkConcurrentCommits(_ index: any ChunkIndex) async throws {
        let holdings = (0..<64).map { Sample.holding($0, chunk: $0 / 2) }
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            for start in stride(from: 0, to: 64, by: 8) {
                tasks.addTask { try await index.commit(Array(holdings[start..<start + 8])) }
            }
            try await tasks.waitForAll()
        }
        try await requireAll(holdings, in: index)
        try require(try await index.usage().chunks, is: 64, "chunks")
    }
}

extension HeadStore {
    fileprivate func keep(
        _ record: [UInt8], for key: HeadKey, by holdings: UInt64..., replacing old: [UInt8]?
    ) async throws(ChunkIndexError) -> Bool {
        try await keep(
            record, for: key, vouchedBy: holdings.map { .numbered($0) }, replacing: old, at: Timestamp(seconds: 1))
    }
}
