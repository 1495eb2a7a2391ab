import QuloudCore
import QuloudLinks
import Testing

@Suite struct DialPlanTests {
    private func order(_ texts: [String], worked: String? = nil, allowsLoopback: Bool = false) throws -> [String] {
        let own = OwnNetwork(
            addresses: [.endpoint(try endpoint("192.168.1.9"))],
            subnets: [OwnNetwork.Subnet(try ip("192.168.1.9"), prefixLength: 24)])
        let (told, last) = (try texts.map { try endpoint($0) }, try worked.map { try endpoint($0) })
        return DialPlan.order(told, worked: last, own: own, allowsLoopback: allowsLoopback).map(\.ip.description)
    }

    @Test func theLANComesFirstThenWhatWorkedThenTheInternet() throws {
        let told = ["10.8.0.2", "203.0.113.1", "2001:db8::1", "192.168.1.2", "192.168.1.3"]
        #expect(try order(told) == ["192.168.1.2", "192.168.1.3", "203.0.113.1", "2001:db8::1", "10.8.0.2"])
        #expect(try order(told, worked: "192.168.1.3").first == "192.168.1.3")
        #expect(
            try order(told, worked: "10.8.0.2")
                == ["192.168.1.2", "192.168.1.3", "10.8.0.2", "203.0.113.1", "2001:db8::1"])
    }

    @Test func unusableOwnAndRepeatedAddressesAreDropped() throws {
        let told = ["127.0.0.1", "::1", "169.254.1.1", "fe80::1", "224.0.0.251", "ff02::fb", "0.0.0.0", "192.168.1.9"]
        #expect(try order(told, worked: "127.0.0.1").isEmpty)
        #expect(try order(told, allowsLoopback: true) == ["127.0.0.1", "::1"])
        #expect(try order(["203.0.113.1", "::ffff:203.0.113.1"]) == ["203.0.113.1"])
        let portless = try endpoint("203.0.113.1", port: 0)
        #expect(DialPlan.order([portless], worked: nil, own: OwnNetwork(), allowsLoopback: true).isEmpty)
    }

    @Test func aLongListIsCutAfterRanking() throws {
        let plan = try order((1...11).map { "203.0.113.\($0)" } + ["192.168.1.2"])
        #expect(plan.count == DialPlan.endpointsMax)
        #expect(plan.first == "192.168.1.2")
    }

    @Test func aNameGetsOneAddressOfEachFamily() throws {
        func sample(_ texts: [String]) throws -> [String] {
            DialPlan.sample(resolved: try texts.map { try endpoint($0) }).map(\.ip.description)
        }
        #expect(try sample(["2001:db8::1", "2001:db8::2", "192.0.2.1"]) == ["2001:db8::1", "192.0.2.1"])
        #expect(try sample(["192.0.2.1", "192.0.2.2", "192.0.2.3"]) == ["192.0.2.1", "192.0.2.2"])
        #expect(try sample([]).isEmpty)
    }
}

@Suite struct RedialRuleTests {
    private func rule(after failures: Int) -> RedialRule {
        var rule = RedialRule()
        for _ in 0..<failures { rule.failed(at: .seconds(100)) }
        return rule
    }

    @Test func pausesDoubleUpToAnHourAndThenAttemptsEnd() {
        #expect(rule(after: 0).nextIdleAttempt == Duration.zero)
        #expect(rule(after: 1).nextIdleAttempt == Duration.seconds(102))
        #expect(rule(after: 5).nextIdleAttempt == Duration.seconds(132))
        #expect(rule(after: RedialRule.attemptsMax - 1).nextIdleAttempt == Duration.seconds(3700))
        #expect(rule(after: RedialRule.attemptsMax).nextIdleAttempt == nil)
    }

    @Test func workMayTryAgainAndSoonerWithoutTheRelay() {
        let tired = rule(after: 1000)
        #expect(!tired.allowsAttempt(at: .seconds(699), isRelayAway: false))
        #expect(tired.allowsAttempt(at: .seconds(700), isRelayAway: false))
        #expect(!tired.allowsAttempt(at: .seconds(114), isRelayAway: true))
        #expect(tired.allowsAttempt(at: .seconds(115), isRelayAway: true))
    }

    @Test func onlyALinkThatLastedClearsTheFailures() {
        var flapping = rule(after: 3)
        flapping.linkEnded(after: .seconds(59), at: .seconds(200))
        #expect(flapping.failures == 4)
        flapping.linkEnded(after: .seconds(60), at: .seconds(300))
        #expect(flapping == RedialRule())
    }
}

@Suite struct SilenceRuleTests {
    /// `frames` and `bytes` are what each look finds on top of the one before.
    private func verdicts(_ count: UInt64, frames: UInt64 = 0, bytes: UInt64 = 0) -> [SilenceRule.Verdict] {
        var rule = SilenceRule(frames: 5, progress: 5000)
        return (1...count).map { rule.look(frames: 5 + $0 * frames, progress: 5000 + $0 * bytes) }
    }

    @Test func aSilentLinkIsPingedAndIsDeadAfterFifteenSeconds() {
        #expect(verdicts(6) == [.wait, .ping, .wait, .wait, .wait, .dead])
        #expect(SilenceRule.interval * 6 == Duration.seconds(15))
    }

    @Test func aSlowLineIsAlive() {
        #expect(Set(verdicts(100, bytes: 1024)) == [.wait])
        #expect(Set(verdicts(100, frames: 1)) == [.wait])
    }

    @Test func theAcknowledgementsOfAFrozenPeerAreNoSignOfLife() {
        #expect(verdicts(6, bytes: 200).last == .dead)
    }

    @Test func aPongStartsTheCountAgain() {
        var rule = SilenceRule(frames: 0, progress: 0)
        let seen: [SilenceRule.Verdict] = (0..<UInt64(100)).map { rule.look(frames: $0 / 5, progress: 0) }
        #expect(seen.contains(.ping) && !seen.contains(.dead))
    }
}
