import QuloudNATS
import Testing

@Suite(.timeLimit(.minutes(10)))
struct ForwardedGreetingTests {
    @Test func onlyTheClientsAddressChanges() {
        func line(_ client: String) -> [UInt8] {
            Array("INFO {\"host\":\"127.0.0.1\",\"client_ip\":\"\(client)\"} \r\n".utf8)
        }
        #expect(BrokerConfig.greeting(line("127.0.0.1"), for: "2001:db8::7") == line("2001:db8::7"))
        let other: [UInt8] = Array("-ERR 'maximum connections exceeded'\r\n".utf8)
        #expect(BrokerConfig.greeting(other, for: "203.0.113.7") == other)
    }
}
