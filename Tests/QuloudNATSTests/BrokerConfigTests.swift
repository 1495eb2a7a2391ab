import Testing

@testable import QuloudNATS

@Suite struct BrokerConfigTests {
    /// `scripts/bench scale` measures the memory that a plain name would cost.
    @Test func theServerHasToCopyEveryUserName() {
        var config = BrokerConfig(directory: "/broker")
        config.members = []
        let text = config.serverConfiguration(port: 4222, login: .init(user: "host", password: "secret"), name: "hub")
        let words = text.split { $0.isWhitespace || $0 == "," }
        let names = zip(words, words.dropFirst()).filter { $0.0.hasSuffix("user:") }.map(\.1)
        #expect(names == [#""\x68ost""#, #""\x64oor""#, #""\x64oor""#])
    }
}
