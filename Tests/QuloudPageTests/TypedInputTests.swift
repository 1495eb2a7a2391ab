import QuloudCore
import QuloudOwner
import QuloudPage
import Testing

@Suite struct TypedInputTests {
    private static let ranges: [(String?, ByteRange)] = [
        (nil, .whole), ("bytes=0-", .part(0..<10)), ("bytes=3-4", .part(3..<5)), ("Bytes=9-99", .part(9..<10)),
        ("bytes=-3", .part(7..<10)), ("bytes=-30", .part(0..<10)), ("bytes=1-99999999999999999999", .part(1..<10)),
        ("bytes=10-", .unsatisfiable), ("bytes=-0", .unsatisfiable), ("bytes=99999999999999999999-", .unsatisfiable),
        ("bytes=4-3", .whole), ("bytes=-", .whole), ("bytes=0-1,3-4", .whole), ("bytes=+1-2", .whole),
        ("lines=1-2", .whole),
    ]

    @Test func rangesAreReadAsTheStandardSays() {
        for (header, range) in Self.ranges { #expect(ByteRange(header, size: 10) == range, "\(header ?? "")") }
        #expect(ByteRange("bytes=-1", size: 0) == .unsatisfiable)
    }

    @Test(arguments: [
        ("return", true), (" RETURN ", true), ("2024 return", true), ("taxes 2024", true), ("ärzte [a]", true),
        ("/srv/Ärzte/Taxes/return 2024 [a].pdf", true), ("Taxes/ret", true), ("*.pdf ", true), ("[a]", true),
        ("taxes", false), ("srv taxes", false), ("return 2025", false), ("*.txt", false),
    ])
    func aSearchFindsWhatPeopleType(text: String, isFound: Bool) {
        let (search, path) = (TypedSearch(text), RawText("/srv/Ärzte/Taxes/return 2024 [a].pdf"))
        let matches = search.patterns.contains {
            SearchPattern($0.bytes, ignoresCase: true)?.matches(path.bytes.dropFirst()) == true
        }
        #expect((matches && search.accepts(path)) == isFound)
    }

    @Test func plainHTTPIsSentToTheSameHostOnly() {
        func answer(_ host: String) -> String {
            PlainRequest.answer(to: Array("GET /x HTTP/1.1\r\nHost: \(host)\r\n\r\n".utf8)[...]) ?? ""
        }
        for host in ["nas.lan:7856", "[fe80::1]:7856"] {
            #expect(answer(host).contains("Location: https://\(host)/\r\n"))
        }
        for host in ["", "a@b", "a/b", "a b"] { #expect(answer(host).hasPrefix("HTTP/1.1 400")) }
        #expect(PlainRequest.answer(to: [0x16, 3, 1]) == nil)
    }
}
