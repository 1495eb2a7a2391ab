import QuloudCore
import QuloudCrypto
import QuloudTestKit
import Testing

@testable import QuloudOwner

/// One destination in a table, with a clock.
private struct Subject {
    static let cause = Failure(.failed, "the cause", hint: "the hint")
    static let timeout = FabricError(.timeout, "no response")

    let node = NodeID.numbered(1)
    var table = DestinationTable()
    var now = Duration.seconds(1000)
    var record: DestinationRecord { table[node] }

    /// It is ready.
    init(_ kind: DestinationKind, role: StoreRole? = .counted) {
        if kind.isPeer {
            apply(.announced(announcement(), as: kind, askedAt: now), .answered)
        } else {
            apply(.configured(kind, role: role), .opening, .attached)
        }
    }

    init(_ kind: DestinationKind, in state: DestinationState) {
        self.init(kind)
        switch state {
        case .ready: break
        case .busy: apply(.busy(Self.cause))
        case .away: apply(kind.isPeer ? .unanswered(FabricError(.nobody, "offline"), counts: true) : .unplugged)
        case .unresponsive: apply(kind.isPeer ? .unanswered(Self.timeout, counts: true) : .unresponsive(Self.cause))
        case .full: apply(.full(Self.cause))
        case .readOnly: apply(kind.isPeer ? .reportedStore(Self.store(.readOnly, .unwritable)) : .readOnly(Self.cause))
        case .emptied: apply(kind.isPeer ? .reportedStore(Self.store(.unusable, .missingFiles)) : .emptied(Self.cause))
        case .refused: apply(kind.isPeer ? .removed : .refused(Self.cause))
        }
    }

    static func store(_ condition: StoreState.Condition, _ fault: StoreState.Fault?) -> StoreState {
        var store = StoreState()
        (store.condition, store.fault) = (condition, fault)
        return store
    }

    mutating func apply(_ events: DestinationEvent..., after seconds: Int = 0) {
        now += .seconds(seconds)
        let time = DestinationTime(uptime: now, timestamp: Timestamp(seconds: now.components.seconds))
        for event in events { table.apply(event, to: node, at: time) }
    }

    func announcement(free: Int64 = 1 << 40, version: String = "1", uptime: Int = 0, notice: LeaveNotice? = nil)
        -> Announcement
    {
        Announcement(
            node: node, time: Timestamp(milliseconds: 0), agreementKey: AgreementKey(Bytes32()), version: version,
            label: "attic", capacityBytes: 1 << 40, freeBytes: free, uptime: .seconds(uptime), notice: notice)
    }

    /// The record with what a catalog has saved.
    func recalling(_ silence: Silence = Silence(), profile: NodeProfile? = nil) -> DestinationRecord {
        var summary = CatalogSummary()
        let known = announcement().known(at: Timestamp(milliseconds: 0))
        summary.byNode = [
            NodeSummary(
                node: known, replicas: ReplicaCounts(), sealedBytes: 0, oldestProof: nil, silence: silence,
                profile: profile)
        ]
        return table.recalling(summary)[node]
    }
}

extension DestinationRecord {
    fileprivate func counts(isOverdue: Bool = false) -> Set<ReplicaPurpose> {
        Set(ReplicaPurpose.allCases.filter { replicasCount(for: $0, isOverdue: isOverdue) })
    }
}

struct DestinationTableTests {
    private static let all = Set(ReplicaPurpose.allCases)
    private static let stores = [DestinationKind.disk, .bucket, .remote]

    // MARK: States

    @Test(arguments: DestinationKind.allCases, DestinationState.allCases)
    func everyStateBeginsAndEndsByItself(kind: DestinationKind, state: DestinationState) {
        var subject = Subject(kind, in: state)
        #expect(subject.record.kind == kind && subject.record.state == state)
        if kind.isPeer {
            // What a liveness check applies.
            let announced = DestinationEvent.announced(
                subject.announcement(), as: kind, askedAt: subject.now + .seconds(599))
            subject.apply(.reportedStore(StoreState()), announced, .passedCheck(isChallenge: false), after: 600)
        } else {
            subject.apply(.opening, .attached, after: 600)
        }
        #expect(subject.record.state == .ready && subject.record.cause == nil && subject.record.counts() == Self.all)
    }

