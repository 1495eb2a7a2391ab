import QuloudCore
import QuloudEventLogs
import QuloudSystem
import Testing

@Suite struct EventTextTests {
    private func event(_ text: String) throws -> EventText { try EventText(text.utf8) }

    @Test(arguments: [
        (#"{"a":1}"#, ["a=1"]),
        (#" {"a": -1.5e+3 , "b":true,"c":null,"d":false} "#, ["a=-1.5e+3", "b=true", "c=null", "d=false"]),
        (#"{"user":{"name":"ada","ids":[1,2]},"x":""}"#, ["user.name=ada", "user.ids=1", "user.ids=2", "x="]),
        (#"{"\u00e9":"\ud83d\ude00\n\"\\\/"}"#, ["é=😀\n\"\\/"]),
        (#"{"lone":"\ud83d!"}"#, ["lone=\u{FFFD}!"]),
        ("{}", []), ("{\n \"a\" :\r\n[ ] }", []),
    ])
    func whatIsInItIsFound(_ text: String, _ fields: [String]) throws {
        let found = try event(text).fields.map { field in
            String(decoding: field.name, as: UTF8.self) + "=" + String(decoding: field.value, as: UTF8.self)
        }
        #expect(found == fields)
    }

    /// With every name spelled out, the fields of this event would take 7 GB.
    @Test(.timeLimit(.minutes(10))) func aLongKeyAboveManyValuesIsIndexedAndFound() throws {
        let key = String(repeating: "k", count: 120_000)
        let text = try event("{\"\(key)\":[" + String(repeating: "0,", count: 60_000) + "{\"a\":1}]}")
        var query = LogQuery(try LogName("log"))
        query.fields = [LogField("\(key).a".utf8, "1".utf8)]
        let time = Timestamp(seconds: 0)
        let isSeen = SeenValues(in: [text]).mayHave(query.fields[0])
        let isFound = query.wants(LogEvent(number: 1, receivedAt: time, happenedAt: time, text: text.bytes))
        #expect(isSeen && isFound)
    }

    /// Filters are stored in batches, so a change of the hash would hide old events from queries.
    @Test func theFilterOfABatchKeepsItsBits() throws {
        let text = try event(#"{"user":{"name":"ada","ids":[1,2]},"x":true}"#)
        #expect(SeenValues(in: [text]).bits == [32, 8, 4, 240, 129, 38, 1, 5])
    }

    @Test func itStaysOnOneLineByteForByte() throws {
        #expect(try event("  {\"a\":  1}\n").bytes == Array("{\"a\":  1}".utf8))
        #expect(try event("{\n\"a\":1\r\n}").bytes == Array("{ \"a\":1  }".utf8))
    }

    @Test(arguments: [
        ("", 0), ("[1]", 0), ("hello", 0), ("{\"a\":1", 6), ("{\"a\" 1}", 5), ("{a:1}", 1), ("{\"a\":01}", 6),
        ("{\"a\":1}{}", 7), ("{\"a\":\"\u{1}\"}", 6), (#"{"a":"\x"}"#, 7), ("{\"a\":tru}", 5), ("{\"a\":1,}", 7),
        ("{\"a\":-}", 6), (#"{"a":"\u12g4"}"#, 10), ("{\"a\":\"b", 7),
    ])
    func whatIsNoEventIsNamedWithItsPlace(_ text: String, _ offset: Int) {
        #expect { try event(text) } throws: { ($0 as? EventFault)?.offset == offset }
    }

    @Test func nestingAndLengthHaveBounds() throws {
        let deep = String(repeating: "{\"a\":", count: 10_000)
        #expect(throws: EventFault.self) { try event(deep) }
        let long = "{\"a\":\"" + String(repeating: "x", count: EventText.countMax) + "\"}"
        #expect(throws: EventFault.self) { try event(long) }
        #expect(throws: EventFault.self) { try EventText([0x7B, 0x22, 0xFF, 0x22, 0x3A, 0x31, 0x7D]) }
    }

    @Test(
        arguments: [
            ("2026-01-31T14:05:09Z", 1_769_868_309_000), ("2026-01-31T14:05:09.12+02:00", 1_769_861_109_120),
            ("2000-02-29 00:00:00-0030", 951_784_200_000), ("1969-12-31T23:59:59.5Z", -500),
            ("1700000000", 1_700_000_000_000), ("1700000000.25", 1_700_000_000_250),
            ("1700000000123", 1_700_000_000_123),
            ("1700000000123456", 1_700_000_000_123), ("1700000000123456789", 1_700_000_000_123),
        ] as [(String, Int64)])
    func timesOfProgramsAreUnderstood(_ text: String, _ milliseconds: Int64) {
        #expect(EventTime.parse(Array(text.utf8)) == Timestamp(milliseconds: milliseconds))
    }

    @Test(arguments: [
        "", "now", "12", "2026-01-31T14:05:09", "2026-13-01T00:00:00Z", "2026-01-31T14:05:09+2", "99999999999999999999",
    ])
    func otherTimesSayNothing(_ text: String) { #expect(EventTime.parse(Array(text.utf8)) == nil) }

    @Test func anEventKnowsWhenItHappened() throws {
        #expect(try event(#"{"n":1,"ts":1700000000}"#).time == Timestamp(seconds: 1_700_000_000))
        #expect(try event(#"{"__REALTIME_TIMESTAMP":"1700000000123456"}"#).time?.milliseconds == 1_700_000_000_123)
        #expect(try event(#"{"time":"later"}"#).time == nil)
    }

    @Test func namesOfLogsAreShortAndPlain() throws {
        for name in ["a", "nginx.access", "A-1_b", String(repeating: "x", count: 64)] {
            #expect(try LogName(name).text == name)
        }
        for name in ["", ".a", "-a", "a b", "a/b", "é", "a\n", String(repeating: "x", count: 65)] {
            #expect(throws: LogError.name(name)) { try LogName(name) }
        }
    }

    @Test func aTimeWithoutAZoneIsLocal() throws {
        let local = Timestamp(seconds: LocalTime.seconds(year: 2026, month: 12, day: 1, hour: 14, minute: 0))
        #expect(try event(#"{"time":"2026-12-01 14:00:00"}"#).time == local)
    }
}
