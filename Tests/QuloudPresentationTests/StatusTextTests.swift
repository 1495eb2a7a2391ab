import QuloudCore
import Testing

@testable import QuloudPresentation
@testable import QuloudServices

@Suite struct StatusTextTests {
    private let time = TimeText(now: Samples.now, isUTC: true)

    @Test func anOwnerSeesFirstWhetherAllIsSafe() {
        let report = StatusReport(
            node: Samples.other, dataDirectory: "/d", isRunning: true, owner: Samples.owner, holder: Samples.holder,
            machine: MachineStatus()
        ).examined(time)
        #expect(
            report.text(time) == """
                all 1,234 chunks are on 3 holders

                snapshots   12, latest 3 h ago
                chunks      1,234 (4.00 GiB encrypted)
                recovery    catalog head on 3 holders
                replicas    3,702 valid, 0 unproved, 0 suspect, 0 lost, 0 pending
                last audit  2 h ago: 460 audited, 458 valid, 1 suspect, 1 lost
                next audit  in 22 h

                holder        label  last seen  valid  unproved  suspect  lost      size  oldest proof
                8b1f00112233  nas    2 min ago  1,234         0        0     0  4.00 GiB  3 d ago
                3f9c0a1b2c3d         now            0         7        2     1       0 B  never

                for members       1,024 chunks, 3.00 GiB, 12 more in the trash
                free space        97.0 GiB of 100 GiB
                damage            none
                dropped messages  3 malformed, 1 expired, 1 replayed

                node  8b1f00112233, running, data in /d

                """)
    }

    @Test func aHolderAloneSeesOnlyWhatItKeeps() {
        let holder = with(Samples.holder) {
            $0.dropped = [:]
            $0.trashedChunks = 0
            $0.damagedChunks = 1
        }
        let report = StatusReport(
            node: Samples.other, dataDirectory: "/d", isRunning: false, owner: nil, holder: holder,
            machine: MachineStatus()
        ).examined(time)
        #expect(
            report.text(time) == """
                the node is not running: audits, repairs and lease renewals are suspended
                hint: start it with `systemctl start quloud` or `quloud node`

                note       store  some data stored here for members is damaged or missing (1 chunk); \
                its owners will replace it
                           hint: if the number grows, check the disk with `smartctl -a`

                for members  1,024 chunks, 3.00 GiB
                free space   97.0 GiB of 100 GiB
                damage       1 chunk damaged

                node  8b1f00112233, not running, data in /d

                """)
    }

    /// An audit of a terabyte takes hours, and says how far it is.
    @Test func auditsTellHowFarTheyAreAndWhatTheyCover() {
        let owner = with(Samples.owner) {
            $0.holders[0].proving = .init(share: 0.3456, secondsLeft: 7800)
            $0.holders[1].proving = .init(share: 0, secondsLeft: nil)
            $0.holders[1].name = "anna"
            $0.coverage = .init(withinSeconds: 30 * 86_400, sampledPerDay: 0, detection: 0)
        }
        let lines = owner.facts(time).text.split(separator: "\n")
        #expect(
            lines[5]
                == "auditing    8b1f00112233 at 34.5 %, about 2 h 10 min left; anna at 0.0 %"
        )
        #expect(lines.last == "coverage    every replica is audited within 30 d")
        let sampled = with(owner) { $0.coverage?.sampledPerDay = 1380 }
        let more = with(sampled) { $0.coverage?.detection = 0.9902 }.facts(time).text
        #expect(
            more.hasSuffix(
                "every replica is audited within 30 d, plus 1,380 at random each day "
                    + "(a 99.0 % chance of catching a holder that has lost 1 %)\n"
            ))
    }

    @Test func auditsThatNeverWereOrAreDueAreSaidToBe() {
        let owner = with(Samples.owner) {
            $0.lastAudit = nil
            $0.nextAudit = Samples.now
            $0.lastSnapshotAt = nil
        }
        let lines = owner.facts(time).text.split(separator: "\n")
        #expect(lines[0] == "snapshots   12")
        #expect(lines[4...] == ["last audit  never", "next audit  due now"])
    }
}
