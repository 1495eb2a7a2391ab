import QuloudCore
import Testing

@testable import QuloudPresentation
@testable import QuloudServices

@Suite struct FindingsTests {
    private let time = TimeText(now: Samples.now, isUTC: true)
    private let day: Int64 = 86_400_000

    private func report(
        isRunning: Bool = true, _ machine: MachineStatus = MachineStatus(),
        _ edit: (inout OwnerStatus) -> Void = { _ in }
    ) -> StatusReport {
        StatusReport(
            node: Samples.id, dataDirectory: "/d", isRunning: isRunning, owner: with(Samples.owner, edit), holder: nil,
            machine: machine
        ).examined(time)
    }

    private func worst(_ edit: @escaping (inout OwnerStatus) -> Void) -> (Finding.Severity, String) {
        let report = report(MachineStatus(), edit)
        return (report.findings.worst, report.verdict)
    }

    @Test func aHealthyNodeHasNothingToSay() {
        #expect(report().findings.isEmpty)
        #expect(report().verdict == "all 1,234 chunks are on 3 holders")
        #expect(
            report {
                $0.quorum = 1; $0.chunks = 1
            }.verdict == "the only chunk is on 1 holder")
        #expect(report { $0.chunks = 0 }.verdict == "nothing has been backed up yet")
        #expect(
            report { $0.chunksUnplaced = 17 }.verdict.hasPrefix(
                "all 1,217 chunks are on 3 holders, not counting 17 accepted as lost"))
    }

    @Test func fewerReplicasAreSuggestedOnlyWhereThatHelps() {
        var owner = with(Samples.owner) { ($0.quorum, $0.holders) = (2, [$0.holders[0]]) }
        #expect(owner.shortageHint.contains("owner.replicas 1"))
        owner.quorumForPieces = 2
        #expect(!owner.shortageHint.contains("owner.replicas"))
    }

    @Test func aForkThatAWitnessShowedNeedsAttention() {
        let fork = OwnerStatus.Fork(node: Samples.id, foundAt: 0, own: "one", other: "another")
        let (severity, verdict) = worst { $0.witnessing.forks = [fork] }
        #expect(severity == .attention && verdict.contains("another machine is using this recovery phrase"))
    }

    @Test func aBackupThatMissedSomethingNeedsAttention() {
        let set = SetReport(name: "state", snapshots: 1, isRunning: false, missed: 1)
        #expect(
            worst { $0.sets = [set] } == (
                .attention, "the last backup of state could not fully save 1 file, folder or database"
            ))
        let hints = report { $0.sets = [set] }.findings.map(\.hint)
        #expect(hints.contains { $0.contains("`quloud sets edit state --remove-path PATH`") })
    }

    /// It may take days, and is no reason to wake anybody.
    @Test func aFirstBackupIsNoAlarm() {
        let work = WorkReport(number: 1, kind: .backup, set: "documents", startedAt: 0)
        for chunks in [0, 6] {
            let report = report {
                ($0.snapshots, $0.chunks, $0.work) = (0, chunks, [work])
            }
            #expect(report.findings.map(\.severity) == [.note])
            #expect(report.verdict == "nothing can be restored yet: the first backup is still running")
            #expect(report.headline(time) == "The first backup is running.")
        }
    }

    @Test func aSetThatNeverWorkedHasNoGoodBackup() {
        let set = SetReport(
            name: "mail", schedule: "daily 02:30", snapshots: 0, isRunning: false, problem: "it is gone")
        let hint = report { $0.sets = [set] }.findings.first?.hint
        #expect(hint == "run `quloud backup mail` to retry now; no backup has succeeded yet")
    }

    @Test func aBrokerThatIsAwayIsOneThing() {
        var machine = MachineStatus()
        machine.isBrokerAway = true
        let report = report(machine) { $0.brokerProblem = "the broker is away, waiting" }
        #expect(report.findings.map(\.name) == [.brokerAway])
    }

    @Test func theWorstLeads() {
        let all = report(isRunning: false) {
            $0.unproved = 12
            $0.chunksBelowQuorum = 37
            $0.chunksWithoutReplica = 1
        }
        #expect(all.findings.map(\.severity) == [.loss, .attention, .attention, .note])
        #expect(all.verdict == "some data has no replica left (1 chunk)")
        #expect(all.findings.shortfall?.kind == .loss)
        // What is only worth knowing is told below.
        let calm = report { $0.unproved = 12 }
        #expect(calm.verdict == "all 1,234 chunks are on 3 holders")
        #expect(calm.text(time).contains("12 replicas on 3f9c0a1b2c3d are stored but not audited yet"))
        #expect(calm.findings.shortfall == nil)
    }

    /// Each by itself, so that none hides behind another.
    @Test func everyFactThatMattersIsAFinding() {
        let attention: [(String, (inout OwnerStatus) -> Void)] = [
            ("old catalog", { $0.historyProblem = "an old catalog" }),
            ("is off", { $0.clockProblem = "the clock is off" }),
            ("away", { $0.brokerProblem = "the broker is away" }),
            ("cannot be audited or repaired", { $0.unlearntSnapshots = 1 }),
            ("fewer replicas than required", { $0.chunksBelowQuorum = 1 }),
            ("lease has expired", { $0.endedLeases = 1 }),
            ("no holder stores it", { $0.headCopies = 0 }),
            ("its proofs do not count", { $0.holders[0].clockLeadSeconds = 600 }),
            ("nas is offline (last seen 2 minutes ago)", { $0.holders[0].silentSeconds = 172_800 }),
            ("too many holders are offline", { ($0.spare, $0.holders[0].silentSeconds) = (0, 60) }),
            ("nothing can be restored", { $0.snapshots = 0 }),
            ("every 1 d", { $0.lastSnapshotAt = Samples.now - 4 * day }),
        ]
        for (text, edit) in attention {
            let (severity, verdict) = worst(edit)
            #expect(severity == .attention && verdict.contains(text), "\(verdict)")
        }
        let notes: [(inout OwnerStatus) -> Void] = [
            { $0.suspect = 1 }, { $0.unproved = 1 }, { $0.headCopies = 2 }, { $0.holders[0].silentSeconds = 3600 },
        ]
        for edit in notes { #expect(worst(edit).0 == .note) }
        #expect(report(isRunning: false).findings.first?.subject == "node")
    }

    @Test func aBackupIsLateByItsOwnersHabit() {
        func isLate(_ days: Int64, usually gap: Double?) -> Bool {
            !report {
                $0.lastSnapshotAt = Samples.now - days * day
                $0.usualGapSeconds = gap
            }.findings.isEmpty
        }
        #expect(!isLate(31, usually: nil) && isLate(36, usually: nil))
        #expect(!isLate(2, usually: 3600) && isLate(3, usually: 3600))
        #expect(!isLate(20, usually: 7 * 86_400) && isLate(22, usually: 7 * 86_400))
    }

    @Test func theMachineIsLookedAt() {
        func findings(_ edit: (inout MachineStatus) -> Void) -> [Finding] { with(MachineStatus(), edit).findings(time) }
        func certificate(_ days: Int64) -> [Finding] {
            findings { $0.certificates = [.init(file: "/c", endsAt: Samples.now + days * day)] }
        }
        #expect(certificate(31).isEmpty)
        #expect(certificate(20).worst == .note && certificate(5).worst == .attention)
        #expect(certificate(-3).first?.text == "the certificate in /c expired 3 days ago: nodes refuse to connect")
        #expect(findings { ($0.freeBytes, $0.totalBytes) = (1 << 31, 1 << 40) }.isEmpty)
        #expect(findings { ($0.freeBytes, $0.totalBytes) = (1 << 29, 1 << 40) }.worst == .attention)
        #expect(findings { $0.isBrokerAway = true }.worst == .attention)
        #expect(findings { $0.isBrokerAway = false }.isEmpty)
        #expect(findings { $0.foldersOutsideVolumes = ["/var/lib/quloud"] }.map(\.name) == [.volumeMissing])
        #expect(findings { $0.brokerHoles = "nats-server 2.9.10 has known holes: CVE" }.worst == .note)
    }
}
