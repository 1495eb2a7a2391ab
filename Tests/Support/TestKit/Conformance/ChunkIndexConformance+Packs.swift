internal import QuloudCore

extension ChunkIndexConformance {
    private static func packed(_ numbers: ClosedRange<UInt64>, in pack: UInt64) -> [Holding] {
        numbers.map { number in
            var holding = Sample.holding(number, chunk: number, member: 1)
            holding.place = BlobPlace(.numbered(pack), at: Int64(number) * 4096)
            return holding
        }
    }

    /// Each field of one holding changes in turn, among a hundred others.
    func checkNeighbours(_ index: any ChunkIndex) async throws {
        var all = Self.packed(1...100, in: 7)
        try await index.commit(all)
        let edits: [(inout Holding) -> Void] = [
            { $0.leaseUntil = Timestamp(seconds: 5) }, { $0.guardedUntil = Timestamp(seconds: 6) },
            { ($0.state, $0.trashedUntil) = (.trashed, Timestamp(seconds: 7)) }, { $0.memberTag = [2] },
            { ($0.state, $0.storedSize) = (.missing, 0) }, { $0.sealedTerms = [9] },
        ]
        for (number, edit) in edits.enumerated() {
            edit(&all[13 * number])
            try await index.commit([all[13 * number]])
            try require(try await index.holdings(in: [.numbered(7)]), is: all, "the pack after change \(number)")
        }
        let moment = Timestamp(seconds: 8)
        try require(try await index.expired(of: nil, before: moment, limit: 9), is: [all[0]], "what has expired")
        try require(try await index.discarded(before: moment, limit: 9), is: [all[26]], "what is discarded")
        try require(try await index.usage().storedBytes, is: 99_000, "the bytes")
        try require(try await index.usageByMember()[[1]]?.chunks, is: 99, "the first member's chunks")
    }

    func checkDeadBlobs(_ index: any ChunkIndex) async throws {
        let (old, new) = (PackID.numbered(7), PackID.numbered(8))
        let all = Self.packed(1...3, in: 7)
        try await index.commit(all, [.length(old, 20_480)])
        try await index.remove([all[0]])
        try await index.commit(Self.packed(2...2, in: 8))
        var record = PackRecord(old)
        (record.length, record.deadBlobs, record.deadBytes) = (20_480, 2, 2000)
        try require(try await index.packs(.untidy(after: nil), limit: 9), is: [record], "packs with dead blobs")
        try require(try await index.usage().storedBytes, is: 4000, "the bytes with dead blobs")
        try await index.commit([], [.dead(old, blobs: -2, bytes: -2000), .removed(old), .removed(new)])
        try require(try await index.usage().storedBytes, is: 2000, "the bytes once they are freed")
        try require(try await index.packs(.after(nil), limit: 9).map(\.pack), is: [old, new], "packs with holdings")
        try await index.remove([all[2]])
        try await index.commit([], [.removed(old)])
        try require(try await index.record(of: old), is: nil, "a removed pack")
        try require(try await index.usage().storedBytes, is: 1000, "the bytes without it")
    }

    func checkPackQueries(_ index: any ChunkIndex) async throws {
        let packs = (1...4).map { PackID.numbered($0) }
        let reads = [(0, 30), (2, 10), (3, 20)].map { PackChange.read(packs[$0], at: Timestamp(seconds: $1)) }
        try await index.commit(
            [], packs.map { .length($0, 4096) } + reads + [.read(.numbered(9), at: Timestamp(seconds: 1))])
        func names(_ query: PackQuery, _ limit: Int = 9) async throws -> [PackID] {
            try await index.packs(query, limit: limit).map(\.pack)
        }
        try require(try await names(.after(packs[0]), 2), is: [packs[1], packs[2]], "a page")
        try require(try await names(.named([packs[3], .numbered(9)])), is: [packs[3]], "named packs")
        try require(try await names(.unread(since: Timestamp(seconds: 30))), is: Array(packs[1...]), "unread packs")
    }
}
