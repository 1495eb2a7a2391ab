import QuloudCore
import QuloudServices

/// A question of a program or the web UI. It stays out of the history, which `--continue` reads.
package struct AskVaultRequest: Operation {
    package static let name = "ask-vault"
    package static let fabricNeed = FabricNeed.never

    private let vault: String
    private let question: String
    /// Asks the language model, if one is configured.
    private let answers: Bool

    package init(_ vault: String, _ question: String, answers: Bool) {
        (self.vault, self.question, self.answers) = (vault, question, answers)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> PassagesReport {
        let search = try node.extensions.required(SearchExtension.self)
        try await search.turn.lock()
        defer { search.turn.unlock() }
        return try await search.search(vault).ask(question, continues: false, answers: answers, at: nil).0
    }
}
