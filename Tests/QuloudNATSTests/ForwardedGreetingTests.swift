import QuloudNATS
import Testing

@Suite(.timeLimit(.minutes(10)))
struct ForwardedGreetingTests {
    @Test func onlyTheClientsAddressChanges() {
        func line(_ client: String, _ more: String = "") -> [UInt8] {
            Array("INFO {\"host\":\"127.0.0.1\",\"client_ip\":\"\(client)\"\(more)} \r\n".utf8)
        }
        let forwarded = BrokerConfig.greeting(line("127.0.0.1"), for: "2001:db8::7", port: 40000)
        #expect(forwarded == line("2001:db8::7", ",\"client_port\":40000"))
        let other: [UInt8] = Array("-ERR 'maximum connections exceeded'\r\n".utf8)
        #expect(BrokerConfig.greeting(other, for: "203.0.113.7", port: 40000) == other)
    }
}
