import QuloudCore
import QuloudOwner
import QuloudServices

/// `quloud vault ask`: finds what a vault says of a question, and has a program of the user's answer it, on this machine and nowhere else.
package struct AskVaultRequest: Operation {
    package static let name = "ask-vault"
    package static let fabricNeed = FabricNeed.never

    package var vault: String
    package var question: String
    package var passages: Int
    package init(_ vault: String, _ question: String, passages: Int = 8) {
        (self.vault, self.question, self.passages) = (vault, question, passages)
    }

    package func run(in node: NodeServices, emit: @escaping Emit) async throws -> PassagesReport {
        let index = try await node.extensions.required(SearchExtension.self).openTexts(vault)
        let found: [Passage]
        do {
            guard try await !index.contents().isEmpty else {
                throw Failure(
                    .notFound, "vault \(vault) has no indexed text",
                    hint: "quloud vault index \(Wording.argument(vault))")
            }
            found = try await index.passages(about: TextParts.words(of: question), limit: passages)
            try await index.close()
        } catch {
            try? await index.close()
            throw error
        }
        return PassagesReport(question: question, passages: found.map { .init(path: $0.path, text: $0.text) })
    }
}
