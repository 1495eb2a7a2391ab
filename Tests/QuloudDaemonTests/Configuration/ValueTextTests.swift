import QuloudConfiguration
import QuloudDaemon
import Testing

@Suite struct ValueTextTests {
    @Test(arguments: [
        ("quorm", "quorum"), ("capcity", "capacity"), ("Quorum", "quorum"), ("chunknig", "chunking"),
    ])
    func slipsOfTheFingersFindTheirWord(text: String, word: String) {
        #expect(Suggestion.nearest(to: text, among: ConfigurationKey.all.map(\.name)) == word)
    }

    @Test func lettersChangePlacesRatherThanGetLost() {
        #expect(Suggestion.nearest(to: "stauts", among: ["stats", "status", "start"]) == "status")
    }

    @Test func wordsThatAreFarFromAllFindNone() {
        #expect(Suggestion.nearest(to: "zzzzzz", among: ConfigurationKey.all.map(\.name)) == nil)
        #expect(Suggestion.nearest(to: "", among: ["abc"]) == nil)
        #expect(Suggestion.nearest(to: String(repeating: "a", count: 100_000), among: ["abc"]) == nil)
    }
}
