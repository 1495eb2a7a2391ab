import QuloudCore
import QuloudDaemon
import Testing

@testable import QuloudPresentation
@testable import QuloudServices
@testable import quloud

@Suite struct HelpTests {
    @Test(arguments: CommandDefinition.all.map(\.name))
    func everyHelpHasUsageExamplesAndAllOptions(name: String) throws {
        let definition = try #require(CommandDefinition.named(name))
        let help = HelpCommand.text(on: name)
        #expect(help.hasPrefix("Usage: quloud \(name)"))
        #expect(help.contains("\nExamples:\n  "))
        for option in definition.options + Option.global {
            let line = help.split(separator: "\n").first { line in
                line.hasPrefix("  --\(option.name) ") || line.hasPrefix("  --\(option.name), ")
            }
            let form = try #require(line, "--\(option.name) is missing")
            if let value = option.value { #expect(form.contains("--\(option.name) \(value)")) }
            if let letter = option.letter { #expect(form.contains(", -\(letter)")) }
        }
    }

    @Test(arguments: CommandDefinition.all.map(\.name))
    func helpMentionsNoOptionThatDoesNotExist(name: String) throws {
        let definition = try #require(CommandDefinition.named(name))
        let known = Set((definition.options + Option.global).map { "--" + $0.name })
        let listed = HelpCommand.text(on: name).split(separator: "\n").filter { $0.hasPrefix("  --") }
        for line in listed { #expect(known.contains(String(line.dropFirst(2).prefix { $0 != " " && $0 != "," }))) }
    }

    @Test func theOverviewFitsOneScreenAndNamesEveryCommand() {
        // The empty line at the end is where the shell's prompt appears.
        let lines = HelpCommand.text(on: nil).split(separator: "\n", omittingEmptySubsequences: false)
        #expect(lines.count <= 24)
        for line in lines { #expect(line.count <= 80, "\(line)") }
        let everyday = Set(CommandDefinition.everyday.map(\.name))
        var named: [String] = []
        for line in lines where line.hasPrefix("  ") {
            let words = line.split(separator: " ").map(String.init)
            named += everyday.contains(words[0]) ? [words[0]] : Array(words.dropFirst())
        }
        #expect(named == CommandDefinition.all.map(\.name))
    }

    @Test func anAliasShowsTheHelpOfItsCommand() {
        for (alias, name) in CommandDefinition.aliases {
            #expect(HelpCommand.text(on: alias) == HelpCommand.text(on: name))
            #expect(HelpCommand.fullText.contains("\n  \(alias) "))
        }
    }

    @Test func formerNamesWorkAndAreNotListed() {
        for (former, name) in CommandDefinition.formerNames {
            #expect(HelpCommand.text(on: former).hasPrefix("Usage: quloud \(name) "))
            #expect(!HelpCommand.fullText.contains("\n  \(former) "))
        }
    }

    @Test func helpMentionsEveryAliasOfAnOption() {
        for definition in CommandDefinition.all {
            for alias in definition.options.compactMap(\.alias) where alias != "quorum" {
                #expect(definition.help.contains("--\(alias)"), "\(definition.name)")
            }
        }
    }

    @Test func theFullListNamesEveryCommandAndExitCode() {
        let help = HelpCommand.fullText
        for definition in CommandDefinition.all {
            #expect(help.contains("\n  \(definition.name) "))
            #expect(help.contains(definition.summary))
        }
        for kind in Failure.Kind.allCases { #expect(help.contains("\(kind.rawValue) ")) }
    }

    @Test func linesFitATerminal() {
        for help in [HelpCommand.fullText] + CommandDefinition.all.map({ HelpCommand.text(on: $0.name) }) {
            for line in help.split(separator: "\n") { #expect(line.count <= 100, "\(line)") }
        }
    }

    @Test(arguments: CommandDefinition.all.map(\.name))
    func everyExampleIsACommandLineThatParses(name: String) throws {
        let help = try #require(CommandDefinition.named(name)).help
        let examples = try #require(help.split(separator: "Examples:\n").last)
        for example in examples.split(separator: "\n") {
            guard let start = example.firstRange(of: "quloud ")?.upperBound else { continue }
            // What a shell does with the output is no part of it.
            let end = example[start...].firstIndex { $0 == "|" || $0 == ">" } ?? example.endIndex
            var words: [String] = []
            for (index, part) in example[start..<end].split(separator: "\"", omittingEmptySubsequences: false)
                .enumerated()
            {
                words += index.isMultiple(of: 2) ? part.split(separator: " ").map(String.init) : [String(part)]
            }
            #expect(throws: Never.self, "\(example)") { try CommandLineParser.parse(words.map { RawText($0) }).get() }
        }
    }
}
