import QuloudCore
import QuloudEventLogs
import Testing

@Suite struct EventBatchTests {
    private static let now = Timestamp(seconds: 1_700_000_000)

    private func batch(_ texts: [String], first: UInt64 = 1) throws -> EventBatch {
        let events = texts.enumerated().map { index, text in
            LogEvent(
                number: first + UInt64(index), receivedAt: Self.now,
                happenedAt: Self.now.advanced(by: .seconds(-index)), text: Array(text.utf8))
        }
        return EventBatch(log: try LogName("a"), number: 4, events: events)
    }

    @Test func itComesBackAsItWas() throws {
        let batch = try batch((1...50).map { "{\"n\":\($0)}" }, first: 7)
        let again = try EventBatch(encoded: batch.encoded)
        #expect(again == batch)
        let entry = batch.entry()
        #expect(again.isMeant(by: entry))
        #expect(entry.events == 7...56 && entry.number == 4 && entry.name == "a")
        #expect(entry.times == Self.now.advanced(by: .seconds(-49))...Self.now)
    }

    @Test func everyByteCounts() throws {
        let batch = try batch(["{\"a\":1}", "{}"])
        let (bytes, entry) = (batch.encoded, batch.entry())
        // What it is found by is no part of the tree, but of the chunk's own hash.
        let events = bytes.count - 2 * (4 + 24) - 9..<bytes.count
        for place in events {
            var wrong = bytes
            wrong[place] ^= 1
            let found = try? EventBatch(encoded: wrong)
            #expect(found?.isMeant(by: entry) != true, "byte \(place)")
        }
    }

    @Test func valuesAreNeverOverlooked() throws {
        let texts = (0..<3000).map { "{\"id\":\"request-\($0)\",\"level\":\"\($0 % 3)\"}" }
        let batch = try batch(texts)
        for text in texts {
            for field in try EventText(text.utf8).fields { #expect(batch.seen.mayHave(field)) }
        }
        let strangers = (0..<2000).count { batch.seen.mayHave(LogField("id".utf8, "other-\($0)".utf8)) }
        #expect(strangers < 200, "\(strangers) of 2000")
        #expect(SeenValues(bits: []).mayHave(LogField("a".utf8, "b".utf8)), "nothing known")
    }

    @Test func noMoreComesIntoItThanFits() throws {
        let long = "{\"a\":\"" + String(repeating: "x", count: EventText.countMax - 8) + "\"}"
        let events = try batch([String](repeating: long, count: 9)).events
        for size in [1, 32 << 10, LogRules.bytesMax, .max] {
            let count = EventBatch.fitting(events, into: size)
            #expect(count >= 1)
            let made = EventBatch(log: try LogName("a"), number: 1, events: Array(events.prefix(count)))
            #expect(made.encoded.count <= EventBatch.sizeMax)
        }
        #expect(EventBatch.fitting([], into: 1000) == 0)
    }

    /// Ten years of a log that always has something to send.
    @Test func headsOfABusyLogStayFew() {
        let rules = LogRules()
        var (heads, time) = (UInt64(0), Duration.zero)
        while time < .seconds(10 * 365 * 86_400) {
            time += rules.pause(after: heads)
            heads += 1
        }
        #expect(heads < 110_000)
        #expect(rules.pause(after: 0) == .seconds(60))
    }
}