    @Test(arguments: stores, DestinationState.allCases.filter { $0 != .ready && $0 != .away })
    func aFaultKeepsItsCauseAndItsBeginning(kind: DestinationKind, state: DestinationState) {
        var subject = Subject(kind, in: state)
        subject.apply(.answered, after: 5)
        #expect(subject.record.state == state && subject.record.cause == Subject.cause)
        #expect(subject.record.since == Timestamp(seconds: 1000))
    }

    @Test(arguments: DestinationKind.allCases, [FabricError.Kind.unreachable, .unable, .full, .tooLarge, .failed])
    func anOutageBlamesNobody(kind: DestinationKind, error: FabricError.Kind) {
        var subject = Subject(kind)
        let before = subject.table
        subject.apply(.unanswered(FabricError(error, "away"), counts: true))
        #expect(subject.table == before)
    }

    @Test(arguments: DestinationKind.allCases)
    func aShortTimeoutIsNoEvidence(kind: DestinationKind) {
        var subject = Subject(kind)
        for _ in 0..<100 {
            subject.apply(
                .unanswered(Subject.timeout, counts: false), .download(.timedOut(after: .seconds(8))), after: 600)
        }
        #expect(subject.record.state == .busy && subject.record.missedAt == nil && subject.record.counts() == Self.all)
        subject.apply(.answered)
        #expect(subject.record.state == .ready)
    }

