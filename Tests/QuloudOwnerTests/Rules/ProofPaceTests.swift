import QuloudCore
import Testing

@testable import QuloudOwner

@Suite struct ProofPaceTests {
    private static let usual = 64 << 20

    /// The batch size after a holder has proved so many bytes in that time.
    private func batch(after bytes: Int, in took: Duration, _ pace: inout LinkPace) -> Int {
        let timeout = ProofPace.usualTimeout(forReading: bytes)
        if let time = ProofPace.sampleTime(of: bytes, took: took, usualTimeout: timeout, speed: pace.speed) {
            let passage = pace.begin(bytes, now: .zero)
            pace.end(passage, now: time)
        }
        return ProofPace.batchBytes(speed: pace.speed, usual: Self.usual)
    }

    /// Its rate limit lets the first chunk pass at once.
    @Test func oneQuickChunkDoesNotMakeASlowHolderFast() {
        var pace = LinkPace()
        #expect(batch(after: 480_000, in: .seconds(120), &pace) == 120_000)
        for _ in 0..<20 { #expect(batch(after: 65_536, in: .milliseconds(1), &pace) <= 4 * 65_536) }
    }

    @Test func aHolderThatHasBecomeFastGetsFullBatchesAgain() {
        var pace = LinkPace()
        var bytes = batch(after: 480_000, in: .seconds(120), &pace)
        for _ in 0..<5 { bytes = batch(after: bytes, in: .seconds(1), &pace) }
        #expect(bytes == Self.usual)
        #expect(batch(after: 40_000, in: .seconds(1), &pace) == Self.usual, "a short list does not make it slow")
    }

    @Test func aHolderThatIsInTimeIsNotMeasured() {
        var pace = LinkPace()
        #expect(batch(after: 40_000, in: .seconds(9), &pace) == Self.usual && pace.speed == nil)
    }
}
