import QuloudCore
import QuloudMembership
import Testing

@Suite struct OfferedHostTests {
    private static let cases: [(last: String, seen: String?, offered: String)] = [
        ("", "192.168.1.12", "192.168.1.12"),
        ("", "203.0.113.7", "10.0.0.5"),
        ("", nil, "10.0.0.5"),
        ("", "127.0.0.1", "127.0.0.1"),
        ("192.168.1.12", "10.0.0.5", "192.168.1.12"),
        ("192.168.1.12", "127.0.0.1", "192.168.1.12"),
        ("192.168.1.99", "192.168.1.12", "192.168.1.12"),
        ("127.0.0.1", "127.0.0.1", "127.0.0.1"),
        ("127.0.0.1", nil, "127.0.0.1"),
        ("127.0.0.1", "192.168.1.12", "192.168.1.12"),
        ("127.0.0.1", "203.0.113.7", "10.0.0.5"),
    ]

    @Test(arguments: cases)
    func theBrokerHostCanReachTheOfferedAddress(last: String, seen: String?, offered: String) {
        let own = ["10.0.0.5", "192.168.1.12"].compactMap { IPAddress(literal: $0) }
        #expect(OfferedHost.choose(from: own, last: last, seen: seen) == offered)
    }
}
