import FoundationEssentials
import QuloudCore
import QuloudSystem
import QuloudTestKit
import Testing

@testable import quloud

/// The commands that hints print work when they are pasted.
@Suite struct PrintedCommandTests {
    @Test func everyCommandAndOptionInAHintExists() throws {
        let root = Checkout.root + "/Sources"
        var count = 0
        for file in try FileManager.default.subpathsOfDirectory(atPath: root) where file.hasSuffix(".swift") {
            let lines = try String(contentsOfFile: "\(root)/\(file)", encoding: .utf8).split(separator: "\n")
            for line in lines where !line.drop(while: \.isWhitespace).hasPrefix("//") {
                for text in line.split(separator: "`").dropFirst() where text.hasPrefix("quloud ") {
                    let words = text.split(separator: " ").dropFirst().map {
                        $0.contains("\\(") || $0.contains(")") ? "X" : String($0)
                    }
                    guard words.first != "X", words.first != "help", !text.contains("\"") else { continue }
                    count += 1
                    guard case .failure(let error) = CommandLineParser.parse(words.map { RawText($0) }) else {
                        continue
                    }
                    let isMisspelt =
                        error.message.contains("unknown option") || error.message.contains("unknown command")
                    #expect(!isMisspelt, "\(file): \(text): \(error.message)")
                }
            }
        }
        #expect(count > 300)
    }

    /// Most such texts cannot know whether the owner has any holder, so they use `Wording.connectAll`.
    @Test func noHintTellsAnOwnerToStartHolders() throws {
        let root = Checkout.root + "/Sources"
        let advice = try Regex("start (the|all|any offline|more|your) holders|bring all holders")
        for file in try FileManager.default.subpathsOfDirectory(atPath: root) where file.hasSuffix(".swift") {
            #expect(try !String(contentsOfFile: "\(root)/\(file)", encoding: .utf8).contains(advice), "\(file)")
        }
    }

    /// With their real arguments, as the conformance table has collected them.
    @Test func theHintsAboutDestinationsParse() async throws {
        let bundle = try FileManager.default.destinationOfSymbolicLink(atPath: "/proc/self/exe")
        let simulator = URL(filePath: bundle).deletingLastPathComponent().path + "/quloud-simulate"
        let cases = ["relayed,disk,bucket", "away,unresponsive,full,read-only,emptied,refused", "backup", "alone"]
        let run = try await CapturedRun.run(simulator, ["--destinations"] + cases, outputMax: 1 << 20)
        let hints = run.output.split(separator: "\n").filter { $0.hasPrefix("hinted: quloud ") }
        #expect(hints.count > 5, "\(run.output)")
        for hint in hints {
            let words = hint.split(separator: " ").dropFirst(2).map { RawText(String($0)) }
            #expect(throws: Never.self, "\(hint)") { try CommandLineParser.parse(words).get() }
        }
    }

    @Test(
        .timeLimit(.minutes(10)),
        arguments: [
            "plain", "tax papers", "$(touch x)", "`id`", "it's", "it'\u{301}s", "a\nb", "\u{1B}[2J'\\", "", "*", "~",
            "#a", "a;b", "größe",
            "\u{D4E}$HOME",
        ])
    func aNameSurvivesTheShell(name: String) async throws {
        let run = try await CapturedRun.run("/bin/bash", ["-c", "printf '[%s]' \(Wording.argument(name))"])
        #expect(Array(run.output.utf8) == Array("[\(name)]".utf8))
    }
}
