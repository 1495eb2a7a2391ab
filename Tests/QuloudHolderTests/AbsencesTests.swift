import QuloudFixtures
import QuloudHolder
import QuloudRuntime
import QuloudTestKit
import Synchronization
import Testing

@testable import QuloudCore

@Suite struct AbsencesTests {
    private let start = Fixture.now
    private let node = NodeID.numbered(1)
    private func later(_ hours: Int) -> Timestamp { start.advanced(by: .seconds(hours * 3600)) }
    private static let day: Duration = .seconds(86_400)

    @Test func whoIsSilentForLongerThanItSaidIsMissed() throws {
        let absences = Absences()
        try absences.heard(node, within: Self.day, at: start)
        #expect(absences.missed(at: later(23), listeningFor: Self.day).isEmpty)
        #expect(absences.missed(at: later(25), listeningFor: Self.day).keys.first == node)
        // Whoever has just started has heard nobody.
        #expect(absences.missed(at: later(25), listeningFor: .seconds(60)).isEmpty)
        try absences.heard(node, within: nil, at: later(25))
        #expect(absences.missed(at: later(26), listeningFor: Self.day).isEmpty)
        #expect(absences.missed(at: later(50), listeningFor: Self.day).count == 1)
        try absences.heard(node, within: .zero, at: later(50))
        #expect(absences.missed(at: later(5000), listeningFor: Self.day).isEmpty)
    }

    @Test func whatIsKeptIsWrittenOnlyAfterAnEighthOfTheSpan() throws {
        let store = InMemoryStateStore()
        let absences = Absences(in: StateDirectory(store))
        for minute in 0..<360 {
            try absences.heard(node, within: Self.day, at: start.advanced(by: .seconds(minute * 60)))
        }
        #expect(store.writes == 2)
        try absences.heard(.numbered(2), within: nil, at: start)
        #expect(store.writes == 2)
    }
}
