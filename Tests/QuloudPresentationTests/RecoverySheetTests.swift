import Testing

@testable import QuloudPresentation

@Suite struct RecoverySheetTests {
    private let words = (0..<23).map { _ in "abandon" } + ["art"]

    /// Three corners have the squares by which a reader finds it.
    @Test func aCodeHasItsCorners() throws {
        let code = try #require(QRCode(words.joined(separator: " ")))
        #expect(code.width % 4 == 1 && code.width >= 21)
        let last = code.width - 7
        for (row, column) in [(0, 0), (0, last), (last, 0)] {
            for step in 0..<7 { #expect(code.isDark(row, column + step) && code.isDark(row + 6, column + step)) }
            #expect(!code.isDark(row + 1, column + 1) && code.isDark(row + 3, column + 3))
        }
        #expect(!code.isDark(-1, 0) && !code.isDark(0, code.width))
        #expect(code.terminalText.split(separator: "\n").count == (code.width + 9) / 2)
        #expect(QRCode(String(repeating: "a", count: 10_000)) == nil)
    }

    @Test func theSheetHasAllThatARecoveryNeeds() throws {
        let sheet = RecoverySheet(
            words: words,
            instructions: RecoveryInstructions(.broker(options: "--broker tls://hub.example:4222", files: [])),
            host: "<attic>", date: "2026-01-31")
        let html = try #require(sheet.html)
        for text in [
            "<li>art</li>", "quloud recover --broker tls://hub.example:4222", "&lt;attic&gt;", "<svg", "2026-01-31",
        ] {
            #expect(html.contains(text), "\(text)")
        }
        #expect(html.split(separator: "<li>").count == 25)
        // Nothing is fetched to show it, and so nobody learns of it.
        #expect(!html.contains("src=") && !html.contains("href=") && !html.contains("url("))
    }
}
