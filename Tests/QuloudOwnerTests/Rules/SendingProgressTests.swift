import QuloudCore
import Testing

@testable import QuloudOwner

@Suite struct SendingProgressTests {
    /// A line of 32 kB/s, with 6 MB under way and a receipt for each 2 MB.
    /// - Parameter cost: bytes on the line for each byte of content.
    @Test(arguments: [0.2, 1, 3]) func itMovesEverySecondAndEndsAtTheTotal(cost: Double) {
        var (estimate, progress) = (SendingProgress(), BackupProgress())
        var (sent, shown): (Double, Int64) = (0, 0)
        while progress.securedBytes < 20_000_000 {
            progress.bytes = min(20_000_000, progress.securedBytes + 6_000_000)
            estimate.take(progress)
            let hasMoved = estimate.note(sent: 32_000)
            let now = estimate.progress.securedBytes + estimate.progress.sendingBytes
            #expect(hasMoved && now > shown && now < 20_000_000)
            shown = now
            sent += 32_000
            progress.securedBytes = Int64(sent / cost) / 2_000_000 * 2_000_000
        }
        estimate.take(progress)
        #expect(estimate.progress.sendingBytes == 0)
    }

    @Test func otherUploadsDoNotMoveABackupWithNothingUnderWay() {
        var estimate = SendingProgress()
        let hasMoved = estimate.note(sent: 1 << 30)
        #expect(!hasMoved)
    }
}
