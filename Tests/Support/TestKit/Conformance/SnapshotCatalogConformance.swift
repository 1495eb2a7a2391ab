package import QuloudCore

/// The contract of `SnapshotCatalog`, rule by rule.
package enum SnapshotCatalogConformance: String, ConformanceRule {
    case nothingAtFirst, addKeepsSnapshotAndHead, addAgainKeepsOne, inOrderOfNumbers, rootsKeepTheirOrder
    case onlyTheNewestHeadIsFollowed, whatIsForgottenIsRemembered, theRingIsReplaced
    case replaceForgetsTheRest, greatestSequenceIsKept, historyKeepsEveryHead, headKeepersAreOfTheNewest
    case mailboxesNewestFirst, mailboxAgainKeepsOne, lastAuditIsTheNewest, lastDrillOfEachSet, lastDrillOfEachDatabase
    case nextAuditFollowsReplicas, survivesReopen, observationsAreKeptApart

    /// Checks this rule against a fresh catalog. Throws `ConformanceFailure`, or whatever the catalog throws.
    package func check(_ make: @Sendable () async throws -> PortUnderTest<any OwnerCatalog>) async throws {
        let subject = try await make()
        let catalog = subject.port
        switch self {
        case .nothingAtFirst: try await checkEmpty(catalog)
        case .addKeepsSnapshotAndHead, .addAgainKeepsOne, .inOrderOfNumbers, .rootsKeepTheirOrder,
            .greatestSequenceIsKept:
            try await checkAdding(catalog)
        case .onlyTheNewestHeadIsFollowed: try await checkAdvancing(catalog)
        case .whatIsForgottenIsRemembered: try await checkForgetting(catalog)
        case .theRingIsReplaced: try await checkRing(subject)
        case .replaceForgetsTheRest: try await checkReplacing(catalog)
        case .historyKeepsEveryHead: try await checkHistory(catalog)
        case .headKeepersAreOfTheNewest: try await checkHeadKeepers(catalog)
        case .mailboxesNewestFirst, .mailboxAgainKeepsOne: try await checkMailboxes(catalog)
        case .lastAuditIsTheNewest: try await checkAudits(catalog)
        case .lastDrillOfEachSet: try await checkDrills(catalog)
        case .lastDrillOfEachDatabase: try await checkDatabaseDrills(catalog)
        case .nextAuditFollowsReplicas: try await checkNextAudit(catalog)
        case .observationsAreKeptApart: try await checkObservations(catalog)
        case .survivesReopen: try await checkReopening(subject)
        }
    }

    private func checkEmpty(_ catalog: any OwnerCatalog) async throws {
        try require(try await catalog.snapshots(), is: [], "snapshots")
        try require(try await catalog.head(), is: nil, "the head")
        try require(try await catalog.history(), is: [], "the history")
        try require(try await catalog.headKeepers(), is: [], "nodes that keep the head")
        try require(try await catalog.mailboxes(), is: [], "mailboxes")
        try require(try await catalog.lastAudit(), is: nil, "the last audit")
        try require(try await catalog.nextAuditDue(), is: nil, "the next audit")
    }

    private func checkAdding(_ catalog: any OwnerCatalog) async throws {
        let snapshot = Sample.snapshot(1, at: 100)
        let head = HeadRecord(sequence: 4, bytes: [1, 2])
        switch self {
        case .addAgainKeepsOne:
            try await catalog.add(snapshot, head: head)
            try await catalog.add(snapshot, head: head)
            try require(try await catalog.snapshots(), is: [snapshot], "snapshots")
        case .inOrderOfNumbers:
            // The clock went back twice, and numbers go beyond what a signed one holds.
            let snapshots = [
                Sample.snapshot(1, at: 300), Sample.snapshot(2, at: 100), Sample.snapshot(3, at: 200).numbered(.max),
            ]
            for one in snapshots.reversed() { try await catalog.add(one, head: head) }
            try require(try await catalog.snapshots(), is: snapshots, "snapshots")
        case .rootsKeepTheirOrder:
            let names = ["z", "a", "m"].map { Array($0.utf8) } + [[0xFF]]
            let roots = names.compactMap { TreePath($0) }
            try await catalog.add(Sample.snapshot(1, at: 1, roots: roots), head: head)
            try await catalog.add(Sample.snapshot(2, at: 2, roots: []), head: head)
            try require(try await catalog.snapshots().map(\.roots), is: [roots, []], "roots")
        case .greatestSequenceIsKept:
            let greatest = HeadRecord(sequence: .max, bytes: [])
            try await catalog.add(snapshot, head: greatest)
            try require(try await catalog.head(), is: greatest, "the head")
        default:
            try await catalog.add(snapshot, head: head)
            try require(try await catalog.snapshots(), is: [snapshot], "snapshots")
            try require(try await catalog.head(), is: head, "the head")
        }
    }

    private func checkAdvancing(_ catalog: any OwnerCatalog) async throws {
        let heads = (1...3).map { HeadRecord(sequence: $0, bytes: [UInt8($0)]) }
        func advance(to head: HeadRecord, after previous: HeadRecord?, _ number: UInt64) async throws -> Bool {
            try await catalog.advance(
                to: head, after: previous?.mark, adding: [Sample.snapshot(number, at: 1)], forgetting: [],
                at: Timestamp(seconds: 1))
        }
        try require(try await advance(to: heads[0], after: nil, 1), "the first head is refused")
        try require(try await advance(to: heads[1], after: nil, 2) == false, "a head follows nothing, and one is there")
        try require(try await advance(to: heads[1], after: heads[0], 2), "a head that follows the newest is refused")
        try require(try await advance(to: heads[1], after: heads[0], 2), "the same call fails when it is repeated")
        try require(
            try await advance(to: heads[2], after: heads[0], 3) == false, "a head follows one that is not the newest")
        try require(try await catalog.head(), is: heads[1], "the head")
        try require(try await catalog.snapshots().map(\.number), is: [1, 2], "snapshots")
    }

    private func checkRing(_ subject: PortUnderTest<any OwnerCatalog>) async throws {
        let catalog = subject.port
        try require(try await catalog.ring(), is: nil, "the first ring")
        try await catalog.keepRing([1, 2])
        try await catalog.keepRing([3])
        try require(try await catalog.ring(), is: [3], "the ring")
        func advance(after previous: HeadMark?, _ number: UInt64) async throws -> Bool {
            try await catalog.advance(
                to: HeadRecord(sequence: number, bytes: [1]), after: previous, adding: [], forgetting: [], ring: [4],
                custody: nil, at: Timestamp(seconds: 1))
        }
        try require(try await advance(after: nil, 1), "the first head is refused")
        try await catalog.keepRing([5])
        try require(try await advance(after: nil, 2) == false, "a head follows nothing, and one is there")
        try require(try await catalog.ring(), is: [5], "the ring after a head that was refused")
        try require(
            try await advance(after: try await catalog.head()?.mark, 2), "a head that follows the newest is refused")
        try require(try await subject.reopen().ring(), is: [4], "the ring that came with the head")
    }

    private func checkForgetting(_ catalog: any OwnerCatalog) async throws {
        let snapshots = (1...3).map { Sample.snapshot($0, at: 1) }
        for (number, one) in snapshots.enumerated() {
            try await catalog.add(one, head: HeadRecord(sequence: UInt64(number + 1), bytes: [1]))
        }
        func advance(_ sequence: UInt64, adding: [Snapshot], forgetting: Set<SnapshotID>, at seconds: Int64)
            async throws
        {
            let newest = try await catalog.head()?.mark
            let isDone = try await catalog.advance(
                to: HeadRecord(sequence: sequence, bytes: [2]), after: newest, adding: adding, forgetting: forgetting,
                at: Timestamp(seconds: seconds))
            try require(isDone, "head \(sequence) is refused")
        }
        try await advance(4, adding: [], forgetting: [snapshots[1].id, snapshots[0].id], at: 50)
        try require(try await catalog.snapshots(), is: [snapshots[2]], "snapshots")
        try require(try await catalog.summary().snapshots, is: 1, "counted snapshots")
        let forgotten = snapshots[..<2].map { ForgottenSnapshot($0, at: Timestamp(seconds: 50)) }
        try require(try await catalog.forgotten(), is: forgotten, "forgotten snapshots")
        try await advance(5, adding: [snapshots[0]], forgetting: [], at: 60)
        try require(
            try await catalog.snapshots(), is: [snapshots[0], snapshots[2]], "snapshots, one of them brought back")
        try require(try await catalog.forgotten(), is: [forgotten[1]], "the one that is still forgotten")
        let earlier = (snapshots + [Sample.snapshot(4, at: 1)]).map {
            ForgottenSnapshot($0, at: Timestamp(seconds: 40))
        }
        try await catalog.remember(forgotten: earlier)
        try require(try await catalog.forgotten(), is: [forgotten[1], earlier[3]], "with one of an earlier catalog")
        try require(try await catalog.snapshots(), is: [snapshots[0], snapshots[2]], "snapshots, which stay")
        let later = Timestamp(seconds: 51).advanced(by: Limits.leaseMax)
        try await advance(6, adding: [], forgetting: [], at: later.seconds)
        try require(try await catalog.forgotten(), is: [], "forgotten snapshots that nobody remembers")
    }

    private func checkReplacing(_ catalog: any OwnerCatalog) async throws {
        for number in 1...3 as ClosedRange<UInt64> {
            try await catalog.add(
                Sample.snapshot(number, at: Int64(number)), head: HeadRecord(sequence: number, bytes: [1]))
        }
        let kept = [Sample.snapshot(2, at: 2), Sample.snapshot(9, at: 9)]
        let head = HeadRecord(sequence: 2, bytes: [7])
        for _ in 0..<2 {
            let unlearnt: Set<SnapshotID> = [kept[1].id]
            try await catalog.replace(snapshots: kept, unlearnt: unlearnt, head: head, history: [], custody: nil)
            try require(try await catalog.unlearnt(), is: unlearnt, "snapshots that are not learnt")
            try require(try await catalog.snapshots(), is: kept, "snapshots")
            // The same snapshot with another manifest.
            _ = try await catalog.advance(
                to: head, after: nil, adding: [kept[1]], forgetting: [], at: Timestamp(seconds: 1))
            try require(
                try await catalog.unlearnt(), is: unlearnt, "snapshots that are not learnt, one of them replaced")
            try require(try await catalog.head(), is: head, "the head")
            try require(try await catalog.history(), is: [head.mark], "the history")
        }
        try await catalog.noteLearnt(kept[1].id)
        try require(try await catalog.unlearnt(), is: [], "snapshots that are not learnt, later")
    }

    private func checkHistory(_ catalog: any OwnerCatalog) async throws {
        let heads = [1, 2, UInt64.max].map { HeadRecord(sequence: $0, bytes: [UInt8(truncatingIfNeeded: $0)]) }
        for (number, head) in heads.enumerated() {
            try await catalog.add(Sample.snapshot(UInt64(number), at: 1), head: head)
        }
        try require(try await catalog.history(), is: heads.map(\.mark), "the history")
        let other = HeadRecord(sequence: 2, bytes: [9]).mark
        let joined = (heads.map(\.mark) + [other]).sorted()
        try await catalog.replace(
            snapshots: [], unlearnt: [], head: heads[1], history: Array(joined.reversed()), custody: nil)
        try require(try await catalog.history(), is: joined, "the joined history")
    }

    private func checkObservations(_ catalog: any OwnerCatalog) async throws {
        for subject in ["a", "ö"] { try await catalog.keep([1], as: .source, of: subject) }
        try await catalog.keep([2], as: .source, of: "a")
        try await catalog.keep([3], as: .drill, of: "ö")
        try await catalog.keep(nil, as: .source, of: "ö")
        try require(try await catalog.observations(.source), is: ["a": [2]], "the records of sources")
        try require(try await catalog.observations(.drill), is: ["ö": [3]], "the records of drills")
        try require(try await catalog.subjects(of: .source), is: ["a"], "the subjects of sources")
        try require(try await catalog.observation(.source, of: "a"), is: [2], "one record")
        try require(try await catalog.observation(.drill, of: "a"), is: nil, "a record of another kind")
    }

    private func checkHeadKeepers(_ catalog: any OwnerCatalog) async throws {
        try await OwnerCatalogReading.place([(1, [5, 6, 7])], in: catalog)
        func isKept(by nodes: Set<UInt64>, _ what: String) async throws {
            try require(try await catalog.headKeepers(), is: Set(nodes.map { .numbered($0) }), what)
        }
        let heads = [1, UInt64.max].map { HeadRecord(sequence: $0, bytes: [1]) }
        try await catalog.add(Sample.snapshot(1, at: 1), head: heads[0])
        try await catalog.noteHead(1, keptBy: [.numbered(5), .numbered(6), .numbered(9)], notBy: [.numbered(7)])
        try await isKept(by: [5, 6], "nodes with replicas that keep the head")
        try await catalog.noteHead(1, keptBy: [.numbered(7)], notBy: [.numbered(5)])
        try await isKept(by: [6, 7], "nodes that say now that they keep the head")
        let acknowledged = try await catalog.acknowledgedHeads()
        try require(
            [5, 6, 7].map { acknowledged[.numbered($0)] }, is: [nil, 1, 1], "the heads that they acknowledged")
        try await catalog.overwrite([
            Sample.replica(1, on: 6, .lost(.admitted, at: Timestamp(seconds: 321))),
            Sample.replica(1, on: 7, .unproved),
        ])
        try await isKept(by: [7], "nodes that still have replicas")
        try await catalog.add(Sample.snapshot(2, at: 2), head: heads[1])
        try await isKept(by: [], "nodes that keep the next head")
        try await catalog.noteHead(.max, keptBy: [.numbered(5)], notBy: [])
        try await isKept(by: [5], "nodes that keep it now")
        try require(
            try await catalog.countingHeads(), is: [.numbered(5): .max, .numbered(7): 1], "the heads that count")
        try await catalog.noteHead(1, keptBy: [.numbered(5)], notBy: [])
        try await isKept(by: [5], "nodes that keep it, after a late confirmation of the first")
        try await catalog.noteHead(1, keptBy: [], notBy: [.numbered(5)])
        try await isKept(by: [5], "nodes that keep it, after a late refusal of the first")
        try await catalog.replace(snapshots: [], unlearnt: [], head: heads[1], history: [], custody: nil)
        try await isKept(by: [], "nodes that keep it, after a recovery")
    }

    private func checkMailboxes(_ catalog: any OwnerCatalog) async throws {
        let mailboxes = [(1, 30), (2, 10), (.max, 20)].map { (number: UInt64, at: Int64) in
            MailboxRecord(id: .numbered(number), number: number, createdAt: Timestamp(seconds: at))
        }
        for mailbox in mailboxes { try await catalog.add(mailbox) }
        if self == .mailboxAgainKeepsOne { try await catalog.add(mailboxes[1]) }
        try require(try await catalog.mailboxes(), is: [mailboxes[0], mailboxes[2], mailboxes[1]], "mailboxes")
    }

    private func checkAudits(_ catalog: any OwnerCatalog) async throws {
        for count in [1, 2, 2] {
            let note = AuditNote(
                finishedAt: Timestamp(seconds: Int64(count)), challenged: 10 * count, valid: 7 * count,
                suspect: 2 * count, lost: count)
            try await catalog.note(note)
            try require(try await catalog.lastAudit(), is: note, "the last audit")
        }
    }

    private func checkDrills(_ catalog: any OwnerCatalog) async throws {
        func note(_ set: String, _ number: Int) -> DrillNote {
            DrillNote(
                set: set, finishedAt: Timestamp(seconds: Int64(number)), files: number, bytes: Int64(number) << 33,
                failed: 1, firstFile: 250)
        }
        try require(try await catalog.drills(), is: [], "drills")
        for drill in [note("photos", 1), note("", 2), note("photos", 3)] { try await catalog.note(drill) }
        try require(try await catalog.drills(), is: [note("", 2), note("photos", 3)], "drills")
    }

    private func checkDatabaseDrills(_ catalog: any OwnerCatalog) async throws {
        func note(_ path: String, _ second: Int64, _ problem: String = "") -> DatabaseDrillNote {
            DatabaseDrillNote(path: SystemPath(path.utf8), finishedAt: Timestamp(seconds: second), problem: problem)
        }
        for drill in [note("/b", 1, "gone"), note("/a", 2), note("/b", 3)] { try await catalog.note(drill) }
        try require(try await catalog.databaseDrills(), is: [note("/a", 2), note("/b", 3)], "drills of databases")
        try await catalog.forgetDrills(of: [SystemPath("/b".utf8), SystemPath("/c".utf8)])
        try require(try await catalog.databaseDrills(), is: [note("/a", 2)], "drills after forgetting")
    }

    private func checkNextAudit(_ catalog: any OwnerCatalog) async throws {
        try await OwnerCatalogReading.place([(1, [5, 6])], in: catalog)
        try await catalog.overwrite([Sample.replica(1, on: 5, audit: 300), Sample.replica(1, on: 6, audit: 250)])
        try require(try await catalog.nextAuditDue(), is: Timestamp(seconds: 250), "the next audit")
        try await catalog.overwrite([
            Sample.replica(1, on: 6, .lost(.admitted, at: Timestamp(seconds: 321)), audit: 250)
        ])
        try require(try await catalog.nextAuditDue(), is: Timestamp(seconds: 300), "the next audit without it")
        try await catalog.overwrite([Sample.replica(1, on: 5, .lost(.silent, at: Timestamp(seconds: 1)))])
        try require(try await catalog.nextAuditDue(), is: nil, "the next audit of nothing")
    }

    private func checkReopening(_ subject: PortUnderTest<any OwnerCatalog>) async throws {
        let snapshot = Sample.snapshot(1, at: 100)
        let head = HeadRecord(sequence: 4, bytes: [1, 2])
        let mailbox = MailboxRecord(id: .numbered(1), number: 3, createdAt: Timestamp(seconds: 5))
        let note = AuditNote(finishedAt: Timestamp(seconds: 9), challenged: 4, valid: 3, suspect: 0, lost: 1)
        try await subject.port.add(snapshot, head: head)
        try await subject.port.add(mailbox)
        try await subject.port.note(note)
        let again = try await subject.reopen()
        try require(try await again.snapshots(), is: [snapshot], "snapshots")
        try require(try await again.head(), is: head, "the head")
        try require(try await again.mailboxes(), is: [mailbox], "mailboxes")
        try require(try await again.lastAudit(), is: note, "the last audit")
    }
}
