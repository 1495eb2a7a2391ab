import Testing

@testable import QuloudSearch

@Suite struct PassageTests {
    @Test func shortLinesAreJoinedAndLongOnesCut() {
        let lines = [500, 699, 1, 2500, 10].map { String(repeating: "é", count: $0) }
        #expect(
            TextParts.passages(of: Array(lines.joined(separator: "\n").utf8)).map(\.count) == [
                1200, 1, 1200, 1200, 111,
            ])
    }

    @Test(.timeLimit(.minutes(10))) func theLargestFileMayBeOneLine() {
        let passages = TextParts.passages(of: Array(String(repeating: "é", count: TextParts.fileMax / 2).utf8))
        #expect(passages.reduce(0) { $0 + $1.utf8.count } == TextParts.fileMax)
        #expect(passages.dropLast().allSatisfy { $0.utf8.count == 2 * TextParts.size })
    }
}
