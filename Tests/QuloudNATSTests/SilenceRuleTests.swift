import Testing

@testable import QuloudNATS

@Suite struct SilenceRuleTests {
    /// The first second in which something is cut, and which connections.
    private func firstCut(
        within seconds: Int = 600, _ readings: (Int) -> [UInt64: SocketReading]
    ) -> (second: Int, connections: Set<UInt64>)? {
        var rule = SilenceRule()
        for second in 0...seconds {
            let cut = rule.step(readings(second)).cut
            if !cut.isEmpty { return (second, cut) }
        }
        return nil
    }

    private func reading(_ edit: (inout SocketReading) -> Void) -> SocketReading {
        var reading = SocketReading()
        reading.received = 500
        edit(&reading)
        return reading
    }

    /// An idle connection whose keepalive probes have gone unanswered.
    private func unanswered(at second: Int) -> SocketReading {
        reading { ($0.secondsSinceHeard, $0.isUnacknowledged) = (second, second >= SilenceRule.probeAfter) }
    }

    @Test func aDeadLineEndsAllItsConnections() {
        let cut = firstCut { second in
            [1: unanswered(at: second), 2: reading { $0.secondsSinceHeard = second + 40 }]
        }
        #expect(cut?.second == 15 && cut?.connections == [1, 2])
    }

    @Test func anIdleLineIsLeftAloneAndSeldomPinged() {
        var rule = SilenceRule()
        var pongs: UInt64 = 0
        for second in 0..<600 {
            let probed = reading { ($0.secondsSinceHeard, $0.received) = (second % 8, 500 + 6 * pongs) }
            let decision = rule.step([1: probed, 2: reading { $0.secondsSinceHeard = second }])
            #expect(decision.cut.isEmpty && decision.ping.isSubset(of: [1]))
            pongs += UInt64(decision.ping.count)
        }
        #expect((9...10).contains(pongs))
    }

    @Test func probesMayWaitBehindAnotherConnectionsChunk() {
        let cut = firstCut { second in
            let uploading = reading {
                ($0.acknowledged, $0.isUnacknowledged, $0.hasUnsent) = (UInt64(second) * 9000, true, true)
            }
            return [1: unanswered(at: second), 2: uploading]
        }
        #expect(cut?.connections == [1] && (cut?.second ?? 0) >= 120)
    }

    @Test func aConnectionThatDiesAloneIsCutAlone() {
        let cut = firstCut { second in
            [1: reading { $0.secondsSinceHeard = second % 8 }, 2: unanswered(at: second)]
        }
        #expect(cut?.connections == [2] && (15...25).contains(cut?.second ?? 0))
    }

    @Test(arguments: [(0, 15), (983_000, 135), (50_000_000, 135)] as [(UInt64, Int)])
    func aFrozenServerGetsTheTimeThatAProxyCouldNeed(_ backlog: UInt64, _ expected: Int) {
        let frozen = reading { ($0.acknowledged, $0.unconfirmed, $0.isPinging) = (backlog, backlog, true) }
        #expect(firstCut { _ in [1: frozen] }?.second == expected)
    }

    @Test func aPongMayWaitBehindADownload() {
        let cut = firstCut { second in
            [1: reading { $0.isPinging = true }, 2: reading { $0.received = UInt64(second / 4 + 1) * 40_000 }]
        }
        #expect(cut?.second == nil)
    }

    @Test func aLongRoundTripExtendsTheLimit() {
        let cut = firstCut { second in
            var distant = unanswered(at: second)
            distant.roundTripSeconds = 5
            return [1: distant]
        }
        #expect(cut?.second == 25)
    }
}
