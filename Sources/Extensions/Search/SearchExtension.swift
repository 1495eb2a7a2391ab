import QuloudCore
import QuloudRuntime
import QuloudServices

package struct SearchExtension: NodeExtension {
    package static let component = ComponentName.search
    package static let operations: [any Operation.Type] = [IndexVaultRequest.self]

    /// Obtains the key to a vault of somebody else. `owner` is a name or the text of a card.
    package typealias SharedOpener =
        @Sendable (_ vault: String, _ owner: String?, NodeServices) async throws -> (ContactCard, BrowsedVault)

    /// nil where the node cannot store an index.
    package var indexes: (any TextIndexes)?
    package var openShared: SharedOpener = { vault, _, _ in throw Failure(.notFound, "there is no vault \(vault)") }

    package init() {}
}
