import FoundationEssentials
import QuloudCore
import QuloudDaemon
import Testing

@testable import quloud

/// What people copy out of the documents is understood.
@Suite struct DocumentedCommandsTests {
    private static let root = #filePath.split(separator: "/").dropLast(3).map { "/" + $0 }.joined()

    @Test(arguments: ["README.md", "docs/guide.md", "docs/operations.md"])
    func commandsInBlocksParse(name: String) throws {
        let text = try String(contentsOfFile: "\(Self.root)/\(name)", encoding: .utf8)
        var (isInBlock, count) = (false, 0)
        for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
            if line.hasPrefix("```") { isInBlock.toggle() }
            guard isInBlock, let words = Self.command(in: line) else { continue }
            count += 1
            #expect(throws: Never.self, "\(name): \(line)") {
                try CommandLineParser.parse(words.map { RawText($0) }).get()
            }
        }
        #expect(count > 5)
    }

    /// The words behind `quloud` where a line calls it.
    private static func command(in line: Substring) -> [String]? {
        guard let start = ["quloud ", "sudo quloud "].first(where: line.hasPrefix) else { return nil }
        let end = line.firstIndex { "#|>".contains($0) } ?? line.endIndex
        return line[..<end].dropFirst(start.count).split(separator: " ").map { word in
            word == "CODE" ? "7-river-ladder" : word.filter { $0 != "'" && $0 != "\"" }
        }
    }

    @Test func setsInTheGuideAreReadAsTheyStand() throws {
        let text = try String(contentsOfFile: "\(Self.root)/docs/guide.md", encoding: .utf8)
        let blocks = text.split(separator: "```\n").filter { $0.hasPrefix("[") }
        #expect(blocks.count == 2)
        for block in blocks {
            let file = ConfigurationFile(name: "guide.md", directory: "/", bytes: Array(block.utf8))
            let paths = ConfigurationPaths(home: "/home/ada", workingDirectory: "/", isOfMachine: true)
            #expect(throws: Never.self, "\(block)") { try Configuration.resolve(file: file, paths: paths) }
        }
    }
}
