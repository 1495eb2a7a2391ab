import Glibc
import QuloudCore
import Testing

@Suite struct IPAddressLiteralTests {
    private static let texts: [String] = [
        "192.168.1.5", "0.0.0.0", "255.255.255.255", "256.1.1.1", "1.2.3", "1.2.3.4.5", "01.2.3.4", "+1.2.3.4",
        "1..2.3", "1.2.3.4:80", "", "hub.example", "::", "::1", "1::", ":::", "1::2::3", ":1", "2001:DB8::a:0:1",
        "1:2:3:4:5:6:7:8", "1:2:3:4:5:6:7", "1:2:3:4:5:6:7:8:9", "1:2:3:4:5:6:7::", "1:2:3:4::5:6:7:8", "12345::",
        "::+1", "::g", "::ffff:10.0.0.1", "64:ff9b::1.2.3.4", "1.2.3.4::", "::1.2.3.4:5", "fe80::1%eth0", " ::1",
    ]

    @Test(arguments: texts) func agreesWithTheCLibrary(text: String) {
        var bytes = [UInt8](repeating: 0, count: 16)
        var expected: IPAddress?
        if inet_pton(AF_INET, text, &bytes) == 1 {
            expected = IPAddress(bytes: Array(bytes.prefix(4)))
        } else if inet_pton(AF_INET6, text, &bytes) == 1 {
            expected = IPAddress(bytes: bytes)
        }
        #expect(IPAddress(literal: text) == expected)
    }

    @Test func onlyIPv6TakesBrackets() {
        #expect(IPAddress(literal: "[2001:db8::1]")?.description == "2001:db8::1")
        for text in ["[1.2.3.4]", "[]", "[", "[::1", "[::1]:80"] { #expect(IPAddress(literal: text) == nil) }
    }
}
