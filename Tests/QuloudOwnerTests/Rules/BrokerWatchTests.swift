import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

@Suite struct BrokerWatchTests {
    private func notes(_ body: (BrokerWatch) -> Void) -> [String] {
        let watch = BrokerWatch()
        let told = Shared<[String]>([])
        _ = watch.listen { note in told.withLock { $0.append(String(note.text.prefix(27))) } }
        body(watch)
        return told.value
    }
    private let away = FabricError(.unreachable, "gone")

    @Test func aReasonStandsWhereItHelps() {
        for (error, text) in [
            (FabricError(.unreachable, "publish to a.b.c"), "the broker is unreachable; waiting"),
            (FabricError(.unable, "its disk is full"), "the broker is not working: its disk is full; waiting"),
        ] {
            let watch = BrokerWatch()
            watch.begins(at: .seconds(1))
            watch.persists(error, at: .seconds(3))
            #expect(watch.problem == text)
        }
    }

    /// Whoever waits beside others is told as soon as the broker works, though some of them have yet to ask again.
    @Test func theFirstCallThatIsMendedEndsTheTrouble() {
        let told = notes { watch in
            for _ in 0..<3 { watch.begins(at: .seconds(1)) }
            watch.persists(away, at: .seconds(3))
            watch.ends(at: .seconds(9), isMended: true)
            watch.persists(away, at: .milliseconds(9500))
            watch.ends(at: .seconds(10), isMended: true)
            watch.ends(at: .seconds(10), isMended: false)
        }
        #expect(told == ["the broker is unreachable; ", "the broker is working again"])
    }

    @Test func whoGivesUpSaysNothingOfTheBroker() {
        let told = notes { watch in
            watch.begins(at: .seconds(1))
            watch.persists(away, at: .seconds(3))
            watch.ends(at: .seconds(9), isMended: false)
        }
        #expect(told == ["the broker is unreachable; "])
    }

    @Test func aTroubleThatGoesOnIsToldAnew() {
        let told = notes { watch in
            for _ in 0..<2 { watch.begins(at: .seconds(1)) }
            watch.persists(away, at: .seconds(3))
            watch.ends(at: .seconds(9), isMended: true)
            watch.persists(away, at: .seconds(11))
        }
        #expect(told == ["the broker is unreachable; ", "the broker is working again", "the broker is unreachable; "])
    }
}
