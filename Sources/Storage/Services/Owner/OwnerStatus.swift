import QuloudCore
import QuloudOwner

package struct OwnerStatus: Codable, Sendable, Equatable {
    package struct Holder: Codable, Sendable, Equatable, NamedNode {
        package var node: String
        package var label: String
        package var lastSeen: Int64
        /// How long the holder has been unresponsive; nil if it answered the last request.
        package var silentSeconds: Double?
        /// The deadline for moving data off the holder; nil if it has not announced one.
        package var leavesAt: Int64?
        /// How much data must be moved by then, if not all of it.
        package var asksBackBytes: Int64?
        /// How far the holder's clock is ahead of this machine's (negative if behind), if it is wrong.
        package var clockLeadSeconds: Double?
        package var valid: Int
        package var unproved: Int
        package var suspect: Int
        package var lost: Int
        package var sealedBytes: Int64
        package var oldestProof: Int64?
        /// The holder's member name, if it has one.
        package var name: String?
        /// The holder's reliability over the last 30 days.
        package var record: ReliabilityReport?
        /// The progress of a full audit, if one is running or was interrupted.
        package var proving: Proving?
        package var runs: NodeVersion?
        /// What is wrong with the holder's store, by its own report; nil if it works.
        package var store: StoreFault?
        /// The holder reports that objects in its bucket are archived; nil otherwise.
        package var isArchived: Bool?
        /// It is a disk from `quloud export`, and no member; nil otherwise.
        package var isExportDisk: Bool?
        /// Its state as a destination; nil if this process knows nothing of it yet.
        package var destination: DestinationStatus?
    }
    package enum StoreFault: String, Codable, Sendable, CaseIterable {
        case unusable
        case readOnly = "read_only"
    }
    package struct Proving: Codable, Sendable, Equatable {
        /// The fraction that is done, from 0 to 1.
        package var share: Double
        package var secondsLeft: Double?
    }
    /// What the running node has proved without being asked.
    package struct Coverage: Codable, Sendable, Equatable {
        /// Every copy is audited once within this time.
        package var withinSeconds: Double
        /// Additional copies that are audited each day, chosen at random.
        package var sampledPerDay: Int
        /// The probability that one day's sample detects a holder that lost 1 % of its copies.
        package var detection: Double
    }
    package struct Audit: Codable, Sendable, Equatable {
        package var finishedAt: Int64
        package var challenged: Int
        package var valid: Int
        package var suspect: Int
        package var lost: Int
    }
    package var quorum: Int
    /// The lowest `quorum` that `owner.pieces` allows, whatever `owner.replicas` is; nil without erasure coding.
    package var quorumForPieces: Int?
    /// Chunks that are erasure-coded, regardless of the current setting.
    package var chunksInPieces = 0
    /// How many holders may fail, for the least redundant of the newest backups; nil if there is no backup.
    package var spare: Int?
    /// What could be restored, now and after a disaster.
    package var recoverability: Recoverability?
    /// Why this catalog is out of date, as of the last check; nil if it is current.
    package var historyProblem: String?
    /// How this machine's clock is wrong, as of the last check; nil if it is right or has not been checked.
    package var clockProblem: String?
    /// The broker problem that work is waiting on; nil if nothing is waiting.
    package var brokerProblem: String?
    package var snapshots: Int
    /// What unfinished backups have saved; nil if there are none. They do not count among `snapshots`.
    package var partialSnapshots: [SnapshotReport]?
    /// True while the catalog is checked after an unclean shutdown; otherwise absent.
    package var isCheckingCatalog: Bool?
    /// Snapshots whose file lists have not been recovered yet.
    package var unlearntSnapshots: Int
    /// Copies whose leases have expired according to the catalog, so holders may delete them. Counted up to 1,000.
    package var endedLeases: Int
    package var lastSnapshotAt: Int64?
    /// The typical interval between recent snapshots; nil if there are too few.
    package var usualGapSeconds: Double?
    package var chunks: Int
    package var sealedBytes: Int64
    package var valid: Int
    /// Copies that have a receipt, but have not been verified yet.
    package var unproved: Int
    package var suspect: Int
    package var lost: Int
    /// How long a holder may be offline before its copies are declared lost.
    package var graceSeconds: Double
    /// Copies still needed to reach the replication factor.
    package var pending: Int
    package var chunksBelowQuorum: Int
    package var chunksWithoutReplica: Int
    /// Chunks that are on no holder and are not reported as lost: never uploaded, or accepted as lost.
    package var chunksUnplaced: Int
    /// Holders that have the newest catalog head, which a recovery starts from.
    package var headCopies: Int
    package var lastAudit: Audit?
    /// The audit schedule; nil if automatic audits are disabled.
    package var coverage: Coverage?
    package var nextAudit: Int64?
    package var holders: [Holder]
    package var sets: [SetReport] = []
    /// What each destination has of each set; nil without sets.
    package var copies: [SetCopies]?
    package var drills: [Drill] = []
    /// Audits and drills that could not finish; nil if there are none.
    package var failedChecks: [FailedCheck]?
    /// The rehearsals of a recovery from each own store, and from the holders; nil before the first backup.
    package var rehearsals: [RehearsalStatus]?
    /// When the current recovery phrase was last checked against its paper copy; nil if it never was.
    package var phraseCheckedAt: Int64?
    /// The results of database drills; nil if there has been none.
    package var databases: Databases?
    /// The maximum age of the last drill; nil if there is no limit.
    package var drillWithinSeconds: Double?
    /// When this machine last recovered its catalog; nil if it never did.
    package var recoveredAt: Int64?
    /// The sources that the recovery has not heard from; nil if there are none. Backups are on hold until then.
    package var awaitedSources: [AwaitedSource]?
    /// Data that the recovery has not found yet, and that does not count as lost; nil if there is none.
    package var unchecked: UncheckedData?
    /// Why background work is paused; nil if it is not.
    package var hold: BackgroundHold?
    package var witnessing: Witnessing = .init()
    /// Holders with little or no space left for this owner, as last reported to the daemon.
    package var fullHolders: [FullHolder] = []
    /// Requests for vault keys, as last reported by the trustees.
    package var keyRequests: [KeyRequestReport] = []
    /// Keys that trustees have disclosed.
    package var keyDisclosures: [KeyDisclosure]?
    /// Workers whose approval was withdrawn; nil if there are none.
    package var revokedWorkers: [RevokedWorker]?
    /// Vaults whose keys are due for rotation; nil if there are none.
    package var oldKeys: [OldKey]?
    /// Rooms that wait for you; nil if there are none.
    package var waitingRooms: [WaitingRoom]?
    /// The repair tokens that this node has given or holds; nil if there are none.
    package var repairTokens: DelegatesReport?
    /// Why events or custody log entries are not safely stored on holders.
    package var logProblem: String?
    /// There is no snapshot, because all were forgotten; nil otherwise.
    package var hasForgotten: Bool?
    /// The daemon has not asked its holders since it started, so what is said of them may be out of date.
    package var isUnchecked: Bool?
    /// The work in progress, oldest first.
    package var work: [WorkReport] = []

    /// Own disks and buckets; nil if there are none. The figures on copies and holders above leave them out.
    package var stores: [StoreStatus]?
    /// The node has own stores and no peers, so no quorum is asked of it; nil otherwise.
    package var isAlone: Bool?

    /// What others say of this owner's log.
    package struct Witnessing: Codable, Sendable, Equatable {
        /// Witnesses that cosigned the custody log within the last day.
        package var witnesses = 0
        /// The most entries that a witness has cosigned.
        package var entries = 0
        /// Checkpoints that contradict this machine's custody log.
        package var forks: [Fork] = []
    }
    /// Both as they were signed: proof for anybody who has the owner's key.
    package struct Fork: Codable, Sendable, Equatable {
        /// The witness that has the conflicting checkpoint.
        package var node: String
        package var foundAt: Int64
        package var own: String
        package var other: String
    }
    /// What came of the last drill of each database.
    package struct Databases: Codable, Sendable, Equatable {
        package struct Lost: Codable, Sendable, Equatable {
            package var path: RawText
            package var problem: String
            package var at: Int64
        }
        package var drilled: Int
        package var lastAt: Int64
        /// Databases that failed their last drill.
        package var lost: [Lost]
    }

    /// The last one of a set.
    package struct Drill: Codable, Sendable, Equatable {
        /// The backup set; empty for snapshots without one.
        package var set: String
        package var finishedAt: Int64
        package var files: Int
        package var failed: Int
        package var firstFileSeconds: Double
    }
}

