import QuloudPage
import Testing

@Suite struct HTTPRequestTests {
    @Test func partsAreDecodedOnceAndStayParts() throws {
        let request = try #require(
            HTTPRequest(.get, "/a%2Fb//%2e%2e/c%2520+d?path=%2Fx%FFy+z&after=a+b%2Bc&empty=&alone"))
        #expect(request.path.map { String(decoding: $0, as: UTF8.self) } == ["a/b", "..", "c%20+d"])
        #expect(request.query["path"] == Array("/x".utf8) + [0xFF] + Array("y z".utf8))
        #expect(request.text("path") == nil)
        #expect(request.text("after") == "a b+c")
        #expect(request.text("empty") == "")
        #expect(request.text("alone") == "")
    }

    @Test(arguments: ["", "*", "http://localhost/", "/%", "/%2", "/%zz", "/?a=%g0"])
    func whatIsNoneIsRefused(target: String) { #expect(HTTPRequest(.get, target) == nil) }

    @Test func everyByteComesBack() {
        let bytes = Array(UInt8.min...UInt8.max)
        #expect(PercentText.bytes(PercentText.text(bytes)) == bytes)
    }
}

@Suite struct HTMLTests {
    @Test func whatIsPutInIsHarmless() {
        let name = "<img src='x' onerror=\"a()\">&\u{202E}\n"
        let html: HTML = "<p title=\"\(name)\">\(name)</p>"
        let safe = "&lt;img src=&#39;x&#39; onerror=&quot;a()&quot;&gt;&amp;\\u{202e}\\u{a}"
        #expect(html.text == "<p title=\"\(safe)\">\(safe)</p>")
    }

    @Test func htmlInHTMLStays() {
        let parts: [HTML] = ["<b>\("<")</b>", "<i>\(2)</i>"]
        let none: HTML? = nil
        #expect(("<p>\(parts)\(none)</p>" as HTML).text == "<p><b>&lt;</b><i>2</i></p>")
    }
}
