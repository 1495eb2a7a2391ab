package import QuloudCore

/// The contract of `ReplicaCatalog`, rule by rule.
package enum ReplicaCatalogConformance: String, ConformanceRule {
    case recordRoundTrip, everyStateIsKept, recordAgainChangesNothing, recordMakesValidAgain
    case recordLeavesOutUnknownChunks, recordLearnsNodes, recordKeepsLiveCounts
    case verbsChangeRows, verbsOnUnknownDoNothing, verbsKeepLiveCounts, verbsOfAnEarlierCopyDoNothing
    case aSlowReaderUndoesNoJudgement, replicasOfEveryState, dueMostOverdueFirst, dueLeavesOutWhatDoesNotCount
    case pagesInOrder, pagesOfOneNode, pagesLeaveOutWhatDoesNotCount, pagesFromAnyPosition
    case drawingReachesEveryReplica, drawingFromNothing, drawingLeavesOutWhatDoesNotCount, drawingSurvivesOddPositions
    case drawingIsEven
    case expiringFirst, expiringPages, sawUpdatesNodes, nodesInOrder
    case silencesGrow, answersEndSilences, silentNodesAreGivenUp, lostBySilencePages
    case recordsAddUp, storesCountByRole

    case summaryOfNothing, summaryCounts, survivesReopen, concurrentRecordsAllArrive

    /// Checks this rule against a fresh catalog. Throws `ConformanceFailure`, or whatever the catalog throws.
    package func check(_ make: @Sendable () async throws -> PortUnderTest<any OwnerCatalog>) async throws {
        let subject = try await make()
        let catalog = subject.port
        switch self {
        case .recordRoundTrip, .everyStateIsKept, .recordAgainChangesNothing, .recordMakesValidAgain,
            .recordLeavesOutUnknownChunks, .recordLearnsNodes, .recordKeepsLiveCounts:
            try await checkRecording(catalog)
        case .verbsChangeRows, .verbsOnUnknownDoNothing, .verbsKeepLiveCounts, .verbsOfAnEarlierCopyDoNothing,
            .aSlowReaderUndoesNoJudgement, .replicasOfEveryState:
            try await checkVerbs(catalog)
        case .dueMostOverdueFirst, .dueLeavesOutWhatDoesNotCount: try await checkDue(catalog)
        case .pagesInOrder, .pagesOfOneNode, .pagesLeaveOutWhatDoesNotCount, .pagesFromAnyPosition:
            try await checkPages(catalog)
        case .drawingReachesEveryReplica, .drawingFromNothing, .drawingLeavesOutWhatDoesNotCount,
            .drawingSurvivesOddPositions:
            try await checkDrawing(catalog)
        case .drawingIsEven: try await checkEvenDrawing(catalog)
        case .expiringFirst, .expiringPages: try await checkExpiring(catalog)
        case .silencesGrow, .answersEndSilences, .silentNodesAreGivenUp, .lostBySilencePages:
            try await checkSilence(catalog)
        case .storesCountByRole: try await checkStores(catalog)
        case .recordsAddUp: try await checkRecords(catalog)
        case .sawUpdatesNodes, .nodesInOrder: try await checkNodes(catalog)
        case .summaryOfNothing, .summaryCounts: try await checkSummary(catalog)
        case .survivesReopen: try await checkReopening(subject)
        case .concurrentRecordsAllArrive: try await checkConcurrentRecords(catalog)
        }
    }

    static let moment = Timestamp(seconds: 321)

    func requireReplicas(_ replicas: [Replica], of chunk: UInt64, in catalog: any ReplicaCatalog) async throws {
        let found = try await catalog.replicas(of: [.numbered(chunk), .numbered(chunk)])
        try require(found, is: replicas.isEmpty ? [:] : [.numbered(chunk): replicas], "replicas of \(chunk)")
    }

    func requireLive(_ count: Int, of chunk: UInt64, in catalog: any ChunkCatalog) async throws {
        let found = try await catalog.chunks([.numbered(chunk)])[.numbered(chunk)]
        try require(found?.liveReplicas, is: count, "live replicas of \(chunk)")
    }

    private func checkRecording(_ catalog: any OwnerCatalog) async throws {
        try await catalog.prepare([Sample.prepared(1), Sample.prepared(2)])
        let replica = Sample.replica(1, on: 5)
        switch self {
        case .everyStateIsKept:
            let states: [ReplicaState] =
                [.valid, .suspect(since: Self.moment, tries: 3)]
                + LossReason.allCases.map { .lost($0, at: Self.moment) }
            let replicas = states.enumerated().map { Sample.replica(1, on: UInt64($0.offset), $0.element) }
            try await catalog.record(replicas.map { Sample.accepted($0) })
            try await requireReplicas(replicas, of: 1, in: catalog)
            try await requireLive(2, of: 1, in: catalog)
        case .recordMakesValidAgain:
            for state in [.lost(.refuted, at: Self.moment), .suspect(since: Self.moment, tries: 1)]
                as [ReplicaState]
            {
                try await catalog.record([Sample.accepted(replica)])
                try await catalog.overwrite([Sample.replica(1, on: 5, state)])
                let renewed = Sample.replica(1, on: 5, since: 400, proven: 400, audit: 500, lease: 2000)
                try await catalog.record([Sample.accepted(renewed)])
                try await requireReplicas([renewed], of: 1, in: catalog)
                try await requireLive(1, of: 1, in: catalog)
            }
        case .recordLeavesOutUnknownChunks:
            try await catalog.record([Sample.accepted(Sample.replica(9, on: 5)), Sample.accepted(replica)])
            try await requireReplicas([], of: 9, in: catalog)
            try await requireReplicas([replica], of: 1, in: catalog)
            try require(try await catalog.chunks([.numbered(9)]), is: [:], "a chunk came from nowhere")
        case .recordLearnsNodes:
            let node = Sample.node(5, label: "cellar", seen: 444)
            try await catalog.record([Sample.accepted(replica, node: node)])
            try require(try await catalog.nodes(), is: [node], "nodes")
        case .recordKeepsLiveCounts:
            try await catalog.record((1...3).map { Sample.accepted(Sample.replica(1, on: $0)) })
            try await catalog.record((3...4).map { Sample.accepted(Sample.replica(1, on: $0)) })
            try await requireLive(4, of: 1, in: catalog)
            try await requireLive(0, of: 2, in: catalog)
        default:
            try await catalog.record([Sample.accepted(replica)])
            if self == .recordAgainChangesNothing {
                try await catalog.record([Sample.accepted(replica), Sample.accepted(replica)])
            }
            try await requireReplicas([replica], of: 1, in: catalog)
            try await requireReplicas([], of: 2, in: catalog)
            try await requireLive(1, of: 1, in: catalog)
        }
    }

    private func checkVerbs(_ catalog: any OwnerCatalog) async throws {
        try await OwnerCatalogReading.place([(1, [5, 6, 7])], in: catalog)
        let first = Sample.replica(1, on: 5)
        let others = [Sample.replica(1, on: 6), Sample.replica(1, on: 7)]
        func at(_ seconds: Int64) -> Timestamp { Timestamp(seconds: seconds) }
        switch self {
        case .verbsOnUnknownDoNothing:
            let strangers = [Sample.replica(1, on: 9), Sample.replica(9, on: 5)]
            let changed = try await catalog.apply(strangers.map { ReplicaChange($0, .lose(.admitted, at: at(1))) })
            try require(changed, is: [], "unknown replicas that changed")
            try require(try await catalog.apply([]), is: [], "changes of nothing")
            try await requireReplicas([first] + others, of: 1, in: catalog)
            try await requireReplicas([], of: 9, in: catalog)
            try require(try await catalog.nodes().count, is: 3, "nodes")
        case .verbsKeepLiveCounts:
            let steps: [(ReplicaChange.Verb, Int)] = [
                (.suspect(at: at(300), next: at(400)), 3), (.prove(at: at(310), next: at(900)), 3),
                (.lose(.silent, at: at(320)), 2), (.lose(.admitted, at: at(330)), 2),
            ]
            for (verb, live) in steps {
                try await catalog.apply([ReplicaChange(first, verb)])
                try await requireLive(live, of: 1, in: catalog)
            }
        case .verbsOfAnEarlierCopyDoNothing:
            let placedAnew = Sample.replica(1, on: 5, .unproved, since: 150)
            try await catalog.record([Sample.accepted(placedAnew)])
            for verb in [.lose(.admitted, at: at(1)), .lease(until: at(5))] as [ReplicaChange.Verb] {
                try require(try await catalog.apply([ReplicaChange(first, verb)]), is: [], "changes of a new copy")
            }
            try await requireReplicas([placedAnew] + others, of: 1, in: catalog)
        case .aSlowReaderUndoesNoJudgement:
            try await checkSlowReaders(catalog, first)
        case .replicasOfEveryState:
            try await catalog.apply([
                ReplicaChange(first, .lose(.silent, at: Self.moment)),
                ReplicaChange(others[0], .lose(.damaged, at: Self.moment)),
            ])
            let gone = Sample.replica(1, on: 5, .lost(.silent, at: Self.moment))
            let lost = Sample.replica(1, on: 6, .lost(.damaged, at: Self.moment))
            try await requireReplicas([gone, lost, others[1]], of: 1, in: catalog)
        default:
            let changed = try await catalog.apply([
                ReplicaChange(first, .suspect(at: at(300), next: at(777))),
                ReplicaChange(first, .suspect(at: at(310), next: at(778))),
                ReplicaChange(first, .lease(until: at(888))), ReplicaChange(first, .hasten(to: at(999))),
                ReplicaChange(first, .hasten(to: at(600))),
            ])
            let row = Sample.replica(1, on: 5, .suspect(since: at(300), tries: 2), audit: 600, lease: 888)
            try require(changed.last, is: row, "the last change")
            try require(changed.count, is: 4, "rows that changed")
            try await requireReplicas([row] + others, of: 1, in: catalog)
        }
    }

    /// What was read before a judgement, and comes after it.
    private func checkSlowReaders(_ catalog: any OwnerCatalog, _ read: Replica) async throws {
        let moment = Timestamp(seconds: 500)
        try await catalog.apply([ReplicaChange(read, .lose(.refuted, at: moment))])
        let judged = try await catalog.replicas(of: [read.chunk])
        let slow: [ReplicaChange.Verb] = [
            .prove(at: moment, next: moment), .suspect(at: moment, next: moment), .postpone(to: moment),
            .hasten(to: Timestamp(seconds: 1)), .lose(.silent, at: moment),
        ]
        try require(try await catalog.apply(slow.map { ReplicaChange(read, $0) }), is: [], "a judgement undone")
        try require(try await catalog.replicas(of: [read.chunk]), is: judged, "replicas after a slow reader")
        // Whoever asked in the knowledge of the judgement may take it back.
        guard let known = judged[read.chunk]?.first else {
            throw ConformanceFailure(rule: rawValue, what: "no replica")
        }
        let proved = try await catalog.apply([ReplicaChange(known, .prove(at: moment, next: moment))])
        try require(proved.map(\.state), is: [.valid], "a proof asked for after the loss")
        try await requireLive(3, of: 1, in: catalog)
    }

    private func checkDue(_ catalog: any OwnerCatalog) async throws {
        // On one node, beside another that has replicas due.
        try await OwnerCatalogReading.place([(1, [5, 6]), (2, [5]), (3, [5]), (4, [5]), (5, [5])], in: catalog)
        let states: [ReplicaState] =
            self == .dueMostOverdueFirst
            ? [.valid, .suspect(since: Self.moment, tries: 1), .unproved, .valid]
            : [.lost(.admitted, at: Self.moment), .valid, .lost(.silent, at: Self.moment), .valid]
        let audits: [Int64] = [300, 100, 200, 401]
        try await catalog.overwrite(
            zip(zip(states, audits), 1...).map { Sample.replica(UInt64($1), on: 5, $0.0, audit: $0.1) }
                + [Sample.replica(5, on: 5, audit: 400), Sample.replica(1, on: 6, audit: 90)])
        let node = NodeID.numbered(5)
        let due = try await catalog.replicasDue(by: Timestamp(seconds: 400), on: node, limit: 10)
        try require(
            due.map(\.nextAudit.seconds), is: self == .dueMostOverdueFirst ? [100, 200, 300, 400] : [100, 400],
            "audits due")
        let one = try await catalog.replicasDue(by: Timestamp(seconds: 400), on: node, limit: 1)
        try require(one.map(\.chunk), is: [.numbered(2)], "the most overdue")
        let later = try await catalog.replicasDue(after: Timestamp(seconds: 300), on: node, limit: 1)
        try require(later.map(\.nextAudit.seconds), is: [400], "the first audit after a moment")
        let next = try await catalog.nextAudits()
        try require(
            next, is: [node: Timestamp(seconds: 100), .numbered(6): Timestamp(seconds: 90)], "the next audits")
        try require(try await catalog.nextAuditDue(), is: Timestamp(seconds: 90), "the next audit")
    }

    private func checkPages(_ catalog: any OwnerCatalog) async throws {
        // Prepared in another order than that of their ids, on nodes learnt in another order than that of theirs.
        let order: [UInt64] = [7, 3, 9, 1, 8, 2, 6, 4, 5]
        try await OwnerCatalogReading.place(
            order.map { chunk in (chunk, [30, 10, 20].filter { ($0 / 10 + chunk) % 4 != 0 }) }, in: catalog)
        var expected = order.flatMap { chunk -> [Replica] in
            [10, 20, 30].filter { ($0 / 10 + chunk) % 4 != 0 }.map { Sample.replica(chunk, on: $0) }
        }
        if self == .pagesLeaveOutWhatDoesNotCount {
            try await catalog.overwrite([
                Sample.replica(4, on: 10, .lost(.admitted, at: Self.moment)),
                Sample.replica(5, on: 10, .lost(.silent, at: Self.moment)),
                Sample.replica(5, on: 20, .lost(.silent, at: Self.moment)),
                Sample.replica(5, on: 30, .lost(.silent, at: Self.moment)),
            ])
            expected.removeAll { $0.chunk == .numbered(5) || ($0.chunk == .numbered(4) && $0.node == .numbered(10)) }
        }
        if self == .pagesFromAnyPosition { return try await checkPositions(expected, in: order, catalog) }
        let node: NodeID? = self == .pagesOfOneNode ? .numbered(10) : nil
        for limit in [1, 2, 5, 100] {
            let found = try await OwnerCatalogReading.pages(of: catalog, on: node, limit: limit)
            try require(found, is: expected.filter { node == nil || $0.node == node }, "pages of \(limit)")
        }
        if self == .pagesOfOneNode {
            let nobody = try await catalog.replicas(after: nil, on: .numbered(99), limit: 5)
            try require(nobody, is: [], "replicas on an unknown node")
        }
    }

    /// Positions need not be replicas.
    private func checkPositions(_ expected: [Replica], in order: [UInt64], _ catalog: any OwnerCatalog) async throws {
        let places = Dictionary(uniqueKeysWithValues: order.enumerated().map { (ChunkID.numbered($1), $0) })
        for (place, chunk) in order.enumerated() {
            for node in [0, 10, 15, 30, 40] as [UInt64] {
                let position = (ChunkID.numbered(chunk), NodeID.numbered(node))
                let later = expected.filter { (places[$0.chunk, default: 0], $0.node) > (place, position.1) }
                let found = try await catalog.replicas(after: position, on: nil, limit: 100)
                try require(found, is: later, "replicas after \(chunk), \(node)")
                let ofOne = try await catalog.replicas(after: position, on: .numbered(10), limit: 100)
                try require(
                    ofOne, is: later.filter { $0.node == .numbered(10) }, "those of one node after \(chunk), \(node)")
            }
        }
    }

    private func checkDrawing(_ catalog: any OwnerCatalog) async throws {
        let entropy = SeededEntropy(seed: 11)
        let positions = (0..<2000).map { _ in entropy.unit() }
        try require(try await catalog.replicas(at: positions), is: [], "replicas drawn from nothing")
        guard self != .drawingFromNothing else { return }
        let chunks = (1...9).map { Sample.spread($0 * 25) }
        let nodes = [10, 20, 30].map { Sample.node($0) }
        try await catalog.prepare(
            (chunks + (20...24).map { Sample.chunk($0) }).map { PreparedChunk(chunk: $0, source: []) })
        func place(_ chunk: Int, on node: Int, _ state: ReplicaState = .valid) async throws {
            let replica = Sample.replica(1, on: 10, state)
            try await catalog.record([
                AcceptedReplica(
                    replica: Replica(
                        chunk: chunks[chunk].id, node: nodes[node].id, state: state, since: replica.since,
                        provenAt: replica.provenAt, nextAudit: replica.nextAudit, leaseUntil: replica.leaseUntil),
                    node: nodes[node])
            ])
        }
        for chunk in chunks.indices { for node in nodes.indices { try await place(chunk, on: node) } }
        if self == .drawingSurvivesOddPositions {
            let odd = [0, 1, -1, 2, Double.nan, .infinity, -.infinity, 1.0.nextDown, .leastNonzeroMagnitude]
            let found = try await catalog.replicas(at: odd)
            try require((1...odd.count).contains(found.count), "odd positions draw nothing")
            return
        }
        var expected = 27
        if self == .drawingLeavesOutWhatDoesNotCount {
            try await place(0, on: 0, .lost(.admitted, at: Self.moment))
            for node in nodes.indices { try await place(8, on: node, .lost(.silent, at: Self.moment)) }
            expected -= 4
        }
        let found = try await catalog.replicas(at: positions)
        try require(found.allSatisfy(\.state.counts), "a replica that does not count was drawn")
        try require(found.count, is: expected, "replicas drawn by many positions, each once")
        try require(try await catalog.replicas(at: []), is: [], "replicas drawn by no position")
        try require(try await catalog.replicas(at: [0.5]).count, is: 1, "replicas drawn by one position")
    }

    /// Ids that lie close together, far apart, and on more or fewer nodes: none may be a safe one to lose.
    private func checkEvenDrawing(_ catalog: any OwnerCatalog) async throws {
        let chunks = [1, 2, 3, 40, 250].map { Sample.spread($0) }
        try await catalog.prepare(chunks.map { PreparedChunk(chunk: $0, source: []) })
        for (index, chunk) in chunks.enumerated() {
            for node in [10, 20, 30].prefix(index % 3 + 1) {
                let some = Sample.replica(1, on: UInt64(node))
                try await catalog.record([
                    Sample.accepted(
                        Replica(
                            chunk: chunk.id, node: some.node, state: .valid, since: some.since,
                            provenAt: some.provenAt, nextAudit: some.nextAudit, leaseUntil: some.leaseUntil))
                ])
            }
        }
        let entropy = SeededEntropy(seed: 12)
        var counts: [ReplicaID: Int] = [:]
        for _ in 0..<1800 {
            for replica in try await catalog.replicas(at: [entropy.unit()]) { counts[replica.id, default: 0] += 1 }
        }
        // 200 of each; 13 more or fewer is what chance makes of it.
        try require(counts.count, is: 9, "copies that were drawn")
        try require(
            counts.values.allSatisfy { (130...270).contains($0) }, "some are drawn more often: \(counts.values)")
    }

    private func checkNodes(_ catalog: any OwnerCatalog) async throws {
        try await catalog.saw([Sample.node(3), Sample.node(1), Sample.node(2)])
        try require(try await catalog.nodes().map(\.id), is: [1, 2, 3].map { .numbered($0) }, "nodes")
        guard self == .sawUpdatesNodes else { return }
        try await catalog.saw([Sample.node(2, label: "", seen: 500), Sample.node(3, label: "roof – ü", seen: 50)])
        try await catalog.saw([])
        let expected = [
            Sample.node(1), Sample.node(2, label: "", seen: 500), Sample.node(3, label: "roof – ü", seen: 100),
        ]
        try require(try await catalog.nodes(), is: expected, "nodes seen again")
    }

    private func checkSummary(_ catalog: any OwnerCatalog) async throws {
        var expected = CatalogSummary()
        try require(try await catalog.summary(), is: expected, "the summary of nothing")
        guard self == .summaryCounts else { return }
        // Of quorum 3: one whole, one short by one, one short by three, one never placed.
        try await OwnerCatalogReading.place([(1, [5, 6, 7]), (2, [5, 6]), (3, [5]), (4, [])], in: catalog)
        try await catalog.overwrite([
            Sample.replica(1, on: 6, .suspect(since: Self.moment, tries: 1), proven: 90),
            Sample.replica(2, on: 6, .unproved, proven: 80),
            Sample.replica(3, on: 5, .lost(.refuted, at: Self.moment), proven: 1),
        ])
        let head = HeadRecord(sequence: 1, bytes: [])
        try await catalog.add(Sample.snapshot(1, at: 1), head: head)
        expected.snapshots = 1
        expected.chunks = 4
        expected.sealedBytes = 4400 + 10
        expected.chunksBelowQuorum = 2
        expected.chunksWithoutReplica = 1
        expected.chunksUnplaced = 1
        expected.pendingReplicas = 1 + 3
        expected.replicas.valid = 3
        expected.replicas.suspect = 1
        expected.replicas.lost = 1
        expected.replicas.unproved = 1
        func node(_ number: UInt64, _ counts: (Int, Int, Int, Int), _ bytes: Int64, _ proof: Int64) -> NodeSummary {
            var replicas = ReplicaCounts()
            (replicas.valid, replicas.unproved, replicas.suspect, replicas.lost) = counts
            return NodeSummary(
                node: Sample.accepted(Sample.replica(1, on: number)).node, replicas: replicas, sealedBytes: bytes,
                oldestProof: Timestamp(seconds: proof))
        }
        expected.byNode = [
            node(5, (2, 0, 0, 1), 1101 + 1102, 100), node(6, (0, 1, 1, 0), 1101 + 1102, 80),
            node(7, (1, 0, 0, 0), 1101, 100),
        ]
        try require(try await catalog.summary(), is: expected, "the summary")
        func proofs(on node: UInt64, after start: Int64, upTo end: Int64) async throws -> Int {
            try await catalog.proofs(
                on: .numbered(node), after: Timestamp(seconds: start), upTo: Timestamp(seconds: end))
        }
        try require(try await proofs(on: 5, after: 99, upTo: 100), is: 2, "proofs until a moment")
        try require(try await proofs(on: 6, after: 80, upTo: 100), is: 1, "proofs after a moment")
        try require(try await proofs(on: 6, after: 0, upTo: 1000), is: 2, "proofs of all that count")
        try require(try await proofs(on: 9, after: 0, upTo: 1000), is: 0, "proofs of a stranger")
        // What is lost and replaced is history; what is lost of a whole chunk never was missing.
        try await catalog.record([Sample.accepted(Sample.replica(3, on: 6)), Sample.accepted(Sample.replica(3, on: 7))])
        try require(try await catalog.summary().replicas.lost, is: 1, "lost while one is missing")
        try await catalog.record([Sample.accepted(Sample.replica(3, on: 8))])
        try require(try await catalog.summary().replicas.lost, is: 0, "lost after it was replaced")
        try await catalog.apply([ReplicaChange(Sample.replica(3, on: 8), .lose(.admitted, at: Self.moment))])
        try require(try await catalog.summary().replicas.lost, is: 2, "lost when one is missing again")
        try await catalog.setQuorum(to: 4)
        try await catalog.apply([ReplicaChange(Sample.replica(1, on: 7), .lose(.admitted, at: Self.moment))])
        try require(try await catalog.summary().replicas.lost, is: 3, "lost of a chunk whose quorum was raised")
    }

    private func checkReopening(_ subject: PortUnderTest<any OwnerCatalog>) async throws {
        try await OwnerCatalogReading.place([(1, [5, 6]), (2, [5])], in: subject.port)
        let lost = Sample.replica(1, on: 6, .lost(.expired, at: Self.moment))
        try await subject.port.overwrite([lost])
        let summary = try await subject.port.summary()
        let again = try await subject.reopen()
        try await requireReplicas([Sample.replica(1, on: 5), lost], of: 1, in: again)
        try require(try await again.summary(), is: summary, "the summary after reopening")
        try await requireLive(1, of: 1, in: again)
    }

    private func checkConcurrentRecords(_ catalog: any OwnerCatalog) async throws {
        try await catalog.prepare((0..<16).map { Sample.prepared($0) })
        try await withThrowingTaskGroup(of: Void.self) { tasks in
            for node in 1...8 as ClosedRange<UInt64> {
                tasks.addTask {
                    try await catalog.record((0..<16).map { Sample.accepted(Sample.replica($0, on: node)) })
                }
            }
            try await tasks.waitForAll()
        }
        try require(try await catalog.summary().replicas.valid, is: 128, "valid replicas")
        try await requireLive(8, of: 15, in: catalog)
    }
}
