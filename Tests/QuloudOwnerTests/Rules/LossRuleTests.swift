import QuloudFixtures
import QuloudTestKit
import Testing

@testable import QuloudCore
@testable import QuloudOwner

@Suite struct LossRuleTests {
    private func terms(_ now: Timestamp) -> LossRule.Terms {
        LossRule.Terms(now: now, cover: .seconds(1000), retryAfter: .seconds(10), grace: .seconds(100), draw: 0.5)
    }

    private let replica = Replica(
        chunk: .numbered(1), node: .numbered(2), state: .valid, since: Fixture.now, provenAt: Fixture.now,
        nextAudit: Fixture.now, leaseUntil: Fixture.now.advanced(by: .seconds(1_000_000)))

    private func judged(_ replica: Replica, _ evidence: LossRule.Evidence, _ now: Timestamp) -> Replica {
        ReplicaChange(replica, LossRule.verb(for: replica, evidence, terms(now))).applied(to: replica) ?? replica
    }

    @Test func whoeverPutsAProofOffForEverIsLost() {
        let first = Fixture.now.advanced(by: .seconds(1))
        let suspect = judged(replica, .excuse, first)
        #expect(suspect.state == .suspect(since: first, tries: 1))
        let later = first.advanced(by: .seconds(99))
        #expect(judged(suspect, .excuse, later).state == .suspect(since: first, tries: 2))
        let end = first.advanced(by: .seconds(100))
        #expect(judged(suspect, .excuse, end).state == .lost(.withheld, at: end))
        #expect(judged(suspect, .proof, end).state == .valid)
    }

    /// The owner's machine was off in between, or its clock jumped: each question stands for two hours at most.
    @Test func excusesDaysApartCountForLittle() {
        var terms = terms(Fixture.now)
        terms.grace = .seconds(3 * 86_400)
        var row = replica
        for day in 0...40 as ClosedRange<Int64> {
            terms.now = Fixture.now.advanced(by: .seconds(day * 86_400))
            row = ReplicaChange(row, LossRule.verb(for: row, .excuse, terms)).applied(to: row) ?? row
            #expect(row.state.counts == (day < 36), "\(day)")
        }
    }

    @Test func aNodesOwnWordIsALossAtOnce() {
        let now = Fixture.now.advanced(by: .seconds(5))
        #expect(judged(replica, .denial, now).state == .lost(.admitted, at: now))
        #expect(judged(replica, .damage, now).state == .lost(.damaged, at: now))
        #expect(judged(replica, .wrongProof, now).state == .lost(.refuted, at: now))
    }

    @Test func aLeaseThatEndedIsALossOnlyByTheNodesWord() {
        let after = replica.leaseUntil.advanced(by: .seconds(1))
        #expect(judged(replica, .denial, after).state == .lost(.expired, at: after))
        #expect(judged(replica, .proof, after).state == .valid)
        #expect(judged(replica, .excuse, after).state.counts)
    }

    @Test func onlyTimeInWhichANodeWasAskedIsSilence() {
        func span(_ previous: Duration?, _ recorded: Int64?, _ uptime: Duration, _ now: Int64) -> Duration {
            LossRule.span(
                since: previous, recorded: recorded.map { Timestamp(seconds: $0) }, uptime: uptime,
                now: Timestamp(seconds: now))
        }
        #expect(span(nil, nil, .seconds(50), 1000) == .zero)
        #expect(span(.seconds(50), 1000, .seconds(3650), 4600) == .seconds(3600))
        // The wall clock jumps by days, the other one does not.
        #expect(span(.seconds(50), 1000, .seconds(116), 4 * 86_400) == .seconds(66))
        // Nobody asked for long: one question stands for two hours at most.
        #expect(span(.seconds(50), 1000, .seconds(90_000), 91_000) == .seconds(7200))
        // In the process before: by the wall clock, if it is credible.
        #expect(span(nil, 1000, .seconds(5), 4600) == .seconds(3600))
        #expect(span(nil, 1000, .seconds(5), 4 * 86_400) == .seconds(7200))
        #expect(span(nil, 1000, .seconds(5), 900) == .zero)
        #expect(!LossRule.isLost(Silence(lasting: .seconds(99)), grace: .seconds(100)))
        #expect(LossRule.isLost(Silence(lasting: .seconds(100)), grace: .seconds(100)))
    }

    @Test func theFirstChallengeComesWithinMinutes() {
        for draw in [0, 0.5, 0.999] {
            let first = AuditSchedule.first(after: Fixture.now, cover: .seconds(30 * 86_400), draw: draw)
            #expect((Duration.seconds(60)...Duration.seconds(600)).contains(first.since(Fixture.now)))
        }
        let short = AuditSchedule.first(after: Fixture.now, cover: .seconds(10), draw: 1)
        #expect(short == Fixture.now.advanced(by: .seconds(10)))
    }
}
