import QuloudCore
import QuloudTestKit
import QuloudTestTraits
import Testing

@testable import QuloudOwner

@Suite struct TransferProgressTests {
    private static let total: Int64 = 20_000_000

    private static func activity(isBackup: Bool, done: Int64) -> Activity {
        var (backup, restore) = (BackupProgress(), RestoreProgress())
        (backup.securedBytes, backup.bytes) = (done, min(total, done + 6_000_000))
        (restore.bytes, restore.totalBytes) = (done, total)
        return isBackup ? .backup(backup) : .restore(restore)
    }

    private static func bytes(of activity: Activity?) -> Int64? {
        switch activity {
        case .backup(let backup): backup.securedBytes + backup.sendingBytes
        case .restore(let restore): restore.bytes + restore.arrivingBytes
        case .heal(let heal): heal.transferredBytes
        default: nil
        }
    }

    /// A line of 32 kB/s, which finishes 2 MB at a time.
    /// - Parameter cost: bytes on the line for each byte of content.
    @Test(arguments: [0.2, 1, 3], [true, false])
    func itMovesEverySecondAndEndsAtTheTotal(cost: Double, isBackup: Bool) throws {
        var estimate = TransferProgress()
        var (moved, done, shown): (Double, Int64, Int64) = (0, 0, 0)
        while done < Self.total {
            _ = estimate.take(Self.activity(isBackup: isBackup, done: done))
            let next = estimate.note(LineTraffic(sent: isBackup ? 32_000 : 0, received: isBackup ? 0 : 32_000))
            let now = try #require(Self.bytes(of: next))
            #expect(now > shown && now < Self.total)
            shown = now
            moved += 32_000
            done = Int64(moved / cost) / 2_000_000 * 2_000_000
        }
        let last = estimate.take(Self.activity(isBackup: isBackup, done: done))
        #expect(Self.bytes(of: last) == Self.total)
    }

    /// A fast disk is read before the second report is due, and the slow line then finishes nothing for minutes.
    @Test(.virtualTime) func itMovesAfterAChangeThatTheMeterHeldBack() async throws {
        let (time, last) = (TestTime(), Latest<Activity?>(nil))
        let began = time.uptime
        var limits = LinkLimits.none(time)
        limits.traffic = { LineTraffic(sent: Int((time.uptime - began).inSeconds * 32_000), received: 0) }
        try await TransferProgress.showing(
            BackupProgress(), limits, time, to: { last.set($0) }, report: { $1(.backup($0)) }
        ) { meter in
            meter.update { _ in }
            meter.update { $0.bytes = Self.total }
            try await time.sleep(for: .seconds(5))
        }
        #expect(Self.bytes(of: last.value) ?? 0 > 64_000)
    }

    @Test func aRepairShowsTheBytesOfBothDirections() {
        var estimate = TransferProgress()
        _ = estimate.take(.heal(HealProgress()))
        let moved = estimate.note(LineTraffic(sent: 30_000, received: 2000))
        let next = estimate.take(.heal(HealProgress()))
        #expect(Self.bytes(of: moved) == 32_000 && Self.bytes(of: next) == 32_000)
    }

    @Test func otherTrafficDoesNotMoveIt() {
        let cases: [(Activity, LineTraffic)] = [
            (.backup(BackupProgress()), LineTraffic(sent: 1 << 30, received: 0)),
            (Self.activity(isBackup: true, done: 0), LineTraffic(sent: 200, received: 1 << 30)),
            (Self.activity(isBackup: false, done: 0), LineTraffic(sent: 1 << 30, received: 200)),
            (.heal(HealProgress()), LineTraffic(sent: 200, received: 200)),
        ]
        for (activity, traffic) in cases {
            var estimate = TransferProgress()
            _ = estimate.take(activity)
            let moved = estimate.note(traffic)
            #expect(moved == nil)
        }
    }
}