    @Test(arguments: DestinationKind.allCases)
    func busyWaitsWithAGrowingPauseUntilItsDeadline(kind: DestinationKind) {
        var subject = Subject(kind, in: .busy)
        var pauses: [Duration] = []
        while let pause = subject.record.busyPause(at: subject.now) {
            #expect(subject.record.state == .busy)
            pauses.append(pause)
            subject.now += pause
            subject.apply(.answered, .busy(nil))
        }
        #expect(pauses.reduce(.zero, +) == kind.busyDeadline)
        #expect(
            pauses.first == .seconds(1) && pauses.contains { $0 > .seconds(7) }
                && pauses.allSatisfy { $0 <= .seconds(8) }
                && pauses.dropLast() == pauses.dropLast().sorted())
        #expect(subject.record.state == .unresponsive && subject.record.cause == Subject.cause)
        subject.apply(.recovered)
        #expect(subject.record.state == .ready && subject.record.busyPause(at: subject.now) == .seconds(1))
    }

    @Test func oneUnreadableChunkCostsTheWaitOnceAndCondemnsNoDisk() {
        var subject = Subject(.disk, in: .busy)
        for _ in 0..<10 { subject.apply(.delivered, .busy(nil), after: 10) }
        #expect(subject.record.state == .busy && subject.record.busyPause(at: subject.now) == nil)
        subject.apply(.passedCheck(isChallenge: false), after: 30)
        #expect(subject.record.state == .ready && subject.record.busyPause(at: subject.now) != nil)
    }

    @Test func aHungStoreIsNotClearedByAnAnswerFromItsIndex() {
        var subject = Subject(.disk, in: .unresponsive)
        subject.apply(.answered, .opening, .unanswered(Subject.timeout, counts: false), after: 600)
        #expect(subject.record.state == .unresponsive && subject.record.cause == Subject.cause)
        subject.apply(.passedCheck(isChallenge: false))
        #expect(subject.record.state == .ready)
    }

    @Test(arguments: [DestinationEvent.unplugged, .ejected])
    func aLateOutcomeDoesNotBringADiskBack(departure: DestinationEvent) {
        var subject = Subject(.disk, in: .full)
        subject.apply(departure, .answered, .delivered, .unanswered(Subject.timeout, counts: true))
        #expect(subject.record.state == .away && subject.record.writability.value == .writable)
    }

    @Test func unpluggingDoesNotHideAnEmptiedDisk() {
        var subject = Subject(.disk, in: .emptied)
        subject.apply(.unplugged)
        #expect(subject.record.state == .emptied)
        subject.apply(.closed)
        #expect(subject.record.state == .ready && subject.record.reachability.value == .unchecked)
    }

    @Test(arguments: stores)
    func aFailedWriteIsTriedAgainAndAReadOnlyStoreIsNot(kind: DestinationKind) {
        var subject = Subject(kind)
        for failure in [DestinationEvent.writeFailed(Subject.cause), .full(nil)] {
            subject.apply(failure, .announced(subject.announcement(), as: .member, askedAt: subject.now + .seconds(1)))
            #expect(subject.record.state != .ready && subject.record.mayWrite && subject.record.kind == kind)
            subject.apply(.writeSucceeded)
            #expect(subject.record.state == .ready)
        }
        subject.apply(.readOnly(Subject.cause))
        #expect(subject.record.mayRead && !subject.record.mayWrite)
        #expect(!Subject(kind, role: nil).record.mayWrite)
    }

    @Test func aRemovedMemberMayBecomeAnOwnStore() {
        var subject = Subject(.member, in: .refused)
        subject.apply(.configured(.bucket, role: .extra), .attached, .configured(.bucket, role: .counted))
        #expect(subject.record.mayWrite && subject.record.counts() == Self.all)
    }

    // MARK: Do its replicas count?

    @Test(arguments: DestinationKind.allCases, DestinationState.allCases)
    func theThreeQuestions(kind: DestinationKind, state: DestinationState) {
        let expected: Set<ReplicaPurpose> =
            switch state {
            case .ready, .busy, .full, .readOnly: Self.all
            // Until a check has confirmed a peer's silence.
            case .away: kind.isPeer ? Self.all : [.repair, .restore]
            case .unresponsive: kind.isPeer ? Self.all : [.repair]
            case .emptied: kind.isPeer ? [.repair, .deduplication] : []
            case .refused: kind.isPeer ? [] : [.repair]
            }
        let record = Subject(kind, in: state).record
        #expect(record.counts() == expected)
        #expect(record.counts(isOverdue: true) == (state == .away && !kind.isPeer ? [.repair] : expected))
    }

    @Test func aStoreCountsForRepairOnlyByItsRoleAndForDeduplicationOnlyOnceItIsOpen() {
        var subject = Subject(.disk, role: .extra)
        #expect(subject.record.counts() == [.restore, .deduplication])
        for event in [DestinationEvent.closed, .opening] {
            subject.apply(event)
            #expect(subject.record.counts() == [.restore])
        }
    }

    @Test func whatTheCatalogSavedIsKnownAfterARestart() {
        var subject = Subject(.member)
        subject.table = DestinationTable()
        var unusable = NodeProfile.own
        unusable.store = Subject.store(.unusable, .hung)
        let records = [
            subject.recalling(Silence(missedAt: Timestamp(seconds: 5))), subject.recalling(profile: unusable),
            subject.recalling(profile: NodeProfile(version: "9", protocols: 900...901, features: [])),
        ]
        #expect(records.map(\.state) == [.away, .unresponsive, .refused])
        #expect(records.allSatisfy { $0.counts() == [.repair, .deduplication] })
        #expect(records[1].cause?.message == StoreState.Fault.hung.text)
        #expect(subject.recalling(profile: .own).counts() == Self.all)
    }

    // MARK: Peers

    @Test(arguments: [(askedAt: 999, isFull: true), (askedAt: 1001, isFull: false)], [true, false])
    func onlyANewerAnswerOverridesARefusal(row: (askedAt: Int, isFull: Bool), wasKnown: Bool) {
        var subject = Subject(.member)
        if !wasKnown { subject.table = DestinationTable() }
        subject.apply(.full(nil))
        subject.apply(.announced(subject.announcement(), as: .member, askedAt: .seconds(row.askedAt)), after: 2)
        #expect((subject.record.state == .full) == row.isFull && (subject.record.freeBytes == 0) == row.isFull)
    }

    @Test(arguments: [(askedAt: 1000, isRemoved: true), (askedAt: 1001, isRemoved: false)])
    func onlyANewerAnswerUndoesARemoval(row: (askedAt: Int, isRemoved: Bool)) {
        var subject = Subject(.member, in: .refused)
        subject.apply(
            .answered, .announced(subject.announcement(), as: .member, askedAt: .seconds(row.askedAt)), after: 2)
        #expect(subject.record.isRemoved == row.isRemoved)
    }

    @Test func spaceIsKnownOfThoseThatAnsweredLastAndStay() {
        var subject = Subject(.member)
        #expect(subject.record.freeBytes == 1 << 40 && subject.record.label == "attic")
        subject.table.forgetSpace(besides: [])
        #expect(subject.record.freeBytes == nil)
        let leaving = subject.announcement(free: 0, notice: LeaveNotice(by: Timestamp(seconds: 9)))
        subject.apply(.announced(leaving, as: .member, askedAt: subject.now))
        #expect(subject.record.freeBytes == nil && subject.record.state == .ready)
    }

    @Test func onlyAPassedCheckEndsAMissedOne() {
        var subject = Subject(.member)
        subject.apply(.missedCheck, .vanished, .excused(until: .seconds(1100)))
        #expect(subject.record.state == .unresponsive)
        subject.apply(.answered, after: 10)
        #expect(
            subject.record.hasMissedCheck(since: .seconds(999)) && !subject.record.hasMissedCheck(since: .seconds(1000))
        )
        subject.apply(.passedCheck(isChallenge: false))
        #expect(subject.record.missedAt == nil && subject.record.hasVanished)
        subject.apply(.passedCheck(isChallenge: true))
        #expect(!subject.record.hasVanished)
        #expect(subject.record.isExcused(at: .seconds(1099)) && !subject.record.isExcused(at: .seconds(1100)))
    }

    @Test func aHolderIsGreetedAfterEachStartAndUntilItAnswers() {
        var subject = Subject(.member)
        func isDue(after seconds: Int, version: String = "1", uptime: Int = 10_000) -> Bool {
            subject.record.needsGreeting(
                after: subject.announcement(version: version, uptime: uptime), at: subject.now + .seconds(seconds))
        }
        #expect(isDue(after: 0))
        for _ in 0..<2 { subject.apply(.greeted(version: "1", isAnswered: false, askedAt: subject.now)) }
        #expect(!isDue(after: 20) && isDue(after: 21))
        subject.apply(.greeted(version: "1", isAnswered: true, askedAt: subject.now))
        #expect(!isDue(after: 600) && isDue(after: 600, uptime: 500) && isDue(after: 1, version: "2"))
        let restarted = [subject.table.takeRestarted(), subject.table.takeRestarted()]
        #expect(restarted == [[subject.node], []])
        subject.apply(.incompatible, .passedCheck(isChallenge: true))
        #expect(isDue(after: 1) && subject.record.state == .refused)
        subject.apply(.announced(subject.announcement(), as: .member, askedAt: subject.now))
        #expect(subject.record.state == .ready)
    }

    @Test func routineChecksAddUpUntilTheyAreSaved() {
        var subject = Subject(.member)
        var check = NodeRecord()
        check.answered = 1
        for second in [Int64(1), 2] {
            subject.table.note(sightings: [subject.announcement().known(at: Timestamp(seconds: second))])
            subject.table.note(reliability: [subject.node: check])
        }
        let (first, second) = (subject.table.takeUnsaved(), subject.table.takeUnsaved())
        #expect(
            first.sightings.map(\.lastSeen) == [Timestamp(seconds: 2)] && first.reliability[subject.node]?.answered == 2
        )
        #expect(second.sightings.isEmpty && second.reliability.isEmpty)
    }
}
