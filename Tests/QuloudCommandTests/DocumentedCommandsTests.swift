import FoundationEssentials
import QuloudConfiguration
import QuloudCore
import QuloudDaemon
import QuloudTestKit
import Testing

@testable import quloud

/// What people copy out of the documents is understood.
@Suite struct DocumentedCommandsTests {
    private static let root = Checkout.root

    /// The pages for users, with their text.
    private static func pages() throws -> [(name: String, text: String)] {
        let names = try ["docs", "docs/extensions"].flatMap { folder in
            try FileManager.default.contentsOfDirectory(atPath: "\(root)/\(folder)").map { "\(folder)/\($0)" }
        }
        return try (["README.md"] + names.filter { $0.hasSuffix(".md") }).map {
            ($0, try String(contentsOfFile: "\(root)/\($0)", encoding: .utf8))
        }
    }

    @Test func commandsInBlocksParse() throws {
        var count = 0
        for (name, text) in try Self.pages() {
            var isInBlock = false
            for line in text.split(separator: "\n", omittingEmptySubsequences: false) {
                if line.hasPrefix("```") { isInBlock.toggle() }
                guard isInBlock, let words = Self.command(in: line) else { continue }
                count += 1
                #expect(throws: Never.self, "\(name): \(line)") {
                    try CommandLineParser.parse(words.map { RawText($0) }).get()
                }
            }
        }
        #expect(count > 50)
    }

    /// The words behind `quloud` where a line calls it.
    private static func command(in line: Substring) -> [String]? {
        guard let start = ["quloud ", "sudo quloud "].first(where: line.hasPrefix) else { return nil }
        let end = line.firstIndex { "#|>".contains($0) } ?? line.endIndex
        return line[..<end].dropFirst(start.count).split(separator: " ").map { word in
            word == "CODE" ? "7-river-ladder" : word.filter { $0 != "'" && $0 != "\"" }
        }
    }

    @Test func configurationBlocksAreReadAsTheyStand() throws {
        var count = 0
        for (name, text) in try Self.pages() {
            for rest in text.split(separator: "```toml\n").dropFirst() {
                let block = try #require(rest.split(separator: "```").first)
                let file = ConfigurationFile(name: name, directory: "/", bytes: Array(block.utf8))
                let paths = ConfigurationPaths(home: "/home/ada", workingDirectory: "/", isOfMachine: true)
                count += 1
                #expect(throws: Never.self, "\(name): \(block)") { try Configuration.resolve(file: file, paths: paths) }
            }
        }
        #expect(count >= 2)
    }
}
