import QuloudCore
import QuloudServices

package struct SearchExtension: NodeExtension {
    package static let operations: [any Operation.Type] = [IndexVaultRequest.self, AskVaultRequest.self]

    /// Opens the index of a vault's texts, or makes it.
    package var openTexts: @Sendable (_ vault: String) async throws -> any TextIndex = { _ in
        throw Failure(.failed, "this node cannot store a search index")
    }

    package init() {}
}
