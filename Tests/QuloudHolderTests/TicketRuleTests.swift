import QuloudFixtures
import QuloudHolder
import QuloudTestKit
import Testing

@testable import QuloudCore

@Suite struct TicketRuleTests {
    private let node = NodeID.numbered(1)

    private func facts(_ edit: (inout TicketRule.Facts) -> Void = { _ in }) -> TicketRule.Facts {
        var facts = TicketRule.Facts(
            node: node, address: .lane(1), attempt: 1, held: nil, isOwn: false, groupTaken: false,
            now: Fixture.now)
        edit(&facts)
        return facts
    }

    private func decide(_ edit: (inout TicketRule.Facts) -> Void = { _ in }) throws -> TicketRule.Decision {
        TicketRule.decide(try Fixture.storeRequest(Fixture.owner()), facts(edit))
    }

    @Test func whatFitsIsStored() throws { #expect(try decide() == .store) }

    @Test func requestsOutsideTheirTimeAreDropped() throws {
        let expires = Fixture.now.advanced(by: .seconds(900))
        #expect(try decide { $0.now = expires.advanced(by: .seconds(119)) } == .store)
        #expect(try decide { $0.now = expires.advanced(by: .seconds(121)) } == .drop(.expired))
        #expect(try decide { $0.now = Fixture.now.advanced(by: .seconds(-121)) } == .drop(.expired))
    }

    private func direct(
        to addressee: NodeID, _ edit: (inout TicketRule.Facts) -> Void = { _ in }
    ) throws -> TicketRule.Decision {
        TicketRule.decide(try Fixture.storeRequest(Fixture.owner(), for: addressee), facts(edit))
    }

    @Test func aTicketIsTakenFromTheQueueThatItNamesOnly() throws {
        #expect(try direct(to: node) { $0.address = .node(node) } == .store)
        // Another's ticket in the own queue, the own ticket seen in another's, and one for a node in a lane.
        let other = NodeID.numbered(2)
        #expect(try direct(to: other) { $0.address = .node(node) } == .drop(.misdirected))
        #expect(try direct(to: other) { $0.address = .node(other) } == .drop(.misdirected))
        #expect(try direct(to: node) == .drop(.misdirected))
        // One of a lane in another lane, and in the own queue.
        for lane in 0..<Limits.lanes {
            #expect(try decide { $0.address = .lane(lane) } == (lane == 1 ? .store : .drop(.misdirected)))
        }
        #expect(try decide { $0.address = .node(node) } == .drop(.misdirected))
    }

    @Test func reasonsToLeave() throws {
        #expect(try decide { $0.isOwn = true } == .leave(.own))
        #expect(try decide { $0.node = .numbered(5) } == .leave(.excluded))
        #expect(try decide { $0.isLeaving = true } == .leave(.leaving))
        #expect(try decide { ($0.isLeaving, $0.held) = (true, (.stored, 0)) } == .leave(.leaving))
        #expect(try decide { $0.groupTaken = true } == .leave(.group))
        let asked = try Fixture.storeRequest(Fixture.owner(), for: node)
        let taken = facts { ($0.groupTaken, $0.address) = (true, .node(node)) }
        #expect(TicketRule.decide(asked, taken) == .store, "its owner knows what is here")
    }

    @Test func whatIsHeldIsVouchedForAgain() throws {
        #expect(try decide { $0.held = (.stored, 1) } == .resend(fillsSlot: true))
        #expect(try decide { $0.held = (.stored, 0) } == .resend(fillsSlot: false))
        #expect(try decide { $0.held = (.trashed, 1) } == .resend(fillsSlot: true))
        #expect(try decide { $0.held = (.damaged, 1) } == .store)
        #expect(
            try direct(to: node) {
                $0.held = (.stored, 0)
                $0.address = .node(node)
            } == .resend(fillsSlot: true))
    }

    @Test func leftTicketsComeToOthersLater() {
        for attempt in 1..<TicketRule.attemptsMax {
            let settlement = TicketRule.settlement(leaving: facts { $0.attempt = attempt }, draw: 0.5)
            guard case .later(let delay) = settlement else { Issue.record("not left"); continue }
            #expect(delay > .zero && delay <= .seconds(15))
        }
        #expect(TicketRule.settlement(leaving: facts { $0.attempt = TicketRule.attemptsMax }, draw: 0.5) == .done)
        #expect(TicketRule.settlement(leaving: facts { $0.address = .node(node) }, draw: 0.5) == .done)
    }

    @Test func theFullestLaneComesFirst() {
        #expect(LaneChoice.choose(waiting: [:], node: node) == nil)
        #expect(LaneChoice.choose(waiting: [.lane(0): 0, .node(node): 9], node: node) == nil)
        #expect(LaneChoice.choose(waiting: [.lane(0): 2, .lane(3): 5, .lane(7): 4], node: node) == 3)
        #expect(LaneChoice.choose(waiting: [.lane(99): 5, .lane(-1): 4], node: node) == nil)
    }

    @Test func nodesBreakTiesDifferently() {
        let waiting = Dictionary(uniqueKeysWithValues: (0..<8).map { (TicketAddress.lane($0), 5) })
        let entropy = SeededEntropy(seed: 1)
        let chosen = Set((0..<50).map { _ in LaneChoice.choose(waiting: waiting, node: .drawn(from: entropy)) })
        #expect(chosen.count > 4)
    }
}
