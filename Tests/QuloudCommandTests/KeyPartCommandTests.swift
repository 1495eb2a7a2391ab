import QuloudCore
import QuloudCrypto
import QuloudDaemon
import Testing

@testable import quloud

@Suite struct KeyPartCommandTests {
    private let words = (try? RecoveryWords.encode(SecretBytes(copying: Array(0..<32)))) ?? []

    @Test func eachPartHasAScreenOfItsOwn() throws {
        let parts = try KeyParts.split(words, needed: 2, total: 3)
        var screens: [String] = []
        try KeySplitCommand.show(parts, needed: 2) { screens.append($0) }
        #expect(screens.count == 4)
        #expect(screens.allSatisfy { $0.hasPrefix("\u{1b}[2J\u{1b}[3J\u{1b}[H") })
        #expect(screens[1].contains("Recovery share 2 of 3") && screens[1].contains("30. \(parts[1][29])"))
        #expect(!screens[3].contains("30. "))
    }

    /// Somebody types one wrong, then the same one twice, and gets there all the same.
    @Test func partsThatAreTypedGiveTheWords() throws {
        let parts = try KeyParts.split(words, needed: 3, total: 4)
        var wrong = parts[0]
        wrong[29] = wrong[29] == "zoo" ? "zone" : "zoo"
        var typed = [wrong, [], parts[0], parts[0], [], parts[3], parts[2]].map { $0.joined(separator: " ") }
        var questions: [String] = []
        let found = try KeyJoinCommand.asking {
            questions.append($0)
            return typed.removeFirst()
        }
        #expect(found == words && typed.isEmpty)
        #expect(questions[0] == "recovery share 1, starting at word 1: ")
        #expect(questions[1].hasPrefix("the checksum does not match"))
        #expect(questions[4].hasPrefix("recovery share 1 was entered twice"))
    }

    @Test func numbersThatMakeNoSenseAreRefused() throws {
        for numbers: [RawText] in [["3", "2"], ["1", "3"], ["2", "16"], ["99", "100"], ["x", "3"]] {
            #expect(throws: UsageError.self) {
                try CommandLineParser.parse(["key", "split", "--need", numbers[0], "--of", numbers[1]]).get()
            }
        }
        #expect(throws: UsageError.self) { try CommandLineParser.parse(["key", "split", "--need", "2"]).get() }
        #expect(throws: UsageError.self) { try CommandLineParser.parse(["key", "show", "--need", "2"]).get() }
    }
}
