import QuloudCore
import Testing

@testable import QuloudPresentation
@testable import QuloudServices

@Suite struct ReportTextTests {
    @Test func aBackupTellsWhatWasReadAndWhereItLies() {
        #expect(
            Samples.backup.text == """
                snapshot  3f9c0a1b2c3d
                read      1,234 files in 56 folders, 3.00 GiB in 10 s (102 MiB/s); 1,100 unchanged
                chunks    412 new (300 MiB encrypted), 2,100 already stored
                stored    3 of 3 replicas of the new data
                recovery  catalog head on 5 holders

                """)
        let nothingNew = with(Samples.backup) {
            $0.newChunks = 0
            $0.newSealedBytes = 0
            $0.readBytes = 0
            $0.replicasConfirmed = 0
            $0.seconds = .nan
        }
        #expect(
            nothingNew.text.hasSuffix(
                """
                3.00 GiB in 0 ms; 1,100 unchanged
                chunks    0 new (0 B encrypted), 2,100 already stored
                stored    no new data
                recovery  catalog head on 5 holders

                """))
    }

    @Test func aRestoreTellsWhatIsWhere() {
        #expect(
            Samples.restore.text(TimeText(now: Samples.now, isUTC: true))
                == "restored 1 file, 10.0 MiB, from snapshot 3f9c0a1b2c3d of 2023-11-14 22:13 into /srv/r in 2.0 s "
                + "(5.00 MiB/s)")
        let again = with(Samples.restore) {
            $0.files = 3
            $0.unchanged = 2
            $0.newer = 1
        }
        #expect(
            again.text(TimeText(now: Samples.now, isUTC: true))
                == "restored 3 files (2 already present), 10.0 MiB, from snapshot 3f9c0a1b2c3d of 2023-11-14 22:13 "
                + "into /srv/r in 2.0 s (5.00 MiB/s); 1 newer snapshot does not contain the requested paths"
        )
    }

    @Test func anAuditNamesWhatIsLostAndWhoIsSilent() {
        let report = with(Samples.audit) {
            $0.valid = 3598
            ($0.bySums, $0.byChunkProof) = (3570, 30)
            $0.lost = [Samples.replica("the node's proof was wrong", label: "nas\u{1B}")]
            $0.silent = [Samples.silent, with(Samples.silent) { $0.givenUp = 40 }]
            $0.released = 1
            $0.detection = 0.9902
        }
        #expect(
            report.text == """
                audited 3,600 replicas: 3,598 valid, 0 undecided, 41 lost
                verified 12.0 GiB in 30 s; 3,570 replicas checked by aggregate proof, \
                30 compared with local files (10 chunks)
                released 1 excess replica on holders that are back online
                a sample of this size has a 99.0 % chance of catching a holder that has lost 1 % of its replicas
                node 8b1f00112233 (nas) is offline; its replicas will be replaced after 3 d (5 h so far); \
                1,200 replicas not audited
                node 8b1f00112233 (nas) is offline; declared lost, with 40 replicas

                state  chunk         holder        label      reason
                lost   3f9c0a1b2c3d  8b1f00112233  nas\\u{1b}  the node's proof was wrong

                """)
        #expect(with(Samples.audit) { $0.challenged = 0 }.text == "no replicas to audit")
        let slow = with(Samples.audit) { $0.slow = [.init(node: Samples.other, label: "nas", share: 0.0123)] }
        #expect(
            slow.text.hasSuffix(
                "node 8b1f00112233 (nas) needs days for a full audit and has reached 1.2 %; "
                    + "the running node will continue it\n"
            ))
        #expect(slow.loss?.kind == .partly && Samples.audit.loss == nil)
    }

    @Test func anAuditWithoutTheBrokerNamesWhoWasNotChecked() {
        var report = with(Samples.audit) {
            ($0.challenged, $0.wasBrokerUnreachable) = (0, true)
            $0.unasked = [UnaskedNodeReport(node: Samples.other, label: "nas", replicas: 12)]
        }
        let line =
            "node 8b1f00112233 (nas) was not checked: the broker is unreachable and there is no direct link; "
            + "12 replicas not audited\n"
        #expect(report.text.hasSuffix(line))
        #expect(report.loss?.kind == .partly)
        report.lost = [Samples.replica("gone")]
        #expect(report.loss?.kind == .loss)
        #expect(report.loss?.hint?.hasPrefix("the repair has to wait for the broker") == true)
    }

    @Test func healingNamesWhatIsGone() {
        #expect(Samples.heal.text == "repaired 14 of 14 chunks: uploaded 15 replicas in 3.0 s")
        let gone = with(Samples.heal) {
            $0.healed = 13
            $0.unrecoverable = [Samples.id]
            $0.lostPaths = ["/home/a\nb"]
        }
        #expect(
            gone.text == """
                repaired 13 of 14 chunks: uploaded 15 replicas in 3.0 s
                no replica found: chunk 3f9c0a1b2c3d
                no replica found: /home/a\\u{a}b
                """)
        #expect(gone.shortfall?.kind == .partly)
        #expect(with(gone) { $0.isAccepted = true }.shortfall == nil)
        let idle = with(Samples.heal) { ($0.chunks, $0.replicasPlaced) = (0, 0) }
        #expect(idle.text == "nothing to repair: every chunk has the required number of replicas")
        #expect(with(idle) { $0.offlineHolders = ["garden"] }.text.hasPrefix("garden is offline"))
    }

    @Test func snapshotsAreATable() {
        let one = SnapshotReport(
            id: Samples.id, createdAt: Samples.now, label: "before the move", host: "ada", roots: ["/a", "/b"],
            files: 1234, directories: 5, bytes: 3 << 30, problems: 0)
        let two = with(one) {
            $0.label = ""
            $0.problems = 7
        }
        #expect(
            [one, two].text(TimeText(now: Samples.now, isUTC: true)) == """
                snapshot      time              host  files      size  problems  label            folders
                3f9c0a1b2c3d  2023-11-14 22:13  ada   1,234  3.00 GiB         –  before the move  /a, /b
                3f9c0a1b2c3d  2023-11-14 22:13  ada   1,234  3.00 GiB         7                   /a, /b

                """)
    }

    @Test func recoveryTellsWhatCameBack() {
        let report = RecoverReport(
            headSequence: 12, snapshots: 5, chunks: 1234, missingChunks: 0, replicas: 3702, seconds: 4,
            unlearntSnapshots: 0, listLost: false)
        #expect(
            report.text(TimeText(now: 0))
                == "recovered catalog head 12: 5 snapshots, 1,234 chunks, 3,702 replicas in 4.0 s")
        #expect(report.shortfall == nil)
        #expect(with(report) { $0.listLost = true }.shortfall?.kind == .partly)
        #expect(
            with(report) { $0.missingChunks = 1 }.shortfall?.messages == ["1 chunk is not on any holder that answered"])
    }

    @Test func findingsAreAlignedAndCarryTheirHints() {
        let findings = [
            Finding(.good, "keys", "mode 0600"),
            Finding(.note, "disk", "2 % left", hint: "make room"),
            Finding(.attention, "broker", "no JetStream", hint: "enable it"),
        ]
        #expect(
            findings.text == """
                ok         keys    mode 0600
                note       disk    2 % left
                           hint: make room
                attention  broker  no JetStream
                           hint: enable it

                """)
        #expect(findings.shortfall?.kind == .partly)
        #expect((findings + [Finding(.loss, "chunks", "gone")]).shortfall?.kind == .loss)
        #expect([Finding](findings.prefix(2)).shortfall == nil)
    }
}
