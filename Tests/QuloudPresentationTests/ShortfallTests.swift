import QuloudCore
import Testing

@testable import QuloudPresentation
@testable import QuloudServices

/// What makes a command end with another status than 0.
@Suite struct ShortfallTests {
    @Test func aWholeBackupIsDone() {
        #expect(Samples.backup.shortfall == nil)
        // Of another snapshot: the verdict of status, not of this backup.
        #expect(with(Samples.backup) { $0.chunksBelowQuorum = 1 }.shortfall == nil)
    }

    @Test func aBackupBelowItsQuorumIsPartlyDone() {
        let below = with(Samples.backup) {
            $0.isProtected = false
            $0.fewestReplicas = 2
            $0.chunksBelowQuorum = 1412
        }
        #expect(below.shortfall?.kind == .partly)
        #expect(
            below.shortfall?.messages == [
                "2 of 3 replicas stored; no other holder could store more (1,412 chunks affected)"
            ])
        #expect(below.shortfall?.hint?.hasSuffix("run `quloud config set replicas 2`") == true)
        let old = with(below) {
            $0.fewestReplicas = 3
            $0.chunksBelowQuorum = 1
        }
        #expect(old.shortfall?.messages == ["1 chunk from earlier backups has fewer than 3 replicas"])
        let headless = with(old) {
            $0.chunksBelowQuorum = 0
            $0.headCopies = 0
        }
        #expect(
            headless.shortfall?.messages == [
                "the catalog head, which a recovery needs to find this snapshot, is on 0 of 3 holders"
            ])
        let thin = with(headless) { $0.headCopies = 2 }
        #expect(
            thin.shortfall?.messages == [
                "the catalog head, which a recovery needs to find this snapshot, is on 2 of 3 holders"
            ])
    }

    @Test(arguments: [("garden", "garden"), ("Ben NAS", "'Ben NAS'"), ("Ben's", #"'Ben'\''s'"#), ("node 8b1f", "8b1f")])
    func aNameInAHintIsOneShellWord(name: String, argument: String) {
        #expect(offlineHint(name, of: 1).hasSuffix("`quloud friends lost \(argument)`"))
    }

    @Test func unreadableFilesMakeABackupPartlyDone() {
        let report = with(Samples.backup) { $0.problems = 2 }
        #expect(
            report.shortfall
                == Failure(
                    .partly, "2 files or folders could not be read",
                    hint: "see the warnings for the paths; everything else was backed up"))
        let both = with(report) { $0.isProtected = false }
        #expect(both.shortfall?.messages.count == 2)
    }

    @Test func aRestoreWithProblemsIsPartlyDone() {
        #expect(Samples.restore.shortfall == nil)
        #expect(with(Samples.restore) { $0.problems = 1 }.shortfall?.kind == .partly)
        #expect(with(Samples.restore) { $0.incomplete = 1 }.shortfall?.kind == .partly)
    }

    @Test func onlyLossFailsAnAudit() {
        #expect(Samples.audit.loss == nil)
        #expect(with(Samples.audit) { $0.silent = [Samples.silent] }.loss?.kind == .partly)
        #expect(with(Samples.audit) { $0.silent = [with(Samples.silent) { $0.givenUp = 1 }] }.loss != nil)
        let loss = with(Samples.audit) { $0.lost = [Samples.replica("gone")] }.loss
        #expect(loss == Failure(.loss, "1 replica is lost", hint: "run `quloud repair` to replace it"))
    }

    @Test func whatCannotBeHealedIsPartlyDone() {
        #expect(Samples.heal.shortfall == nil)
        let below = with(Samples.heal) { $0.stillBelow = 2 }.shortfall
        #expect(below?.kind == .partly)
        #expect(below?.messages == ["2 chunks still have too few replicas: no other holder could store more"])
        let gone = with(Samples.heal) {
            $0.unrecoverable = [Samples.id]
            $0.lostPaths = ["/a", "/b"]
        }.shortfall
        #expect(gone?.messages == ["cannot repair 1 chunk: no replica was found (2 paths affected)"])
        #expect(gone?.hint?.contains("run `quloud backup` to store them again") == true)
    }

    @Test func aRepairAsksForTheDiskThatARecoveryHasNotSearched() {
        let disk = StoreStatus(
            name: "usb", node: Samples.other, place: "/mnt/usb", state: .unplugged, isReadOnly: false,
            countsTowardsQuorum: false, isOffSite: false, isFull: false, chunks: 0, sealedBytes: 0, lackingChunks: 2,
            unprovedChunks: 0, isCurrent: false, dueAt: Samples.now, mayUnplug: true, needsOldPhrase: false,
            sharesDisk: false, survivesBreakIn: false)
        let below = with(Samples.heal) { ($0.stillBelow, $0.stores) = (2, [disk]) }.shortfall
        #expect(below?.messages == ["2 chunks still have too few replicas: the recovery has not searched store usb"])
        #expect(below?.hint?.hasPrefix("plug it in") == true)
    }
}
