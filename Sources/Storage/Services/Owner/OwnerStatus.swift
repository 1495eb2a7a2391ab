import QuloudCore
import QuloudOwner

package struct OwnerStatus: Codable, Sendable, Equatable {
    package struct Holder: Codable, Sendable, Equatable {
        package var node: String
        package var label: String
        package var lastSeen: Int64
        /// For how long it let questions go by; nil when it answered the last one.
        package var silentSeconds: Double?
        /// It is leaving, and would like to be empty by then; nil when it stays, as far as is known.
        package var leavesAt: Int64?
        /// How much it wants moved away by then, if not everything.
        package var asksBackBytes: Int64?
        /// By how much its clock is ahead of this machine's, if it is off; negative when it is behind.
        package var clockLeadSeconds: Double?
        package var valid: Int
        package var unproved: Int
        package var suspect: Int
        package var lost: Int
        package var sealedBytes: Int64
        package var oldestProof: Int64?
        /// What people call it, if it is a friend.
        package var name: String?
        /// How it did in the last 30 days.
        package var record: Record?
        /// How far it is with proving all that it keeps, if it is at it.
        package var proving: Proving?
        package var runs: NodeVersion?
    }
    package struct Proving: Codable, Sendable, Equatable {
        /// 0 to 1.
        package var share: Double
        package var secondsLeft: Double?
        package init(share: Double, secondsLeft: Double?) { (self.share, self.secondsLeft) = (share, secondsLeft) }
    }
    /// What the running node has proved without being asked.
    package struct Coverage: Codable, Sendable, Equatable {
        /// Every copy is proved once in this time.
        package var withinSeconds: Double
        /// Besides, so many drawn at random each day.
        package var sampledPerDay: Int
        /// The chance that one of a day hits a holder that lost 1 % of what it keeps.
        package var detection: Double
    }
    package struct Record: Codable, Sendable, Equatable {
        package var proofs: Int
        package var failures: Int
        /// The share of the time, 0 to 1.
        package var presence: Double?
        /// To answer a challenge, on average.
        package var answerSeconds: Double?
        /// Why others come first when new chunks are placed; nil when they do not.
        package var avoidedFor: Reason?

        package enum Reason: String, Codable, Sendable { case losses, absence }
    }
    package struct Audit: Codable, Sendable, Equatable {
        package var finishedAt: Int64
        package var challenged: Int
        package var valid: Int
        package var suspect: Int
        package var lost: Int
    }
    package var quorum: Int
    /// Chunks that lie in pieces, whatever new ones do.
    package var chunksInPieces = 0
    /// So many holders may be away, by the copies that the weakest of the newest backups has; nil without a backup.
    package var spare: Int?
    /// What could be restored, now and after a disaster.
    package var recoverability: Recoverability?
    /// That this catalog is not the newest, as last seen, in words; nil when nothing is wrong with it.
    package var historyProblem: String?
    /// That this machine's clock is off, as last seen, in words; nil when it is not, or nobody was asked yet.
    package var clockProblem: String?
    /// That the broker is away or cannot work, and somebody waits for it, in words; nil when nobody does.
    package var brokerProblem: String?
    package var snapshots: Int
    /// Those of them whose chunks are not all known since a recovery.
    package var unlearntSnapshots: Int
    /// Replicas whose leases ended by this owner's books: their holders may delete them. Counted up to a thousand.
    package var endedLeases: Int
    package var lastSnapshotAt: Int64?
    /// How long the last ones were apart, mostly; nil while there are too few to tell.
    package var usualGapSeconds: Double?
    package var chunks: Int
    package var sealedBytes: Int64
    package var valid: Int
    /// Vouched for, and not proved yet.
    package var unproved: Int
    package var suspect: Int
    package var lost: Int
    /// How long a node may be silent before its replicas are given up.
    package var graceSeconds: Double
    /// Replicas still missing to the quorum.
    package var pending: Int
    package var chunksBelowQuorum: Int
    package var chunksWithoutReplica: Int
    /// On no holder, and missed by nobody: never placed, or accepted as lost.
    package var chunksUnplaced: Int
    /// Other nodes that keep the newest catalog head, which the recovery words need.
    package var headCopies: Int
    package var lastAudit: Audit?
    /// nil when the node audits only when it is told to.
    package var coverage: Coverage?
    package var nextAudit: Int64?
    package var holders: [Holder]
    package var sets: [SetReport] = []
    package var drills: [Drill] = []
    /// nil when none was ever restored for a trial.
    package var databases: Databases?
    /// How old the last one may be; nil for any age.
    package var drillWithinSeconds: Double?
    /// Why the node does nothing by itself now; nil when it does.
    package var hold: BackgroundHold?
    package var witnessing: Witnessing = .init()
    /// Holders with little or no space left for this owner, as the running node heard last.
    package var fullHolders: [FullHolder] = []
    /// Who came to trustees for a key, as was heard last.
    package var keyRequests: [KeyRequestReport] = []
    /// Keys that trustees have disclosed.
    package var keyDisclosures: [KeyDisclosure]?
    /// Why events or custody entries are not safe with the holders, in words.
    package var logProblem: String?
    /// What the node works at now, the oldest first.
    package var work: [WorkReport] = []

    /// What others say of this owner's log.
    package struct Witnessing: Codable, Sendable, Equatable {
        /// Those that cosigned it within a day.
        package var witnesses = 0
        /// The most entries that one of them cosigned.
        package var entries = 0
        /// Checkpoints that do not fit together.
        package var forks: [Fork] = []
    }
    /// Both as they were signed: proof for anybody who has the owner's key.
    package struct Fork: Codable, Sendable, Equatable {
        /// The witness that showed the other one.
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
        /// That did not come back.
        package var lost: [Lost]
    }

    /// The last one of a set.
    package struct Drill: Codable, Sendable, Equatable {
        /// Empty for the snapshots without one.
        package var set: String
        package var finishedAt: Int64
        package var files: Int
        package var failed: Int
        package var firstFileSeconds: Double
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

extension OwnerStatus.Record {
    init(_ record: NodeRecord) {
        self.init(
            proofs: record.proofs, failures: record.failures, presence: RecordRule.presence(of: record),
            answerSeconds: record.challenges > 0
                ? Double(record.milliseconds) / 1000 / Double(record.challenges) : nil,
            avoidedFor: RecordRule.complaint(about: record).map {
                switch $0 {
                case .failed: .losses
                case .away: .absence
                }
            })
    }
}

extension OwnerStatus {
    mutating func add(_ records: [NodeID: NodeRecord]) {
        for index in holders.indices {
            holders[index].record = NodeID(hex: holders[index].node).flatMap { records[$0] }.map(Record.init)
        }
    }

    mutating func add(_ progress: [NodeID: StockProgress]) {
        for index in holders.indices {
            holders[index].proving = NodeID(hex: holders[index].node).flatMap { progress[$0] }.map {
                Proving(share: $0.share, secondsLeft: $0.timeLeft?.inSeconds)
            }
        }
    }

    mutating func name(_ names: (NodeID) -> String?) {
        for index in holders.indices { holders[index].name = NodeID(hex: holders[index].node).flatMap(names) }
        for index in fullHolders.indices {
            fullHolders[index].name = NodeID(hex: fullHolders[index].node).flatMap(names)
        }
    }

    /// The median of the last ten gaps, if there are three.
    static func usualGap(of snapshots: [Snapshot]) -> Double? {
        let times = snapshots.suffix(11).map(\.createdAt).sorted()
        let gaps = zip(times, times.dropFirst()).map { $1.since($0) }.sorted()
        return gaps.count < 3 ? nil : gaps[gaps.count / 2].inSeconds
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
            lastSnapshotAt: snapshots.last?.createdAt.milliseconds, usualGapSeconds: Self.usualGap(of: snapshots),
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
                    runs: $0.profile.map(NodeVersion.init))
            }, sets: sets,
            drills: drills.map {
                Drill(
                    set: $0.set, finishedAt: $0.finishedAt.milliseconds, files: $0.files, failed: $0.failed,
                    firstFileSeconds: Double($0.firstFile) / 1000)
            }, drillWithinSeconds: drillWithin > .zero ? drillWithin.inSeconds : nil, hold: hold)
    }
}
