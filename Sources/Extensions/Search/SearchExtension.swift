import QuloudCore
import QuloudOwner
import QuloudRuntime
import QuloudServices

package struct SearchExtension: NodeExtension {
    package static let component = ComponentName.search
    package static let operations: [any Operation.Type] = [
        IndexVaultRequest.self, UpdateIndexRequest.self, AskVaultRequest.self,
    ]

    /// Obtains the key to a vault of somebody else. `owner` is a name or the text of a card.
    package typealias SharedOpener =
        @Sendable (_ vault: String, _ owner: String?, NodeServices) async throws -> (ContactCard, BrowsedVault)

    /// nil where the node cannot store an index.
    package var indexes: (any TextIndexes)?
    package var openShared: SharedOpener = { vault, _, _ in throw Failure(.notFound, "there is no vault \(vault)") }

    package var tools = VaultSearch.Tools()
    /// Each question may load a model, so they take turns.
    let turn = AsyncLock()

    package init() {}

    func search(_ vault: String) throws(Failure) -> VaultSearch {
        guard let indexes else { throw Failure(.failed, "this node cannot store a search index") }
        return VaultSearch(vault, of: nil, in: indexes, tools)
    }

    package func run(in node: NodeServices) async {
        guard let indexes, let owner = try? node.owner() else { return }
        var follower = IndexFollower(node: node, owner: owner, indexes: indexes)
        await follower.run()
    }

    /// An index has the text in the clear, so it must not outlive the file.
    package func handle(_ event: OwnerEvent, of owner: OwnerService) async throws {
        guard case .filesRemoved(let isRemoved) = event, let indexes else { return }
        for vault in Set(try await owner.context.vaults.all().epochs.map(\.name)).sorted() {
            for name in try await indexes.names(of: vault) where name.owner == nil {
                try await indexes.open(name).closing { index in
                    try await index.erase { isRemoved(.normalised(PathText.bytes($0) ?? [])) }
                }
            }
        }
    }
}
