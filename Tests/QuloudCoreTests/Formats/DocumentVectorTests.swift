import Testing

@testable import QuloudCore

/// The vectors that the protocol's document shows are those of the vector files.
@Suite struct DocumentVectorTests {
    private struct Shown: Equatable {
        let file: String
        let name: String
        var value: String
    }

    private static let document = "../../../docs/spec/protocol/vectors.md"
    private static let indent = "          "

    /// What the last section shows, and whatever it shows that cannot be read as a vector.
    private func shown() throws -> (vectors: [Shown], strange: [String], headings: [String]) {
        let text = try VectorFile.read(Self.document)
        let start = try #require(text.firstRange(of: "# 21. Test vectors\n"), "the section is gone")
        var vectors: [Shown] = []
        var (strange, headings): ([String], [String]) = ([], [])
        var isCode = false
        for line in text[start.upperBound...].split(separator: "\n", omittingEmptySubsequences: false) {
            if line.hasPrefix("#") {
                headings.append(String(line.split(separator: "`").last ?? ""))
            } else if line.hasPrefix("```") {
                isCode.toggle()
            } else if isCode, line.hasPrefix(Self.indent), !vectors.isEmpty {
                vectors[vectors.count - 1].value += line.drop { $0 == " " }
            } else if isCode {
                let parts = line.split(separator: " ", maxSplits: 1)
                if parts.count == 2, let file = headings.last {
                    vectors.append(
                        Shown(file: file, name: String(parts[0]), value: String(parts[1].drop { $0 == " " })))
                } else {
                    strange.append(String(line))
                }
            }
        }
        return (vectors, strange, headings)
    }

    @Test func everyVectorOfTheDocumentIsThatOfItsFile() throws {
        let (vectors, strange, headings) = try shown()
        #expect(strange.isEmpty)
        #expect(headings.count >= 6 && vectors.count >= 40)
        for heading in headings {
            #expect(vectors.contains { $0.file == heading }, "\(heading) shows nothing")
            let values = VectorFile.values(of: try VectorFile.read(heading))
            for vector in vectors where vector.file == heading {
                #expect(values[vector.name] == vector.value, "\(vector.name) of \(heading)")
            }
        }
    }
}
