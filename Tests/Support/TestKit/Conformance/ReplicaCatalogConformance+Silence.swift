internal import QuloudCore

/// Leases that end, and nodes that do not answer.
extension ReplicaCatalogConformance {
    func checkExpiring(_ catalog: any OwnerCatalog) async throws {
        let chunks = (1...7).map { UInt64($0) }
        try await OwnerCatalogReading.place(chunks.map { ($0, [5, 6]) }, in: catalog)
        let leases: [Int64] = [300, 100, 500, 50, 499, 300, 300]
        try await catalog.overwrite(
            zip(chunks, leases).map { chunk, lease in
                Sample.replica(chunk, on: 5, chunk == 4 ? .lost(.silent, at: Self.moment) : .unproved, lease: lease)
            })
        let (node, end) = (NodeID.numbered(5), Timestamp(seconds: 500))
        func found(
            from start: Int64 = 0, after position: (Timestamp, ChunkID)? = nil, limit: Int = 10
        ) async throws -> [ChunkID] {
            try await catalog.replicasExpiring(
                from: Timestamp(seconds: start), before: end, on: node, after: position.map { ($0.0, $0.1) },
                limit: limit
            ).map(\.chunk)
        }
        let all = ([2, 1, 6, 7, 5] as [UInt64]).map { ChunkID.numbered($0) }
        try require(try await found(), is: all, "replicas whose lease ends")
        try require(try await found(from: 300), is: Array(all.dropFirst()), "those whose lease ends from a moment on")
        try require(try await found(from: 101, limit: 2), is: Array(all[1...2]), "the first of them")
        guard self == .expiringPages else { return }
        for limit in 1...3 {
            var paged: [Replica] = []
            while true {
                let page = try await catalog.replicasExpiring(
                    from: Timestamp(seconds: 0), before: end, on: node,
                    after: paged.last.map { ($0.leaseUntil, $0.chunk) }, limit: limit)
                if page.isEmpty || paged.count > 100 { break }
                paged += page
            }
            try require(paged.map(\.chunk), is: all, "pages of \(limit)")
        }
    }

    func checkSilence(_ catalog: any OwnerCatalog) async throws {
        try await OwnerCatalogReading.place([(1, [5, 6]), (2, [5]), (3, [5])], in: catalog)
        let (mute, dead) = (NodeID.numbered(5), NodeID.numbered(6))
        var later = NodeProfile(version: "9.0.0", protocols: 7...9, features: ["rooms"])
        later.region = "Alps"
        try await catalog.note([mute: NodeProfile.own, .numbered(99): later])
        try await catalog.note([mute: later])
        try require(try await catalog.summary().byNode.map(\.profile), is: [later, nil], "what nodes said they run")
        let first = Timestamp(seconds: 1000)
        try await catalog.missed(
            [
                MissedAnswer(mute, span: .seconds(5), owesProof: true),
                MissedAnswer(dead, span: .zero, owesProof: false),
                MissedAnswer(.numbered(99), span: .seconds(5), owesProof: false),
            ], at: first)
        let now = try await catalog.missed([MissedAnswer(mute, span: .seconds(7), owesProof: false)], at: Self.moment)
        let silence = Silence(lasting: .seconds(12), owesProof: true, missedAt: Self.moment)
        try require(now, is: [mute: silence], "the silence as it is now")
        try require(try await catalog.silences(), is: [mute: silence, dead: Silence(missedAt: first)], "all silences")
        let summed = try await catalog.summary().byNode.map(\.silence)
        try require(summed, is: [silence, Silence(missedAt: first)], "silences in the summary")
        switch self {
        case .answersEndSilences:
            try await catalog.answered([mute, dead, .numbered(99)], challenge: false)
            try require(try await catalog.silences(), is: [mute: silence], "silences after an answer")
            try await catalog.answered([mute], challenge: true)
            try require(try await catalog.silences(), is: [:], "silences after an answer to a challenge")
        case .silentNodesAreGivenUp, .lostBySilencePages: try await checkGivingUp(mute, catalog)
        default: break
        }
    }

    /// The node has been silent for 12 seconds, and holds three chunks.
    private func checkGivingUp(_ node: NodeID, _ catalog: any OwnerCatalog) async throws {
        let moment = Timestamp(seconds: 2000)
        let early = try await catalog.giveUp(node, silentFor: .seconds(13), at: moment, limit: 10)
        try require(early, is: 0, "given up before its time")
        let unknown = try await catalog.giveUp(.numbered(99), silentFor: .zero, at: moment, limit: 10)
        try require(unknown, is: 0, "given up of an unknown node")
        try await catalog.apply([ReplicaChange(Sample.replica(3, on: 5), .lose(.damaged, at: Self.moment))])
        var counts: [Int] = []
        for _ in 0..<3 {
            counts.append(try await catalog.giveUp(node, silentFor: .seconds(12), at: moment, limit: 1))
        }
        try require(counts, is: [1, 1, 0], "given up, one at a time")
        try await requireLive(1, of: 1, in: catalog)
        try await requireLive(0, of: 2, in: catalog)
        let lost = ([1, 2] as [UInt64]).map { Sample.replica($0, on: 5, .lost(.silent, at: moment)) }
        func page(_ chunk: UInt64?, _ limit: Int) async throws -> [Replica] {
            try await catalog.replicasLostBySilence(on: node, after: chunk.map { .numbered($0) }, limit: limit)
        }
        try require(try await page(nil, 10), is: lost, "lost by silence")
        guard self == .lostBySilencePages else { return }
        try require(try await page(nil, 1), is: [lost[0]], "the first of them")
        try require(try await page(1, 10), is: [lost[1]], "the rest")
        try require(try await page(2, 10), is: [], "after the last")
        try await catalog.answered([node], challenge: true)
        let none = try await catalog.giveUp(node, silentFor: .zero, at: moment, limit: 10)
        try require(none, is: 0, "given up of a node that answers")
    }

    /// Day by day, and forgotten after some weeks.
    func checkRecords(_ catalog: any OwnerCatalog) async throws {
        func record(_ number: Int) -> NodeRecord {
            var record = NodeRecord()
            (record.proofs, record.failures, record.answered) = (number, number * 2, number * 3)
            (record.missed, record.challenges, record.milliseconds) = (number * 4, number * 5, Int64(number * 6))
            return record
        }
        let (one, other) = (NodeID.numbered(5), NodeID.numbered(6))
        try await catalog.note([one: record(1)], on: 100)
        try await catalog.note([one: record(2), other: record(7)], on: 100)
        try await catalog.note([one: record(10)], on: 101)
        try require(try await catalog.records(since: 100), is: [one: record(13), other: record(7)], "all days")
        try require(try await catalog.records(since: 101), is: [one: record(10)], "the last day")
        let days = [100: [one: record(3), other: record(7)], 101: [one: record(10)]]
        try require(try await catalog.dailyRecords(since: 100), is: days, "day by day")
        try await catalog.note([:], on: 100 + RecordRule.days)
        try require(try await catalog.records(since: 0), is: [one: record(10)], "what is not too old")
    }
}
