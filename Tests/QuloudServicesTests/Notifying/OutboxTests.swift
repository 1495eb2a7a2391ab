import QuloudCore
import Testing

@testable import QuloudServices

@Suite struct OutboxTests {
    private func message(_ kind: FindingWatch.Word.Kind, _ name: Finding.Name = .diskFull, id: String) -> HookMessage {
        let word = FindingWatch.Word(kind: kind, finding: Finding(.attention, name, "text"), since: 0)
        return HookMessage(word, id: id, at: 1, on: "nas")
    }

    @Test func whatBeganAndEndedUnheardIsNotTold() {
        var outbox = Outbox()
        outbox.add(message(.began, id: "a"))
        outbox.add(message(.lasts, id: "b"))
        outbox.add(message(.began, .brokerAway, id: "c"))
        #expect(outbox.messages.map(\.id) == ["a", "c"])
        outbox.add(message(.ended, id: "d"))
        #expect(outbox.messages.map(\.id) == ["c"])
        outbox.delivered("c")
        outbox.add(message(.lasts, .brokerAway, id: "e"))
        outbox.add(message(.ended, .brokerAway, id: "f"))
        #expect(outbox.messages.map(\.id) == ["f"])
    }

    @Test func itIsTriedLessAndLessOftenAndNeverGivenUp() {
        var outbox = Outbox()
        outbox.add(message(.began, id: "a"))
        var now: Int64 = 1_700_000_000_000
        var pauses: [Int64] = []
        for _ in 0..<10 {
            #expect(outbox.due(at: now)?.id == "a")
            outbox.failed("no route", at: now)
            var pause: Int64 = 0
            while outbox.due(at: now + pause) == nil { pause += 15_000 }
            pauses.append(pause / 1000)
            now += pause
        }
        #expect(pauses == [30, 60, 120, 240, 480, 960, 1920, 3600, 3600, 3600])
        #expect(outbox.failingSince == 1_700_000_000_000 && outbox.problem == "no route")
        // Nor does a clock that was set back hold it up.
        #expect(outbox.due(at: now - 86_400_000) != nil)
        outbox.delivered("a")
        #expect(outbox == Outbox())
    }

    @Test func aRefusedMessageLetsLaterOnesPassAndIsDroppedInTheEnd() {
        var outbox = Outbox()
        outbox.add(message(.began, id: "a"))
        var drops = [outbox.refused("a", "too large", at: 0)]
        #expect(outbox.due(at: 1) == nil)
        outbox.add(message(.began, .brokerAway, id: "b"))
        #expect(outbox.due(at: 1)?.id == "b")
        outbox.delivered("b")
        #expect(outbox.problem == "too large" && outbox.due(at: 30_000)?.id == "a")
        for _ in 0..<4 { drops.append(outbox.refused("a", "too large", at: 30_000)) }
        #expect(drops == [false, false, false, false, true] && outbox == Outbox())
    }

    @Test func nothingIsDroppedWhileEverythingIsRefused() {
        var outbox = Outbox()
        outbox.add(message(.began, id: "a"))
        let drops = (0..<20).map { _ in outbox.refused("a", "status 500", at: 0) }
        #expect(!drops.contains(true) && outbox.due(at: 3_600_000)?.id == "a")
    }

    @Test func anAllClearDoesNotArriveAfterTheNextAlarm() {
        var outbox = Outbox()
        outbox.add(message(.ended, id: "a"))
        _ = outbox.refused("a", "status 500", at: 0)
        outbox.add(message(.began, id: "b"))
        outbox.delivered("b")
        #expect(outbox == Outbox())
    }

    @Test func itDoesNotGrowWithoutEnd() {
        var outbox = Outbox()
        for number in 0..<1000 {
            let event = JournalEvent(
                number: Int64(number), time: 0, event: "backup.finished", severity: .info, text: "done")
            outbox.add(HookMessage(event, id: "\(number)", on: "nas"))
        }
        #expect(outbox.messages.count == 100 && outbox.messages.last?.id == "999")
    }
}