extension OwnerStatus.StoreFault {
    init?(_ condition: StoreState.Condition?) {
        switch condition {
        case .unusable: self = .unusable
        case .readOnly: self = .readOnly
        case .working, nil: return nil
        }
    }
}

extension OwnerStatus.Databases {
    init?(_ drills: [DatabaseDrillNote]) {
        guard let last = drills.map(\.finishedAt).max() else { return nil }
        self.init(
            drilled: drills.count, lastAt: last.milliseconds,
            lost: drills.filter { !$0.problem.isEmpty }.map {
                Lost(path: RawText(bytes: $0.path), problem: $0.problem, at: $0.finishedAt.milliseconds)
            })
    }
}

extension OwnerStatus {
    mutating func add(_ records: [NodeID: NodeRecord]) {
        for index in holders.indices {
            holders[index].record = NodeID(hex: holders[index].node).flatMap { records[$0] }.map(ReliabilityReport.init)
        }
    }

    init(
        summary: CatalogSummary, snapshots: [Snapshot], unlearnt: Int, endedLeases: Int, headCopies: Int,
        audit: AuditNote?, next: Timestamp?,
        quorum: Int, historyProblem: String?, clock: FabricClock, broker: BrokerWatch, grace: Duration,
        leaving: [NodeID: LeaveNotice], sets: [SetReport], drills: [DrillNote],
        drillWithin: Duration, hold: BackgroundHold?
    ) {
        let clocksOff = clock.off
        var clockProblem: String?
        do { try clock.check() } catch { clockProblem = "\(error)" }

        self.init(
            quorum: quorum, historyProblem: historyProblem, clockProblem: clockProblem,
            brokerProblem: broker.problem, snapshots: snapshots.count,
            unlearntSnapshots: unlearnt, endedLeases: endedLeases,
            lastSnapshotAt: snapshots.ofFiles.last?.createdAt.milliseconds,
            usualGapSeconds: AgeRule.usualGap(of: snapshots.ofFiles)?.inSeconds,
            chunks: summary.chunks, sealedBytes: summary.sealedBytes, valid: summary.replicas.valid,
            unproved: summary.replicas.unproved, suspect: summary.replicas.suspect, lost: summary.replicas.lost,
            graceSeconds: grace.inSeconds, pending: summary.pendingReplicas,
            chunksBelowQuorum: summary.chunksBelowQuorum, chunksWithoutReplica: summary.chunksWithoutReplica,
            chunksUnplaced: summary.chunksUnplaced,
            headCopies: headCopies,
            lastAudit: audit.map {
                Audit(
                    finishedAt: $0.finishedAt.milliseconds, challenged: $0.challenged, valid: $0.valid,
                    suspect: $0.suspect, lost: $0.lost)
            }, nextAudit: next?.milliseconds,
            holders: summary.byNode.map {
                Holder(
                    node: $0.node.id.description, label: $0.node.label, lastSeen: $0.node.lastSeen.milliseconds,
                    silentSeconds: $0.silence.missedAt == nil ? nil : $0.silence.lasting.inSeconds,
                    leavesAt: leaving[$0.node.id]?.by.milliseconds,
                    asksBackBytes: leaving[$0.node.id].flatMap { $0.isWhole ? nil : $0.bytes },
                    clockLeadSeconds: clocksOff[$0.node.id]?.inSeconds,
                    valid: $0.replicas.valid, unproved: $0.replicas.unproved, suspect: $0.replicas.suspect,
                    lost: $0.replicas.lost,
                    sealedBytes: $0.sealedBytes, oldestProof: $0.oldestProof?.milliseconds,
                    runs: $0.profile.map(NodeVersion.init), store: StoreFault($0.profile?.store.condition),
                    isArchived: $0.profile?.store.isArchived == true ? true : nil)
            }, sets: sets,
            drills: drills.map {
                Drill(
                    set: $0.set, finishedAt: $0.finishedAt.milliseconds, files: $0.files, failed: $0.failed,
                    firstFileSeconds: Double($0.firstFile) / 1000)
            }, drillWithinSeconds: drillWithin > .zero ? drillWithin.inSeconds : nil, hold: hold)
    }
}

extension OwnerStatus {
    /// What a process that has just started does not know by itself. The last snapshot may be protected by now, whatever it was when it was made.
    mutating func learn(ofSet index: Int, from journal: EventJournal) {
        let name = sets[index].name
        let failure = journal.newest(.backupFailed) { $0[.set]?.text == name }
        let success = journal.newest(.backupFinished) { $0[.set]?.text == name }
        if let failure, failure.number > success?.number ?? 0 {
            sets[index].problem = sets[index].problem ?? failure[.error]?.text
        }
        if let item = recoverability?.item(ofSet: name), item.isProtected {
            sets[index].lastProtectedAt = item.shrunk.isEmpty ? sets[index].lastAt : item.wholeAt
            return
        }
        let known = journal.newest(.backupFinished) { $0[.protected]?.isTrue == true && $0[.set]?.text == name }
        sets[index].lastProtectedAt = known?.time
    }
}
