import QuloudCore
import QuloudEventLogs
import Testing

@Suite struct EventBodyTests {
    @Test(arguments: [
        "{\"a\":\"}\\\"\"}\n{\"b\":1.10}\n", "\u{FEFF}{\"a\":\"}\\\"\"}\r\n\r\n{\"b\":1.10}",
        " [ {\"a\":\"}\\\"\"} ,\n{\"b\":1.10} ]\n",
    ])
    func eventsKeepTheirText(body: String) throws {
        #expect(try EventBody.events(in: Array(body.utf8)) == [#"{"a":"}\""}"#, #"{"b":1.10}"#])
    }

    @Test(arguments: ["{\"a\":1}\n{\"b\":", "[{\"a\":1} {\"b\":2}]", "[{\"a\":1},]", "[1]", "}", "{\"a\":1}x"])
    func oneBadEventRefusesAll(body: String) {
        #expect(throws: Failure.self) { try EventBody.events(in: Array(body.utf8)) }
    }
}
