import QuloudCrypto
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

/// When an owner stops waiting for a node that goes through what it keeps.
@Suite struct StockPaceTests {
    private func window(_ count: Int, isEnd: Bool = false, troubles: Int = 0) -> StockResponse.Content {
        var window = StockWindow()
        (window.count, window.isEnd) = (count, isEnd)
        window.troubles = (0..<troubles).map { .init(.numbered(UInt64($0)), .busy) }
        return .window(window)
    }

    @Test func onlyWhatComesAtOnceWithNothingInItIsIdle() {
        #expect(StockPace.isIdle(window(1), after: .milliseconds(50)))
        #expect(StockPace.isIdle(.unknown, after: .seconds(200)), "it may have lost its place once, not for ever")
        #expect(!StockPace.isIdle(window(1), after: .seconds(150)), "a slow disk, or a low audit_rate")
        #expect(!StockPace.isIdle(window(0, isEnd: true), after: .zero), "there is no more")
        #expect(!StockPace.isIdle(window(0, troubles: 512), after: .seconds(1)), "a disk that died")
        #expect(!StockPace.isIdle(window(1024), after: .seconds(1)), "small chunks, and a small memory")
    }

    @Test func timeLeftFollowsFromTheShare() {
        #expect(StockPace.timeLeft(from: 0, to: 0.25, in: .seconds(100)) == .seconds(300))
        #expect(StockPace.timeLeft(from: 0.5, to: 0.75, in: .seconds(100)) == .seconds(100))
        #expect(StockPace.timeLeft(from: 0.5, to: 0.5, in: .seconds(100)) == nil)
        #expect(StockPace.timeLeft(from: 0, to: 1e-300, in: .seconds(1e9)) != nil)
    }

    /// A terabyte at 10 MB/s takes a day, and is waited for; a chunk in each window would take years.
    @Test func whoTakesDaysIsNotWaitedFor() {
        let limit = Duration.seconds(3 * 86_400)
        func isHopeless(_ share: Double, _ time: Duration) -> Bool {
            StockPace.isHopeless(from: 0, to: share, in: time, within: limit)
        }
        #expect(!isHopeless(0.0045, .seconds(450)))
        #expect(isHopeless(3 / 1_400_000, .seconds(450)))
        #expect(!isHopeless(0, .seconds(200)), "nothing is known yet")
        #expect(isHopeless(0, .seconds(450)))
    }

    /// A holder that names chunks that nobody knows, one by one or again and again, must not hold up the audits of all others.
    @Test func namesThatLeadNowhereAreNotAskedForLonger() {
        let names = (1...UInt64(StockResponse.namesMax)).map { ChunkID.numbered($0) }.sorted()
        func leadOn(_ names: [ChunkID], behind position: ChunkID? = nil, strangers: Int = 0) -> Bool {
            StockPace.leadOn(names, isAll: false, behind: position, strangers: strangers)
        }
        #expect(leadOn(names))
        #expect(!leadOn(names.dropLast()), "an answer that is not full is the last")
        #expect(!leadOn(names.reversed()))
        #expect(!leadOn(names, behind: names[0]), "this was said before")
        #expect(!leadOn(names, strangers: 1 << 20))
        #expect(!StockPace.leadOn(names, isAll: true, behind: nil, strangers: 0))
    }

    @Test func aRunTellsHowFarItCame() throws {
        var run = StockRun(seed: Bytes32(), began: Fixture.now)
        #expect(run.share == 0)
        let half = ChunkID(Bytes32([UInt8](repeating: 0x80, count: 32)) ?? Bytes32())
        let part = StockPart([], besides: [], plus: 5, run: run, node: .numbered(1), proofs: [:])
        run.advance(over: part, to: half)
        run.noteIdle()
        #expect(abs(run.share - 0.502) < 0.001)
        #expect(try StockRun(encoded: run.encoded) == run)
    }
}
