import FoundationEssentials
import QuloudPresentation
import QuloudRooms
import Testing

@Suite struct RoomResultTextTests {
    private static let json = #"""
        {"room": "0123456789abcdef", "name": "heating", "title": "\u001b]0;title\u0007", "organiser": "ada\r",
         "organiserWords": [], "talliers": [], "criteria": [], "isSealed": true, "joined": 5, "matched": 4,
         "answers": 4, "unreadable": [], "receiptsChecked": 0, "transcript": "fedcba9876543210", "questions": [
          {"id": "a", "text": "Which?\u202e", "kind": "single",
           "options": [{"option": "gas", "count": 4}, {"option": "=oil\u009b", "count": 0}]},
          {"id": "b", "text": "More?", "kind": "text", "options": [],
           "texts": [{"respondent": "@mia", "text": "=1+1\u001b[2J\nanswers  99"}]}]}
        """#

    private func report() throws -> RoomResultReport {
        try JSONDecoder().decode(RoomResultReport.self, from: Data(Self.json.utf8))
    }

    @Test func othersTextCannotSteerATerminal() throws {
        for text in [try report().text, try report().csv] {
            #expect(!text.unicodeScalars.contains { "\u{1B}\u{7}\r\u{9B}\u{202E}".unicodeScalars.contains($0) })
        }
        #expect(try report().text.contains("\n    | answers  99\n"))
    }

    @Test func barsShowTheShares() throws {
        let lines = try report().text.split(separator: "\n")
        #expect(lines.first { $0.contains("gas") }?.count { $0 == "█" } == 20)
        #expect(lines.first { $0.contains("oil") }?.count { $0 == "█" } == 0)
    }

    @Test func csvHasARowForEachOptionAndText() throws {
        let csv = try report().csv
        #expect(csv.hasPrefix("question,text,answer,count,respondent\n") && csv.contains(",gas,4,\n"))
        #expect(csv.contains(#"b,"More?","'=1+1"#) && csv.hasSuffix(",1,\"'@mia\"\n"))
    }

    @Test(arguments: [
        ("gas", "gas"), ("", ""), ("a, \"b\"", #""a, ""b""""#), ("=1+1", #""'=1+1""#), ("+1", #""'+1""#),
        ("-1", #""'-1""#), (" @x", #"" '@x""#), ("＝1", #""'＝1""#), ("a;=1", #""a;'=1""#), ("a\n=1", "\"a\n'=1\""),
        ("30-39", #""30-39""#),
    ])
    func aCellIsNeverAFormula(text: String, cell: String) { #expect(CSVText.cell(text) == cell) }
}
